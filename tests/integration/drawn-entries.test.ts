/** Tests which entries of a folder of failures apply to the seeds of a store's search. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { simulated } from '../../src/campaigns/environments.ts';
import { readEntries } from '../../src/campaigns/known-failures/entries.ts';
import { OpenEntries } from '../../src/campaigns/known-failures/open-entries.ts';
import type { Setup } from '../../src/campaigns/run-test.ts';
import { catalogue } from '../../src/catalogue/built-in.ts';
import type { FailureId } from '../../src/report/failure-id.ts';
import type { PlanRequest } from '../../src/run/plan/expand.ts';
import { stores } from '../../systems/stores/index.ts';

const stale = { kind: 'violation', claim: 'linearizable', anomaly: 'stale read' } as const;
const stall = { kind: 'finding', finding: 'liveness' } as const;

/** Whether an entry from the workload `register` with these options is like a seed that has its symptom under `workload`. */
async function isLike(symptom: FailureId, options: string, workload: string, request: Partial<PlanRequest>) {
  const folder = mkdtempSync(join(tmpdir(), 'harness-entries-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const tested = [{ system: 'etcd', workload: 'register', options }];
  writeFileSync(join(folder, 'a.json'), JSON.stringify({ state: 'open', tested, symptoms: [symptom] }));
  const setup: Setup = {
    request: { system: 'etcd', seed: 1, ...request },
    chosen: simulated(),
    catalogue: { ...catalogue, systems: stores },
    store: folder,
    observer: { emit() {}, writeReports: async () => {} },
  };
  const { comparison } = await new OpenEntries(folder).addTo(setup, new AbortController().signal, 'search');
  return comparison?.compare([symptom], workload).like !== undefined;
}

it.each<[string, boolean, FailureId, string, string, Partial<PlanRequest>]>([
  ['a stall under another drawn workload', true, stall, '', 'append', {}],
  ['a stall under a workload that the user chose', false, stall, '', 'append', { workload: 'append' }],
  ['a violation under another drawn workload', false, stale, '', 'set', {}],
  ['a seed with other drawn options', true, stale, 'snapshot-count=10, keys=2', 'register', {}],
  ['a search in which the user set that option', false, stale, 'keys=2', 'register', { set: { keys: 3 } }],
  ['a search without an option that is never drawn', false, stale, 'lease=5', 'register', {}],
])('an entry applies to %s: %s', async (_name, expected, ...given) => {
  expect(await isLike(...given)).toBe(expected);
});

it("the project's own entries are valid, and the older etcd tolerates no stale read", () => {
  const names = (version: string) =>
    readEntries(join(import.meta.dirname, `../../.ci/failures/etcd-${version}`)).map(({ name }) => name);
  expect([names('3.4.23'), names('3.4.16')]).toEqual([
    ['stale-read', 'transactions', 'watches'],
    ['largest-lease', 'transactions', 'watches'],
  ]);
});
