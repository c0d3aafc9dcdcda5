/**
 * Numbers what many operations have in common: the function, the node that answered, and the reason of a failure. A
 * column of these numbers takes the place of three references for each operation.
 */
import type { HistoryEvent } from '../history/operation.ts';

export interface Kind {
  readonly f: string;
  /** The node that the completion names. */
  readonly node: string | undefined;
  /** The node that the invocation names, which is rare. */
  readonly asked: string | undefined;
  readonly error: HistoryEvent['error'];
}

const few = 4;

export class KindTable {
  readonly #kinds: Kind[] = [];
  /** The common ones, by function and node. */
  readonly #plain = new Map<string, Map<string | undefined, number>>();
  /** Those with an error, or with a node that the invocation names. */
  readonly #others = new Map<string, number>();

  numberOf(f: string, node?: string, asked?: string, error?: HistoryEvent['error']): number {
    const kinds = this.#kinds;
    // Most histories have a few kinds, and comparing them is faster than any map.
    for (let number = 0; number < kinds.length && number < few; number++) {
      const kind = kinds[number] as Kind;
      if (kind.f === f && kind.node === node && kind.asked === asked && kind.error === error) return number;
    }
    return this.#lookUp(f, node, asked, error);
  }

  #lookUp(f: string, node?: string, asked?: string, error?: HistoryEvent['error']): number {
    if (asked === undefined && error === undefined) {
      let nodes = this.#plain.get(f);
      if (nodes === undefined) this.#plain.set(f, (nodes = new Map()));
      let number = nodes.get(node);
      if (number === undefined) nodes.set(node, (number = this.#add({ f, node, asked, error })));
      return number;
    }
    const name = JSON.stringify([f, node, asked, error?.code, error?.text]);
    let number = this.#others.get(name);
    if (number === undefined) this.#others.set(name, (number = this.#add({ f, node, asked, error })));
    return number;
  }

  get(number: number): Kind {
    return this.#kinds[number] as Kind;
  }

  hasFunction(f: string): boolean {
    return this.#kinds.some((kind) => kind.f === f);
  }

  #add(kind: Kind): number {
    return this.#kinds.push(kind) - 1;
  }
}
