/** Builds the history index: which operations took effect, which writes they observed, and their sessions. */
import { unwatched, type Watch } from '../../check/watch.ts';
import { renameHint } from '../../data-types/function-names.ts';
import { effectsOf } from '../../data-types/effects.ts';
import { formatKey } from '../../data-types/phrase.ts';
import { casInput, casResult } from '../../data-types/register-values.ts';
import { groupBy } from '../../grouping.ts';
import type { Operation, Value } from '../../history/operation.ts';
import { isList, sameValue, showValue, valueKey, type ValueKey } from '../../history/value.ts';
import {
  nothing,
  type Absence,
  type Assumed,
  type HistoryIndex,
  type Indexed,
  type Versions,
  type Impossible,
  initially,
} from './history-index.ts';
import { MalformedOperation } from '../../data-types/malformed.ts';

/** `operations` must be sorted by invocation, as `pairOperations` returns them. @throws TimeUp */
export function buildIndex(
  operations: readonly Operation[],
  initial: Value = null,
  watch: Watch = unwatched,
  assumed: Assumed = new Map(),
): Indexed {
  try {
    return { kind: 'indexed', index: new IndexBuilder(operations, initial, watch, assumed).index() };
  } catch (error) {
    if (error instanceof IndexingAborted) return error.found;
    throw error;
  }
}

class IndexBuilder {
  readonly #initial: Value;
  readonly #watch: Watch;
  readonly #keys = new KeyNumbers();
  readonly #drafts: Draft[] = [];
  readonly #isList: boolean;
  readonly #producers: Producers;
  readonly #versions: VersionTree;
  /** For each draft, the number of the write or list version that the draft observed. */
  readonly #observed: Int32Array;
  readonly #effective: Uint8Array;
  readonly #assumed: Assumed;
  #isPartial = false;

  constructor(operations: readonly Operation[], initial: Value, watch: Watch, assumed: Assumed) {
    this.#assumed = assumed;
    this.#initial = initial;
    this.#watch = watch;
    this.#isList = isListHistory(operations);
    const failed: Operation[] = [];
    for (const operation of operations) {
      watch();
      if (operation.type === 'fail') failed.push(operation);
      const draft = toDraft(operation, this.#keys, this.#isList);
      if (draft !== undefined) this.#drafts.push(draft);
    }
    this.#producers = new Producers(this.#drafts, this.#isList ? undefined : initial, failed);
    this.#versions = new VersionTree(this.#producers);
    this.#observed = new Int32Array(this.#drafts.length).fill(nothing);
    this.#effective = new Uint8Array(this.#drafts.length);
  }

  index(): HistoryIndex {
    this.#markEffective();
    const { vertexOf, order, sessionStart, session } = this.#numberVertices();
    const { operations, source, key, writes } = this.#columns(order, vertexOf);
    const versions = this.#versions.finish(vertexOf, order.length);
    return {
      kind: this.#isList ? 'list' : 'register',
      operations,
      vertices: order.length + versions.count,
      session,
      sessionStart,
      key,
      keys: this.#keys.values,
      source,
      writes,
      ...predecessors(source, session, versions),
      writesOf: writesByKey(key, writes, this.#keys.values.length),
      versions,
      absences: this.#absences(vertexOf),
      initial: this.#isList ? [] : this.#initial,
      assumed: this.#assumed,
      isPartial: this.#isPartial,
    };
  }

  /**
   * Marks the operations that took effect. These are the successful operations and, transitively, every operation that
   * a marked operation observed.
   */
  #markEffective(): void {
    const reached: number[] = [];
    const reach = (number: number): void => {
      if (number < 0 || this.#effective[number] === 1) return;
      this.#effective[number] = 1;
      reached.push(number);
    };
    this.#drafts.forEach(({ operation, absent }, number) => {
      if (operation.type === 'ok' && absent === undefined) reach(number);
    });
    for (let number = reached.pop(); number !== undefined; number = reached.pop()) {
      this.#watch();
      const draft = this.#drafts[number] as Draft;
      if (draft.observed === undefined) continue;
      if (this.#isList) {
        this.#observed[number] = this.#versions.read(draft, reach);
        continue;
      }
      const producer = this.#producers.of(draft, draft.observed, this.#assumed);
      this.#isPartial ||= producer === nothing;
      this.#observed[number] = producer;
      reach(producer);
    }
  }

  /** Numbers the vertices session by session, in invocation order. */
  #numberVertices(): { vertexOf: Int32Array; order: number[]; sessionStart: Int32Array; session: Int32Array } {
    const members = groupBy(this.#drafts.keys(), (number) =>
      this.#effective[number] === 0 ? undefined : (this.#drafts[number] as Draft).operation.process,
    );
    const order = [...members.values()].flat();
    const vertexOf = new Int32Array(this.#drafts.length).fill(nothing);
    order.forEach((number, vertex) => (vertexOf[number] = vertex));
    const sessionStart = new Int32Array(members.size + 1);
    const session = new Int32Array(order.length);
    let vertex = 0;
    let count = 0;
    for (const { length } of members.values()) {
      sessionStart[count] = vertex;
      session.fill(count, vertex, vertex + length);
      vertex += length;
      count++;
    }
    sessionStart[count] = vertex;
    return { vertexOf, order, sessionStart, session };
  }

  /** Builds the per-vertex arrays in a single pass, because loading the drafts from memory dominates the cost. */
  #columns(
    order: readonly number[],
    vertexOf: Int32Array,
  ): Pick<HistoryIndex, 'source' | 'key' | 'writes'> & { readonly operations: Operation[] } {
    const source = new Int32Array(order.length);
    const key = new Int32Array(order.length);
    const writes = new Uint8Array(order.length);
    const operations = order.map((number, vertex) => {
      const draft = this.#drafts[number] as Draft;
      const observed = this.#observed[number] as number;
      source[vertex] =
        observed < 0 ? observed : this.#isList ? observed + order.length : (vertexOf[observed] as number);
      key[vertex] = draft.key;
      writes[vertex] = draft.produced === undefined ? 0 : 1;
      return draft.operation;
    });
    return { operations, source, key, writes };
  }

  #absences(vertexOf: Int32Array): Absence[] {
    const last = new Map<number, number>();
    const open = new Map<number, { -readonly [field in keyof Absence]: Absence[field] }[]>();
    const all: Absence[] = [];
    this.#drafts.forEach(({ operation, key, absent }, number) => {
      this.#watch();
      const { process } = operation;
      if (absent !== undefined) {
        const found = { operation, after: last.get(process) ?? -1, until: -1, key, absent };
        open.set(process, [...(open.get(process) ?? []), found]);
        all.push(found);
      } else if (this.#effective[number] === 1) {
        const vertex = vertexOf[number] as number;
        last.set(process, vertex);
        for (const waiting of open.get(process) ?? []) waiting.until = vertex;
        open.delete(process);
      }
    });
    return all;
  }
}

/**
 * Whether the history operates on lists. That is the case if it contains an append, or if it consists only of reads and
 * at least one read returned a list.
 */
export function isListHistory(operations: readonly Operation[]): boolean {
  if (operations.some(({ f }) => f === 'append')) return true;
  return operations.every(({ f }) => f === 'read') && operations.some(({ output }) => isList(output));
}

function predecessors(
  source: Int32Array,
  session: Int32Array,
  versions: Versions,
): Pick<HistoryIndex, 'before' | 'alsoBefore'> {
  const operations = source.length;
  const before = new Int32Array(operations + versions.count).fill(-1);
  const alsoBefore = new Int32Array(operations + versions.count).fill(-1);
  for (let vertex = 0; vertex < operations; vertex++) {
    if (vertex > 0 && session[vertex - 1] === session[vertex]) before[vertex] = vertex - 1;
    alsoBefore[vertex] = Math.max(source[vertex] as number, -1);
  }
  before.set(versions.parent, operations);
  alsoBefore.set(versions.element, operations);
  return { before, alsoBefore };
}

function writesByKey(key: Int32Array, writes: Uint8Array, keys: number): Int32Array[] {
  const byKey: number[][] = Array.from({ length: keys }, () => []);
  for (let vertex = 0; vertex < key.length; vertex++) {
    if (writes[vertex] === 1) byKey[key[vertex] as number]?.push(vertex);
  }
  return byKey.map((vertices) => Int32Array.from(vertices));
}

// A draft is an operation that has no vertex number yet. It records the operation's key, the value that the operation
// observed and the value that it wrote.

export interface Draft {
  readonly operation: Operation;
  readonly key: number;
  /**
   * The value that the operation observed, or undefined if it observed none. For a list read, this is the whole list.
   */
  readonly observed: Value | undefined;
  readonly produced: Value | undefined;
  /**
   * For a failed cas that did not report the current value: the expected value, which the register did not hold.
   * Undefined for other operations.
   */
  readonly absent: Value | undefined;
}

/** Aborts the construction of the index. `buildIndex` catches it and returns `found`. */
export class IndexingAborted extends Error {
  readonly found: Exclude<Indexed, { kind: 'indexed' }>;

  constructor(found: Exclude<Indexed, { kind: 'indexed' }>) {
    super(found.kind);
    this.found = found;
  }
}

export const impossible = (
  rule: Impossible['rule'],
  operation: Operation,
  others: readonly Operation[],
  sentence: string,
): IndexingAborted => new IndexingAborted({ kind: 'impossible', impossible: { rule, operation, others, sentence } });

export class KeyNumbers {
  readonly values: Value[] = [];
  readonly #numbers = new Map<ValueKey, number>();

  of(key: Value): number {
    const name = valueKey(key);
    const known = this.#numbers.get(name);
    if (known !== undefined) return known;
    this.#numbers.set(name, this.values.length);
    return this.values.push(key) - 1;
  }
}

/** Returns undefined for operations that carry no information: failed operations and reads without a result. */
export function toDraft(operation: Operation, keys: KeyNumbers, isOfLists: boolean): Draft | undefined {
  const { type, f } = operation;
  if (type === 'fail' || (f === 'read' && type !== 'ok')) return undefined;
  // A write or cas has no defined meaning in a history of append-only lists.
  if (isOfLists && f !== 'read' && f !== 'append') {
    throw new MalformedOperation(
      `Expected read or append in a history of lists, found ${f} in operation ${operation.id}`,
    );
  }
  const key = keys.of(operation.key);
  if (f === 'read') return { operation, key, observed: operation.output, produced: undefined, absent: undefined };
  if (f === 'write' || f === 'append' || f === 'delete') {
    const produced = f === 'delete' ? null : operation.input;
    return { operation, key, observed: undefined, produced, absent: undefined };
  }
  if (f === 'cas') return casToDraft(operation, key);
  const known = 'read, write, delete, cas or append';
  throw new MalformedOperation(`Expected ${known}, found ${f} in operation ${operation.id}${renameHint(f, known)}`);
}

function casToDraft(operation: Operation, key: number): Draft {
  const [from, to] = casInput(operation);
  const result = casResult(operation);
  if (result?.swapped !== false) {
    // A cas from a value to itself changes nothing, so it counts as a read.
    const produced = sameValue(from, to) ? undefined : to;
    return { operation, key, observed: from, produced, absent: undefined };
  }
  const { current } = result;
  if (current === undefined) return { operation, key, observed: undefined, produced: undefined, absent: from };
  if (sameValue(current, from)) {
    const sentence = `Process ${operation.process}'s cas from ${showValue(from)}${formatKey(operation, 'on')} failed, although the reported current value, ${showValue(current)}, is the expected one.`;
    throw impossible('contradiction', operation, [], sentence);
  }
  return { operation, key, observed: current, produced: undefined, absent: undefined };
}

/** Returns the elements of a list read. Null ("not found") is treated as the empty list. */
function elementsOf(operation: Operation): readonly Value[] {
  const { output } = operation;
  if (output === null) return [];
  if (isList(output)) return output;
  throw new MalformedOperation(`Operation ${operation.id}: expected a list, found ${showValue(output)}`);
}

// Finds the writer of each value. This defines the reads-from relation, provided that each observed value has only one
// possible writer.

const several = -3;

export class Producers {
  readonly #byKey: Map<ValueKey, number>[] = [];
  readonly #initial: ValueKey | undefined;
  readonly #drafts: readonly Draft[];
  readonly #failed: readonly Operation[];
  /** The draft numbers by operation id. Built on first use, because few histories need assumptions. */
  #numbers: ReadonlyMap<number, number> | undefined;
  /**
   * The keys on which a cas writes null. No source is assumed for reads of null on these keys: assuming that a read saw
   * the cas would also require an assumption about which write the cas saw.
   */
  readonly #swappedToNull = new Set<number>();

  /**
   * `initial` is undefined for lists, which start empty. `failed` is used only to explain a read of a value that was
   * never written.
   */
  constructor(drafts: readonly Draft[], initial: Value | undefined, failed: readonly Operation[]) {
    this.#drafts = drafts;
    this.#failed = failed;
    this.#initial = initial === undefined ? undefined : valueKey(initial);
    drafts.forEach(({ key, observed, produced }, number) => {
      if (produced === undefined) return;
      if (produced === null && observed !== undefined) this.#swappedToNull.add(key);
      const values = (this.#byKey[key] ??= new Map<ValueKey, number>());
      const value = valueKey(produced);
      values.set(value, values.has(value) ? several : number);
    });
  }

  /**
   * Returns the number of the draft that wrote the value, or `initially` for the initial value. Of several possible
   * writers, returns the assumed one. If `assumed` is given but has none for a null, returns `nothing`.
   * @throws IndexingAborted if the value has no writer or, in all other cases, several possible writers.
   */
  of(observer: Draft, value: Value, assumed?: Assumed): number {
    const found = this.#find(observer.key, value);
    if (found !== undefined && found !== several) return found;
    const source = found === several ? assumed?.get(observer.operation.id) : undefined;
    if (source === 'initial') return initially;
    if (source !== undefined) {
      this.#numbers ??= new Map(this.#drafts.map(({ operation }, number) => [operation.id, number]));
      return this.#numbers.get(source) ?? nothing;
    }
    if (found === several && value === null && assumed !== undefined && !this.#swappedToNull.has(observer.key))
      return nothing;
    if (found === several) throw new IndexingAborted({ kind: 'ambiguous', detail: this.#ambiguity(observer, value) });
    throw this.#thinAir(observer, value);
  }

  /** Returns undefined if no operation wrote the value. */
  #find(key: number, value: Value): number | undefined {
    const name = valueKey(value);
    const written = this.#byKey[key]?.get(name);
    if (name !== this.#initial) return written;
    return written === undefined ? initially : several;
  }

  #ambiguity({ operation }: Draft, value: Value): string {
    return `process ${operation.process} observed ${showValue(value)}${formatKey(operation, 'on')}, which more than one operation may have written; this model can only be checked if each observed value has a unique writer`;
  }

  #thinAir({ operation, key }: Draft, value: Value): IndexingAborted {
    const name = valueKey(value);
    const sameKey = this.#drafts.find((draft) => draft.key === key)?.operation.key ?? operation.key;
    const failed = this.#failed.find(
      (other) =>
        valueKey(other.key) === valueKey(sameKey) &&
        effectsOf(other).attempts.some((one) => valueKey(one.value) === name),
    );
    const observation = `Process ${operation.process} observed ${showValue(value)}${formatKey(operation, 'on')}`;
    if (failed === undefined) {
      return impossible('thin-air', operation, [], `${observation}, but no operation wrote that value.`);
    }
    const sentence = `${observation}, but the only write of that value, by process ${failed.process}, failed.`;
    return impossible('thin-air', operation, [failed], sentence);
  }
}

// Stores the lists that were read in a prefix tree (trie), with one root per key. Each node is a version of a list. If
// all reads of a key agree, its tree is a single path. To add a list, follow its elements from the root and create any
// missing nodes.

interface Node {
  readonly parent: number;
  readonly element: number;
  readonly length: number;
  readonly key: number;
  readonly children: Map<ValueKey, number>;
}

export class VersionTree {
  readonly #producers: Producers;
  readonly #nodes: Node[] = [];
  readonly #roots: Map<ValueKey, number>[] = [];

  constructor(producers: Producers) {
    this.#producers = producers;
  }

  /**
   * Adds a list read to the tree and returns its version, or `initially` for the empty list. Calls `reach` for each
   * newly seen append, since that append must have taken effect.
   */
  read(draft: Draft, reach: (producer: number) => void): number {
    const elements = elementsOf(draft.operation);
    let node = initially;
    /**
     * The appends that precede the current element in this list. The set is built lazily, when the first new version is
     * created.
     */
    let before: Set<number> | undefined;
    for (const element of elements) {
      const children = node < 0 ? (this.#roots[draft.key] ??= new Map()) : (this.#nodes[node] as Node).children;
      const name = valueKey(element);
      const known = children.get(name);
      if (known !== undefined) {
        node = known;
        continue;
      }
      const producer = this.#producers.of(draft, element);
      before ??= this.#elementsOf(node);
      if (before.has(producer)) {
        const { process } = draft.operation;
        const sentence = `Process ${process} read a list${formatKey(draft.operation, 'from')} that contains ${showValue(element)} twice, although it was appended only once.`;
        throw impossible('duplicate', draft.operation, [], sentence);
      }
      before.add(producer);
      reach(producer);
      const length = node < 0 ? 1 : (this.#nodes[node] as Node).length + 1;
      this.#nodes.push({ parent: node, element: producer, length, key: draft.key, children: new Map() });
      node = this.#nodes.length - 1;
      children.set(name, node);
    }
    return node;
  }

  /**
   * Returns the versions, with draft numbers converted to vertex numbers. Versions are numbered after the operations,
   * so the first version is vertex `operations`.
   */
  finish(vertexOf: Int32Array, operations: number): Versions {
    const nodes = this.#nodes;
    return {
      count: nodes.length,
      parent: Int32Array.from(nodes, ({ parent }) => (parent < 0 ? initially : parent + operations)),
      element: Int32Array.from(nodes, ({ element }) => vertexOf[element] as number),
      length: Int32Array.from(nodes, ({ length }) => length),
      key: Int32Array.from(nodes, ({ key }) => key),
    };
  }

  #elementsOf(version: number): Set<number> {
    const elements = new Set<number>();
    for (let node = version; node >= 0; node = (this.#nodes[node] as Node).parent) {
      elements.add((this.#nodes[node] as Node).element);
    }
    return elements;
  }
}
