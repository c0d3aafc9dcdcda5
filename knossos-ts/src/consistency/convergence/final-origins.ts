/** Checks that the value on which the replicas agree comes from the clients' updates. */
import { attemptedValue } from '../../data-types/register-values.ts';
import type { Operation, Value } from '../../history/operation.ts';
import { isList, sameValue, showValue, valueKey } from '../../history/value.ts';

/**
 * Returns the part of a final value that no update can have produced, or undefined if there is none. `updates` are
 * the successful and indeterminate updates of the key.
 */
export function findInvented(final: Value, updates: readonly Operation[], initial: Value): Value | undefined {
  const inputs = (name: string): readonly Value[] => updates.flatMap(({ f, input }) => (f === name ? [input] : []));
  const whole = [null, initial, ...updates.map((update) => attemptedValue(update) ?? null)];
  if (whole.some((value) => sameValue(value, final))) return undefined;
  if (isList(final)) {
    const added = new Set([...inputs('add'), ...inputs('append'), ...(isList(initial) ? initial : [])].map(valueKey));
    return final.find((element) => !added.has(valueKey(element)));
  }
  if (typeof final !== 'string') return final;
  return findInventedText(final, whole.map(toText), [...inputs('append').map(toText), ...separators]);
}

/** A store may append a number as its digits. */
const toText = (value: Value): string => (typeof value === 'string' ? value : value === null ? '' : showValue(value));

/** A store may put one of these between the parts that it appends. */
const separators = [' ', ',', ';', '\n'];

/** Returns the rest of the text after its longest prefix that consists of one of `starts` and any appended parts. */
function findInventedText(text: string, starts: readonly string[], appended: readonly string[]): string | undefined {
  const parts = new Set(appended);
  const lengths = new Set(appended.map(({ length }) => length));
  const ends = new Set(starts.flatMap((start) => (text.startsWith(start) ? start.length : [])));
  let longest = 0;
  // The loop also visits the ends that it adds.
  for (const end of ends) {
    longest = Math.max(longest, end);
    for (const length of lengths)
      if (end + length <= text.length && parts.has(text.slice(end, end + length))) ends.add(end + length);
  }
  return longest === text.length ? undefined : text.slice(longest);
}

/** Whether a key ended as it started, although an update was acknowledged and none can have emptied the key again. */
export function isUntouched(final: Value, updates: readonly Operation[], initial: Value): boolean {
  const isEmpty = final === null || final === '' || (isList(final) && final.length === 0);
  const mayRestore = (update: Operation): boolean => {
    const value = update.f === 'append' ? update.input : attemptedValue(update);
    return value === undefined ? update.f !== 'add' : value === null || sameValue(value, final);
  };
  const isAcknowledged = updates.some(({ type }) => type === 'ok');
  return (isEmpty || sameValue(final, initial)) && isAcknowledged && !updates.some(mayRestore);
}
