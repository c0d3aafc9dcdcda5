/** Checks a file again under other interpretations of its ignored fields (see `Rereading`). */
import { describeFields, mayBeKeyOrOutcome } from '../formats/events/ignored-fields.ts';
import { isTransaction } from '../formats/events/transaction-values.ts';
import { tokenIn, tookEffect } from '../history/results.ts';
import type { FileAnalysis } from './file-options.ts';
import { type Rereading, findFieldDoubt, followField } from './rereadings.ts';
import { type Rewrite, exclusiveHolds, indeterminate } from './variants.ts';
import { readWrittenUntil } from './written-file.ts';

/** Without a deadline, each recheck gets this many milliseconds plus twice the duration of the first check. */
const minRecheckTime = 10_000;

export interface RecheckVerdict {
  readonly valid: boolean | 'unknown';
  readonly reason?: string;
}

/**
 * Returns why the violation in a file is uncertain, or undefined if no ignored field explains it. `recheck` must check
 * the file again with the given rewrite and time limit. A recheck that runs out of time leaves the violation uncertain.
 */
export async function findFileDoubt(
  path: string,
  { format, ignoredFields = [], milliseconds }: Pick<FileAnalysis, 'format' | 'ignoredFields' | 'milliseconds'>,
  deadline: number,
  recheck: (createRewrite: () => Rewrite, milliseconds: number) => Promise<RecheckVerdict>,
): Promise<string | undefined> {
  const suspects = ignoredFields.filter(mayBeKeyOrOutcome);
  if (suspects.length === 0) return undefined;
  const lateDoubt = `The time limit was reached while checking whether that is explained by ${describeFields(suspects)}. Raise --for, or name irrelevant fields in --ignore-fields`;
  const file = readWrittenUntil(path, { format, ignoreFields: ignoredFields }, deadline);
  if (file === undefined) return lateDoubt;
  let isLate = false;
  const doubt = await findFieldDoubt(file.events, ignoredFields, async (rereading) => {
    const now = performance.now();
    const limit = deadline === Infinity ? 2 * milliseconds + minRecheckTime : deadline - now;
    if (limit <= 0) return (isLate = true);
    const { valid, reason } = await recheck(() => toRewrite(rereading), limit);
    isLate = valid === 'unknown' && (reason === 'time' || performance.now() >= now + limit);
    return valid === true || isLate;
  });
  return isLate ? lateDoubt : doubt;
}

/**
 * Returns a function that creates a rewrite of a lock's history. The rewrite makes the integers in `field` the fencing
 * tokens of the granted acquires. It gives all operations one owner, so that only the tokens can cause a new violation.
 * Returns undefined if the deadline passes first.
 */
export function readTokens(
  path: string,
  { format, ignoredFields }: Pick<FileAnalysis, 'format' | 'ignoredFields'>,
  field: string,
  deadline: number,
): (() => Rewrite) | undefined {
  const file = readWrittenUntil(path, { format, ignoreFields: ignoredFields }, deadline);
  if (file === undefined) return undefined;
  const follow = followField(file.events, field);
  return () => {
    const read = follow();
    return (event) => {
      const { type, f, value } = event;
      const written = read(event);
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
    const part = read(event);
    const { key, value } = event;
    if (event.f !== 'txn') return { ...event, key: [key, part] };
    const parts = isTransaction(value)
      ? value.map(([f = null, own = null, ...rest]) => [f, [own, part], ...rest])
      : value;
    return { ...event, value: parts };
  };
}
