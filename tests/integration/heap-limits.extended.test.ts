/** Tests protocols that use gigabytes of memory. */
import { expect, it } from 'vitest';
import { configure, small } from './edited-protocol.ts';
import { TempProject } from './temp-project.ts';

const withHeap = (megabytes: number): TempProject =>
  new TempProject({ NODE_OPTIONS: `--max-old-space-size=${megabytes}` });

it('a protocol that allocates without end within a step gives a finding', async () => {
  using project = withHeap(4096);
  configure(project, 'for (const list = []; ; ) list.push(0);');
  const { code, out } = await project.harness(...`test --env sim ${small}`.split(' '));
  expect([code, out]).toEqual([1, expect.stringContaining('Lonely looped or allocated without end.')]);
  expect(out).toMatch(/a step did not end.*harness.config.mjs/);
});

it('a protocol may build a table of 600 MB in one step', async () => {
  using project = withHeap(4096);
  configure(project, 'globalThis.table ??= Array.from({ length: 600 }, () => Array(2 ** 17).fill(0));');
  const { code } = await project.harness(
    ...'test --env sim --node-count 1 --time-limit 3 --seed 1 --reporter console'.split(' '),
  );
  expect(code).toBe(0);
});

it.each([
  ['within a step', 'for (const list = []; ; ) list.push(list);', /may be in an endless loop \(harness.config.mjs/],
  ['from step to step', 'values.set({}, Array(5e5).fill(0));', /may grow without bound/],
])('a seed that fills a small heap %s is undecided, and is named with the remedy', async (_, code, text) => {
  using project = withHeap(512);
  configure(project, `${code} return;`);
  const flags = `--seeds 1 --check-determinism 1 --rate 100 --concurrency 100 ${small}`;
  const { code: exitCode, out } = await project.harness('explore', ...flags.split(' '));
  expect([exitCode, out]).toEqual([2, expect.stringMatching(/Seed 1: .*--max-old-space-size/)]);
  expect(out).toMatch(text);
});
