/**
 * Follows each element of a grow-only set through the reads of a history, for the figures of Jepsen's set-full checker. It takes
 * time proportional to the total length of the reads, and memory proportional to the number of elements.
 */
import { type Operation, type Value, valueKey } from 'knossos-ts';

/** The operations that concern one element. In the field names, "first" and "last" refer to the order of invocation. */
export interface ElementHistory {
  readonly value: Value;
  /** The operation that added the element. A failed add is used only if the element has no other add. */
  readonly add: Operation | undefined;
  /**
   * The first operation to complete that confirms the element: its acknowledged add, or a read that returned it. Every
   * later read should return the element.
   */
  readonly known: Operation | undefined;
  readonly firstPresent: Operation | undefined;
  readonly lastPresent: Operation | undefined;
  readonly lastAbsent: Operation | undefined;
}

type Tracked = { -readonly [field in keyof ElementHistory]: ElementHistory[field] };

/** Returns the elements of a read. A read of null is empty. */
const elementsOf = ({ output }: Operation): readonly Value[] => (output ?? []) as readonly Value[];

/**
 * Returns the history of each element. Acknowledged elements come first, then the other elements that some read
 * returned, then the rest. `reads` must contain only successful reads. Both `adds` and `reads` must be sorted by
 * invocation.
 */
export function traceElements(adds: readonly Operation[], reads: readonly Operation[]): readonly ElementHistory[] {
  const elements = new Map<string | number, Tracked>();
  const track = (value: Value): Tracked => {
    const key = valueKey(value);
    let element = elements.get(key);
    if (element === undefined) elements.set(key, (element = untouched(value)));
    return element;
  };
  for (const add of adds) if (add.type === 'ok') track(add.input).known ??= add;
  let previous: Operation | undefined;
  for (const read of reads) {
    for (const value of elementsOf(read)) {
      const element = track(value);
      if (element.lastPresent === read) continue;
      if (element.lastPresent !== previous) element.lastAbsent = previous;
      if (read.returned < (element.known?.returned ?? Infinity)) element.known = read;
      element.firstPresent ??= read;
      element.lastPresent = read;
    }
    previous = read;
  }
  for (const add of adds) {
    const element = track(add.input);
    if (element.add === undefined || element.add.type === 'fail') element.add = add;
  }
  for (const element of elements.values()) if (element.lastPresent !== previous) element.lastAbsent = previous;
  return [...elements.values()];
}

const untouched = (value: Value): Tracked => ({
  value,
  add: undefined,
  known: undefined,
  firstPresent: undefined,
  lastPresent: undefined,
  lastAbsent: undefined,
});
