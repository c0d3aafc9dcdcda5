/** Checks a long history in batches of keys, so that only one batch at a time is materialized. */
import { dataTypeNamed } from '../data-types/catalogue.ts';
import type { HistoryEvent, Operation } from '../history/operation.ts';
import { type GroupedOperations, longHistoryOf, type LongHistory } from '../intake/long-history.ts';
import type { Analysis, KeyVerdict, Verdict } from '../verdict.ts';
import { check } from './check.ts';
import { defaultBudget, type CheckOptions } from './options.ts';
import { notStarted } from './key-task.ts';
import { buildAnalysis } from './summary.ts';

/** The batch size, small enough for its objects to be collected in the young generation. A single key may exceed it. */
const maxBatchOperations = 5_000;

/** Returns the stored history if its keys can be checked separately: no operation spans several keys or lacks a key. */
export function separableHistory(
  history: Iterable<HistoryEvent>,
  { model, initial = null, ties }: CheckOptions,
): LongHistory | undefined {
  const long = longHistoryOf(history);
  if (long === undefined || ties !== 'ordered' || (long.keys.length > 1 && long.keys.includes(null))) return undefined;
  const hasSeveralKeys = dataTypeNamed(model, initial).partsOf !== undefined && long.hasFunction('txn');
  return hasSeveralKeys ? undefined : long;
}

/** Like `check`, for a stored history. The keys share the time budget in order of first use. */
export async function checkByKey(history: LongHistory, options: CheckOptions): Promise<Analysis> {
  const started = performance.now();
  const budget = { ...defaultBudget, ...options.budget };
  const keys: KeyVerdict[] = [];
  const groups = history.grouped();
  for (const { from, to } of splitIntoBatches(groups)) {
    const milliseconds = started + budget.milliseconds - performance.now();
    const found =
      milliseconds > 0
        ? await check(groups.eventsOf(from, to), { ...options, budget: { ...budget, milliseconds } })
        : undefined;
    // The analysis of the batch lacks some keys if the time ran out while its events were being read.
    if (found?.keys.length === to - from) for (const key of found.keys) keys.push(restorePositions(key, groups));
    else
      for (let key = from; key < to; key++)
        keys.push({ key: groups.keys[key] ?? null, operations: groups.sizeOf(key), verdict: notStarted('time') });
  }
  return buildAnalysis(keys, 0, performance.now() - started);
}

interface Batch {
  readonly from: number;
  readonly to: number;
}

function* splitIntoBatches(groups: GroupedOperations): Generator<Batch> {
  const { length } = groups.keys;
  for (let [from, to] = [0, 0]; from < length; from = to) {
    for (let size = 0; to < length && (to === from || size + groups.sizeOf(to) <= maxBatchOperations); to++)
      size += groups.sizeOf(to);
    yield { from, to };
  }
}

/** Translates the event positions in a counterexample from the batch to the whole history. */
function restorePositions(found: KeyVerdict, groups: GroupedOperations): KeyVerdict {
  if (found.verdict.valid !== false) return found;
  const { counterexample } = found.verdict;
  const index = groups.indexOf(found.key);
  const all = new Map((index === undefined ? [] : groups.operationsOf(index)).map((one) => [one.id, one]));
  const operations = counterexample.operations.map((operation): Operation => {
    const { called, returned } = all.get(operation.id) ?? operation;
    return { ...operation, called, returned: operation.returned === Infinity ? Infinity : returned };
  });
  const verdict: Verdict = { valid: false, counterexample: { ...counterexample, operations } };
  return { ...found, verdict };
}
