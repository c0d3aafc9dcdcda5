/**
 * Interns the fields that many operations have in common: the function, the node and the error. One column of these
 * numbers replaces three references per operation.
 */
import type { HistoryEvent } from '../history/operation.ts';

export interface Kind {
  readonly f: string;
  /** The node recorded in the completion. */
  readonly node: string | undefined;
  /** The node recorded in the invocation, which is rare. */
  readonly invocationNode: string | undefined;
  readonly error: HistoryEvent['error'];
}

const maxLinearSearch = 4;

export class KindTable {
  readonly #kinds: Kind[] = [];
  /** The common kinds, indexed by function and node. */
  readonly #plain = new Map<string, Map<string | undefined, number>>();
  /** The kinds that have an error or an invocation node. */
  readonly #others = new Map<string, number>();

  numberOf(f: string, node?: string, invocationNode?: string, error?: HistoryEvent['error']): number {
    const kinds = this.#kinds;
    // Most histories have only a few kinds, and a linear search over those is faster than a map.
    for (let number = 0; number < kinds.length && number < maxLinearSearch; number++) {
      const kind = kinds[number] as Kind;
      if (kind.f === f && kind.node === node && kind.invocationNode === invocationNode && kind.error === error)
        return number;
    }
    return this.#lookUp(f, node, invocationNode, error);
  }

  #lookUp(f: string, node?: string, invocationNode?: string, error?: HistoryEvent['error']): number {
    if (invocationNode === undefined && error === undefined) {
      let nodes = this.#plain.get(f);
      if (nodes === undefined) this.#plain.set(f, (nodes = new Map()));
      let number = nodes.get(node);
      if (number === undefined) nodes.set(node, (number = this.#add({ f, node, invocationNode, error })));
      return number;
    }
    const name = JSON.stringify([f, node, invocationNode, error?.code, error?.text]);
    let number = this.#others.get(name);
    if (number === undefined) this.#others.set(name, (number = this.#add({ f, node, invocationNode, error })));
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
