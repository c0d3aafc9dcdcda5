/**
 * Records how many operations a linearization has used from each class of indeterminate operations. The counts are the
 * leaves of a persistent binary tree whose nodes are interned. Equal sets of counts therefore share one node id, and id
 * 0 means that all counts are zero. A comparison visits only the classes that differ.
 */
import { PairMap } from './pair-map.ts';

export class UsedClasses {
  /** The children of node n are at 2n and 2n + 1. The children of the lowest nodes are the counts. */
  readonly #children: number[] = [0, 0];
  readonly #numbers = new PairMap();
  readonly #height: number;

  constructor(classes: number) {
    this.#height = 32 - Math.clz32(Math.max(0, classes - 1));
  }

  get bytes(): number {
    return this.#children.length * 8 + this.#numbers.bytes;
  }

  times(used: number, kind: number): number {
    let node = used;
    for (let bit = this.#height - 1; bit >= 0; bit--) node = this.#children[2 * node + ((kind >>> bit) & 1)] as number;
    return node;
  }

  /** Returns the counts of `used`, except that the count of class `kind` is one higher. */
  with(used: number, kind: number, height: number = this.#height): number {
    if (height === 0) return used + 1;
    let left = this.#children[2 * used] as number;
    let right = this.#children[2 * used + 1] as number;
    if (((kind >>> (height - 1)) & 1) === 0) left = this.with(left, kind, height - 1);
    else right = this.with(right, kind, height - 1);
    const known = this.#numbers.get(left, right);
    if (known !== undefined) return known;
    const node = this.#children.push(left, right) / 2 - 1;
    this.#numbers.set(left, right, node);
    return node;
  }

  /** Whether, for every class, the count in `one` is at most the count in `other`. */
  atMost(one: number, other: number, height: number = this.#height): boolean {
    if (one === other || one === 0) return true;
    if (height === 0 || other === 0) return one < other;
    const children = this.#children;
    return (
      this.atMost(children[2 * one] as number, children[2 * other] as number, height - 1) &&
      this.atMost(children[2 * one + 1] as number, children[2 * other + 1] as number, height - 1)
    );
  }
}
