import type { FaultSpan } from '../../../operations/run-operations.ts';

/** The number of concurrent faults that are shown side by side. */
const places = 3;

/** Assigns each fault a slot at the edge of the list, which it keeps while it is active. */
export class FaultRail {
  readonly #faults: readonly { readonly fault: FaultSpan; readonly place: number }[];

  /** `faults` must be sorted by start time. */
  constructor(faults: readonly FaultSpan[]) {
    const free = Array<number>(places).fill(-Infinity);
    this.#faults = faults.map((fault) => {
      const found = free.findIndex((end) => end <= fault.from);
      const place = found === -1 ? places - 1 : found;
      free[place] = Math.max(free[place] as number, fault.to ?? Infinity);
      return { fault, place };
    });
  }

  /** Returns the kind of the active fault in each slot, or null for an empty slot. */
  at(time: number): readonly (string | null)[] {
    const kinds = Array<string | null>(places).fill(null);
    for (const { fault, place } of this.#faults) {
      if (fault.from <= time && time < (fault.to ?? Infinity)) kinds[place] = fault.kind;
    }
    return kinds;
  }
}
