/** Runs the commands of docs/guides/node-programs.md in order, as a reader would. */
import { readFileSync } from 'node:fs';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import type { RunReport } from '../../src/report/run-report.ts';
import { fixRaft, guide, projectWithExamples } from './example-programs.ts';
import type { TempProject } from './temp-project.ts';

/** Runs the indented commands of the text. Returns the output of each harness command, after its exit code. */
async function follow(project: TempProject, text: string): Promise<readonly string[]> {
  const outputs = [];
  for (const [, line = ''] of text.matchAll(/^ {4}(\w.*)$/gm)) {
    const [program = '', ...words] = line.split(' ');
    if (program === 'npx') {
      const { code, out, err } = await project.harness(...words.slice(1));
      outputs.push(`exit ${code}\n${out}\n${err}`);
    } else if (!line.includes('node_modules')) await execa(program, words, { cwd: project.folder });
  }
  return outputs;
}

const [introduction = '', search = '', afterFix = ''] = guide.split(/^## Find a bug in Raft$|^```diff$/m);

it('the echo node and the broadcast challenge pass', async () => {
  using project = projectWithExamples();
  expect(await follow(project, introduction)).toEqual([
    expect.stringMatching(/^exit 0\n.*✓ echo\.mjs passed/s),
    expect.stringMatching(/^exit 0\n.*✓ broadcast\.py passed/s),
  ]);
});

it("the Raft's bug passes a partition test, is found and shrunk, and is gone after the fix", async () => {
  using project = projectWithExamples();
  expect(await follow(project, search)).toEqual([
    expect.stringMatching(/^exit 0\n.*✓ raft passed/s),
    // Which symptom comes first depends on the Go version.
    expect.stringMatching(/^exit 1\n.*raft (?:violated linearizability|stalled).*\n {2}shrunk /s),
    expect.stringMatching(/^exit 1\n.*raft (?:violated linearizability|stalled)/s),
  ]);
  const { messageTrace } = JSON.parse(readFileSync(project.path('store/latest/results.json'), 'utf8')) as RunReport;
  expect(messageTrace?.story.length).toBeGreaterThan(0);

  fixRaft(project);
  // The guide ends with a long search, of which two seeds show that the command works.
  expect(await follow(project, afterFix.replace('--seeds 50', '--seeds 2'))).toEqual([
    expect.stringMatching(/^exit 0\n/),
    expect.stringMatching(/^exit 0\n/),
  ]);
});
