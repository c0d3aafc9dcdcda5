/**
 * Verifies a counterexample. Rederives each edge from the operations and their values, and checks that the edges form a
 * cycle that the model forbids. Shares no code with the checkers.
 */
import { observedValue, expectedValue, refusal, producedValue } from '../../data-types/register-values.ts';
import type { Operation, Value } from '../../history/operation.ts';
import { sameValue, isList, valueKey, type ValueKey } from '../../history/value.ts';
import type { Assumed, Impossible, Source } from '../index/history-index.ts';
import { type ConsistencyModel, realTimeModels } from '../models.ts';
import type { Edge } from './edges.ts';

/**
 * Whether every edge follows from its rule and the cycle violates the model. `assumed` gives the sources to assume for
 * some reads. `initial` is null for lists.
 */
export function verifyCycle(
  model: ConsistencyModel,
  cycle: readonly Edge[],
  history: readonly Operation[],
  initial: Value,
  assumed: Assumed = new Map(),
): boolean {
  return new Verification(history, initial, assumed).holds(model, cycle);
}

/** The maximum number of partial choices that `verifyCases` visits. */
const maxSplits = 100_000;

/**
 * Whether the cases are exhaustive: for every way to assign sources to the reads of null, the assumptions of at least
 * one case hold.
 */
export function verifyCases(cases: readonly Assumed[], history: readonly Operation[], initial: Value): boolean {
  const sources = new Sources(history);
  const byId = new Map(history.map((operation) => [operation.id, operation]));
  let splits = 0;
  const covers = (open: readonly Assumed[], chosen: ReadonlySet<number>): boolean => {
    const missing = open.map((one) => [...one.keys()].filter((id) => !chosen.has(id)));
    if (missing.some(({ length }) => length === 0)) return true;
    const read = byId.get(missing.flat().reduce((first, id) => Math.min(first, id), Infinity));
    if (read === undefined || observedValue(read) !== null || ++splits > maxSplits) return false;
    const possible: Source[] = sources.writers(read.key, null).map(({ id }) => id);
    return [...possible, ...(initial === null ? (['initial'] as const) : [])].every((source) =>
      covers(
        open.filter((one) => (one.get(read.id) ?? source) === source),
        new Set([...chosen, read.id]),
      ),
    );
  };
  return covers(cases, new Set());
}

class Verification {
  readonly #byId: ReadonlyMap<number, Operation>;
  readonly #sources: Sources;
  readonly #initial: Value;
  readonly #assumed: Assumed;

  constructor(history: readonly Operation[], initial: Value, assumed: Assumed) {
    this.#assumed = assumed;
    this.#sources = new Sources(history);
    this.#initial = initial;
    this.#byId = new Map(history.map((operation) => [operation.id, operation]));
  }

  holds(model: ConsistencyModel, cycle: readonly Edge[]): boolean {
    if (cycle.length < 2 || !isPath(cycle, cycle[0]?.from, cycle[0]?.from)) return false;
    // An edge is created after the edges that it depends on, so dependencies cannot be circular.
    const all = flattenEdges(cycle);
    return all.every((edge) => this.#isSound(edge)) && this.#usesAllowedEdges(model, all);
  }

  #isSound({ from, to, rule, read, because }: Edge): boolean {
    if (from === 'initial') return rule === 'initial' && this.#writesTo(to) !== undefined;
    const first = this.#byId.get(from);
    const reader = read === undefined ? undefined : this.#byId.get(read);
    if (first === undefined || first.type === 'fail') return false;
    if (to === 'initial') {
      if (rule !== 'seen-before-source' || reader === undefined || !sameValue(first.key, reader.key)) return false;
      return this.#sees(reader, undefined) && this.#writesTo(from) !== undefined && isPath(because, from, reader.id);
    }
    const second = this.#byId.get(to);
    if (second === undefined || second.type === 'fail') return false;
    if (rule === 'session') return first.process === second.process && first.called < second.called;
    if (rule === 'real-time') return first.returned < second.called;
    if (rule === 'reads-from') return this.#sees(second, first);
    if (from === to || rule === 'initial' || !sameValue(first.key, second.key)) return false;
    if (rule === 'in-list') return this.#sources.indexIn(second, first) >= 0;
    if (rule === 'read-before-overwrite') return this.#isOverwrittenBy(first, second, because);
    if (rule === 'not-in-list')
      return first.f === 'read' && second.f === 'append' && this.#sources.indexIn(first, second) < 0;
    if (reader === undefined || !sameValue(first.key, reader.key)) return false;
    if (rule === 'list-order') {
      const position = this.#sources.indexIn(reader, first);
      return position >= 0 && position < this.#sources.indexIn(reader, second);
    }
    if (this.#writesTo(from) === undefined) return false;
    return this.#sees(reader, second) && isPath(because, from, reader.id);
  }

  #isOverwrittenBy(read: Operation, write: Operation, because: readonly Edge[]): boolean {
    if (!sameValue(read.key, write.key) || this.#writesTo(write.id) === undefined) return false;
    const source = because[0]?.from;
    if (source === undefined) return this.#sees(read, undefined);
    const writer = source === 'initial' ? undefined : this.#byId.get(source);
    return writer !== undefined && writer !== write && this.#sees(read, writer) && isPath(because, source, write.id);
  }

  /**
   * Whether `reader` observed the write of `writer`. Either that source must be assumed, or `writer` must be the only
   * possible writer of the observed value. An undefined `writer` stands for the initial value.
   */
  #sees(reader: Operation, writer: Operation | undefined): boolean {
    const seen = observedValue(reader);
    if (seen === undefined || reader.type === 'fail') return false;
    const assumed = this.#assumed.get(reader.id);
    if (assumed !== undefined) return assumed === (writer?.id ?? 'initial');
    const writers = this.#sources.writers(reader.key, seen);
    if (writer === undefined) return writers.length === 0 && sameValue(seen, this.#initial);
    return writers.length === 1 && writers[0] === writer && !sameValue(seen, this.#initial);
  }

  #writesTo(id: number | 'initial'): Value | undefined {
    const operation = id === 'initial' ? undefined : this.#byId.get(id);
    return operation === undefined ? undefined : writtenBy(operation);
  }

  /**
   * Whether the model allows all derived edges in the cycle. Otherwise the cycle does not prove that the model is
   * violated.
   */
  #usesAllowedEdges(model: ConsistencyModel, all: readonly Edge[]): boolean {
    const allowed = allowedBy[model];
    if (!realTimeModels.includes(model) && all.some(({ rule }) => rule === 'real-time')) return false;
    if (allowed === 'any') return true;
    if (allowed === 'of one read') {
      const reads = all.flatMap(({ rule, to, read }) =>
        rule === 'reads-from' || rule === 'in-list' ? to : (read ?? []),
      );
      return (
        new Set(reads).size === 1 && all.every(({ rule }) => rule !== 'session' && rule !== 'read-before-overwrite')
      );
    }
    const derived = all.filter(({ rule }) => isDerived(rule));
    if (derived.some(({ rule }) => rule === 'read-before-overwrite')) return false;
    const isPlain = derived.every(({ because }) => because.every(({ rule }) => !isDerived(rule)));
    if (allowed === 'one') return isPlain && derived.length <= 1;
    if (allowed === 'plain')
      return isPlain && (derived.length <= 1 || derived.every(({ rule }) => rule !== 'not-in-list'));
    const processOf = (id: Edge['to'] | undefined): number | undefined => this.#byId.get(Number(id ?? -1))?.process;
    const readers = derived.map(({ read }) => processOf(read));
    const observers = all
      .filter(({ rule }) => rule === 'reads-from' || rule === 'in-list')
      .map(({ to }) => processOf(to));
    return new Set(allowed === 'of one reader' ? readers : [...readers, ...observers]).size <= 1;
  }
}

/**
 * The derived edges that a cycle may use to refute a model.
 * - `any`: no restriction. All other values exclude `read-before-overwrite` edges.
 * - `one`: at most one derived edge, which depends on no other derived edge.
 * - `plain`: no derived edge depends on another, and a `not-in-list` edge must be the only derived edge.
 * - `of one reader`: all derived edges follow from the reads of one process.
 * - `of one observer`: in addition, all reads-from edges lead to that process.
 * - `of one read`: all edges follow from real time and the result of a single operation.
 */
type Allowed = 'any' | 'one' | 'plain' | 'of one reader' | 'of one observer' | 'of one read';

const allowedBy: { readonly [model in ConsistencyModel]: Allowed } = {
  linearizable: 'any',
  sequential: 'any',
  'causal-memory': 'of one reader',
  'causal-convergence': 'plain',
  causal: 'one',
  pram: 'of one observer',
  'read-your-writes': 'of one observer',
  'monotonic-reads': 'of one observer',
  'monotonic-writes': 'of one observer',
  'writes-follow-reads': 'one',
  regular: 'of one read',
};

const isDerived = (rule: Edge['rule']): boolean =>
  rule !== 'session' && rule !== 'reads-from' && rule !== 'in-list' && rule !== 'initial';

const isPath = (edges: readonly Edge[], from: Edge['from'] | undefined, to: Edge['to'] | undefined): boolean =>
  edges.length > 0 &&
  edges[0]?.from === from &&
  edges.at(-1)?.to === to &&
  edges.every((edge, number) => number === 0 || edges[number - 1]?.to === edge.from);

/** Returns the edges and their transitive dependencies, without duplicates. */
export function flattenEdges(edges: readonly Edge[]): Edge[] {
  const all = new Set(edges);
  for (const edge of all) for (const premise of edge.because) all.add(premise);
  return [...all];
}

// Verifies that an operation is impossible under every model, without using the history index.

/** `history` must be the full history. */
export function verifyImpossible(
  rule: Impossible['rule'],
  operation: Operation,
  history: readonly Operation[],
  initial: Value,
): boolean {
  const isOfLists =
    history.some(({ f }) => f === 'append') || history.every(({ f }) => f === 'read' && isList(operation.output));
  if (rule === 'duplicate') return isOfLists && hasDuplicates(returnedElements(operation));
  if (rule === 'contradiction') {
    const { current } = refusal(operation) ?? {};
    const expected = expectedValue(operation);
    return current !== undefined && expected !== undefined && sameValue(current, expected);
  }
  const sources = new Sources(history);
  const isWritten = (value: Value): boolean =>
    sources.writers(operation.key, value).some((writer) => {
      // A cas from a value to itself is effectively a read, so it does not count as a writer.
      const expected = expectedValue(writer);
      return expected === undefined || !sameValue(expected, value);
    });
  if (isOfLists) return returnedElements(operation).some((element) => !isWritten(element));
  const seen = observedValue(operation);
  return seen !== undefined && !sameValue(seen, initial) && !isWritten(seen);
}

const returnedElements = ({ output }: Operation): readonly Value[] => (isList(output) ? output : []);

const hasDuplicates = (values: readonly Value[]): boolean => new Set(values.map(valueKey)).size < values.length;

// Lookups for verifying counterexamples: the possible writers of a value, and the index of an element in a list. They
// use only the operations, not the history index. Results are cached, so verifying a cycle of thousands of edges costs
// no more than reading the history.

export class Sources {
  readonly #history: readonly Operation[];
  /** The possible writers, by key and value. */
  #writers: ReadonlyMap<ValueKey, ReadonlyMap<ValueKey, readonly Operation[]>> | undefined;
  /** For each list read, maps each element to the index of its first occurrence. */
  readonly #positions = new Map<Operation, ReadonlyMap<ValueKey, number>>();

  constructor(history: readonly Operation[]) {
    this.#history = history;
  }

  /** All operations that may have written the value to the key. */
  writers(key: Value, value: Value): readonly Operation[] {
    this.#writers ??= this.#findWriters();
    return this.#writers.get(valueKey(key))?.get(valueKey(value)) ?? [];
  }

  /** The index of the appended element in the list that was read; -1 if it is missing. */
  indexIn(read: Operation, append: Operation): number {
    if (append.f !== 'append' || read.f !== 'read' || read.type !== 'ok' || !isList(read.output)) return -1;
    const positions = this.#positions.get(read) ?? indexElements(read.output);
    this.#positions.set(read, positions);
    return positions.get(valueKey(append.input)) ?? -1;
  }

  #findWriters(): ReadonlyMap<ValueKey, ReadonlyMap<ValueKey, readonly Operation[]>> {
    const ofKeys = new Map<ValueKey, Map<ValueKey, Operation[]>>();
    for (const operation of this.#history) {
      const produced = operation.type === 'fail' ? undefined : writtenBy(operation);
      if (produced === undefined) continue;
      const key = valueKey(operation.key);
      const ofKey = ofKeys.get(key) ?? new Map<ValueKey, Operation[]>();
      ofKeys.set(key, ofKey);
      const writers = ofKey.get(valueKey(produced));
      if (writers === undefined) ofKey.set(valueKey(produced), [operation]);
      else writers.push(operation);
    }
    return ofKeys;
  }
}

/**
 * Returns the value that the operation writes, or undefined if it changes nothing. A cas from a value to itself changes
 * nothing.
 */
export function writtenBy(operation: Operation): Value | undefined {
  const produced = operation.f === 'append' ? operation.input : producedValue(operation);
  return produced !== undefined && operation.f === 'cas' && sameValue(produced, observedValue(operation) ?? null)
    ? undefined
    : produced;
}

function indexElements(list: readonly Value[]): ReadonlyMap<ValueKey, number> {
  const positions = new Map<ValueKey, number>();
  for (const [position, element] of list.entries()) {
    const key = valueKey(element);
    if (!positions.has(key)) positions.set(key, position);
  }
  return positions;
}
