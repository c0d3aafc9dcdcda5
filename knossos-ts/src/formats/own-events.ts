/**
 * Distinguishes our own events from Jepsen's maps in JSON. Both may have the same fields in any order, so the
 * completions decide: ours contain results, while Jepsen's repeat the input, as does the output of `convert --to json`.
 */
import type { Value } from '../history/operation.ts';
import { isList, sameValue } from '../history/value.ts';
import { JsonObjects, type JsonRecord } from './json-objects.ts';
import { isNonClient } from './names.ts';

/** Whether the text holds our own events. Returns undefined if its start means the same in both formats. */
export function areOurEvents(head: string): boolean | undefined {
  const maps = readLeadingMaps(head).filter(({ process, f, value }) => !isNonClient(process, f, value));
  const [first] = maps;
  if (first === undefined) return undefined;
  // We always write these fields; in Jepsen's maps they are optional.
  if (!['index', 'time', 'key'].every((name) => name in first)) return false;
  if (maps.some(hasSwapped)) return true;
  if (maps.some(isJepsens)) return false;
  if (maps.some(({ error = null }) => error !== null)) return true;
  const invocations = new Map<Value, JsonRecord>();
  let repeats = false;
  // Lines may be in any order, so an invocation may be missing here.
  for (const map of maps.toSorted((one, other) => Number(one['index']) - Number(other['index']))) {
    const { process = null, type = null, f = null, value = null } = map;
    const invocation = invocations.get(process);
    if (type === 'invoke') invocations.set(process, map);
    else if (f !== 'txn' && invocation?.['f'] === f && (invocation['value'] ?? null) !== null) {
      if (value === null) return true;
      repeats ||= sameValue(value, invocation['value'] ?? null);
    }
  }
  if (maps.some((map) => !('key' in map))) return false;
  // A result may equal the input, such as the count after a first add of 1. In that case the field order identifies the
  // writer.
  if (repeats) return hasKeyFirst(first);
  // In Jepsen's maps keys are part of the values, except for transactions.
  return maps.some(({ f, key = null }) => f !== 'txn' && key !== null) ? true : undefined;
}

/** Our own events have the key before the value; in Jepsen's maps, as we write them, it follows the value. */
function hasKeyFirst(map: JsonRecord): boolean {
  const names = Object.keys(map);
  return names.indexOf('key') < names.indexOf('value');
}

/** Returns the complete objects at the start of the text. */
function readLeadingMaps(head: string): JsonRecord[] {
  const maps: JsonRecord[] = [];
  const reader = new JsonObjects((map) => maps.push(map));
  try {
    for (const _ of reader.push(head));
    for (const _ of reader.end());
  } catch {
    // The error is reported when the whole text is read.
  }
  return maps;
}

const isJepsens = ({ result, error = null }: JsonRecord): boolean =>
  result !== undefined || (error !== null && !hasFields(error, ['code', 'text']));

const hasSwapped = ({ type, f, value = null }: JsonRecord): boolean =>
  f === 'cas' && type === 'ok' && hasFields(value, ['swapped']);

const hasFields = (value: Value, names: readonly string[]): boolean =>
  typeof value === 'object' && value !== null && !isList(value) && names.every((name) => name in value);
