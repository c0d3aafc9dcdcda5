/** End-to-end tests of power losses and disk faults of servers in simulation. Needs Python. */
import { writeFileSync } from 'node:fs';
import { beforeEach, expect, it } from 'vitest';
import { whyNoServers } from '../../src/environments/supervisor/testing/facilities.ts';
import type { RunReport } from '../../src/report/run-report.ts';
import { projectWith, replaceText, simulate } from './simulated-stores.ts';

beforeEach(({ skip }) => skip(whyNoServers !== null, whyNoServers ?? ''));

const power = { kind: 'kill', nodes: ['n1'], power: true };
const disk = (trouble: object): object => ({ kind: 'disk', nodes: ['n1'], trouble });

/** Injects the faults one after another into `fixtures/store.py`, after edits of its source. */
async function inject(faults: readonly object[], edits: { readonly [from: string]: string } = {}): Promise<RunReport> {
  using project = await projectWith('Python');
  for (const [from, to] of Object.entries(edits)) replaceText(project, 'store.py', from, to);
  const timed = faults.map((fault, index) => ({
    fault,
    begunAt: (3 * index + 1) * 1e9,
    endAt: (3 * index + 2.5) * 1e9,
  }));
  writeFileSync(project.path('faults.json'), JSON.stringify({ timesFrom: 'main-phase', faults: timed }));
  const flags = `--node-count 1 --rate 15 --time-limit ${3 * faults.length + 2} --seed 1 --schedule faults.json`;
  return (await simulate(project, flags)).report;
}

/** Returns the evidence of the faults and of their healing, with N in place of each number. */
const evidenceOf = ({ faults }: RunReport): readonly string[] =>
  faults
    .flatMap(({ proof, healed }) => [proof, healed])
    .map(({ held, text }) => `${held ? '' : 'NOT: '}${text.replaceAll(/\b\d[\d.,]*/g, 'N')}`);

it('a store that syncs its writes passes, although it exits when its disk fails', async () => {
  const troubles = [{ type: 'torn' }, { type: 'full' }, { type: 'sync-error' }, { type: 'slow', sync: 2e7 }];
  const report = await inject(troubles.map(disk));
  expect([report.outcome.headline, report.findings]).toEqual(['Mystore passed: the history is linearizable.', []]);
  // The write is torn only if it spans two blocks.
  expect(evidenceOf(report).map((text) => text.replace(' (N torn write)', ''))).toMatchInlineSnapshot(`
    [
      "the power of n1 was cut during a write; n1 lost N unsynced bytes in log",
      "n1 restarted from disk",
      "a write of n1 failed with ENOSPC",
      "n1 can write again",
      "a sync of n1 failed with EIO",
      "n1 can sync again; n1 lost N block of log that a failed sync had not written",
      "a sync on n1 takes N ms",
      "a sync on n1 takes N ms",
    ]
  `);
});

it('a store that never syncs loses writes, and is restarted if it survives a full disk', async () => {
  const faults = [power, power, power, disk({ type: 'sync-error' }), disk({ type: 'full' })];
  const report = await inject(faults, { 'os.fsync(log.fileno())': 'pass', 'os._exit(1)': 'raise' });
  expect(report.outcome.headline).toMatch(/^Mystore violated linearizability/);
  expect(evidenceOf(report)).toContain('n1 lost power: no response within N ms; n1 lost N unsynced bytes in log');
  expect(evidenceOf(report).slice(-4)).toMatchInlineSnapshot(`
    [
      "a sync on n1 fails with EIO, but the server attempted none within N s",
      "n1 can sync again",
      "a write of n1 failed with ENOSPC",
      "n1 restarted, and can write again",
    ]
  `);
});
