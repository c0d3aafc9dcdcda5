/**
 * Projects transactions onto one key: a transaction's micro-operations on that key become plain operations with the
 * transaction's call and return times. A legal order of the whole history is also legal for each key (locality; Herlihy
 * & Wing 1990), so a key without a legal order proves a violation. The converse does not hold, because the orders of
 * different keys may conflict.
 */
import type { Operation, Value } from '../../history/operation.ts';
import { valueKey, type ValueKey } from '../../history/value.ts';
import { keysOf, microsOf, type Micro } from '../../data-types/cells.ts';

export interface Projection {
  readonly key: Value;
  /** The projected operations. The `id` of each is its index in this array. */
  readonly operations: readonly Operation[];
  /** The original operation for each projected one. */
  readonly sources: readonly Operation[];
}

/**
 * Converts a transaction's micro-operations on one key to plain operations. Returns undefined if that is not possible.
 */
export type Projector = (micros: readonly Micro[], isOk: boolean) => readonly Call[] | undefined;

export type Call = Pick<Operation, 'f' | 'input' | 'output'>;

/** Returns one projection per key, in order of first appearance. Omits the keys that `project` cannot express. */
export function projectByKey(history: readonly Operation[], project: Projector): Projection[] {
  const drafts = new Map<ValueKey, { key: Value; operations: Operation[]; sources: Operation[]; isWhole: boolean }>();
  for (const source of history) {
    if (source.type === 'fail') continue;
    for (const key of keysOf(source)) {
      const draft = drafts.get(valueKey(key)) ?? { key, operations: [], sources: [], isWhole: true };
      drafts.set(valueKey(key), draft);
      const calls = source.f === 'txn' ? project(partsOn(key, source), source.type === 'ok') : [source];
      draft.isWhole &&= calls !== undefined;
      for (const { f, input, output } of calls ?? []) {
        draft.operations.push({ ...source, id: draft.operations.length, key, f, input, output });
        draft.sources.push(source);
      }
    }
  }
  return [...drafts.values()].filter(({ isWhole }) => isWhole);
}

const partsOn = (key: Value, transaction: Operation): readonly Micro[] =>
  microsOf(transaction).filter((micro) => valueKey(micro.key) === valueKey(key));

/**
 * Reduces a transaction's micro-operations on a key to at most one register operation. Only two micro-operations
 * matter: an initial read, and the last write. If the transaction has both, they become a cas.
 */
export const asRegister: Projector = (micros, isOk) => {
  if (micros.some(({ f }) => f === 'append')) return undefined;
  const [first] = micros;
  const seen = isOk && first?.f === 'r' ? (first.value ?? null) : undefined;
  const written = micros.findLast(({ f }) => f === 'w')?.value;
  if (written === undefined) return seen === undefined ? [] : [{ f: 'read', input: null, output: seen }];
  if (seen === undefined) return [{ f: 'write', input: written, output: null }];
  return [{ f: 'cas', input: [seen, written], output: { swapped: true } }];
};

export const asList: Projector = (micros, isOk) => {
  if (micros.some(({ f }) => f === 'w')) return undefined;
  return micros
    .filter(({ f }) => isOk || f === 'append')
    .map(({ f, value = null }) =>
      f === 'append' ? { f, input: value, output: null } : { f: 'read', input: null, output: value },
    );
};

/** Restricts a transaction to its micro-operations on the key. Other operations are returned unchanged. */
export const narrowedTo = (key: Value, operation: Operation): Operation =>
  narrowedToAll(new Set([valueKey(key)]), operation);

/** Like `narrowedTo`, for a set of keys given by their `valueKey`. */
export function narrowedToAll(keys: ReadonlySet<ValueKey>, operation: Operation): Operation {
  if (operation.f !== 'txn') return operation;
  const onKeys = (parts: Value): Value =>
    (parts as readonly (readonly Value[])[]).filter(([, of = null]) => keys.has(valueKey(of)));
  const { type, input, output } = operation;
  return { ...operation, input: onKeys(input), output: type === 'ok' ? onKeys(output) : output };
}
