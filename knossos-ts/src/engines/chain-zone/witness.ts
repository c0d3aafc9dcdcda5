/**
 * Builds a linearization of a history without violations. It lists the blocks one after another, and the operations of
 * each block in the order of its cas chain. The block of the initial value comes first. If two blocks have the same
 * linearization point, a block with a backward zone precedes a block with a forward zone (see chain-zone.ts).
 */
import type { ChainZone } from './chain-zone.ts';
import { absent } from '../register-log/register-log.ts';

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
