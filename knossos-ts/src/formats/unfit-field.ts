/** Explains how to fix common mistakes in the value of a field. */
import type { Value } from '../history/operation.ts';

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
