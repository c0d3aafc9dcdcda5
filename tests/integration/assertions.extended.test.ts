/** The assertions inside a store in searches, sweeps, shards and known failures. */
import { describe, expect, it } from 'vitest';
import { whyNoServers } from '../../src/environments/supervisor/testing/facilities.ts';
import { needs } from '../../src/environments/testing/needs.ts';
import { assertingProject, sortedId, testJson } from './asserting-store.ts';
import type { TempProject } from './temp-project.ts';

const run = (project: TempProject, command: string) => project.harness(...command.split(' '));
const short = '--system ./store.mjs --time-limit 3 --nemesis-interval 1 --rate 20';

it('a node program on real time fails at its assertion, unless the collection is off', async () => {
  using project = assertingProject();
  const flags = '--bin ./echo.mjs --workload echo --env local --node-count 2 --time-limit 2 --rate 20';
  expect((await testJson(project, flags)).findings).toMatchObject([{ kind: 'assertion', node: 'n1' }]);
  expect((await testJson(project, `${flags} --no-assertions`)).outcome.kind).toBe('valid');
});

describe('in simulation', needs(whyNoServers), () => {
  it('the collection does not change the run of a program without assertions', async () => {
    using project = assertingProject();
    const flags = `${short} --env sim --nemesis power:all --set mode=silent`;
    const collected = await testJson(project, flags);
    const ignored = await testJson(project, `${flags} --no-assertions`);
    expect(collected.properties).toBeUndefined();
    expect(collected.trace).toEqual({ hash: ignored.trace?.hash, events: expect.any(Number) });
  });

  it('the collection does not change the run of a store in Go', async () => {
    using project = assertingProject();
    const flags = '--system etcd --env sim --nemesis kill --time-limit 3 --nemesis-interval 1 --rate 20';
    const { trace } = await testJson(project, flags);
    expect((await testJson(project, `${flags} --no-assertions`)).trace).toEqual({
      ...trace,
      events: expect.any(Number),
    });
  });

  it('a malformed line is counted, and makes the run inconclusive', async () => {
    using project = assertingProject();
    const { outcome } = await testJson(project, `${short} --env sim --set mode=garbage`);
    expect(outcome).toMatchObject({
      exitCode: 2,
      reasons: [expect.stringMatching(/^n1 wrote 1 malformed line.*oops/)],
    });
  });

  it('a search shrinks a failed assertion, and a known failure recognizes it', async () => {
    using project = assertingProject();
    const search = 'explore --system ./store.mjs --set mode=first-life --nemesis kill --seed 1 --seeds 1';
    const { code, out } = await run(project, search);
    expect([code, out]).toEqual([1, expect.stringContaining(`n1 failed the assertion "${sortedId}" at kv.go:7.`)]);
    expect(out).toMatch(/details +\{"key":"<script>"\}/);
    expect(out).toMatch(/shrunk .*0 faults/);
    expect((await run(project, 'keep store/latest --failures known --name sorted --tolerate')).code).toBe(0);
    const again = await run(project, `${search.replace('--seed 1', '--seed 2')} --failures known`);
    expect([again.code, again.out]).toEqual([0, expect.stringContaining('sorted')]);
  });

  it('a search leads with what no seed has reached, and --fail-on unreached applies to the merged shards', async () => {
    using project = assertingProject();
    const search = 'explore --system ./store.mjs --nemesis pause --seed 1 --seeds 2 --fail-on unreached';
    const unreached = /unreached +sometimes "a log is recovered" \(kv\.go:7\)\n +evaluated +1 assertion/;
    expect(await run(project, search)).toMatchObject({ code: 2, out: expect.stringMatching(unreached) });
    for (const part of [1, 2])
      expect((await run(project, `${search} --shard ${part}/2 --store part${part}`)).code).toBe(0);
    const merged = await run(project, 'merge part1 part2 --store all --json');
    expect(merged.code).toBe(2);
    expect(JSON.parse(merged.out).properties.map(({ seeds }: { seeds: number }) => seeds)).toEqual([2, 0, 0]);
  });

  it('a disk sweep has no site at the assertions, and excuses one that follows a disk error', async () => {
    using project = assertingProject();
    const sweep = 'sweep disk --system ./store.mjs --seed 1 --stages 1 --no-shrink';
    const ignored = await run(project, `${sweep} --list --no-assertions`);
    expect(await run(project, `${sweep} --list`)).toMatchObject({ code: 0, out: ignored.out });
    const { code, out } = await run(project, `${sweep} --site sync --fail-on crash`);
    expect([code, out]).toEqual([1, expect.stringContaining('After a disk error, n1 reached the unreachable')]);
    expect(out).not.toContain('FAIL');
  });
});
