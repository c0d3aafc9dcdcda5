/** Checks a file again under other interpretations of its ignored fields (see `Rereading`). */
import { isTransaction } from '../formats/transaction-values.ts';
import { tokenIn, tookEffect } from '../history/results.ts';
import { describeFields } from '../text/analysis-text.ts';
import type { FileAnalysis } from './file-options.ts';
import { type Rereading, findFieldDoubt, followField } from './rereadings.ts';
import { type Rewrite, exclusiveHolds, indeterminate } from './variants.ts';
import { readWrittenFile } from './written-file.ts';

/** The time limit of each repeated check is this many milliseconds plus twice the duration of the first check. */
const minRecheckTime = 10_000;

/**
 * Returns why the violation in a file is uncertain, or undefined if no ignored field explains it. `passes` must check
 * the file again with the given rewrite and time limit, and return whether the history is valid. All those checks
 * together may take `timeLimit` milliseconds.
 */
export async function findFileDoubt(
  path: string,
  { format, ignoredFields, milliseconds }: Pick<FileAnalysis, 'format' | 'ignoredFields' | 'milliseconds'>,
  timeLimit: number | undefined,
  passes: (createRewrite: () => Rewrite, milliseconds: number) => Promise<boolean>,
): Promise<string | undefined> {
  if (ignoredFields === undefined) return undefined;
  const deadline = performance.now() + (timeLimit ?? Infinity);
  const { events } = await readWrittenFile(path, { format, ignoreFields: ignoredFields });
  let isLate = false;
  const doubt = await findFieldDoubt(events, ignoredFields, async (rereading) => {
    const limit = Math.min(2 * milliseconds + minRecheckTime, deadline - performance.now());
    if (limit > 0 && (await passes(() => toRewrite(rereading), limit))) return true;
    return (isLate = performance.now() >= deadline);
  });
  return isLate
    ? `The time limit was reached while checking whether that is explained by ${describeFields(ignoredFields)}. Raise --time-limit, or name irrelevant fields in --ignore-fields`
    : doubt;
}

/**
 * Returns a function that creates a rewrite of a lock's history. The rewrite makes the integers in `field` the fencing
 * tokens of the granted acquires. It gives all operations one owner, so that only the tokens can cause a new violation.
 */
export async function readTokens(
  path: string,
  { format, ignoredFields }: Pick<FileAnalysis, 'format' | 'ignoredFields'>,
  field: string,
): Promise<() => Rewrite> {
  const follow = followField((await readWrittenFile(path, { format, ignoreFields: ignoredFields })).events, field);
  return () => {
    const read = follow();
    return (event) => {
      const [{ type, f, value }, written] = [event, read(event)];
      if (type !== 'ok') return type === 'invoke' ? { ...event, value: 'holder' } : event;
      if (tookEffect(value, f === 'acquire' ? 'acquired' : 'released') === false) return { ...event, value: false };
      const token = typeof written === 'string' && /^\d{1,20}$/.test(written) ? BigInt(written) : tokenIn(written);
      return { ...event, value: f === 'acquire' ? (token ?? null) : null };
    };
  };
}

function toRewrite({ role, follow }: Rereading): Rewrite {
  const read = follow();
  if (role === 'mode') return exclusiveHolds((event) => read(event) === true);
  if (role === 'outcome') return indeterminate((event) => read(event) === true);
  return (event) => {
    const [part, { key, value }] = [read(event), event];
    if (event.f !== 'txn') return { ...event, key: [key, part] };
    const parts = isTransaction(value)
      ? value.map(([f = null, own = null, ...rest]) => [f, [own, part], ...rest])
      : value;
    return { ...event, value: parts };
  };
}
