/** The dependency graph of transactions over versioned registers. */
import { buildSuccessors, type Successors } from '../graph/components.ts';
import { Dependency, missing, never, type DependencyGraph } from '../graph/dependency-graph.ts';
import { countInvokedBy } from '../isolation/known-history.ts';
import type { Sources, Version } from './sources.ts';

/** Stores the data dependencies as explicit edges. `over` holds indices into `versions`. */
export class VersionedGraph implements DependencyGraph {
  readonly size: number;
  readonly vertices: number;
  readonly until: Int32Array;
  readonly next: Int32Array;
  readonly to: number[] = [];
  readonly kind: number[] = [];
  readonly over: number[] = [];
  /** The version that causes each data dependency. */
  readonly versions: Version[] = [];
  readonly #edges = { from: [] as number[], to: [] as number[], kind: [] as number[] };
  readonly #successors: Successors;
  readonly #happened: Uint8Array;

  constructor({ transactions, happened, seen }: Sources) {
    this.size = this.vertices = transactions.length;
    this.#happened = happened;
    this.until = new Int32Array(this.size).fill(never);
    this.next = new Int32Array(this.size).fill(missing);
    const called = Int32Array.from(transactions, ({ operation }) => operation.called);
    const lastByProcess = new Map<number, number>();
    for (const [transaction, { operation }] of transactions.entries()) {
      if (happened[transaction] === 0) continue;
      const { process, returned } = operation;
      if (returned !== Infinity) this.until[transaction] = countInvokedBy(called, returned, transaction);
      const previous = lastByProcess.get(process);
      if (previous !== undefined) this.next[previous] = transaction;
      lastByProcess.set(process, transaction);
      for (const { version } of seen[transaction]!) this.#addObservation(transaction, version);
    }
    this.#successors = buildSuccessors(this.size, this.#edges, () => true);
  }

  /** The number of data dependencies. */
  get edges(): number {
    return this.versions.length;
  }

  isVertex(vertex: number): boolean {
    return this.#happened[vertex] === 1;
  }

  edgesFrom(vertex: number, kinds: number): number {
    const { start, to, edge } = this.#successors;
    let count = 0;
    for (let index = start[vertex]!; index < start[vertex + 1]!; index++) {
      const kind = this.#edges.kind[edge[index]!]!;
      if ((kinds & kind) !== 0) this.#set(count++, to[index]!, kind, edge[index]!);
    }
    if ((kinds & Dependency.process) !== 0 && this.next[vertex]! >= 0)
      this.#set(count++, this.next[vertex]!, Dependency.process, missing);
    return count;
  }

  #set(index: number, to: number, kind: number, over: number): void {
    this.to[index] = to;
    this.kind[index] = kind;
    this.over[index] = over;
  }

  #addObservation(observer: number, version: Version): void {
    const { writer, replacedBy } = version;
    if (writer >= 0)
      this.#add(writer, observer, replacedBy.includes(observer) ? Dependency.ww : Dependency.wr, version);
    for (const next of replacedBy) if (next !== observer) this.#add(observer, next, Dependency.rw, version);
  }

  #add(from: number, to: number, kind: number, version: Version): void {
    this.#edges.from.push(from);
    this.#edges.to.push(to);
    this.#edges.kind.push(kind);
    this.versions.push(version);
  }
}
