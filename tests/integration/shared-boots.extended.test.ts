/** The first stage of a network sweep, whose cases share boots. */
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import type { SweepResults } from '../../src/campaigns/sweep/results.ts';
import { whyNoServers } from '../../src/environments/supervisor/testing/facilities.ts';
import { needs } from '../../src/environments/testing/needs.ts';
import { smallService, sweepService } from './small-service.ts';

const sweep = 'sweep network --seed 1 --stages 1 --rare-message-wait 2 --hold 3 --no-shrink'.split(' ');
const addReply = 'db to api: reply to `GET /add/*/*/*`';

const failuresOf = ({ cases }: SweepResults): readonly string[] =>
  cases.flatMap((one) =>
    one.outcome === 'failed' && 'message' in one ? `${one.effect} ${one.message.from} ${one.message.request}` : [],
  );

const countBoots = (progress: string): number => progress.match(/^Boot \d+: \d+ cases?$/gm)?.length ?? 0;

describe('the first stage of a network sweep', { timeout: 600_000, ...needs(whyNoServers) }, () => {
  it('runs the cases in one boot, and those of a gateway in another, and blames only the message that does harm', async () => {
    using project = smallService();
    const { err, results } = await sweepService(project, '--system counter --set mistake=lookup --no-shrink', 'GET');

    expect(failuresOf(results)).toEqual(['reset db GET /add/*/*/*', 'gateway db GET /add/*/*/*']);
    expect(results.cases.length).toBeGreaterThan(15);
    expect([countBoots(err), err.match(/checking on its own/g)?.length]).toEqual([2, 2]);
  });

  it('finds a broken invariant although earlier indeterminate calls leave room for it', async () => {
    using project = smallService();
    const flags = '--system shop --set mistake=lookup,deadline=1 --no-shrink';
    const { results } = await sweepService(project, flags, 'GET /lock,GET /add');

    expect(failuresOf(results)).toEqual(['reset db GET /add/*/*/*', 'gateway db GET /add/*/*/*']);
    expect(results.stages?.[0]).toMatchObject({ status: 'complete', planned: 12 });
  });

  it('boots again for the sites that occur only on first use', async () => {
    using project = smallService();
    const { code, err, results } = await sweepService(project, '--system shop --set mistake=setUp', 'GET /unlock');

    expect([code, results.cases.map(({ outcome }) => outcome)]).toEqual([0, Array.from({ length: 6 }, () => 'passed')]);
    expect(countBoots(err)).toBeGreaterThan(1);
  });

  it('is inconclusive if one of the operations never works', async () => {
    using project = smallService();
    const { code, out } = await project.harness(...sweep, '--system', 'typo', '--set', 'deadline=1');

    expect([code, out]).toEqual([2, expect.stringMatching(/The sweep did not start[^]*refund/)]);
  });

  it('reports a broken invariant that the next call would repair', async () => {
    using project = smallService();
    const { results } = await sweepService(
      project,
      '--system locks --set mistake=lease,deadline=1 --no-shrink',
      'request `GET /unlock',
    );

    expect(failuresOf(results)).toEqual(['reset api GET /unlock/*']);
  });

  it('gives the same result from shards as from one sweep', async () => {
    using project = smallService();
    const flags = [...sweep, '--system', 'counter', '--set', 'mistake=retry', '--site', 'GET /add'];
    const summarize = (file: string) => {
      const { sweep: results } = JSON.parse(readFileSync(project.path(file), 'utf8')) as { sweep: SweepResults };
      return [results.stages, results.cases.map(({ siteId, effect, outcome }) => [siteId, effect, outcome])];
    };
    await project.harness(...flags, '--json=whole.json');
    for (const shard of [1, 2]) await project.harness(...flags, '--shard', `${shard}/2`, '--store', `part${shard}`);

    expect(await project.harness('merge', 'part1', 'part2', '--json=merged.json')).toMatchObject({ code: 1 });
    expect(summarize('merged.json')).toEqual(summarize('whole.json'));
  });

  it('lists the plan without running it, and selects a site by its id', async () => {
    using project = smallService();
    const list = (...flags: readonly string[]) => project.harness(...sweep, '--system', 'counter', '--list', ...flags);
    const id = '379755';
    const selected = await list('--site', id);
    const skipped = await list('--skip-site', id);

    expect(selected).toMatchObject({ code: 0, out: expect.stringContaining('Listed 4 cases at 1 site.') });
    expect(selected.out).toContain(`1       1       1       1       ${addReply}`);
    expect(skipped.out).toContain('api to db: request `GET /add');
    expect([skipped.out.includes(addReply), countBoots(skipped.err)]).toEqual([false, 0]);
  });
});
