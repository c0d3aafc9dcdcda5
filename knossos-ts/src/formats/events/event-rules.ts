/** Validates the fields of events in our own format. */
import { HistoryError, lineError } from '../../history/history-error.ts';
import type { EventType, HistoryEvent, Value } from '../../history/operation.ts';
import { isRecord, showValue } from '../../history/value.ts';
import { excerpt } from '../text/excerpt.ts';
import { missingField, invalidFieldHint, missingValueHint } from './field-hints.ts';
import { isTooDeep, writeJson } from '../text/json-text.ts';

export type Fields = { readonly [name: string]: unknown };

export const isCount = (value: unknown): value is number => Number.isSafeInteger(value) && (value as number) >= 0;

export const isType = (value: unknown): value is EventType =>
  value === 'invoke' || value === 'ok' || value === 'fail' || value === 'info';

export const isError = (value: unknown): value is NonNullable<HistoryEvent['error']> =>
  isRecord(value) && (value['code'] === null || typeof value['code'] === 'number') && typeof value['text'] === 'string';

interface Rule {
  readonly field: string;
  readonly holds: (value: unknown) => boolean;
  readonly expected: string;
}

const rules: readonly Rule[] = [
  { field: 'index', holds: isCount, expected: 'a non-negative integer' },
  { field: 'time', holds: (value) => typeof value === 'number', expected: 'a number of nanoseconds' },
  {
    field: 'process',
    holds: (value) => isCount(value) || value === 'nemesis',
    expected: 'a non-negative integer or "nemesis"',
  },
  { field: 'type', holds: isType, expected: 'one of invoke, ok, fail, info' },
  { field: 'f', holds: (value) => typeof value === 'string' && value !== '', expected: 'the name of a function' },
  { field: 'key', holds: (value) => value !== undefined, expected: 'a key, or null' },
  { field: 'value', holds: (value) => value !== undefined, expected: 'a value, or null' },
  {
    field: 'error',
    holds: (value) => value === undefined || isError(value),
    expected: '{"code": a number or null, "text": a string}',
  },
  {
    field: 'node',
    holds: (value) => value === undefined || typeof value === 'string',
    expected: 'the name of a node',
  },
];

export const isEvent = (value: Fields): value is HistoryEvent & { [name: string]: Value } =>
  rules.every(({ field, holds }) => holds(value[field]));

/** Returns the error for the first invalid field. */
export function invalidEventError(value: Fields, line: number): HistoryError {
  const { field, expected } = rules.find((rule) => !rule.holds(value[rule.field])) ?? { field: '', expected: '' };
  const found = value[field];
  const shown =
    found === undefined
      ? missingHint(field, Object.keys(value))
      : `, found ${typeof found === 'string' ? showValue(found) : excerpt(showJson(found))}${invalidFieldHint(field, found as Value)}`;
  return lineError(line, `expected "${field}" to be ${expected}${shown}`);
}

function missingHint(field: string, names: readonly string[]): string {
  if (field === 'value')
    return missingValueHint(names.filter((name) => name !== 'final' && !rules.some((rule) => rule.field === name)));
  if (field === 'key') return ', found nothing';
  if (field === 'index' || field === 'time') return ', found nothing; set it on all events or on none';
  return missingField(field, names, (name) => `"${name}"`);
}

/** Formats a value, unless it is nested so deeply that `writeJson` could overflow the stack. */
const showJson = (value: unknown): string => (isTooDeep(value) ? 'a deeply nested value' : writeJson(value as Value));
