/**
 * Checks a finished run for eventual consistency. After the writes have stopped and all faults are healed, every key is
 * read repeatedly from every replica (`peek`). The model holds if all replicas agree on every key, and every final
 * value was written by an operation that succeeded or was indeterminate.
 *
 * A difference between replicas is inconclusive while one of them is still catching up, unless a replica has a value
 * that no operation tried to write. Lost writes are counted but are not a violation, because a last-writer-wins store
 * loses some writes by design.
 */
import { attemptedValue, observedValue, producedValue } from '../../data-types/register-values.ts';
import { groupBy } from '../../grouping.ts';
import type { Operation, Value } from '../../history/operation.ts';
import { operationsByKey } from '../../intake/operations-in.ts';
import { isList, sameValue, showKey, showValue, valueKey, type ValueKey } from '../../history/value.ts';

/**
 * The time that replicas get to converge if their store states no bound, in nanoseconds. Production stores may repair
 * their replicas once a minute, or take two minutes to notice a dead connection.
 */
export const defaultConvergenceTime = 180e9;

export type ConvergenceVerdict =
  | { readonly valid: true }
  | { readonly valid: false; readonly sentence: string; readonly peeks: readonly Peek[] }
  | { readonly valid: 'unknown'; readonly detail: string };

export interface Convergence {
  readonly verdict: ConvergenceVerdict;
  /** The final value of each key on which all replicas agree. */
  readonly agreed: ReadonlyMap<ValueKey, Value>;
  /**
   * Nanoseconds from `since` until the last replica reached its final value. Undefined if the replicas do not agree.
   */
  readonly timeToConverge: number | undefined;
  /**
   * The lost writes: acknowledged writes that are missing from the final value, although no later operation could have
   * overwritten them. Covers only the keys in `agreed`.
   */
  readonly lost: readonly Operation[];
}

export interface ConvergenceOptions {
  readonly initial?: Value;
  /** The time at which the writes had stopped and all faults were healed, in nanoseconds since the start of the run. */
  readonly since: number;
  /** Replicas that must have been read for every key. Default: all replicas that occur in the peeks. */
  readonly replicas?: readonly string[];
  /**
   * Returns true if the replica does not hold the key at the end of the run, as may happen in a cache. The replica's
   * peeks of that key are then ignored, and are not required. Default: every replica holds every key.
   */
  readonly abstains?: (replica: string, key: Value) => boolean;
  /**
   * If set, the replicas are compared only with each other, and not with the written values. Use this if replicas store
   * values in a different form than clients write them.
   */
  readonly onlyCompare?: true;
  /**
   * Returns the reason why two final values that differ prove no divergence, such as a wait that was too short. The
   * key's verdict is then `unknown`. Default: every difference between settled replicas is a divergence.
   */
  readonly excuse?: (one: Peek, other: Peek) => string | undefined;
}

/** Checks that the replicas converged. `operations` are the client operations. `samples` must be sorted by time. */
export function judgeConvergence(
  operations: readonly Operation[],
  samples: readonly Peek[],
  options: ConvergenceOptions,
): Convergence {
  const { initial = null, since, abstains = () => false } = options;
  const replicas = options.replicas ?? [...new Set(samples.map(({ replica }) => replica))];
  const peeks = samples.filter(({ replica, key }) => !abstains(replica, key));
  const keys = finalPeeks(peeks);
  const catchingUp = new CatchingUp();
  for (const peek of samples) catchingUp.note(peek);
  const isCatchingUp = (replica: string): boolean => catchingUp.includes(replica);
  const { onlyCompare = false, excuse = () => undefined } = options;
  const judging: KeyCheckOptions = { replicas, abstains, initial, isCatchingUp, onlyCompare, excuse };
  const judged = new Map<ValueKey, JudgedKey>();
  let unread: Writes | undefined;
  // Process one key at a time, because the writes of a long run would not all fit in memory at once.
  for (const ofKey of onlyCompare ? [] : operationsByKey(operations)) {
    const writes = collectWrites(ofKey);
    const name = valueKey(ofKey[0]?.key ?? null);
    const finals = keys.get(name);
    if (finals !== undefined) judged.set(name, judgeKey(finals, judging, writes));
    else if (writes.all.length > 0 && writes.from < (unread?.from ?? Infinity)) unread = writes;
  }
  const agreed = new Map<ValueKey, Value>();
  const lost: (readonly Operation[])[] = [];
  let verdict: ConvergenceVerdict =
    keys.size === 0 ? { valid: 'unknown', detail: 'no replica was read after the run' } : { valid: true };
  for (const [name, finals] of keys) {
    const found = judged.get(name) ?? judgeKey(finals, judging, noWrites);
    if (
      found.verdict.valid === false
        ? verdict.valid !== false
        : found.verdict.valid === 'unknown' && verdict.valid === true
    ) {
      verdict = found.verdict;
    }
    if (found.agreed === undefined) continue;
    agreed.set(name, found.agreed.value);
    lost.push(found.lost);
  }
  const [unseen] = verdict.valid === true ? (unread?.all ?? []) : [];
  if (unseen !== undefined) {
    const detail = `${nameKey(unseen.key)} was written but not read from any replica after the run`;
    verdict = { valid: 'unknown', detail };
  }
  const isConverged = agreed.size === keys.size && keys.size > 0;
  return {
    verdict,
    agreed,
    timeToConverge: isConverged ? Math.max(settledAt(peeks, agreed) - since, 0) : undefined,
    lost: lost.flat(),
  };
}

/** Returns the last peek of each key and replica. */
function finalPeeks(peeks: readonly Peek[]): Map<ValueKey, Map<string, Peek>> {
  const keys = new Map<ValueKey, Map<string, Peek>>();
  for (const peek of peeks) {
    const name = valueKey(peek.key);
    const finals = keys.get(name) ?? new Map<string, Peek>();
    keys.set(name, finals.set(peek.replica, peek));
  }
  return keys;
}

/** Returns each replica's last peek of the key that a violation is about. `violating` are the peeks of its verdict. */
export function lastPeeks(
  peeks: readonly Peek[],
  [violating]: readonly Peek[],
  abstains: NonNullable<ConvergenceOptions['abstains']>,
): readonly Peek[] {
  const finals = finalPeeks(peeks).get(valueKey(violating?.key ?? null));
  return [...(finals?.values() ?? [])].filter(({ replica, key }) => !abstains(replica, key));
}

/** Returns the replicas that disagree with the most common value, or all replicas if there is a tie. */
export function dissentingReplicas(peeks: readonly Pick<Peek, 'replica' | 'value'>[]): readonly string[] {
  const groups = [...groupBy(peeks, ({ value }) => valueKey(value)).values()];
  const [largest = [], second = []] = groups.toSorted((one, other) => other.length - one.length);
  return peeks
    .filter((peek) => largest.length === second.length || !largest.includes(peek))
    .map(({ replica }) => replica);
}

/** The writes to one key. */
interface Writes {
  /** The history position of the first write, or Infinity if there is none. */
  from: number;
  /** All writes except definite failures. */
  readonly all: Operation[];
  /** The values that operations tried to write, including failed ones. */
  readonly tried: Set<ValueKey>;
  /** The values that the operations in `all` write. */
  readonly values: Set<ValueKey>;
  /** The values that a cas replaced or may have replaced. */
  readonly replaced: Set<ValueKey>;
  /** Whether the key holds a list of appended elements instead of a single value. */
  isList: boolean;
}

const emptyWrites = (): Writes => ({
  from: Infinity,
  all: [],
  tried: new Set(),
  values: new Set(),
  replaced: new Set(),
  isList: false,
});
const noWrites = emptyWrites();

/** `operations` must belong to one key and be sorted by invocation. */
function collectWrites(operations: readonly Operation[]): Writes {
  const writes = emptyWrites();
  for (const operation of operations) {
    const wanted = operation.f === 'append' ? operation.input : attemptedValue(operation);
    if (wanted === undefined) continue;
    writes.from = Math.min(writes.from, operation.called);
    writes.tried.add(valueKey(wanted));
    writes.isList ||= operation.f === 'append';
    const produced = operation.type === 'fail' ? undefined : producedBy(operation);
    if (produced === undefined) continue;
    writes.all.push(operation);
    writes.values.add(valueKey(produced));
    const seen = operation.f === 'cas' ? observedValue(operation) : undefined;
    if (seen !== undefined) writes.replaced.add(valueKey(seen));
  }
  return writes;
}

const producedBy = (operation: Operation): Value | undefined =>
  operation.f === 'append' ? operation.input : producedValue(operation);

interface KeyCheckOptions {
  readonly replicas: readonly string[];
  readonly abstains: (replica: string, key: Value) => boolean;
  readonly initial: Value;
  readonly isCatchingUp: (replica: string) => boolean;
  readonly onlyCompare: boolean;
  readonly excuse: NonNullable<ConvergenceOptions['excuse']>;
}

interface JudgedKey {
  readonly verdict: ConvergenceVerdict;
  readonly agreed?: Peek;
  readonly lost: readonly Operation[];
}

function judgeKey(
  finals: ReadonlyMap<string, Peek>,
  { replicas, abstains, initial, isCatchingUp, onlyCompare, excuse }: KeyCheckOptions,
  writes: Writes,
): JudgedKey {
  const all = [...finals.values()];
  const [first] = all;
  const lost: readonly Operation[] = [];
  if (first === undefined) return { verdict: { valid: true }, lost };
  const settled = all.filter(({ replica }) => !isCatchingUp(replica));
  const pair = findDifferingPair(settled);
  // If that pair is excused, try the latest peeks, which had the most time to converge.
  const latest = pair && findDifferingPair(settled.toSorted((one, other) => other.time - one.time));
  const diverged = [pair, latest].find((peeks) => peeks !== undefined && excuse(...peeks) === undefined);
  if (diverged !== undefined) {
    const [one, other] = diverged;
    const sentence = `Replicas diverged${mentionKey('on', one)}: ${nameReplica(one.replica)} ended with ${showValue(one.value)} and ${nameReplica(other.replica)} with ${showValue(other.value)}.`;
    return { verdict: { valid: false, sentence, peeks: diverged }, lost };
  }
  const late = findDifferingPair(all)?.find(({ replica }) => isCatchingUp(replica));
  const doubt = latest ? excuse(...latest) : late && `replica ${late.replica} was still catching up at the last read`;
  if (doubt !== undefined) {
    // Check all peeks, not just the final ones. A lagging replica may temporarily hold the value of a failed write, but
    // never a value that no operation tried to write.
    for (const peek of onlyCompare ? [] : all) {
      const invented = findUnwritten(peek.value, writes, writes.tried, initial);
      if (invented === undefined) continue;
      const sentence = `Replica ${peek.replica} ended with ${showValue(peek.value)}${mentionKey('for', peek)}, but no operation ever tried to write ${showValue(invented)}.`;
      return { verdict: { valid: false, sentence, peeks: [peek] }, lost };
    }
    return { verdict: { valid: 'unknown', detail: doubt }, lost };
  }
  const unwritten = onlyCompare ? undefined : findUnwritten(first.value, writes, writes.values, initial);
  if (unwritten !== undefined) {
    const sentence = `All replicas ended with ${showValue(first.value)}${mentionKey('for', first)}, but no successful or indeterminate operation wrote ${showValue(unwritten)}.`;
    return { verdict: { valid: false, sentence, peeks: [first] }, lost };
  }
  const unseen = replicas.find((replica) => !finals.has(replica) && !abstains(replica, first.key));
  if (unseen === undefined)
    return { verdict: { valid: true }, agreed: first, lost: onlyCompare ? [] : lostWrites(writes, first.value) };
  const detail = `${nameKey(first.key)} was not read from replica ${unseen} after the run`;
  return { verdict: { valid: 'unknown', detail }, lost };
}

/**
 * Returns the value if it is neither the initial value nor in `written`. For a list of appends, returns the first such
 * element. Returns undefined if there is none.
 */
const findUnwritten = (
  value: Value,
  writes: Writes,
  written: ReadonlySet<ValueKey>,
  initial: Value,
): Value | undefined =>
  sameValue(value, initial)
    ? undefined
    : toElements(value, writes).find((part) => !sameValue(part, initial) && !written.has(valueKey(part)));

/** A history of a single object has no keys. */
export const nameKey = (key: Value): string => (key === null ? 'the object' : `key ${showKey(key)}`);

/** A bare number could be mistaken for a value. */
export const nameReplica = (replica: string): string => (/^\d+$/.test(replica) ? `node ${replica}` : replica);

const mentionKey = (preposition: string, { key }: Peek): string =>
  key === null ? '' : ` ${preposition} ${nameKey(key)}`;

/** Returns two peeks with different values, if there are any. */
function findDifferingPair([first, ...others]: readonly Peek[]): readonly [Peek, Peek] | undefined {
  const other = others.find(({ value }) => first !== undefined && !sameValue(value, first.value));
  return first === undefined || other === undefined ? undefined : [first, other];
}

const toElements = (value: Value, { isList: holdsList }: Writes): readonly Value[] =>
  holdsList && isList(value) ? value : [value];

/** Returns the time at which the last replica reached its final value. */
function settledAt(peeks: readonly Peek[], agreed: ReadonlyMap<ValueKey, Value>): number {
  let settled = 0;
  const since = new Map<string, number>();
  for (const { replica, key, value, time } of peeks) {
    const name = `${replica} ${valueKey(key)}`;
    if (!sameValue(agreed.get(valueKey(key)) ?? null, value)) since.delete(name);
    else if (!since.has(name)) since.set(name, time);
  }
  for (const time of since.values()) settled = Math.max(settled, time);
  return settled;
}

const producedKey = (write: Operation): ValueKey => valueKey(producedBy(write) as Value);

/**
 * Finds lost writes. An acknowledged write is lost if its value is not final and nothing could have overwritten it: no
 * other write completed after it started, and no cas observed its value. Concurrent writes may have overwritten each
 * other. However, if the final value is older than all of them, the write that returned last counts as lost. An append
 * is lost if it is missing from the final list.
 */
function lostWrites(writes: Writes, final: Value): Operation[] {
  const surviving = new Set(toElements(final, writes).map(valueKey));
  const latest = writes.all.toSorted((one, other) => other.returned - one.returned).slice(0, 2);
  const lost = writes.all.filter((write) => {
    if (write.type !== 'ok' || surviving.has(producedKey(write))) return false;
    if (write.f === 'append') return true;
    const isReplaced = latest.some((other) => other !== write && other.returned > write.called);
    return !isReplaced && !writes.replaced.has(producedKey(write));
  });
  if (lost.length > 0 || writes.isList || writes.all.some(({ type }) => type === 'info')) return lost;
  // Several operations may have written the final value. Another write is definitely newer than the final value only if
  // it was called after all of those operations had returned.
  const left = Math.max(...writes.all.map((write) => (surviving.has(producedKey(write)) ? write.returned : -Infinity)));
  const newer = writes.all.filter((write) => write.called > left && !writes.replaced.has(producedKey(write)));
  return newer.toSorted((one, other) => other.returned - one.returned).slice(0, 1);
}

// Detects replicas that are still catching up. A replica that applies a log entry by entry may need longer than the
// observation period, and being behind is not divergence. A replica counts as catching up while it keeps returning
// values that it has not returned before. Alternating between earlier values is not progress.

/** A sample of one replica's value for one key. */
export interface Peek {
  readonly replica: string;
  readonly key: Value;
  readonly value: Value;
  /** Nanoseconds since the start of the run. */
  readonly time: number;
}

/** The fraction of the observation period that must pass without a new value before a replica counts as settled. */
const quietFraction = 1 / 4;

interface ReplicaProgress {
  readonly since: number;
  /** When the replica last reached a new value. */
  lastProgress: number;
  readonly seen: Map<ValueKey, Set<ValueKey>>;
}

export class CatchingUp {
  readonly #replicas = new Map<string, ReplicaProgress>();
  #now = -Infinity;

  /** Records a peek. Peeks must be recorded in time order. */
  note({ replica, key, value, time }: Peek): void {
    this.#now = time;
    let watched = this.#replicas.get(replica);
    if (watched === undefined)
      this.#replicas.set(replica, (watched = { since: time, lastProgress: -Infinity, seen: new Map() }));
    const name = valueKey(key);
    const values = watched.seen.get(name);
    if (values === undefined) watched.seen.set(name, new Set([valueKey(value)]));
    else if (!values.has(valueKey(value))) {
      values.add(valueKey(value));
      watched.lastProgress = time;
    }
  }

  /**
   * Whether the replica is still catching up: it reached a new value in the last quarter of the observation period. The
   * period ends at the latest peek, not at the current time, so that the checker and the polling loop reach the same
   * conclusion.
   */
  includes(replica: string): boolean {
    const watched = this.#replicas.get(replica);
    return watched !== undefined && this.#now - watched.lastProgress < (this.#now - watched.since) * quietFraction;
  }

  /** Whether any replica is still catching up. */
  goesOn(): boolean {
    return [...this.#replicas.keys()].some((replica) => this.includes(replica));
  }
}
