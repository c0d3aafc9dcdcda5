/** Tests `explore --for`. The first seed always runs, so a budget of a millisecond gives the same result on any machine. */
import { expect, it } from 'vitest';
import { TempProject } from './temp-project.ts';

const search = 'explore --system raft --nemesis kill --node-count 3 --seed 1 --jobs 1 --reporter console';

it('shards that have used their time pass together, but not while one is missing', async () => {
  using project = new TempProject();
  const harness = (line: string) => project.inProcess(...line.split(' '));
  for (const index of [1, 2]) {
    const { code, out } = await harness(`${search} --for 1ms --shard ${index}/2 --store s${index}`);
    expect([code, out]).toEqual([0, expect.stringMatching(/new seeds for 1ms.*Ran 1 seed in/s)]);
  }
  expect(await harness('merge s1 s2 --store both')).toMatchObject({
    code: 0,
    out: expect.stringContaining('Ran 2 seeds'),
  });
  expect(await harness('merge s1 --store one')).toMatchObject({
    code: 2,
    out: expect.stringContaining('Missing: shard 2 of 2'),
  });
});

it('--seeds ends a search before its time', async () => {
  using project = new TempProject();
  const { code, out } = await project.inProcess(...`${search} --for 8h --seeds 2`.split(' '));
  expect([code, out]).toEqual([0, expect.stringContaining('Ran 2 seeds')]);
});
