/**
 * Caches the middle of JSON lines, from the process to the key: `,"type":"ok","f":"read","key":`. A history has only a
 * few distinct middles, and comparing one as a whole is much faster than parsing its five parts.
 */
import type { EventType } from '../history/operation.ts';

export interface Middle {
  readonly type: EventType;
  readonly f: string;
}

interface Known extends Middle {
  readonly length: number;
  /** The text in groups of eight bytes; the last one may overlap the one before. */
  readonly groups: Float64Array;
}

const bits = 8;

export class Middles {
  readonly #known: (Known | undefined)[] = Array.from({ length: 2 ** bits }, () => undefined);

  /** Returns the cached middle that starts at `from`, if any. At least 32 bytes must follow. */
  at(view: DataView, from: number): Known | undefined {
    const known = this.#known[hashSlot(view, from)];
    if (known === undefined || from + known.length > view.byteLength) return undefined;
    const { groups, length } = known;
    const last = groups.length - 1;
    for (let group = 0; group < last; group++)
      if (view.getFloat64(from + 8 * group, true) !== groups[group]) return undefined;
    return view.getFloat64(from + length - 8, true) === groups[last] ? known : undefined;
  }

  add(view: DataView, from: number, end: number, { type, f }: Middle): void {
    const groups = new Float64Array(Math.ceil((end - from) / 8)).map((_, group) =>
      view.getFloat64(Math.min(from + 8 * group, end - 8), true),
    );
    this.#known[hashSlot(view, from)] = { type, f, length: end - from, groups };
  }
}

/** Hashes the bytes that vary with the type and the function, in lines with or without spaces. */
const hashSlot = (view: DataView, from: number): number =>
  Math.imul(view.getInt32(from + 17, true) ^ Math.imul(view.getInt32(from + 22, true), 1_031), 0x9e3779b1) >>>
  (32 - bits);
