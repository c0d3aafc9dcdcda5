/**
 * Shared code for Maelstrom's eventually consistent workloads. Each of them mixes updates and reads on a single object,
 * and ends with final reads.
 */
import type { EventualAnalysis, Operation } from 'knossos-ts';
import { groupBy } from '../../src/core/group-by.ts';
import { noKey } from '../../src/core/ids.ts';
import type { Json } from '../../src/core/json.ts';
import type { Random } from '../../src/core/random.ts';
import { type Instant, inSeconds, nanoseconds, plus, seconds } from '../../src/core/time.ts';
import { readEverywhere } from '../../src/generators/final-reads.ts';
import type { Generator } from '../../src/generators/generator.ts';
import { integerInput } from '../../src/generators/inputs.ts';
import {
  type Completion,
  type IsSettled,
  defaultSettleTimeout,
  repeatReads,
} from '../../src/generators/settled-reads.ts';
import {
  type ProgramWorkload,
  type Property,
  type PropertyResult,
  type WorkloadPlan,
  excuseOverdue,
} from '../../src/generators/workload.ts';
import type { Call } from '../../src/protocol/client.ts';
import { locate } from '../remarks.ts';

const read: Call = { f: 'read', key: noKey, value: null };

export interface Mix {
  /** The function that updates the object. */
  readonly f: string;
  /** The fraction of the calls that are updates. The others are reads. */
  readonly fraction: number;
  /** Returns the input of an update. `count` is the number of earlier updates. */
  readonly input: (count: number, random: Random) => Json;
}

export const updatesAndReads = (mix: Mix, count: number = 0): Generator => ({
  next({ free, random }) {
    const { process } = random.pick(free);
    if (!random.chance(mix.fraction)) return { kind: 'call', process, call: read, rest: updatesAndReads(mix, count) };
    const call = { f: mix.f, key: noKey, value: mix.input(count, random) };
    return { kind: 'call', process, call, rest: updatesAndReads(mix, count + 1) };
  },
});

/**
 * How long the nodes have to converge after the last operation and the last fault. Shortening it would also change the
 * reported messages per operation, because that figure includes the gossip during this period.
 */
const convergenceTime = seconds(10);

/**
 * Waits for the nodes to converge, and then reads at each node. Eventual consistency has no deadline, so the reads are
 * repeated for a while if any result has not settled.
 */
export const readUntilSettled = (
  expect: (completions: readonly Completion[]) => IsSettled,
  { convergesWithin }: WorkloadPlan,
): Generator =>
  repeatReads({
    f: read.f,
    timeout: nanoseconds(Math.max(defaultSettleTimeout, convergesWithin ?? 0)),
    firstPass: { next: (context) => readAt(plus(context.now, convergenceTime)).next(context) },
    expect,
  });

const readAt = (time: Instant): Generator => ({
  next: (context) =>
    context.now < time ? { kind: 'wait', until: time, rest: readAt(time) } : readEverywhere([read], 0).next(context),
});

/**
 * Describes how to import a history that Maelstrom recorded. `update` is the name of the update function, and `field`
 * is the reply field that holds the result of a read.
 */
export const recordedUpdatesAndReads = (update: string, field: string): ProgramWorkload['recorded'] => ({
  hasFinalPhase: true,
  converter: () => ({
    call: ({ f, value }) =>
      f === 'read' ? read : f === update && integerInput(value) ? { f, key: noKey, value } : null,
    reply: ({ f, value }) => (f === 'read' ? { [field]: value } : {}),
  }),
});

export const successfulReads = (history: readonly Operation[]): readonly Operation[] =>
  history.filter(({ f, type }) => f === 'read' && type === 'ok');

/**
 * Returns `result`, which reports a violation that knossos-ts found. If the nodes were still catching up at the end,
 * the violation is excused instead.
 */
export function allowForBacklog(result: PropertyResult, { backlog }: EventualAnalysis): PropertyResult {
  if (backlog === undefined) return result;
  const { read: evidence, reason } = backlog;
  const where = locate(evidence);
  return excuseOverdue(
    result,
    reason === 'failed' ? `the last read ${where} failed` : `the read ${where} still showed progress`,
  );
}

/**
 * Returns a remark if the history passes `check` only because the final reads were repeated, and would fail with a
 * single final read per process.
 */
export function lateConvergenceRemarks(
  history: readonly Operation[],
  finalFrom: number | null,
  check: Property['check'],
): readonly string[] {
  const attempts = successfulReads(history).filter(({ called }) => called > (finalFrom ?? Infinity));
  const repeats = new Set([...groupBy(attempts, ({ process }) => process).values()].flatMap((own) => own.slice(1)));
  const first = attempts[0];
  const last = attempts.at(-1);
  if (repeats.size === 0 || first === undefined || last === undefined) return [];
  const unrepeated = history.filter((operation) => !repeats.has(operation));
  if (check(history, finalFrom).valid !== true || check(unrepeated, finalFrom).valid !== false) return [];
  const extra = ((last.invokedAt - first.invokedAt) / 1e9).toPrecision(3);
  return [
    `The nodes had not converged after ${inSeconds(convergenceTime)} s, but had ${extra} s later. Maelstrom does not repeat its final reads, so it may fail this program.`,
  ];
}
