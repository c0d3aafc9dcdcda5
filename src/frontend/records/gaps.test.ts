/** Checks that every output reports the gaps in a result. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { parseWorkflowCommands } from '../../../reports/testing/github-runner.ts';
import { Progress } from '../../campaigns/matrix/progress.ts';
import { formatMatrix } from '../../campaigns/matrix/table.ts';
import { rowOf } from '../../report/testing/rows.ts';
import { createCommandRows } from './row-reporters.ts';

let store = '';
beforeEach(() => {
  store = mkdtempSync(join(tmpdir(), 'harness-gaps-'));
});
afterEach(() => rmSync(store, { recursive: true, force: true }));

test('cells that did not run appear in the log, annotations, job summary, result files and index page', async () => {
  const cells = ['raft × partition', 'raft × kill', 'raft × <b>pause</b>'];
  const whyLeft = () => ({ sentence: 'The matrix was interrupted.', repeat: 'harness matrix --resume' });
  const progress = new Progress({ asked: {}, cells, own: [0, 1, 2], shard: null, whyLeft }, null);
  const lines: string[] = [];
  const note = (text: string): void => void lines.push(text);
  const rows = createCommandRows(
    'matrix',
    { store, reporter: ['github', 'junit', 'json'] },
    { print: note, note },
    { variables: { GITHUB_STEP_SUMMARY: join(store, 'summary.md') }, isTerminal: false, command: note },
  );
  progress.add(0, rowOf());
  rows.add(rowOf());
  const record = await rows.end(progress.exitCode, progress.complete);
  const read = (name: string): string => readFileSync(join(store, name), 'utf8');

  expect(record.exitCode).toBe(2);
  expect(formatMatrix(record, String)).toContain(
    'Not run\n  raft × kill; raft × <b>pause</b>:\n    The matrix was interrupted.\n',
  );
  expect(parseWorkflowCommands(lines.join('\n')).filter(({ command }) => command === 'warning')).toMatchInlineSnapshot(`
    [
      {
        "command": "warning",
        "data": "raft × kill
    raft × <b>pause</b>
    The matrix was interrupted.
    continue: harness matrix --resume",
        "properties": "title=2 not run",
      },
    ]
  `);
  expect(read('summary.md')).toMatchInlineSnapshot(`
    "### ? harness matrix: 2 not run, 1 passed


    #### ? 2 not run

    - raft × kill
    - raft × &#60;b&#62;pause&#60;/b&#62;

    The matrix was interrupted.

    \`\`\`sh
    harness matrix --resume
    \`\`\`

    "
  `);
  expect(read('junit.xml').replaceAll(/ time(stamp)?="[^"]*"/g, '')).toMatchInlineSnapshot(`
    "<?xml version="1.0" encoding="UTF-8"?>
    <testsuites name="harness matrix" tests="3" failures="0" errors="2">
    <testsuite name="harness matrix" tests="3" failures="0" errors="2" skipped="0">
    <testcase classname="sim.raft" name="raft × partition">
    <system-out>repeat: ./bin/harness test --system raft --nemesis partition --env sim --seed 1</system-out>
    </testcase>
    <testcase classname="harness.matrix" name="raft × kill">
    <error message="The matrix was interrupted." type="not run">The matrix was interrupted.
    continue: harness matrix --resume</error>
    </testcase>
    <testcase classname="harness.matrix" name="raft × &lt;b&gt;pause&lt;/b&gt;">
    <error message="The matrix was interrupted." type="not run">The matrix was interrupted.
    continue: harness matrix --resume</error>
    </testcase>
    </testsuite>
    </testsuites>
    "
  `);
  expect(JSON.parse(read('record.json'))).toMatchObject({
    gaps: [{ title: 'raft × kill', brief: 'not run' }, { title: 'raft × <b>pause</b>' }],
  });
  expect(read('index.html')).toContain('2 cells of the last matrix did not run.');
});
