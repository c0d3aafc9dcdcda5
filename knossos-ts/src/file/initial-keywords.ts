/**
 * Handles an initial value such as `:nil` or `:not-found`. A read that returns such a keyword counts as a read of null,
 * so the initial value must be null too. The same then goes for every other use of that keyword as a value, such as the
 * expected value of a cas.
 */
import { readers } from '../formats/events/names.ts';
import type { Value } from '../history/operation.ts';
import { reportsNotFound } from '../history/results.ts';
import { isList, isRecord } from '../history/value.ts';
import type { Pass } from './file-pass.ts';
import { type Rewrite, rewriteReading } from './variants.ts';

/** Returns a pass in which null replaces the initial value's keywords for "not found". */
export function withoutInitialKeywords(pass: Pass): Pass {
  const { initial, open } = pass;
  const keywords = new Set((isRecord(initial) ? Object.values(initial) : [initial]).filter(reportsNotFound));
  if (keywords.size === 0) return pass;
  const replace = (value: Value): Value => {
    if (isList(value)) return value.map(replace);
    if (isRecord(value)) return Object.fromEntries(Object.entries(value).map(([name, one]) => [name, replace(one)]));
    return keywords.has(value) ? null : value;
  };
  const rewrite: Rewrite = (event) => {
    const { type, f, value } = event;
    if (type === 'invoke' || readers.has(f) || f === 'txn' || isList(value)) return { ...event, value: replace(value) };
    // In the result of an update, only `current` is a value. Elsewhere, the keyword may be an error.
    if (!isRecord(value) || value['current'] === undefined) return event;
    return { ...event, value: { ...value, current: replace(value['current']) } };
  };
  return { ...pass, initial: replace(initial), open: () => rewriteReading(open(), (event) => event, rewrite) };
}
