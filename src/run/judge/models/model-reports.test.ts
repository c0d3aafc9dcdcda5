import { type HistoryEvent, consistencyModels } from 'knossos-ts';
import { expect, test } from 'vitest';
import type { Claim } from '../../../protocol/claim.ts';
import type { AnyConsistencyModel } from '../../../protocol/guarantees.ts';
import { modelReports, defaultCheckLimits } from './model-reports.ts';
import type { Test } from '../../plan/plan.ts';
import { fakeTest } from '../../testing/fake-test.ts';

/** Process 0 writes 1 and then 2, and process 1 reads 1. */
const history: readonly HistoryEvent[] = (
  [
    [0, 'write', 1],
    [0, 'write', 2],
    [1, 'read', 1],
  ] as const
)
  .flatMap(([process, f, value]) => [
    { process, f, type: 'invoke' as const, value: f === 'read' ? null : value },
    { process, f, type: 'ok' as const, value },
  ])
  .map((event, index) => ({ index, time: index, key: 'k', ...event }));

function sequentialTest(): Test {
  const plain = fakeTest();
  const operations = ['read', 'write', 'cas'];
  return {
    ...plain,
    system: { ...plain.system, claims: () => [{ model: 'sequential', operations, assumes: {}, live: () => [] }] },
    workload: {
      ...plain.workload,
      decides: consistencyModels.map((model) => ({ model, dataModel: 'cas-register', operations })),
    },
  };
}

/** Regularity is reported only if it is claimed. */
const reported = consistencyModels.filter((model) => model !== 'regular');
const limits = { ...defaultCheckLimits, workers: 0 };
const input = { test: sequentialTest(), events: history, faults: [] };

test('reports every checkable model, strongest first, and enforces only the claimed model', async () => {
  const reports = await modelReports({ ...input, limits });

  expect(reports.map(({ model }) => model)).toEqual(reported);
  expect(reports.map(({ judged }) => judged)).toEqual(reported.map((model) => model === 'sequential'));
  expect(reports.map(({ valid }) => valid)).toEqual(reported.map((model) => model !== 'linearizable'));
});

test('ignores a claim about other functions in a model that the workload cannot check', async () => {
  const plain = sequentialTest();
  const claim = (model: AnyConsistencyModel, ...operations: string[]): Claim => ({
    model,
    operations,
    assumes: {},
    live: () => [],
  });
  const claims = [claim('sequential', 'read', 'write', 'cas'), claim('strict-serializable', 'read', 'txn')];
  const claiming = { ...plain, system: { ...plain.system, claims: () => claims } };
  const reports = await modelReports({ ...input, test: claiming, limits: { ...limits, onlyClaims: true } });

  expect(reports.map(({ model, judged }) => [model, judged])).toEqual([['sequential', true]]);
});

test('checks only the claimed models with onlyClaims', async () => {
  const reports = await modelReports({ ...input, limits: { ...limits, onlyClaims: true } });

  expect(reports.map(({ model, valid }) => [model, valid])).toEqual([['sequential', true]]);
});

test('reports every model as unknown if no operation succeeded', async () => {
  const events = history.map((event) => (event.type === 'ok' ? { ...event, type: 'fail' as const } : event));
  const reports = await modelReports({ ...input, events, limits });

  expect(reports).toHaveLength(reported.length);
  expect(new Set(reports.map(({ valid, judged, summary }) => `${valid}, ${judged}, ${summary}`))).toEqual(
    new Set(['unknown, false, no operation succeeded']),
  );
});
