/** Translates our events back to those of Jepsen and its tools. */
import type { HistoryEvent, Value } from '../../history/operation.ts';
import { fieldOf, sameValue } from '../../history/value.ts';
import { mutators } from './names.ts';
import { encodeCurrent } from './observations.ts';

export interface JepsenEvent {
  readonly type: HistoryEvent['type'];
  readonly f: string;
  readonly value: Value;
  /**
   * The explicit key, set if a reader could not infer the key from the value. An event without a key gets null here, so
   * that its value is not mistaken for `[key value]`. Transactions always have this field.
   */
  readonly key?: Value;
  readonly error?: Value;
  /**
   * The explicit result, set if a reader would misread it in `value`. That is the case if the result equals the input,
   * or if the result is nil and the input is not.
   */
  readonly result?: Value;
}

/** Converts an event to Jepsen's form, in which a completion repeats its input unless it has a result. */
export function asJepsen(event: HistoryEvent, invocation: HistoryEvent | undefined): JepsenEvent {
  const { process, f, key, error } = event;
  const data = jepsenValue(event, invocation);
  const isNamed = process !== 'nemesis' && (key === null || f === 'txn');
  const value = process === 'nemesis' || isNamed ? data : [key, data];
  const named = isNamed ? { key } : {};
  const result = event.value;
  if (isRefused(event, result)) {
    const { current } = result;
    return {
      type: 'fail',
      f,
      value,
      ...named,
      error: [precondition, ...(current === undefined ? [] : [encodeCurrent(current)])],
    };
  }
  return {
    type: event.type,
    f,
    value,
    ...named,
    ...(error === undefined ? {} : { error: [error.code, error.text] }),
    ...(isMistakable(event, invocation) ? { result } : {}),
  };
}

function isMistakable({ type, f, value }: HistoryEvent, invocation: HistoryEvent | undefined): boolean {
  if (type !== 'ok') return false;
  // The value of a write or cas always repeats the input, so any result needs its own field.
  if (f === 'write') return value !== null;
  if (f === 'cas') return !hasSwapped(value);
  if (invocation === undefined || invocation.value === null) return false;
  if (mutators.has(f)) return value !== null && sameValue(value, invocation.value);
  return value === null && f !== 'read';
}

/** The error code of a refused operation. It is a keyword in EDN, and a string in JSON. */
const precondition = ':precondition-failed';

/** Yields each event with the invocation that it completes. */
export function* withInvocations(
  events: Iterable<HistoryEvent>,
): Generator<readonly [HistoryEvent, HistoryEvent | undefined]> {
  const open = new Map<number, HistoryEvent>();
  for (const event of events) {
    if (event.process === 'nemesis') yield [event, undefined];
    else {
      yield [event, open.get(event.process)];
      if (event.type === 'invoke') open.set(event.process, event);
      else open.delete(event.process);
    }
  }
}

const hasSwapped = (value: Value): boolean => fieldOf(value, 'swapped') === true;

const isRefused = ({ f, type }: HistoryEvent, value: Value): value is { readonly [name: string]: Value } =>
  f === 'cas' && type === 'ok' && fieldOf(value, 'swapped') === false;

function jepsenValue({ process, f, type, value }: HistoryEvent, invocation: HistoryEvent | undefined): Value {
  if (process === 'nemesis' || type === 'invoke') return value;
  if (f === 'read' || f === 'write' || f === 'cas') return f === 'read' && type === 'ok' ? value : repeated(invocation);
  return type === 'ok' && value !== null ? value : repeated(invocation);
}

const repeated = (invocation: HistoryEvent | undefined): Value => invocation?.value ?? null;
