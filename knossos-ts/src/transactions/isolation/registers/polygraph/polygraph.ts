/**
 * The polygraph of a set of register transactions (Papadimitriou 1979). A polygraph consists of the dependencies that
 * hold in every version order, and the chains of writes that remain to be ordered. A level holds if and only if the
 * chains of each key can be ordered without creating a cycle.
 *
 * Under snapshot isolation, the start and the commit of a transaction are separate vertices. An rw edge leads from a
 * start to a commit, and every other dependency leads from a commit to a start. Under serializability the two vertices
 * coincide.
 */
import type { Rules } from '../../../graph/cycles.ts';
import { Dependency } from '../../../graph/dependency-graph.ts';
import { initialValue, type RegisterSources } from '../register-sources.ts';
import type { Windows } from '../register-guess.ts';
import { PrecedenceGraph } from './precedence-graph.ts';

export interface Problem {
  readonly rules: Rules;
  readonly windows: Windows;
  /** For each transaction, its session, which is identified by the first transaction of its process. */
  readonly session: Int32Array;
  readonly isOk: Uint8Array;
}

/**
 * A sequence of writes to one key that must be adjacent in the version order, because each writer read the value of the
 * previous write.
 */
export interface Chain {
  /** The writes in version order. Empty only for the chain that starts with the initial value. */
  readonly writes: readonly number[];
  /** The commit vertex of each writer. */
  readonly commits: readonly number[];
  /** The start vertex of the first writer. */
  readonly start: number;
  /** The start vertices of the transactions that read the last value. */
  readonly readers: readonly number[];
}

export interface KeyChains {
  readonly key: number;
  /** The chain that starts with the initial value. This chain precedes all other chains. */
  readonly initial: Chain;
  readonly chains: readonly Chain[];
}

/** A version of a key. Transactions are identified by their index in the polygraph. */
interface Version {
  readonly write: number;
  readonly writer: number;
  readonly readers: number[];
}

export class Polygraph {
  /** The numbers of the transactions, in ascending order. */
  readonly transactions: readonly number[];
  readonly graph: PrecedenceGraph;
  readonly keys: KeyChains[] = [];
  /**
   * The number of ordering edges. These come first in the edge list, and represent process order, real time, or the
   * order of a transaction's start and commit.
   */
  readonly orderEdges: number;
  /**
   * The number of vertices per transaction: 2 if start and commit are separate, and otherwise 1. Auxiliary vertices for
   * points in time are numbered after all transaction vertices.
   */
  readonly #width: 1 | 2;

  /** Reads whose writer is not among `transactions` are ignored. */
  constructor(sources: RegisterSources, { rules, windows, session, isOk }: Problem, transactions: readonly number[]) {
    this.transactions = transactions;
    this.#width = rules.isSnapshot ? 2 : 1;
    const { vertices, edges } = this.#realTime((rules.kinds & Dependency.realtime) === 0 ? undefined : windows);
    this.graph = new PrecedenceGraph(vertices);
    for (const [from, to] of edges) this.graph.add(from, to);
    const last = new Map<number, number>();
    for (const [index, one] of transactions.entries()) {
      if (rules.isSnapshot) this.graph.add(this.#start(index), this.#commit(index));
      if ((rules.kinds & Dependency.process) === 0) continue;
      const before = last.get(session[one]!);
      if (before !== undefined) this.graph.add(this.#commit(before), this.#start(index));
      if (isOk[one] === 1) last.set(session[one]!, index);
    }
    this.orderEdges = this.graph.edges;
    for (const [key, versions] of collectVersions(sources, transactions)) this.#addKey(key, versions);
  }

  /** Returns the transaction of a vertex, or undefined if the vertex represents a point in time. */
  transactionAt(vertex: number): number | undefined {
    return this.transactions[Math.floor(vertex / this.#width)];
  }

  #start(index: number): number {
    return this.#width * index;
  }

  #commit(index: number): number {
    return this.#width * (index + 1) - 1;
  }

  /**
   * Builds the real-time edges. To keep their number linear, they pass through auxiliary vertices that represent points
   * in time. Each run of consecutive returns has edges to one such vertex, which has edges to the invocations that
   * follow.
   */
  #realTime(windows: Windows | undefined): { vertices: number; edges: readonly (readonly [number, number])[] } {
    const first = this.#width * this.transactions.length;
    const edges: [number, number][] = [];
    if (windows === undefined) return { vertices: first, edges };
    const start = (index: number): number => windows.from[this.transactions[index]!]!;
    const end = (index: number): number => windows.to[this.transactions[index]!]!;
    const byEnd = [...this.transactions.keys()].toSorted((one, other) => end(one) - end(other));
    let vertices = first;
    let ended = 0;
    for (const index of byEnd.toSorted((one, other) => start(one) - start(other))) {
      const hasEnded = (): boolean => ended < byEnd.length && end(byEnd[ended]!) <= start(index);
      if (hasEnded() && vertices++ > first) edges.push([vertices - 2, vertices - 1]);
      while (hasEnded()) edges.push([this.#commit(byEnd[ended++]!), vertices - 1]);
      if (vertices > first) edges.push([vertices - 1, this.#start(index)]);
    }
    return { vertices, edges };
  }

  /** Adds the edges and chains of a key. `versions` starts with the initial version. */
  #addKey(key: number, versions: readonly Version[]): void {
    const unchained = new Map(versions.slice(1).map((version) => [version.writer, version]));
    const next = new Map<Version, Version>();
    for (const version of versions) {
      const { write, writer, readers } = version;
      if (write !== initialValue)
        for (const reader of readers) this.graph.add(this.#commit(writer), this.#start(reader));
      const successor = readers.find((reader) => unchained.has(reader));
      if (successor === undefined) continue;
      next.set(version, unchained.get(successor)!);
      unchained.delete(successor);
      for (const reader of readers)
        if (reader !== successor) this.graph.add(this.#start(reader), this.#commit(successor));
    }
    const chainFrom = (first: Version): Chain => {
      const all = [first];
      for (let one = next.get(first); one !== undefined; one = next.get(one)) all.push(one);
      const written = all.filter(({ write }) => write !== initialValue);
      return {
        writes: written.map(({ write }) => write),
        commits: written.map(({ writer }) => this.#commit(writer)),
        start: this.#start(first.writer),
        readers: all.at(-1)!.readers.map((reader) => this.#start(reader)),
      };
    };
    this.keys.push({ key, initial: chainFrom(versions[0]!), chains: Array.from(unchained.values(), chainFrom) });
  }
}

/** Returns the versions of each written key, starting with the initial version. */
function collectVersions(
  sources: RegisterSources,
  transactions: readonly number[],
): ReadonlyMap<number, readonly Version[]> {
  const { key } = sources.registers.columns;
  const byKey = new Map<number, Version[]>();
  const byWrite = new Map<number, Version>();
  for (const [writer, one] of transactions.entries())
    for (const write of sources.writesOf(one)) {
      const versions = byKey.get(key.cells[write]!) ?? [{ write: initialValue, writer: -1, readers: [] }];
      const version = { write, writer, readers: [] };
      versions.push(version);
      byKey.set(key.cells[write]!, versions);
      byWrite.set(write, version);
    }
  for (const [reader, one] of transactions.entries())
    sources.eachRead(one, (of, source) => {
      (source === initialValue ? byKey.get(of)?.[0] : byWrite.get(source))?.readers.push(reader);
    });
  return byKey;
}

/**
 * Whether `test` accepts every edge that is needed to order chain `first` before chain `second`. Stops at the first
 * rejected edge.
 */
export function everyEdge(first: Chain, second: Chain, test: (from: number, to: number) => boolean): boolean {
  const { commits, readers } = first;
  if (commits.length > 0 && !test(commits[commits.length - 1]!, second.start)) return false;
  for (const reader of readers) if (reader !== second.start && !test(reader, second.commits[0]!)) return false;
  return true;
}
