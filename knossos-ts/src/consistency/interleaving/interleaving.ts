/**
 * Checks sequential consistency for any data type, without knowing which update each read observed. Three kinds of
 * search take turns, with a step limit that grows in each round:
 * - A search in which only reads may be stale, as in a store with one log and lagging replicas. It cannot refute.
 * - A search of each key alone. It can only refute, because the orders of two keys may contradict each other.
 * - A complete search of the whole history.
 */
import { createWatch, unlessTimeUp } from '../../check/watch.ts';
import { Rejection, type DataType } from '../../data-types/data-type.ts';
import { renamer, vocabularies, type DataTypeName } from '../../data-types/function-names.ts';
import { dataTypeNamed } from '../../data-types/catalogue.ts';
import { formatKey, phrase } from '../../data-types/phrase.ts';
import { groupBy } from '../../grouping.ts';
import type { Operation } from '../../history/operation.ts';
import { completed, pending } from '../../history/prefix.ts';
import { valueKey, type ValueKey } from '../../history/value.ts';
import { pluralize } from '../../wording.ts';
import type { SearchContext } from '../first-counterexample.ts';
import { verifyNoOrder } from '../sequential/shrink.ts';
import type { ModelVerdict } from '../verdict.ts';
import { canDeferUpdates } from './pruning.ts';
import { InterleavingSearch, type SearchLimits, type SearchResult } from './search.ts';

type Operations = readonly Operation[];

/** The minimum step limit of a search in the second pass of shrinking. */
const minShrinkSteps = 2_000;
/** The maximum number of operations that the sentence of a counterexample lists. */
const maxListed = 8;

/**
 * Yields between searches. `startShrinking` returns a function that reports when to stop shrinking a violation.
 * @throws TimeUp, or MalformedOperation if the data type does not support an operation.
 */
export function* checkInterleavings(
  name: DataTypeName,
  history: Operations,
  { initial, isLate, bytes }: SearchContext,
  startShrinking: () => () => boolean,
): Generator<void, ModelVerdict> {
  const dataType = dataTypeNamed(name, initial);
  const all = mapKeys(history.map(renamer(vocabularies[name])), (ofKey) => normalize(dataType, ofKey));
  const keys = splitByKey(all);
  const open = new Set([
    { operations: all, inRealTime: true },
    ...[...(keys.length > 1 ? keys : []), all].map((operations) => ({ operations, inRealTime: false })),
  ]);
  // The first round takes no steps. It finds the violations that need no search, which are the easiest to explain.
  for (let effort = 0; open.size > 0; effort = 4 * effort + 2) {
    for (const attempt of open) {
      const { operations, inRealTime } = attempt;
      const limits = { steps: effort * (operations.length + 1), bytes, watch: createWatch(isLate) };
      const result = search(dataType, operations, inRealTime, limits);
      if (typeof result !== 'string' && operations === all) return { valid: true };
      if (result === 'none' && !inRealTime) {
        const core = shrink(dataType, operations, { ...limits, watch: createWatch(startShrinking()) });
        const kept = toSteps(dataType, relax(dataType, operations, core));
        // The steps of a drain have fractional ids.
        const ids = new Set([...core, ...kept].map(({ id }) => Math.floor(id)));
        const isShown = ({ id }: Operation): boolean => ids.has(id);
        const counterexample = {
          model: 'sequential',
          kind: 'no-order',
          sentence: describeCore(dataType, core, ids.size - core.length),
          operations: history.filter(isShown),
          impossible: completed(core).at(-1)!.id,
          cycle: [],
          verified: verifyNoOrder(toSteps(dataType, operations.filter(isShown)), dataType, isLate),
        } as const;
        return { valid: false, counterexample };
      }
      if (result !== 'steps') open.delete(attempt);
      yield;
    }
  }
  return { valid: 'unknown', reason: 'memory', detail: 'the search for an order exceeded the memory budget' };
}

const splitByKey = (operations: Operations): Operations[] => [
  ...groupBy(operations, ({ key }) => valueKey(key)).values(),
];

const mapKeys = (operations: Operations, change: (ofKey: Operations) => Operations): Operations =>
  splitByKey(operations)
    .flatMap(change)
    .toSorted((one, other) => one.id - other.id);

/** Normalizes the results, and drops the operations that neither changed nor observed anything. */
function normalize(dataType: DataType<unknown>, ofKey: Operations): Operations {
  const read = dataType.reader?.(ofKey);
  return ofKey
    .map((one) => (one.type === 'fail' ? one : (read?.(one) ?? one)))
    .filter((one) => one.type === 'ok' || (one.type === 'info' && dataType.readOnly?.(one) !== true));
}

/** Splits the operations into atomic steps, and drops the indeterminate updates that cannot explain any result. */
const toSteps = (dataType: DataType<unknown>, operations: Operations): Operations =>
  mapKeys(operations, (ofKey) => {
    const steps = dataType.unfolded?.(ofKey) ?? ofKey;
    return canDeferUpdates(dataType) ? (dataType.relevant?.(steps) ?? steps) : steps;
  });

function search(
  dataType: DataType<unknown>,
  operations: Operations,
  inRealTime: boolean,
  limits: SearchLimits,
): SearchResult {
  limits.watch();
  const steps = toSteps(dataType, operations);
  const result = new InterleavingSearch(dataType, steps).run(inRealTime, limits);
  if (typeof result === 'string' || replays(dataType, result, steps)) return result;
  throw new Error('the order that was found does not explain the history; please report this');
}

/** Whether the order has every successful operation, respects each session, and reproduces every result. */
function replays(dataType: DataType<unknown>, order: Operations, operations: Operations): boolean {
  const states = new Map<ValueKey, unknown>();
  const sessions = groupBy(operations.toReversed(), ({ process }) => process);
  for (const operation of order) {
    const key = valueKey(operation.key);
    const next = dataType.step(states.has(key) ? states.get(key) : dataType.init, operation);
    if (next instanceof Rejection || sessions.get(operation.process)?.pop() !== operation) return false;
    states.set(key, next);
  }
  return [...sessions.values()].flat().every(({ type }) => type === 'info');
}

/**
 * Returns `core` and the other updates of its keys. Those updates become indeterminate and get a process each, so they
 * may explain any read. If the result has no order, then neither has `all`. Simply removing an update would not
 * guarantee that.
 */
function relax(dataType: DataType<unknown>, all: Operations, core: Operations): Operations {
  const kept = new Set(core);
  const keys = new Set(core.map(({ key }) => valueKey(key)));
  const firstUnused = core.reduce((min, { process }) => Math.min(min, process), 0) - 1;
  const others = all.filter(
    (one) => !kept.has(one) && keys.has(valueKey(one.key)) && dataType.readOnly?.(one) !== true,
  );
  return [...core, ...others.map((one, at) => ({ ...pending(one), process: firstUnused - at }))];
}

/** Returns a few operations that have no legal order, whichever other updates take effect. Prefers early operations. */
function shrink(dataType: DataType<unknown>, all: Operations, limits: SearchLimits): Operations {
  let core = all;
  unlessTimeUp(() => {
    // A short search proves most violations, so the first pass wastes little time on candidates that have an order.
    for (const steps of [all.length, Math.max(limits.steps, minShrinkSteps)]) {
      const isRefuted = (some: Operations): boolean =>
        search(dataType, relax(dataType, all, some), false, { ...limits, steps }) === 'none';
      core = [...groupBy(core, ({ process }) => process).values()].find(isRefuted) ?? core;
      for (let size = core.length >> 1; size > 0; size >>= 1) {
        for (let end = core.length; end > 0; end -= size) {
          const rest = [...core.slice(0, Math.max(end - size, 0)), ...core.slice(end)];
          if (isRefuted(rest)) core = rest;
        }
      }
    }
  });
  return core;
}

function describeCore({ words }: DataType<unknown>, core: Operations, others: number): string {
  const describe = (one: Operation): string =>
    one.type === 'ok' ? phrase(one, 'past', { words }) : `started an indeterminate ${phrase(one, 'keyed')}`;
  const sessions = [...groupBy(core, ({ process }) => process)];
  const on = splitByKey(core).length === 1 ? formatKey(core[0]!, 'on') : '';
  const events =
    core.length > maxListed
      ? `The results of ${core.length} operations${on} contradict each other.`
      : `Process ${sessions.map(([process, own]) => `${process} ${own.map(describe).join(', then ')}`).join('; process ')}.`;
  const despite = others === 0 ? '' : `, with or without the ${pluralize(others, 'other update')} that could matter`;
  return `${events} No sequential order explains that${despite}.`;
}
