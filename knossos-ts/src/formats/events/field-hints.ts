/** Hints that explain how to fix a missing or invalid field of an event. */
import type { Value } from '../../history/operation.ts';
import { describeFields } from './ignored-fields.ts';

/**
 * Returns the hint for a missing field. `names` are the fields that the event does have, and `label` formats a field
 * name in the notation of the file.
 */
export function missingField(field: string, names: readonly string[], label: (name: string) => string): string {
  const other = names.find((name) => name !== field && name.toLowerCase() === field);
  if (other !== undefined) return `, found ${label(other)}; write the name in lower case (with a json tag in Go)`;
  if (field === 'process' && names.includes('type') && names.includes('f'))
    return ', found no such field; give each client a number, and do not omit zeros (no omitempty in Go)';
  const separator = label(field).startsWith(':') ? '' : ':';
  const event = (type: string): string =>
    `{${[
      ['process', '0'],
      ['type', label(type)],
      ['f', label('write')],
      ['value', '1'],
    ]
      .map(([name = '', value = '']) => `${label(name)}${separator} ${value}`)
      .join(', ')}}`;
  return `, found no such field; write two events for each operation, ${event('invoke')} when it starts and ${event('ok')} when it completes`;
}

/** Returns a hint for an invalid field, or an empty string. `found` is its value, without the colon of a keyword. */
export function invalidFieldHint(field: string, found: Value): string {
  if (typeof found !== 'string') return '';
  switch (field) {
    case 'index':
      return /^\d+$/.test(found) ? withoutQuotes : '';
    case 'process':
      return /^\d+$/.test(found) ? withoutQuotes : '; give each client a number';
    case 'time':
      return '; write a number, or omit all times and indices if the lines are in order';
    case 'type':
      return types.has(found.toLowerCase())
        ? '; write it in lower case'
        : '; an operation starts with invoke and ends with ok, fail (it did not happen) or info (it may have happened)';
    default:
      return '';
  }
}

const withoutQuotes = '; write the number without quotes';

const types: ReadonlySet<string> = new Set(['invoke', 'ok', 'fail', 'info']);

/** Returns the hint for a missing value. `unknown` are the event's unknown fields, one of which may hold the value. */
export function missingValueHint(unknown: readonly string[]): string {
  const names = `${unknown.length > 1 ? 'one of ' : ''}${describeFields(unknown)}`;
  const rename = unknown.length === 0 ? '' : `if it is in ${names}, rename that field to "value". Otherwise, `;
  return `, found no such field; ${rename}write null if there was no value, and do not omit zeros (no omitempty in Go)`;
}
