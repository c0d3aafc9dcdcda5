/**
 * Builds a linearization of a history without violations. It lists the blocks one after another, and the operations of
 * each block in the order of its cas chain. The block of the initial value comes first. If two blocks have the same
 * linearization point, a block with a backward zone precedes a block with a forward zone (see chain-zone.ts).
 */
import type { ChainZone } from './chain-zone.ts';
import type { GroupedColumns } from './register-slice.ts';
import { absent } from './register-log.ts';

/** Returns the log's operations in linearization order, omitting unobserved indeterminate operations. */
export function buildWitness(zone: ChainZone): Int32Array {
  const { log, zones, producer, nextCas } = zone;
  const { starts, reads } = readsByValue(zone);
  const order = new Int32Array(log.size);
  let length = 0;
  for (const block of blocksInOrder(zone)) {
    for (let value = zones.heads[block] as number; ;) {
      const writer = producer[value] as number;
      if (writer !== absent) order[length++] = writer;
      for (let read = starts[value] as number; read < (starts[value + 1] as number); read++) {
        order[length++] = reads[read] as number;
      }
      const next = nextCas[value] as number;
      if (next === absent) break;
      value = log.produced[next] as number;
    }
  }
  return order.subarray(0, length);
}

/**
 * Sorts the blocks by linearization point. A block with a forward zone is linearized at its earliest return, and a
 * block with a backward zone at its latest call. The resulting order respects real time, because forward zones do not
 * overlap and no backward zone lies inside a forward zone. Each point is packed with its block number into one float,
 * because sorting plain numbers is fastest.
 */
function blocksInOrder({ zones }: ChainZone): Float64Array {
  const { size, first, last } = zones;
  const keys = new Float64Array(size);
  for (let block = 0; block < size; block++) {
    const isForward = zones.isForward(block);
    const point = (isForward ? first[block] : last[block]) as number;
    keys[block] = ((point + 1) * 2 + Number(isForward)) * size + block;
  }
  return keys.toSorted().map((key) => key % size);
}

/**
 * Groups the reads by value. The reads of value v are `reads[starts[v]]` up to, but excluding, `reads[starts[v + 1]]`.
 */
function readsByValue({ log, effective }: ChainZone): { readonly starts: Int32Array; readonly reads: Int32Array } {
  const isRead = (operation: number): boolean =>
    effective[operation] === 1 && log.produced[operation] === absent && log.observed[operation] !== absent;
  const starts = new Int32Array(log.values + 1);
  for (let operation = 0; operation < log.size; operation++) {
    if (!isRead(operation)) continue;
    const after = (log.observed[operation] as number) + 1;
    starts[after] = (starts[after] as number) + 1;
  }
  for (let value = 0; value < log.values; value++) {
    starts[value + 1] = (starts[value + 1] as number) + (starts[value] as number);
  }
  const next = starts.slice();
  const reads = new Int32Array(starts[log.values] as number);
  for (let operation = 0; operation < log.size; operation++) {
    if (!isRead(operation)) continue;
    const value = log.observed[operation] as number;
    reads[next[value] as number] = operation;
    next[value] = (next[value] as number) + 1;
  }
  return { starts, reads };
}

// Inserts absences into a legal order (the witness) of the other operations. An absence is an operation that shows only
// that the register did not hold a certain value. Each absence goes into the first gap between operations, or at either
// end of the order, where real time allows it and the register does not hold that value. If all absences fit, the
// history is linearizable. Otherwise the result is undecided, because the absences might fit into a different witness.

export interface Placed {
  readonly index: number;
  /** The number of operations in the witness that precede the absence. */
  readonly gap: number;
}

/** Returns the absences in linearization order, or undefined if one does not fit. */
export function placeAbsences(
  zone: ChainZone,
  witness: Int32Array,
  operations: GroupedColumns,
): readonly Placed[] | undefined {
  const { log } = zone;
  const { called, returned, observed } = operations;
  const lastReturned = rankedBy(witness, (operation) => log.returned[operation] as number);
  const states = statesOf(zone, witness);
  const upper = earliestGapByCall(zone, witness);
  const byCall = log.absences.toSorted((one, other) => (called[one] as number) - (called[other] as number));
  const byReturn = log.absences.toSorted((one, other) => (returned[one] as number) - (returned[other] as number));
  const gaps = new Map<number, number>();
  let [nextReturn, gapAfterReturns, nextAbsence, gapAfterAbsences] = [0, 0, 0, 0];
  const placed: Placed[] = [];
  for (const index of byCall) {
    const call = called[index] as number;
    for (
      ;
      nextReturn < lastReturned.length &&
      (log.returned[lastReturned[nextReturn]?.operation as number] as number) < call;
      nextReturn++
    ) {
      gapAfterReturns = Math.max(gapAfterReturns, (lastReturned[nextReturn]?.rank as number) + 1);
    }
    for (
      ;
      nextAbsence < byReturn.length && (returned[byReturn[nextAbsence] as number] as number) < call;
      nextAbsence++
    ) {
      gapAfterAbsences = Math.max(gapAfterAbsences, gaps.get(byReturn[nextAbsence] as number) as number);
    }
    let gap = Math.max(gapAfterReturns, gapAfterAbsences);
    while (gap <= witness.length && states.codeAt(gap) === observed[index]) gap = states.endOf(gap);
    if (gap > upper(returned[index] as number)) return undefined;
    gaps.set(index, gap);
    placed.push({ index, gap });
  }
  return placed.toSorted((one, other) => one.gap - other.gap);
}

interface Ranked {
  readonly operation: number;
  /** The index of the operation in the witness. */
  readonly rank: number;
}

const rankedBy = (witness: Int32Array, position: (operation: number) => number): Ranked[] =>
  Array.from(witness, (operation, rank) => ({ operation, rank })).toSorted(
    (one, other) => position(one.operation) - position(other.operation),
  );

/**
 * For each gap between the operations of the witness, computes the register's value there, and the gap at which that
 * value is replaced.
 */
function statesOf(
  { log }: ChainZone,
  witness: Int32Array,
): { readonly codeAt: (gap: number) => number; readonly endOf: (gap: number) => number } {
  const codes = new Int32Array(witness.length + 1);
  const ends = new Int32Array(witness.length + 1).fill(witness.length + 1);
  codes[0] = log.codes[log.initial] as number;
  for (const [rank, operation] of witness.entries()) {
    const made = log.produced[operation] as number;
    codes[rank + 1] = made === absent ? (codes[rank] as number) : (log.codes[made] as number);
  }
  for (let gap = witness.length - 1; gap >= 0; gap--) {
    const isSame = (log.produced[witness[gap] as number] as number) === absent;
    ends[gap] = isSame ? (ends[gap + 1] as number) : gap + 1;
  }
  return { codeAt: (gap) => codes[gap] as number, endOf: (gap) => ends[gap] as number };
}

/**
 * Returns a function that maps a history position to a gap in the witness. The function finds the witness's first
 * operation that was called after the position, and returns the gap just before that operation.
 */
function earliestGapByCall({ log }: ChainZone, witness: Int32Array): (position: number) => number {
  const byCall = rankedBy(witness, (operation) => log.called[operation] as number);
  const first = new Int32Array(byCall.length + 1).fill(witness.length);
  for (let index = byCall.length - 1; index >= 0; index--) {
    first[index] = Math.min(first[index + 1] as number, byCall[index]?.rank as number);
  }
  return (position) => {
    let [low, high] = [0, byCall.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((log.called[byCall[middle]?.operation as number] as number) > position) high = middle;
      else low = middle + 1;
    }
    return first[low] as number;
  };
}
