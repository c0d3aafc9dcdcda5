/** One pass over the ordered events of a file, and the facts about the file that every kind of check reports. */
import type { Budget } from '../check/options.ts';
import type { HistoryEvent, Value } from '../history/operation.ts';
import { count } from '../wording.ts';
import type { UnknownReason, Verdict } from '../verdict.ts';
import type { FileAnalysis } from './file-options.ts';
import type { Reading } from './ordered-file.ts';
import { readEvents, type ReadCounts, type ReadLimits } from './read-events.ts';

export interface Pass {
  /** Reads the events from the start. */
  readonly open: () => Reading;
  readonly pace: ReadLimits;
  /**
   * The initial value of every key. It comes from the options if set there, then from the format, and defaults to null.
   */
  readonly initial: Value;
  /** The start of the whole check, on the `performance.now` clock. */
  readonly startedAt: number;
}

export type FileFacts = Pick<
  FileAnalysis,
  'format' | 'independent' | 'events' | 'operations' | 'torn' | 'readMilliseconds'
>;

export type Undecided = Extract<Verdict, { readonly valid: 'unknown' }>;

export interface ReadResult {
  readonly facts: FileFacts;
  /**
   * The `unknown` verdict to report for everything that was to be checked. Set if reading stopped before the end of the
   * file.
   */
  readonly stopped?: Undecided;
}

/**
 * Passes each event to `keep`. Stops at the end of the file, at one of the pass's limits, or when the heap reaches
 * `maxHeap`.
 */
export async function readPass(
  pass: Pass,
  keep: (event: HistoryEvent) => void,
  maxHeap: number = Infinity,
): Promise<ReadResult> {
  const reading = pass.open();
  const pace = maxHeap === Infinity ? pass.pace : { ...pass.pace, maxHeap };
  const counts = await readEvents(reading, pace, keep);
  const facts = describeFile(reading, counts, pass.startedAt);
  return counts.stopped === undefined ? { facts } : { facts, stopped: whyUnread(counts, counts.stopped) };
}

export const describeFile = (
  { format, independent, torn }: Reading,
  { events, operations }: ReadCounts,
  startedAt: number,
): FileFacts => ({
  format,
  independent,
  events,
  operations,
  ...(torn === undefined ? {} : { torn }),
  readMilliseconds: performance.now() - startedAt,
});

export const whyUnread = ({ events }: ReadCounts, reason: UnknownReason): Undecided => ({
  valid: 'unknown',
  reason,
  detail: `stopped while reading the file, after ${count(events)} events`,
});

/**
 * Returns the deadline that all rechecks of a file share. It includes half of the overrun that a time limit allows,
 * because one hard key uses up any limit, and the violations on the other keys could then never be confirmed.
 */
export const recheckDeadline = (startedAt: number, { milliseconds = Infinity }: Partial<Budget> = {}): number =>
  startedAt + milliseconds + Math.max(500, milliseconds / 20);

/** Limits the time budget of the options to the time that is left. Without a deadline, the default budget applies. */
export const withTimeLeft = <Options extends { readonly budget?: Partial<Budget> }>(
  options: Options,
  { deadline }: ReadLimits,
): Options =>
  deadline === Infinity
    ? options
    : { ...options, budget: { ...options.budget, milliseconds: Math.max(deadline - performance.now(), 0) } };
