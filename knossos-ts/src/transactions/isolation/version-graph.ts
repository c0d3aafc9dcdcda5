/**
 * A dependency graph over a known version order. The versions of all keys share one array, and each version records its
 * writer and readers. Edges are not stored, but derived from positions in that array.
 */
import { Dependency, missing, type DependencyGraph } from '../graph/dependency-graph.ts';
export interface Versions {
  /** 1 for each committed transaction. */
  readonly happened: Uint8Array;
  /** See `DependencyGraph.until`. */
  readonly until: Int32Array;
  /** See `DependencyGraph.next`. */
  readonly next: Int32Array;
  /**
   * The index of each transaction's first micro-operation. A final entry holds the total number of micro-operations.
   */
  readonly firstPart: Int32Array;
  readonly isWrite: Uint8Array;
  /** The version that each micro-operation wrote or read, or `missing`. */
  readonly version: Int32Array;
  /**
   * The writer of each version. Each key's versions start with its initial version, whose writer is `missing`. The
   * versions of a key therefore end at the next `missing` entry. An extra `missing` entry follows the last key.
   */
  readonly writer: Int32Array;
  /** 1 for each version that comes after the last observed version of its key. */
  readonly isUnread: Uint8Array;
  /**
   * Groups of transactions whose writes to one key were never read, and so have no known order. The graph represents
   * each group as an auxiliary vertex that writes a single version.
   */
  readonly groups: readonly (readonly number[])[];
}

/** The vertices are the transactions, followed by the groups. */
export class VersionGraph implements DependencyGraph {
  readonly versions: Versions;
  readonly size: number;
  readonly vertices: number;
  readonly until: Int32Array;
  readonly next: Int32Array;
  readonly to: number[] = [];
  readonly kind: number[] = [];
  readonly over: number[] = [];
  /** Temporary ww edges, keyed by source transaction. Used to test a candidate order of unobserved writes. */
  extra: ReadonlyMap<number, readonly number[]> | undefined;
  /** The readers of version v are `#readers.subarray(#first[v], #first[v + 1])`. */
  readonly #readers: Int32Array;
  readonly #first: Int32Array;
  #count = 0;

  constructor(versions: Versions) {
    this.versions = versions;
    this.until = versions.until;
    this.next = versions.next;
    this.size = versions.firstPart.length - 1;
    this.vertices = this.size + versions.groups.length;
    this.#first = new Int32Array(versions.writer.length + 1);
    this.#readers = this.#index();
  }

  /** Sorts all reads by version, with a counting sort. */
  #index(): Int32Array {
    const { version, isWrite, firstPart } = this.versions;
    const first = this.#first;
    const end = firstPart[this.size]!;
    for (let part = 0; part < end; part++) if (isWrite[part] === 0 && version[part]! >= 0) first[version[part]! + 1]!++;
    for (let one = 1; one < first.length; one++) first[one]! += first[one - 1]!;
    const index = first.slice();
    const readers = new Int32Array(first[first.length - 1]!);
    for (let transaction = 0; transaction < this.size; transaction++)
      for (let part = firstPart[transaction]!; part < firstPart[transaction + 1]!; part++)
        if (isWrite[part] === 0 && version[part]! >= 0) readers[index[version[part]!]!++] = transaction;
    return readers;
  }

  isVertex(vertex: number): boolean {
    return vertex >= this.size || this.versions.happened[vertex] === 1;
  }

  edgesFrom(vertex: number, kinds: number): number {
    this.#count = 0;
    const { groups, firstPart, isWrite, version, writer } = this.versions;
    if (vertex >= this.size) {
      for (const member of groups[vertex - this.size]!) this.#add(vertex, member, 0, missing);
      return this.#count;
    }
    const end = firstPart[vertex + 1]!;
    for (let part = firstPart[vertex]!; part < end; part++) {
      const one = version[part]!;
      if (one < 0) continue;
      if (isWrite[part] === 0) {
        if ((kinds & Dependency.rw) !== 0 && writer[one + 1]! >= 0)
          this.#add(vertex, writer[one + 1]!, Dependency.rw, one);
        continue;
      }
      if ((kinds & Dependency.ww) !== 0 && writer[one + 1]! >= 0) this.#addReplaced(vertex, one, kinds);
      if ((kinds & Dependency.wr) === 0) continue;
      const last = this.#first[one + 1]!;
      for (let index = this.#first[one]!; index < last; index++)
        this.#add(vertex, this.#readers[index]!, Dependency.wr, one);
    }
    if (this.extra !== undefined)
      for (const other of this.extra.get(vertex) ?? []) this.#add(vertex, other, Dependency.ww, missing);
    if ((kinds & Dependency.process) !== 0 && this.next[vertex]! >= 0)
      this.#add(vertex, this.next[vertex]!, Dependency.process, missing);
    return this.#count;
  }

  /**
   * Adds the ww edges that start at the writer of a version. Unobserved writes get special treatment. Under snapshot
   * isolation and stronger levels, a transaction that read the last observed version and wrote the key must have
   * created the next version. Under weaker levels, unobserved writes are not ordered relative to each other.
   */
  #addReplaced(vertex: number, version: number, kinds: number): void {
    const { writer, isUnread } = this.versions;
    if ((kinds & Dependency.rw) !== 0 || isUnread[version + 1] === 0) {
      this.#add(vertex, writer[version + 1]!, Dependency.ww, version);
    } else if (isUnread[version] === 0) {
      for (let one = version + 1; writer[one]! >= 0; one++) this.#add(vertex, writer[one]!, Dependency.ww, version);
    }
  }

  #add(from: number, to: number, kind: number, version: number): void {
    if (to === from) return;
    const index = this.#count++;
    this.to[index] = to;
    this.kind[index] = kind;
    this.over[index] = version;
  }
}
