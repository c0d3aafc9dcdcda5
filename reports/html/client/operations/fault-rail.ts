import type { FaultSpan } from '../../../operations/run-operations.ts';

/** The number of concurrent faults that are shown side by side. */
const slots = 3;

/** Assigns each fault a slot at the edge of the list, which it keeps while it is active. */
export class FaultRail {
  readonly #faults: readonly { readonly fault: FaultSpan; readonly slot: number }[];

  /** `faults` must be sorted by start time. */
  constructor(faults: readonly FaultSpan[]) {
    const free = Array<number>(slots).fill(-Infinity);
    this.#faults = faults.map((fault) => {
      const found = free.findIndex((end) => end <= fault.from);
      const slot = found === -1 ? slots - 1 : found;
      free[slot] = Math.max(free[slot] as number, fault.to ?? Infinity);
      return { fault, slot };
    });
  }

  /** Returns the kind of the active fault in each slot, or null for an empty slot. */
  at(time: number): readonly (string | null)[] {
    const kinds = Array<string | null>(slots).fill(null);
    for (const { fault, slot } of this.#faults) {
      if (fault.from <= time && time < (fault.to ?? Infinity)) kinds[slot] = fault.kind;
    }
    return kinds;
  }
}
