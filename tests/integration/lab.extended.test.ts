import { cpSync, readFileSync, readdirSync, renameSync, statSync } from 'node:fs';
import { expect, test } from 'vitest';
import { LabProject } from './lab-project.ts';
import type { CommandResult } from './temp-project.ts';

const short = 'test --lab 6.5840 src --env sim --seed 1 --node-count 3 --rate 15 --time-limit 10 --nemesis-interval 2';

const run = (project: LabProject, line: string): Promise<CommandResult> => project.harness(...line.split(' '));

const printing = (code: number, text: string | RegExp): object => ({
  code,
  out: typeof text === 'string' ? expect.stringContaining(text) : expect.stringMatching(text),
});

const listChanges = (project: LabProject): readonly string[] =>
  readdirSync(project.path('src'), { recursive: true, encoding: 'utf8' }).map(
    (name) => `${name} ${statSync(project.path('src', name)).mtimeMs}`,
  );

test.each([
  ['GOPATH', 'raft'],
  ['2020', 'kvraft'],
  ['2025', 'kvraft'],
] as const)('a correct solution in the layout %s passes %s with kills, and stays unchanged', async (year, workload) => {
  using project = new LabProject(year);
  const before = listChanges(project);
  const result = await run(project, `${short} --workload ${workload} --nemesis kill:all`);
  expect(result).toMatchObject(printing(0, '✓ The solution passed'));
  expect(listChanges(project)).toEqual(before);
});

test('a bug is found and shrunk, and the script passes once the code is fixed', async () => {
  using project = new LabProject();
  const correct = 'rf.Log}, commit)';
  const wrong = 'rf.Log}, commit); commit()';
  project.edit('raft/raft.go', correct, wrong);
  const search =
    'explore --lab 6.5840 src --seed 1 --seeds 10 --jobs 1 --no-shrink --time-limit 6 --set snapshot-interval=0';
  const violation = printing(1, /at index \d+ differ: n\d.* applied \d+, but n\d applied \d+/);
  const found = await run(project, search);
  expect(found).toMatchObject(violation);
  expect(found.out).toContain('its nodes are also killed');
  const { command } = JSON.parse(readFileSync(project.path('store/latest/test.json'), 'utf8')) as { command: string };
  expect(await run(project, command.slice(command.indexOf('test --lab')))).toMatchObject(violation);
  const page = readFileSync(project.path('store/latest/index.html'), 'utf8');
  expect([page.includes('AppendEntriesReply'), page.includes('harness/payload')]).toEqual([true, false]);
  await run(project, 'shrink latest');
  cpSync(project.path('store/latest/script.json'), project.path('bug.json'));
  expect(await run(project, 'replay bug.json')).toMatchObject(violation);

  project.edit('raft/raft.go', wrong, correct);
  renameSync(project.path('src'), project.path('fixed'));
  expect(await run(project, 'check store/latest')).toMatchObject(violation);
  expect((await run(project, 'replay bug.json')).err).toContain('Give the folder with --solution.');
  expect(await run(project, 'replay bug.json --solution fixed')).toMatchObject({ code: 0 });
});

test.each([
  ['a panic', 'rf.compact(index, snapshot)', 'panic("boom")', /boom.*src\/raft\/raft\.go:\d+/s],
  ['a skipped index', 'CommandIndex: applied', 'CommandIndex: applied + 1', 'next index is 1'],
  ['a wrong snapshot', 'SnapshotIndex: first.Index', 'SnapshotIndex: 3', 'SnapshotIndex 3'],
  ['a missing handler', '"Raft.RequestVote"', '"Raft.Vote"', /Raft\.Vote.*RPC handler/],
])('%s is named', async (_name, before, after, text) => {
  using project = new LabProject();
  project.edit('raft/raft.go', before, after);
  expect(await run(project, `${short} --nemesis kill`)).toMatchObject(printing(1, text));
});

test("a repeated index fails only if the course's tests reject it", async () => {
  using project = new LabProject();
  project.edit('raft/raft.go', 'applyCh <- m', 'applyCh <- m; applyCh <- m');
  expect(await run(project, short)).toMatchObject({ code: 0 });
  project.write('raft/config.go', 'package raft\nconst message = "expected index"');
  expect(await run(project, short)).toMatchObject(printing(1, 'next index is 2'));
});

test('a constant seed in Make does not give all nodes the same election timeouts', async () => {
  using project = new LabProject();
  project.edit('raft/raft.go', 'rf.snapshot = snapshot', 'rf.snapshot = snapshot; rand.Seed(1)');
  expect(await run(project, `${short} --network delay=20`)).toMatchObject({ code: 0 });
});

test('a snapshot that CondInstallSnapshot refuses is ignored', async () => {
  using project = new LabProject();
  project.edit('raft/raft.go', 'applyCh <- m', 'applyCh <- m; applyCh <- ApplyMsg{SnapshotValid: true}');
  const method = 'func (rf *Raft) CondInstallSnapshot(_, index int, _ []byte) bool { return index > 0 }';
  project.write('raft/install.go', `package raft\n${method}`);
  expect(await run(project, short)).toMatchObject({ code: 0 });
});

test.each([
  ['2023', 'kvraft/server.go', 'old.Value + op.Value', 'op.Value'],
  ['2025', 'kvraft1/server.go', ' && op.Version == old.Version', ''],
] as const)('a wrong key-value service of %s violates linearizability', async (year, file, before, after) => {
  using project = new LabProject(year);
  project.edit(file, before, after);
  expect(await run(project, `${short} --workload kvraft`)).toMatchObject(printing(1, 'violated linearizability'));
});

test('the report of a stall says that the clerks do not return', async () => {
  using project = new LabProject();
  project.edit('kvraft/server.go', 'c.sequence++', 'c.sequence++; if c.sequence > 1 { select {} }');
  const result = await run(project, `${short} --workload kvraft --recovery-time 2 --operation-timeout 1`);
  expect(result).toMatchObject(printing(1, /stalled.*Clerk calls/s));
});

test("a deadlock is located in the student's files", async () => {
  using project = new LabProject();
  project.edit('raft/raft.go', 'rf.mu.Unlock()\n\t\tapplyCh <- m', 'applyCh <- m\n\t\trf.mu.Unlock()');
  const result = await run(project, `${short} --nemesis none --recovery-time 2 --operation-timeout 1`);
  expect(result).toMatchObject(printing(1, /for a lock at raft\.go:84 .*\n.*channel send at raft\.go:215 \(Raft/));
});

test('a Raft without persistence and snapshots passes, and the output says what was left out', async () => {
  using project = new LabProject();
  project.edit('raft/raft.go', 'rf.persister.Save(', '// ');
  project.edit('raft/raft.go', 'rf.compact(index, snapshot)', '');
  expect(await run(project, 'explore --lab 6.5840 --seed 1 --seeds 2 --jobs 1')).toMatchObject(
    printing(0, /no node is killed.*no snapshots are taken.*leaves out [^\n]*kill/s),
  );
});

test.each([
  ['raft/raft.go', 'return rf\n', 'return fr\n', /build the solution:\n {2}src\/raft\/raft.go:\d+:9: undefined: fr$/],
  ['raft/persister.go', 'new(Persister)', 'fr', /\n {2}src\/raft\/persister.go:10:\d+: undefined: fr$/],
  ['raft/raft.go', 'func Make(', 'func New(', /interface differs.*undefined: raft.Make/s],
  ['go.mod', '1.15', '1.999', /1\.999/],
])('a failed build of %s is explained', async (file, before, after, text) => {
  using project = new LabProject('2023', { GOTOOLCHAIN: 'local' });
  project.edit(file, before, after);
  expect(await run(project, short)).toMatchObject({ code: 254, err: expect.stringMatching(text) });
});

test('a missing Go is explained', async () => {
  using project = new LabProject('2023', { PATH: '/nonexistent' });
  expect(await run(project, short)).toMatchObject({ code: 254, err: expect.stringContaining('no go on your PATH') });
});
