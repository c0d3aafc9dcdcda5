/** The dependency graph of register transactions under a candidate version order. The order can be changed in place. */
import { Dependency, missing, type DependencyGraph } from '../../graph/dependency-graph.ts';
import type { WriteOrder } from './register-guess.ts';
import { initialValue, nothing, type RegisterSources } from './register-sources.ts';

export interface Timing {
  readonly until: Int32Array;
  readonly next: Int32Array;
}

export class RegisterGraph implements DependencyGraph {
  readonly size: number;
  readonly vertices: number;
  readonly until: Int32Array;
  readonly next: Int32Array;
  readonly to: number[] = [];
  readonly kind: number[] = [];
  readonly over: number[] = [];
  readonly order: WriteOrder;
  /** The position of each write in its key's version order. */
  readonly position: Int32Array;
  readonly #sources: RegisterSources;
  /** For each write, the transaction that overwrote it, or `missing`. */
  readonly #replacedBy: Int32Array;
  /** For each key, the transaction that wrote the key first, or `missing`. */
  readonly #firstOn: Int32Array;
  #count = 0;

  constructor(order: WriteOrder, sources: RegisterSources, { until, next }: Timing) {
    const { size, key } = sources.registers.columns;
    this.size = size;
    this.vertices = size;
    this.until = until;
    this.next = next;
    this.order = order;
    this.#sources = sources;
    this.position = new Int32Array(key.length).fill(missing);
    this.#replacedBy = new Int32Array(key.length).fill(missing);
    this.#firstOn = new Int32Array(order.length).fill(missing);
    for (const [number, writes] of order.entries()) this.moved(number, 0, writes.length);
  }

  /** Updates the graph after the version order of a key has changed in the range `[from, to)`. */
  moved(key: number, from: number, to: number): void {
    const { owner } = this.#sources.registers.columns;
    const writes = this.order[key]!;
    for (let position = from; position < to; position++) {
      const write = writes[position]!;
      this.position[write] = position;
      if (position === 0) this.#firstOn[key] = owner.cells[write]!;
      else this.#replacedBy[writes[position - 1]!] = owner.cells[write]!;
    }
    if (to > from) this.#replacedBy[writes[to - 1]!] = to < writes.length ? owner.cells[writes[to]!]! : missing;
  }

  isVertex(vertex: number): boolean {
    return this.#sources.happened[vertex] === 1;
  }

  edgesFrom(vertex: number, kinds: number): number {
    const { from, readers, firstReader, registers } = this.#sources;
    const { firstPart, key } = registers.columns;
    const end = registers.columns.endOf(vertex);
    this.#count = 0;
    for (let part = firstPart.cells[vertex]!; part < end; part++) {
      const source = from[part]!;
      if (source !== nothing) {
        if ((kinds & Dependency.rw) === 0) continue;
        const other = source === initialValue ? this.#firstOn[key.cells[part]!]! : this.#replacedBy[source]!;
        if (other >= 0) this.#add(vertex, other, Dependency.rw, source);
      } else if (this.position[part]! >= 0) {
        if ((kinds & Dependency.ww) !== 0 && this.#replacedBy[part]! >= 0)
          this.#add(vertex, this.#replacedBy[part]!, Dependency.ww, part);
        if ((kinds & Dependency.wr) === 0) continue;
        const last = firstReader[part + 1]!;
        for (let position = firstReader[part]!; position < last; position++)
          this.#add(vertex, readers[position]!, Dependency.wr, part);
      }
    }
    if ((kinds & Dependency.process) !== 0 && this.next[vertex]! >= 0)
      this.#add(vertex, this.next[vertex]!, Dependency.process, missing);
    return this.#count;
  }

  #add(from: number, to: number, kind: number, write: number): void {
    if (to === from) return;
    const position = this.#count++;
    this.to[position] = to;
    this.kind[position] = kind;
    this.over[position] = write;
  }
}
