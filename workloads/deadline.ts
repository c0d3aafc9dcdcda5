/**
 * The final reads of a workload whose service finishes its work in the background, within a deadline after the faults
 * have healed. The last read always waits for the whole deadline, because a job that is already done may run again when
 * its lease expires. Comparing it with an earlier read shows whether the service was still making progress.
 */
import type { Operation } from 'knossos-ts';
import { groupBy } from '../src/core/group-by.ts';
import { type Duration, plus, seconds } from '../src/core/time.ts';
import { phases } from '../src/generators/combinators.ts';
import { readEverywhere } from '../src/generators/final-reads.ts';
import type { Generator } from '../src/generators/generator.ts';
import type { OptionValues, PropertyResult } from '../src/generators/workload.ts';
import type { Call } from '../src/protocol/client.ts';
import type { OptionDefinition } from '../src/protocol/option-definition.ts';

export const deadlineOption = (fallback: number, goal: string): OptionDefinition => ({
  name: 'deadline',
  summary: `Seconds after the faults have healed by which ${goal}. It must outlast every lease.`,
  fallback,
  range: [0, 86_400],
  fractions: true,
});

export const deadlineOf = (values: OptionValues): Duration => seconds(Number(values['deadline']));

/**
 * The fraction of the deadline between the early read and the last read. If the two reads return different values, the
 * service is still making progress.
 */
const lastPart = 1 / 3;
const retries = 2;

const waitFor = (time: number): Generator => ({
  next(first) {
    const until = plus(first.now, Math.ceil(time) as Duration);
    const waiting: Generator = {
      next: ({ now }) => (now < until ? { kind: 'wait', until, rest: waiting } : { kind: 'done' }),
    };
    return waiting.next(first);
  },
});

export function readAtDeadline(calls: readonly Call[], values: OptionValues): Generator {
  const deadline = deadlineOf(values);
  const reads = readEverywhere(calls, retries);
  return phases(waitFor((1 - lastPart) * deadline), reads, waitFor(lastPart * deadline), reads);
}

/**
 * Calls `judge` with two final reads of each replica: the first that succeeded, and the last. Returns the worst result.
 * Replicas are judged separately because one of them may have a stale cache. A replica whose last read failed is
 * skipped. Returns undefined if all replicas are skipped.
 */
export function judgeReplicas(
  reads: readonly Operation[],
  finalFrom: number | null,
  judge: (early: Operation, last: Operation) => PropertyResult,
): PropertyResult | undefined {
  const final = reads.filter(({ called }) => called > (finalFrom ?? Infinity));
  const results = [...groupBy(final, ({ node }) => node).values()].flatMap((own) => {
    const last = own.at(-1);
    return last?.type === 'ok' ? judge(own.find(({ type }) => type === 'ok') ?? last, last) : [];
  });
  return worstOf(results);
}

export const worstOf = (results: readonly PropertyResult[]): PropertyResult | undefined =>
  results.find(({ valid }) => valid === false) ?? results.find(({ valid }) => valid !== true) ?? results[0];

export const deadlineHint = {
  hint: 'If the service may need longer, for example until a lease expires, raise --set deadline=SECONDS.',
  hintNeedsBackgroundWork: true,
} as const;

export const stillChanging = (problem: string): PropertyResult => ({
  valid: 'unknown',
  summary: `${problem}, but the service was still making progress. Raise --set deadline=SECONDS, or lower --rate`,
});
