import { describe, expect, it } from 'vitest';
import { whyNoServers } from '../../src/environments/supervisor/testing/facilities.ts';
import { needs } from '../../src/environments/testing/needs.ts';
import type { RunReport } from '../../src/report/run-report.ts';
import { smallStores } from './small-stores.ts';

async function run(flags: string): Promise<RunReport> {
  using project = smallStores();
  const common = 'test --concurrency 2 --rate 30 --nemesis-interval 0.5 --seed 1 --json';
  const { out, err } = await project.inProcess(...`${common} ${flags}`.split(' '));
  if (out === '') throw new Error(err);
  return JSON.parse(out) as RunReport;
}

const simulate = (flags: string): Promise<RunReport> => run(`--env sim --time-limit 3 ${flags}`);

describe('a store that saves its data at SIGTERM', needs(whyNoServers), () => {
  it('survives graceful stops, although its shell exits first', async () => {
    const { outcome, faults } = await simulate('--system save-at-exit --nemesis stop');
    expect([outcome.exitCode, faults[0]?.proof]).toEqual([0, { held: true, text: 'n1 exited after SIGTERM' }]);
  });

  it('is killed after the grace period if it ignores the signal', async () => {
    const { faults } = await simulate('--system ignored-sigterm --nemesis stop');
    expect(faults[0]?.proof.text).toMatch(/SIGKILL.*10 s/);
  });

  it('fails an upgrade if the new version misreads the old file', async () => {
    const { outcome, nodeVersions } = await simulate('--system save-at-exit --nemesis upgrade --set mistake=true');
    expect([outcome.kind, nodeVersions?.map(({ version }) => version)]).toEqual(['violated', ['1', '2']]);
  });

  it('is inconclusive if the upgrade changes no version', async () => {
    const { outcome, coverage } = await simulate('--system same-version --nemesis upgrade');
    const unmet = coverage.flatMap(({ name, met }) => (met ? [] : name));
    expect([outcome.exitCode, unmet]).toEqual([2, ['version changed']]);
  });

  it('does not start if the folder of the old version is missing', async () => {
    const printed = await simulate('--system save-at-exit --nemesis upgrade --upgrade-from /no/such/bin');
    expect(JSON.stringify(printed)).toContain('this node has no folder /no/such/bin');
  });

  it('keeps its data in an upgrade as a local process', async () => {
    const { models, nodeVersions } = await run('--env local --time-limit 3 --system save-at-exit --nemesis upgrade');
    expect(models.filter(({ judged }) => judged)).toMatchObject([{ valid: true }]);
    expect(nodeVersions?.at(-1)?.version).toBe('2');
  });
});
