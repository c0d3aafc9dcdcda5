import { appendFileSync, rmSync } from 'node:fs';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { TempProject } from './temp-project.ts';

const project = new TempProject();
afterAll(() => project[Symbol.dispose]());
beforeAll(async () => {
  const line =
    'test --env sim --system quorum --nemesis partition:halves --set read=2,write=2 --claim linearizable --time-limit 4 --seed 1';
  await project.inProcess(...line.split(' '));
});

it('prints the lines of several nodes and the fault in time order, up to the failure', async () => {
  const lines = (await project.inProcess('logs')).out.split('\n');
  const times = lines.map((line) => Number.parseFloat(line));
  expect(times).toEqual(times.toSorted((one, other) => one - other));
  expect(lines.map((line) => line.split(' ')[1])).toEqual(expect.arrayContaining(['--', 'n1', 'n2']));
  expect(lines.at(-1)).toMatch(/✗ +process \d+: read .*, which is impossible$/);
});

it('--all prints the whole run, and escapes control characters', async () => {
  appendFileSync(project.path('store/latest/nodes/n1/node.log'), '99.000000 n1 the \u0007end\n');
  expect((await project.inProcess('logs', '--all')).out.split('\n').at(-1)).toMatchInlineSnapshot(
    `"99.000000 n1 the \\u0007end"`,
  );
});

it('rejects an incident that does not exist', async () => {
  expect(await project.inProcess('logs', '--incident', '99')).toMatchInlineSnapshot(`
    {
      "code": 254,
      "err": "--incident must be a whole number from 1 to 1; got 99.",
      "out": "",
    }
  `);
});

it('reads a run that has no verdict', async () => {
  rmSync(project.path('store/latest/results.json'));
  expect(await project.inProcess('logs')).toMatchObject({ code: 0, out: expect.stringContaining(' n5 ') });
});
