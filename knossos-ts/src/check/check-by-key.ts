/** Checks a long history in batches of keys, so that only the current batch exists as objects in memory. */
import { dataTypeNamed } from '../data-types/catalogue.ts';
import type { HistoryEvent, Operation } from '../history/operation.ts';
import { type GroupedOperations, longHistoryOf, type LongHistory } from '../intake/long-history.ts';
import type { Analysis, KeyVerdict, Verdict } from '../verdict.ts';
import { check } from './check.ts';
import { defaultBudget, type CheckOptions } from './options.ts';
import { notStarted } from './key-task.ts';
import { buildAnalysis } from './summary.ts';

/**
 * The maximum number of operations in a batch. Small batches are cheap to garbage-collect, because their objects stay
 * in the young generation. A key with more operations forms a batch by itself.
 */
const maxBatchOperations = 5_000;

/**
 * Returns the `LongHistory` behind `history` if `checkByKey` can check it, and undefined otherwise. `checkByKey`
 * requires that `ties` is `ordered`, that no operation spans several keys, and that either all operations have a key or
 * none has.
 */
export function separableHistory(
  history: Iterable<HistoryEvent>,
  { model, initial = null, ties }: CheckOptions,
): LongHistory | undefined {
  const long = longHistoryOf(history);
  if (long === undefined || ties !== 'ordered' || (long.keys.length > 1 && long.keys.includes(null))) return undefined;
  const hasSeveralKeys = dataTypeNamed(model, initial).partsOf !== undefined && long.hasFunction('txn');
  return hasSeveralKeys ? undefined : long;
}

/**
 * Like `check`, but for a `LongHistory`. Keys are checked in order of first use, and all keys share the time budget.
 */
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
    // If time ran out while the batch was being read, the analysis lacks some keys. All keys of the batch are then
    // reported as not started.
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
  for (let from = 0, to = 0; from < length; from = to) {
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
