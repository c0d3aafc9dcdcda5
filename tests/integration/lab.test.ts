import { expect, test } from 'vitest';
import { readSolution } from '../../src/catalogue/lab/solution.ts';
import { LabProject } from './lab-project.ts';

test.each(['.', 'src', 'src/raft1'])('the solution is found from the folder %s', (folder) => {
  using project = new LabProject('2025');
  expect(readSolution(project.path(folder))).toEqual({
    folder: expect.stringMatching(/\/src$/),
    layout: { raft: 'raft1', service: 'kvraft1', persister: 'tester1' },
    importPrefix: 'course/',
    hasStart: true,
    hasPersistence: true,
    hasRaftSnapshots: true,
    hasService: true,
    hasServiceSnapshots: false,
    asksBeforeInstall: false,
    rejectsRepeats: false,
  });
});

test.each([
  ['hasStart', 'raft/raft.go', 'rf.Log = append(rf.Log, Entry{rf.Term, rf.last().Index + 1, command})'],
  ['hasPersistence', 'raft/raft.go', 'rf.persister.Save('],
  ['hasRaftSnapshots', 'raft/raft.go', 'rf.compact(index, snapshot)'],
  ['hasService', 'kvraft/server.go', 'kv.rf.Start(op)'],
] as const)("%s ignores code in comments and in the course's tests", (part, file, code) => {
  using project = new LabProject();
  project.edit(file, code, `// ${code}\n`);
  project.write(file.replace(/\w+\.go/, 'config.go'), code);
  expect(readSolution(project.folder)[part]).toBe(false);
});

test('mistakes in the command are explained before anything is built', async () => {
  using project = new LabProject();
  project.edit('raft/raft.go', 'rf.persister.Save(', '// ');
  project.write('kvraft/api.go', 'package kvraft');
  const answers = [];
  for (const line of [
    '--lab src',
    '--solution src',
    '--lab 6.5840 missing',
    '--lab 6.5840 src/kvsrv1/rpc',
    '--lab 6.5840 src other',
    '--lab 6.5840 --system raft',
    '--lab 6.5840 --workload lin-kv',
    '--lab 6.5840 --workload kvraft',
    '--lab 6.5840 --nemesis pause,kill',
  ]) {
    const { code, err } = await project.inProcess('explore', ...line.split(' '));
    answers.push(`${line}: ${code} ${err}`);
  }
  expect(answers.join('\n')).toMatchInlineSnapshot(`
    "--lab src: 254 Unknown course "src". Write --lab 6.5840 path/to/src.
    --solution src: 254 --solution needs a course. Add --lab 6.5840.
    --lab 6.5840 missing: 254 The folder missing does not exist. Pass the course's src folder, which contains labrpc and either raft or raft1.
    --lab 6.5840 src/kvsrv1/rpc: 254 src/kvsrv1/rpc has no solution of the 6.5840 labs. Pass the course's src folder, which contains labrpc and either raft or raft1.
    --lab 6.5840 src other: 254 Unexpected argument "other". See harness explore --help.
    --lab 6.5840 --system raft: 254 --lab selects the program to test. Remove --system.
    --lab 6.5840 --workload lin-kv: 254 Unknown workload of --lab "lin-kv". Known: kvraft, raft.
    --lab 6.5840 --workload kvraft: 254 The clerk or the server in kvraft is not written yet. To test Raft alone, use --workload raft.
    --lab 6.5840 --nemesis pause,kill: 254 Raft does not save and restore its state yet, so it cannot survive the nemesis kill."
  `);
});
