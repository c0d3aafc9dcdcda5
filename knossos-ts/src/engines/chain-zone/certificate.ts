/**
 * Turns a violation into a minimal proof: a few operations that have no legal order, the writes that they read from,
 * and the cas operations in between.
 *
 * If a long chain of cas operations leads up to these operations, the start of the chain is cut off, and the first
 * remaining cas is treated as a plain write. This is sound because a write is legal in every state, so the change can
 * only add legal orders.
 */
import type { RegisterViolation, ChainZone } from './chain-zone.ts';
import { absent, never, before } from '../register-log/register-log.ts';

/** A proof of a violation. Operations are identified by their indices in the `RegisterLog`. */
export interface Certificate {
  readonly kind: RegisterViolation['kind'];
  readonly operations: readonly number[];
  /** The cas operations at which a chain was cut off. They are treated as plain writes. */
  readonly cut: readonly number[];
  /** The offending operation. Among the proof's operations that observed a value, it is the last to return. */
  readonly offender: number;
  /**
   * The central operations of the proof, by kind of violation:
   * - `thin-air`: the operation that observed the unwritten value.
   * - `lost-update` and `cas-cycle`: the cas operations involved.
   * - `order`: two operations of one cas chain. The second comes later in the chain, but returned before the first was
   *   called.
   * - A conflict between two blocks: `early` and `late` (see `Pair`) of the first block, then those of the second.
   *
   * `absent` stands for the initial write.
   */
  readonly pivots: readonly number[];
}

/** The size limit for a proof, in operations. A proof of this size is readable and can be verified by brute force. */
const maxProofSize = 12;

export function buildCertificate(zone: ChainZone, violation: RegisterViolation): Certificate {
  if (violation.kind === 'contradiction') {
    const only = zone.log.contradiction - zone.log.from;
    return { kind: violation.kind, operations: [only], cut: [], offender: only, pivots: [] };
  }
  const proof = buildProof(zone, violation);
  return { ...proof, offender: findOffender(zone, proof) };
}

type Proof = Omit<Certificate, 'offender'>;

function buildProof(zone: ChainZone, violation: Exclude<RegisterViolation, { kind: 'contradiction' }>): Proof {
  switch (violation.kind) {
    case 'thin-air':
      return thinAir(zone, violation.operation, violation.ok);
    case 'lost-update':
      return lostUpdate(zone, violation.one, violation.other);
    case 'cas-cycle':
      return casCycle(zone);
    case 'order':
      return outOfOrder(zone, violation.value, violation.isWriter);
    case 'two-forward':
    case 'backward-in-forward':
    default:
      return overlap(zone, violation.kind, violation.one, violation.other);
  }
}

function findOffender({ log }: ChainZone, { operations, cut }: Proof): number {
  const returnOf = (operation: number): number => log.returned[operation] as number;
  const [first = absent, ...others] = operations.filter(
    (operation) => returnOf(operation) !== never && log.observed[operation] !== absent && !cut.includes(operation),
  );
  return others.reduce((last, one) => ((returnOf(one) - returnOf(last) || one - last) > 0 ? one : last), first);
}

function thinAir({ log, producer }: ChainZone, operation: number, ok: number): Proof {
  const operations = [ok];
  for (let at = ok; at !== operation;) {
    at = producer[log.observed[at] as number] as number;
    operations.push(at);
  }
  return { kind: 'thin-air', operations, cut: [], pivots: [operation] };
}

function lostUpdate(zone: ChainZone, one: number, other: number): Proof {
  const { log } = zone;
  const value = log.observed[one] as number;
  const certain = (cas: number): number => (log.returned[cas] === never ? (causeOf(zone, cas).at(-1) as number) : cas);
  // The replaced value may itself come from a cycle of cas operations. In that case, report the cycle instead.
  const cycle = cycleBelow(zone, certain(one));
  if (cycle !== undefined) return cycle;
  const operations = [one, other, ...causeOf(zone, one), ...causeOf(zone, other)];
  return { kind: 'lost-update', ...addWriters(zone, operations, [[value, value]]), pivots: [one, other] };
}

function casCycle(zone: ChainZone): Proof {
  const { log, effective } = zone;
  const isCovered = coveredValues(zone);
  const start = log.observed.findIndex(
    (value, operation) =>
      operation < log.size &&
      value >= 0 &&
      effective[operation] === 1 &&
      log.returned[operation] !== never &&
      isCovered[value] === 0,
  );
  return cycleBelow(zone, start) as Proof;
}

/**
 * Looks for a cycle of cas operations. Starts at a completed operation, and repeatedly moves to the writer of the value
 * that the current operation observed, until a writer repeats. Returns undefined on reaching a blind write or the
 * initial value.
 */
function cycleBelow({ log, producer }: ChainZone, start: number): Proof | undefined {
  const path = [start];
  const indices = new Map<number, number>([[start, 0]]);
  for (;;) {
    const seen = log.observed[path.at(-1) as number] as number;
    if (seen === absent || seen === log.initial) return undefined;
    const next = producer[seen] as number;
    const known = indices.get(next);
    if (known === undefined) {
      indices.set(next, path.length);
      path.push(next);
      continue;
    }
    const cycle = path.slice(known);
    const isCertain = cycle.some((operation) => log.returned[operation] !== never);
    return { kind: 'cas-cycle', operations: isCertain ? cycle : path, cut: [], pivots: cycle };
  }
}

function coveredValues({ log, producer, nextCas }: ChainZone): Uint8Array {
  const covered = new Uint8Array(log.values);
  for (let head = 0; head < log.values; head++) {
    const writer = producer[head] as number;
    if (head !== log.initial && (writer === absent || log.observed[writer] !== absent)) continue;
    for (let value = head; ;) {
      covered[value] = 1;
      const next = nextCas[value] as number;
      if (next === absent) break;
      value = log.produced[next] as number;
    }
  }
  return covered;
}

/**
 * Builds the proof for an operation that returned before one of its predecessors in the cas chain was called. Walks
 * back along the chain to the nearest such predecessor. These two operations become `Certificate.pivots`.
 */
function outOfOrder(zone: ChainZone, value: number, isWriter: boolean): Proof {
  const { log, producer, readsCalled } = zone;
  const high = isWriter ? (producer[value] as number) : firstRead(zone, value);
  const returned = log.returned[high] as number;
  let low = value;
  let late = absent;
  if (!isWriter && isCalledAfter(zone, producer[value] as number, returned)) late = producer[value] as number;
  while (late === absent) {
    low = log.observed[producer[low] as number] as number;
    const writer = low === log.initial ? absent : (producer[low] as number);
    if ((readsCalled[low] as number) > returned) late = lastRead(zone, low);
    else if (isCalledAfter(zone, writer, returned)) late = writer;
  }
  const sets = addWriters(zone, [late, high], [[low, value]]);
  return { kind: 'order', ...sets, pivots: [late, high] };
}

const isCalledAfter = ({ log }: ChainZone, operation: number, position: number): boolean =>
  operation !== absent && (log.called[operation] as number) > position;

/**
 * Builds the proof for two blocks (see chain-zone.ts) that would each have to precede the other. The proof needs two
 * operations from each block. The first returned before a call in the other block, and the second was called after a
 * return in the other block.
 */
function overlap(zone: ChainZone, kind: RegisterViolation['kind'], one: number, other: number): Proof {
  const { log, zones } = zone;
  const zoneIndex = (head: number): number => zones.heads.subarray(0, zones.size).indexOf(head);
  const latestCall = zones.last[zoneIndex(other)] as number;
  const firstReturn = zones.first[zoneIndex(other)] as number;
  const a = closestPair(zone, one, latestCall, firstReturn);
  const b = closestPair(
    zone,
    other,
    log.called[a.late] as number,
    a.early === absent ? -1 : (log.returned[a.early] as number),
  );
  const pairs = [a, b];
  const operations = pairs.flatMap((pair) => [
    ...[pair.early, pair.late].filter((operation) => operation !== absent),
    ...(pair.endsLate ? causeOf(zone, pair.late) : []),
  ]);
  const sets = addWriters(
    zone,
    operations,
    pairs.map(({ low, high }) => [low, high]),
  );
  return { kind, ...sets, pivots: [a.early, a.late, b.early, b.late] };
}

/**
 * Returns the shortest evidence that an indeterminate operation took effect. The evidence is a chain of operations: the
 * first observed `operation`, each further one observed its predecessor, and the last one completed. Returns an empty
 * list if `operation` itself completed.
 */
function causeOf(zone: ChainZone, operation: number): number[] {
  const { log } = zone;
  if (log.returned[operation] !== never) return [];
  const observers = okObservers(zone);
  const swaps = effectiveSwaps(zone);
  const paths: (readonly number[])[] = [[operation]];
  const seen = new Set([operation]);
  // Breadth-first search: the loop also visits the paths that it appends.
  for (const path of paths) {
    const value = log.produced[path.at(-1) as number] as number;
    const ok = observers[value] as number;
    if (ok !== absent) return [...path.slice(1), ok];
    for (const next of swaps.get(value) ?? []) {
      if (seen.has(next)) continue;
      seen.add(next);
      paths.push([...path, next]);
    }
  }
  throw new Error(`Operation ${operation} of the log is marked as effective, but no completed operation depends on it`);
}

/** Groups the cas operations that took effect by the value that they replaced. */
function effectiveSwaps({ log, effective }: ChainZone): ReadonlyMap<number, readonly number[]> {
  const swaps = new Map<number, number[]>();
  for (let operation = 0; operation < log.size; operation++) {
    const seen = log.observed[operation] as number;
    if (effective[operation] === 0 || seen === absent || log.produced[operation] === absent) continue;
    const others = swaps.get(seen);
    if (others === undefined) swaps.set(seen, [operation]);
    else others.push(operation);
  }
  return swaps;
}

/**
 * Adds writers to the proof. Each entry of `levels` is a section of a cas chain, from value `low` to value `high`. The
 * writers within these sections are always added. The writers before `low` are added only if the proof stays within
 * `maxProofSize`. Otherwise each chain is cut off at `low`.
 */
function addWriters(
  zone: ChainZone,
  operations: readonly number[],
  levels: readonly (readonly [low: number, high: number])[],
): Pick<Certificate, 'operations' | 'cut'> {
  const { log, producer } = zone;
  const all = new Set(operations);
  const roots: number[] = [];
  for (const [low, high] of levels) {
    for (let value = high; value !== log.initial;) {
      const writer = producer[value] as number;
      all.add(writer);
      if (value === low) {
        if (log.observed[writer] !== absent) roots.push(writer);
        break;
      }
      value = log.observed[writer] as number;
    }
  }
  const below = roots.map((root) => chainBelow(zone, root, maxProofSize));
  const whole = new Set([...all, ...below.flatMap((chain) => chain ?? [])]);
  if (below.every((chain) => chain !== undefined) && whole.size <= maxProofSize)
    return { operations: [...whole], cut: [] };
  return { operations: [...all], cut: roots };
}

/**
 * Returns the writers that come before `cas` in its chain, nearest first, or undefined if there are more than `max`.
 */
function chainBelow({ log, producer }: ChainZone, cas: number, max: number): number[] | undefined {
  const chain: number[] = [];
  for (let value = log.observed[cas] as number; value !== absent && value !== log.initial;) {
    if (chain.length === max) return undefined;
    const writer = producer[value] as number;
    chain.push(writer);
    value = log.observed[writer] as number;
  }
  return chain;
}

// The code below selects which operations of a block go into a certificate. A value's level is its position in the
// block's cas chain, counted in cas operations from the first value. The closer the levels of the selected operations,
// the shorter the proof.

/**
 * Two operations of a block that conflicts with another block. `early` returned before some call in the other block,
 * and `late` was called after some return in the other block. `early` is `absent` if it stands for the write of the
 * initial value.
 */
export interface Pair {
  readonly early: number;
  readonly late: number;
  /** The values of the two operations: `low` is the one that comes first in the cas chain, and `high` is the other. */
  readonly low: number;
  readonly high: number;
  /**
   * Whether `late` comes after `early` in the cas chain. If so, `early` does not depend on `late`, so the proof needs
   * separate evidence that `late` took effect.
   */
  readonly endsLate: boolean;
}

interface Candidate {
  readonly value: number;
  readonly level: number;
  readonly isRead: boolean;
}

/**
 * Finds two operations in the block whose first value is `head`. The first returned before position `call`, and the
 * second was called after position `ret`. Both must exist. Picks the pair that is closest together in the cas chain.
 * Prefers writes to reads, because the proof needs the writes anyway.
 */
function closestPair(zone: ChainZone, head: number, call: number, ret: number): Pair {
  const { log, producer, nextCas, readsCalled, readsReturned } = zone;
  let early: Candidate | undefined;
  let late: Candidate | undefined;
  let best: readonly [Candidate, Candidate] | undefined;
  const consider = (): void => {
    if (early === undefined || late === undefined) return;
    const distance = Math.abs(early.level - late.level);
    if (best === undefined || distance < Math.abs(best[0].level - best[1].level)) best = [early, late];
  };
  for (let value = head, level = 0; ; level++) {
    const writer = value === log.initial ? absent : (producer[value] as number);
    const [called, returned] = writer === absent ? [before, before] : [log.called[writer], log.returned[writer]];
    if ((readsReturned[value] as number) < call) early = { value, level, isRead: true };
    if ((readsCalled[value] as number) > ret) late = { value, level, isRead: true };
    if ((returned as number) < call) early = { value, level, isRead: false };
    if ((called as number) > ret) late = { value, level, isRead: false };
    consider();
    const next = nextCas[value] as number;
    if (next === absent) break;
    value = log.produced[next] as number;
  }
  if (best === undefined) throw new Error(`No operations of block ${head} are on both sides of ${call} and ${ret}`);
  const [one, other] = best;
  const isAbove = other.level > one.level || (other.level === one.level && other.isRead && !one.isRead);
  return {
    early: one.isRead
      ? firstRead(zone, one.value)
      : one.value === log.initial
        ? absent
        : (producer[one.value] as number),
    late: other.isRead ? lastRead(zone, other.value) : (producer[other.value] as number),
    low: one.level < other.level ? one.value : other.value,
    high: one.level < other.level ? other.value : one.value,
    endsLate: isAbove,
  };
}

/** Among the reads of `value`, finds the first to return. */
const firstRead = (zone: ChainZone, value: number): number =>
  readOf(zone, value, (read) => zone.log.returned[read] === zone.readsReturned[value]);

/** Among the reads of `value`, finds the last to be called. */
const lastRead = (zone: ChainZone, value: number): number =>
  readOf(zone, value, (read) => zone.log.called[read] === zone.readsCalled[value]);

function readOf({ log, effective }: ChainZone, value: number, fits: (read: number) => boolean): number {
  for (let operation = 0; operation < log.size; operation++) {
    if (log.observed[operation] !== value || log.produced[operation] !== absent) continue;
    if (effective[operation] === 1 && fits(operation)) return operation;
  }
  throw new Error(`No such read of value ${value} among ${log.size} operations`);
}

/** For each value, finds a completed operation that observed it, or `absent`. */
function okObservers({ log, ambiguity }: ChainZone): Int32Array {
  const observers = new Int32Array(log.values).fill(absent);
  for (let operation = log.size - 1; operation >= 0; operation--) {
    const value = log.observed[operation] as number;
    if (value >= 0 && log.returned[operation] !== never && ambiguity?.operations[operation] !== 1) {
      observers[value] = operation;
    }
  }
  return observers;
}
