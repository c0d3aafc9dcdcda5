/**
 * Finds fractured reads, which read atomic forbids: a transaction reads one write of another transaction, and a version
 * older than a second one (Bailis et al., "Scalable Atomic Visibility with RAMP Transactions", SIGMOD 2014). A list
 * shows what it lacks. For registers, each such pair of reads constrains the version order, and a cycle of these
 * constraints is a violation (Biswas & Enea, "On the Complexity of Checking Transactional Consistency", OOPSLA 2019).
 *
 * The history must satisfy read committed, its values must be unique per key, and its transactions must be internally
 * consistent. The search takes time linear in the history, and quadratic in the length of a transaction.
 */
import { type Operation, type Value, type KeyedValue, effectsOf } from 'knossos-ts';
import { capitalize } from '../../core/format.ts';
import type { Refutation } from '../../report/run-report.ts';
import { valueId } from './value-id.ts';

/** A read of a key that its transaction has not written. `writer` wrote the version, and is null for the initial one. */
interface Read extends KeyedValue {
  readonly writer: Operation | null;
}

/** The constraint that `from` precedes `to`. `reader` is the transaction that shows it. */
interface Edge {
  readonly from: Operation;
  readonly to: Operation;
  readonly reader: Operation;
  readonly describe: () => string;
}

/** The maximum number of edges that a sentence describes. */
const maxEdges = 5;

export function findFracturedRead(operations: readonly Operation[], isOfLists: boolean): Refutation | null {
  const writers = new Map<string, Operation>();
  const writes = new Map<Operation, readonly KeyedValue[]>();
  for (const operation of operations.filter(({ type }) => type !== 'fail')) {
    writes.set(operation, effectsOf(operation).writes);
    for (const { key, value } of effectsOf(operation).writes) writers.set(valueId([key, value]), operation);
  }
  const edges = new Map<Operation, Edge[]>(operations.map((operation) => [operation, []]));
  for (const reader of operations.filter(({ type }) => type === 'ok')) {
    const reads = externalReads(reader, writers, isOfLists);
    for (const seen of reads) {
      const { writer: from } = seen;
      if (from === null) continue;
      const saw = (): string => `${name(reader)} read ${formatRead(seen)}, which ${name(from)} wrote`;
      edges.get(from)?.push({ from, to: reader, reader, describe: saw });
      for (const other of reads) {
        const { writer: to } = other;
        const write = writes.get(from)?.findLast(({ key }) => valueId(key) === valueId(other.key));
        if (write === undefined || to === from) continue;
        const elements = Array.isArray(other.value) ? (other.value as readonly Value[]) : [];
        if (to === null || (isOfLists && !elements.some((element) => valueId(element) === valueId(write.value))))
          return refute(
            `${saw()}, but missed its ${isOfLists ? 'append' : 'write'} of ${show(write.value)} to ${show(write.key)}`,
            [from, reader],
          );
        const describe = (): string =>
          `${saw()}, and ${formatRead(other)}, so ${name(to)} wrote ${show(other.key)} after #${from.id}`;
        if (!isOfLists) edges.get(from)?.push({ from, to, reader, describe });
      }
    }
  }
  const cycle = findCycle(edges);
  if (cycle === null) return null;
  const clauses = cycle.slice(0, maxEdges).map(({ describe }) => describe());
  const rest = cycle.length > maxEdges ? '; and so on' : '';
  return refute(
    `no order of the writes explains these reads: ${clauses.join('; ')}${rest}`,
    cycle.flatMap(({ from, reader }) => [from, reader]),
  );
}

/** Returns the reads that show the writes of other transactions. A list is returned without the reader's own appends. */
function externalReads(
  reader: Operation,
  writers: ReadonlyMap<string, Operation>,
  isOfLists: boolean,
): readonly Read[] {
  const writerOf = (key: Value, value: Value): Operation | null => writers.get(valueId([key, value])) ?? null;
  return effectsOf(reader).reads.flatMap(({ key, value }): readonly Read[] => {
    if (!isOfLists) return writerOf(key, value) === reader ? [] : [{ key, value, writer: writerOf(key, value) }];
    const list = ((value ?? []) as readonly Value[]).filter((element) => writerOf(key, element) !== reader);
    return [{ key, value: list, writer: writerOf(key, list.at(-1) ?? null) }];
  });
}

/** Returns the edges of a cycle, or null if there is none. */
function findCycle(edges: ReadonlyMap<Operation, readonly Edge[]>): readonly Edge[] | null {
  const states = new Map<Operation, 'open' | 'done'>();
  for (const root of edges.keys()) {
    const stack = states.has(root) ? [] : [{ at: root, next: 0 }];
    for (let top = stack.at(-1); top !== undefined; top = stack.at(-1)) {
      const edge = edges.get(top.at)?.[top.next++];
      states.set(top.at, edge === undefined ? 'done' : 'open');
      if (edge === undefined) stack.pop();
      else if (states.get(edge.to) === 'open') return shortestCycle(edges, edge.to);
      else if (!states.has(edge.to)) stack.push({ at: edge.to, next: 0 });
    }
  }
  return null;
}

function shortestCycle(edges: ReadonlyMap<Operation, readonly Edge[]>, start: Operation): readonly Edge[] {
  const arrivals = new Map<Operation, Edge>();
  const queue = [start];
  for (const at of queue)
    for (const edge of edges.get(at) ?? []) {
      if (arrivals.has(edge.to)) continue;
      arrivals.set(edge.to, edge);
      queue.push(edge.to);
    }
  const cycle: Edge[] = [];
  for (
    let edge = arrivals.get(start);
    edge !== undefined;
    edge = edge.from === start ? undefined : arrivals.get(edge.from)
  )
    cycle.push(edge);
  return cycle.toReversed();
}

const refute = (clause: string, operations: readonly Operation[]): Refutation => ({
  name: 'fractured read',
  sentence: `${capitalize(clause)}.`,
  operations: [...new Set(operations)].toSorted((one, other) => one.called - other.called),
  cycle: [],
  verified: false,
});

const name = ({ process, id }: Operation): string => `process ${process}'s transaction #${id}`;

const show = (value: Value): string => (typeof value === 'string' ? value : valueId(value));

/** Formats a read as `3 from k1`. Of a list, it shows the last element. */
const formatRead = ({ key, value }: KeyedValue): string =>
  `${show(Array.isArray(value) ? ((value as readonly Value[]).at(-1) ?? null) : value)} from ${show(key)}`;
