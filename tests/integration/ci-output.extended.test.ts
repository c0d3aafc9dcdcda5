/** Tests the CI log and reports of a matrix in which one cell has a planted bug. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { parseWorkflowCommands } from '../../reports/testing/github-runner.ts';
import type { CommandRecord } from '../../src/report/run-summary.ts';
import { TempProject } from './temp-project.ts';

const words =
  'matrix --system raft,quorum --nemesis partition --env sim --seeds 1 --seed 1 --time-limit 10 --bug raft:stale-read --no-shrink';
const sentence = /^While n1 \(leader\) was cut off .* write of 7 was acknowledged\.$/;

/** Runs the matrix. Returns its output, its JUnit file and the sentence that describes the failure. */
async function runMatrix(project: TempProject) {
  const { code, out } = await project.harness(...words.split(' '), '--reporter', 'junit,json');
  const file = (name: string): string => readFileSync(project.path('store', name), 'utf8');
  const record = JSON.parse(file('record.json')) as CommandRecord;
  const [failed] = record.rows.filter(({ exitCode }) => exitCode === 1);
  expect(failed?.sentence).toMatch(sentence);
  return { code, out, message: failed?.sentence ?? '', junit: file('junit.xml') };
}

test('a plain log has five lines per failure and one per pass, and the JUnit file has the same message', async () => {
  using project = new TempProject({ CI: 'true' });
  const { code, out, message, junit } = await runMatrix(project);
  expect(code).toBe(1);
  const lines = out.split('\n');
  const first = lines.findIndex((line) => line.startsWith('✗'));
  expect(lines[first + 1]).toBe(`  ${message}`);
  expect(lines.slice(first, first + 5).map((line) => /^ *\S+/.exec(line)?.[0])).toEqual([
    '✗',
    '  While',
    '  during:',
    '  repeat:',
    '  report:',
  ]);
  expect(lines).toContainEqual(
    expect.stringMatching(/^✓ quorum × partition {3}linearizability holds, [\d,]+ operations$/),
  );
  expect(junit).toContain(`<failure message="${message}" type="linearizability violated">`);
});

test('on GitHub, the annotation, the job summary and the JUnit file have the same message', async () => {
  using project = new TempProject({ GITHUB_ACTIONS: 'true', GITHUB_STEP_SUMMARY: 'summary.md' });
  const { code, out, message, junit } = await runMatrix(project);
  expect(code).toBe(1);
  const errors = parseWorkflowCommands(out).filter(({ command }) => command === 'error');
  expect(errors.map(({ data }) => data.split('\n')[0])).toEqual([message]);
  for (const text of [readFileSync(project.path('summary.md'), 'utf8'), junit]) expect(text).toContain(message);
});

test('on GitHub, messages cannot inject workflow commands', async () => {
  using project = new TempProject({ GITHUB_ACTIONS: 'true' });
  const { code, err } = await project.harness('test', '--system', 'a\n::error::b\n##[error]c');
  expect(code).toBe(254);
  expect(err).toMatch(/^Unknown system "a\n/);
  expect(parseWorkflowCommands(err)).toEqual([]);
});
