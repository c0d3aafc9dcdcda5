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

/** Returns the evidence of each fault that was confirmed and healed. */
const evidenceOf = ({ faults }: RunReport): readonly string[] =>
  faults.flatMap(({ proof, healed }) => (proof.held && healed.held ? `${proof.text}; ${healed.text}` : []));
const matching = (...patterns: readonly RegExp[]) => patterns.map((pattern) => expect.stringMatching(pattern));

it('a store that syncs its writes passes, although it exits when its disk fails', async () => {
  const troubles = [{ type: 'torn' }, { type: 'full' }, { type: 'sync-error' }, { type: 'slow', sync: 2e7 }];
  const report = await inject(troubles.map(disk));
  expect([report.outcome.kind, report.findings]).toEqual(['valid', []]);
  expect(evidenceOf(report)).toEqual(matching(/unsynced bytes/, /ENOSPC/, /EIO.*lost 1 block/, /takes 2\d\b/));
});

it('a store that never syncs loses writes, and is restarted if it survives a full disk', async () => {
  const faults = [power, power, power, disk({ type: 'sync-error' }), disk({ type: 'full' })];
  const report = await inject(faults, { 'os.fsync(log.fileno())': 'pass', 'os._exit(1)': 'raise' });
  expect(report.outcome.kind).toBe('violated');
  expect(evidenceOf(report).join()).toContain('unsynced bytes');
  expect(evidenceOf(report).slice(-2)).toEqual(matching(/attempted none/, /ENOSPC.*restarted/));
});
