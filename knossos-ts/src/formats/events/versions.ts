/**
 * Detects and removes versions. Jepsen's etcd tests write the values of registers as `[version value]`, where the
 * version is nil until the store has returned it. Only the value is kept, because otherwise a register would seem to
 * hold pairs that were never written.
 */
import type { HistoryEvent, Value } from '../../history/operation.ts';
import { isPair, sameValue } from '../../history/value.ts';

const functions: ReadonlySet<string> = new Set(['read', 'write', 'cas']);

/**
 * Whether register values are `[version value]`. `events` are the first events of a history, with keys already split
 * off.
 */
export function haveVersions(events: Iterable<HistoryEvent>): boolean {
  const inputs = new Map<HistoryEvent['process'], Value>();
  let isShown = false;
  for (const { process, type, f, value } of events) {
    if (process === 'nemesis' || !functions.has(f)) continue;
    if (type === 'invoke') {
      if (value !== null && !isUnversioned(value)) return false;
      inputs.set(process, value);
    } else if (type === 'ok') isShown ||= addsVersion(f, value, inputs.get(process) ?? null);
  }
  return isShown;
}

const isUnversioned = (value: Value): value is readonly [null, Value] => isPair(value) && value[0] === null;

/** Whether the result repeats the input and adds a version. */
const addsVersion = (f: string, value: Value, input: Value): boolean =>
  isPair(value) &&
  typeof value[0] === 'number' &&
  isUnversioned(input) &&
  (f === 'read' ? input[1] === null : sameValue(value[1], input[1]));

/** Strips the version from `[version value]` if `f` is a register function. */
export const withoutVersion = (f: string, value: Value): Value =>
  functions.has(f) && isPair(value) ? value[1] : value;
