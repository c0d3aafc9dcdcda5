/**
 * Common, more lenient variants of the detected data types. Each variant is implemented as a rewrite of the history,
 * after which the strict data type accepts whatever the variant allows. A violation in the rewritten history is
 * therefore certain.
 */
import { tokenIn, tookEffect, type Token } from '../history/results.ts';
import type { HistoryEvent, Value } from '../history/operation.ts';
import { sameValue, valueKey, type ValueKey } from '../history/value.ts';
import type { Reading } from './ordered-file.ts';

export type ClientEvent = HistoryEvent & { readonly process: number };

export const isOfClient = (event: HistoryEvent): event is ClientEvent => event.process !== 'nemesis';

/**
 * Rewrites one event, or returns the same object if nothing changes. It is called for every client event in order, with
 * canonical function names.
 */
export type Rewrite = (event: ClientEvent) => HistoryEvent;

export const rewriteReading = (
  reading: Reading,
  rename: (event: ClientEvent) => ClientEvent,
  rewrite: Rewrite,
): Reading => ({
  format: reading.format,
  independent: reading.independent,
  get torn() {
    return reading.torn;
  },
  *[Symbol.iterator]() {
    for (const event of reading) yield isOfClient(event) ? rewrite(rename(event)) : event;
  },
});

/** Determines whether a rewrite changes any event. */
export class ChangeFinder {
  readonly #rewrite: Rewrite;
  hasChanged = false;

  constructor(rewrite: Rewrite) {
    this.#rewrite = rewrite;
  }

  add(event: ClientEvent): void {
    this.hasChanged ||= this.#rewrite(event) !== event;
  }
}

const ignored = (completion: HistoryEvent): HistoryEvent => ({ ...completion, type: 'fail', value: null });

/**
 * Whether a read has a real argument. Null, 0, the empty string and a copy of the result do not count, because some
 * clients use them as placeholders.
 */
export const isArgument = (input: Value, output: Value): boolean =>
  input !== null && input !== '' && input !== 0 && !sameValue(input, output);

export interface RegisterVariant {
  /** Whether an insert may overwrite a value. */
  readonly upserts: boolean;
  /** How to interpret a read of the empty string: as an ordinary value, as a missing key, or as either. */
  readonly emptyString: 'value' | 'missing' | 'either';
}

/**
 * Returns a rewrite that allows upserts, and allows a missing key to read as the empty string. It ignores reads whose
 * argument may be a key.
 */
export function lenientRegister({ upserts, emptyString }: RegisterVariant): Rewrite {
  const inputs = new Map<number, Value>();
  return (event) => {
    const { process, type, f, value } = event;
    if (f === 'insert' && upserts) return { ...event, f: 'write' };
    if (f !== 'read' && f !== 'get') return event;
    if (type === 'invoke') inputs.set(process, value);
    if (type !== 'ok') return event;
    if (isArgument(inputs.get(process) ?? null, value)) return ignored(event);
    if (value !== '' || emptyString === 'value') return event;
    return emptyString === 'missing' ? { ...event, value: null } : ignored(event);
  };
}

/**
 * Returns a rewrite that makes a lock reentrant. The lock counts as held only from the outermost acquire to the next
 * release. This causes no false positives, whether or not the store counts nested acquires. If `isNamed` is set, each
 * argument names a separate lock.
 */
export function reentrantLock(isNamed: boolean): Rewrite {
  const holds = new Map<ValueKey, { isHeld: boolean; surplus: number; token?: Token | undefined }>();
  const calls = new Map<number, { readonly key: Value; readonly input: Value }>();
  const lastNames = new Map<number, Value>();
  let hasReentered = false;
  return (recorded) => {
    const { process, type, f, value } = recorded;
    if (type === 'invoke') {
      // A release without an argument refers to the lock that its process named last.
      if (value !== null) lastNames.set(process, value);
      const name = lastNames.get(process) ?? null;
      calls.set(process, { key: isNamed ? lockKey(recorded.key, name) : recorded.key, input: value });
    }
    const { key = null, input = null } = calls.get(process) ?? {};
    const event = isNamed ? { ...recorded, key } : recorded;
    if (type !== 'ok') return event;
    const isRefused =
      !sameValue(value, input) && tookEffect(value, f === 'acquire' ? 'acquired' : 'released') === false;
    // Ignore refusals once the lock has been reentered. After a nested release, the rewritten history treats the lock
    // as free, although the store may still consider it held.
    if (isRefused) return hasReentered ? ignored(event) : event;
    const hold = holds.get(valueKey([process, key])) ?? { isHeld: false, surplus: 0 };
    holds.set(valueKey([process, key]), hold);
    const isNested = f === 'acquire' ? hold.isHeld : !hold.isHeld && hold.surplus > 0;
    if (isNested) hold.surplus += f === 'acquire' ? 1 : -1;
    else hold.isHeld = f === 'acquire';
    hasReentered ||= isNested;
    if (isNested) return ignored(event);
    if (f !== 'acquire') return event;
    // After a nested release, the store may still consider the lock held, and then returns the same token again.
    const last = hold.token;
    const token = tokenIn(value);
    hold.token = token;
    return hold.surplus > 0 && token !== undefined && token === last ? { ...event, value: true } : event;
  };
}

/**
 * Returns a rewrite for a read-write lock, which leaves only the exclusive holders. It ignores each shared acquire and
 * the release that follows it. It ignores refusals too, because a shared holder may have caused them. `isShared` is
 * called for every event, but only its answer for the invocation of an acquire counts.
 */
export function exclusiveHolds(isShared: (event: ClientEvent) => boolean): (event: ClientEvent) => ClientEvent {
  const sharing = new Set<ValueKey>();
  const dropped = new Set<number>();
  let hasShared = false;
  return (event) => {
    const { process, type, f, key, value } = event;
    const shares = isShared(event);
    const hold = valueKey([process, key]);
    if (type === 'invoke') {
      hasShared ||= f === 'acquire' && shares;
      if (f === 'acquire') sharing[shares ? 'add' : 'delete'](hold);
      dropped[sharing.has(hold) ? 'add' : 'delete'](process);
    }
    const isRefused = f === 'acquire' && hasShared && tookEffect(value, 'acquired') === false;
    return type === 'ok' && (dropped.has(process) || isRefused) ? { ...event, type: 'fail', value: null } : event;
  };
}

/** Whether the argument of an acquire asks for a shared lock, as `:read` and `{"shared": true}` do. */
export function asksToShare(input: Value): boolean {
  if (typeof input === 'string') return /^:?(?:read(?:er|[-_]?only)?|shared?)$/i.test(input);
  if (typeof input !== 'object' || input === null) return false;
  return Object.entries(input).some(([name, part]) => asksToShare(part === true ? name : part));
}

/** Whether a lock's result of 0 is read as false, and a result of 1 as true, instead of as fencing tokens. */
export interface Statuses {
  readonly zero: boolean;
  readonly one: boolean;
}

/** Returns a rewrite that reads 0 as a refusal, as Hazelcast returns it, and 1 as a grant, as Redis's SETNX does. */
export function numericStatuses({ zero, one }: Statuses): (event: ClientEvent) => ClientEvent {
  const inputs = new Map<number, Value>();
  return (event) => {
    const { process, type, f, value } = event;
    if (type === 'invoke') inputs.set(process, value);
    if (type !== 'ok' || (f === 'release' && value === inputs.get(process))) return event;
    const number = f === 'acquire' ? tokenIn(value) : value;
    if (zero && number === 0 && tookEffect(value, 'acquired') === undefined) return { ...event, value: false };
    return one && value === 1 ? { ...event, value: true } : event;
  };
}

/**
 * Returns a rewrite for locks whose release takes the fencing token instead of the owner. If the argument of a release
 * is a token that its process has received, the rewrite replaces it with the owner from that acquire.
 */
export function releaseByToken(): (event: ClientEvent) => ClientEvent {
  const owners = new Map<ValueKey, Value>();
  const inputs = new Map<number, Value>();
  return (event) => {
    const { process, type, f, key, value } = event;
    if (f === 'acquire' && type === 'invoke') inputs.set(process, value);
    if (f === 'acquire' && type === 'ok')
      owners.set(valueKey([process, key, tokenIn(value) ?? null]), inputs.get(process) ?? null);
    const owner = f === 'release' && type === 'invoke' ? owners.get(valueKey([process, key, value])) : undefined;
    return owner === undefined || sameValue(owner, value) ? event : { ...event, value: owner };
  };
}

const lockKey = (key: Value, name: Value): Value => (key === null ? name : [key, name]);

/** Makes operations indeterminate. `isChosen` must give the same answer for an invocation and for its completion. */
export function indeterminate(isChosen: (event: ClientEvent) => boolean): Rewrite {
  const renumbered = new Map<number, number>();
  let next = Number.MAX_SAFE_INTEGER;
  return (event) => {
    const { process, type } = event;
    if (!isChosen(event)) return event;
    // A process cannot continue after an indeterminate operation, so each such operation needs its own process.
    if (type === 'invoke') renumbered.set(process, next--);
    const moved = { ...event, process: renumbered.get(process) ?? process };
    return type === 'ok' ? { ...moved, type: 'info', value: null } : moved;
  };
}
