/**
 * Collects the reads that decide whether an eventually consistent object converged: the last read of each reader. A
 * reader is a node, or a process if the history does not name the nodes.
 */
import type { Operation } from '../history/operation.ts';
import type { Verdict } from '../verdict.ts';
import { minQuietPeriod, type FinalPhase } from './final-phase.ts';
import { undecided } from './invariant.ts';

/** A reader whose result improved within this many nanoseconds of the last read may still be catching up. */
const progressWindow = 10e9;

/** The part of the analysis that the eventual set and the eventual counter share. */
export interface EventualAnalysis {
  readonly verdict: Verdict;
  /** The last successful final read of each reader, in invocation order. */
  readonly finalReads: readonly Operation[];
  /** Set if the verdict is `unknown` because the missing updates may only be late. */
  readonly backlog?: Backlog;
}

/** A repeated final read that suggests that the nodes were still catching up. */
export interface Backlog {
  readonly read: Operation;
  readonly reason: 'failed' | 'progress';
}

const isOk = ({ type }: Operation): boolean => type === 'ok';
const byInvocation = (one: Operation, other: Operation): number => one.called - other.called;

/** Keeps only the reads that no update follows, so memory does not grow with the length of the main phase. */
export class TrailingReads {
  #reads: Operation[] = [];
  #lastSuccess: Operation | undefined;
  #lastUpdateCalled = -1;

  addUpdate({ type, called }: Operation): void {
    if (type === 'fail' || called < this.#lastUpdateCalled) return;
    this.#lastUpdateCalled = called;
    if (this.#reads.length > 0) this.#reads = this.#reads.filter((read) => read.called > called);
  }

  addRead(read: Operation): void {
    if (read.called > this.#lastUpdateCalled) this.#reads.push(read);
    if (isOk(read) && read.called > (this.#lastSuccess?.called ?? -1)) this.#lastSuccess = read;
  }

  /** Whether an update was invoked after the last successful read. */
  get hasUncheckedUpdate(): boolean {
    return this.#lastUpdateCalled > (this.#lastSuccess?.called ?? Infinity);
  }

  select(phase: FinalPhase): LastReads {
    const trailing = this.#reads.toSorted(byInvocation);
    const final = phase(trailing);
    if (final.length > 0) return new LastReads(final, true);
    return new LastReads(
      trailing.length > 0 || this.#lastSuccess === undefined ? trailing : [this.#lastSuccess],
      false,
    );
  }
}

export class LastReads {
  /** The last successful read of each reader, in invocation order. */
  readonly reads: readonly Operation[];
  /** If false, the reads can show that no update was lost, but not that one was. */
  readonly areFinal: boolean;
  /** The attempts of each reader, including the failed ones. */
  readonly #attempts: readonly (readonly Operation[])[];

  constructor(attempts: readonly Operation[], areFinal: boolean) {
    // A read that timed out may not name its node.
    const nodes = new Map(attempts.flatMap(({ process, node }) => (node === undefined ? [] : [[process, node]])));
    const readers = new Map<string | number, Operation[]>();
    for (const read of attempts) {
      const reader = read.node ?? nodes.get(read.process) ?? read.process;
      if (readers.get(reader)?.push(read) === undefined) readers.set(reader, [read]);
    }
    this.#attempts = [...readers.values()];
    this.reads = this.#attempts.flatMap((own) => own.findLast(isOk) ?? []).toSorted(byInvocation);
    this.areFinal = areFinal;
  }

  get finalReads(): readonly Operation[] {
    return this.areFinal ? this.reads : [];
  }

  /** Returns a final read of a reader that never got a result. After an `info`, a new process may retry in its place. */
  get unserved(): Operation | undefined {
    const served = this.#attempts.filter((own) => own.some(isOk));
    const isRetried = ({ type, completedAt }: Operation): boolean =>
      type === 'info' && served.some(([first]) => (first?.invokedAt ?? -1) >= completedAt);
    const failed = this.#attempts.flatMap((own) => (own.some(isOk) ? [] : own.slice(-1)));
    return this.areFinal ? failed.find((read) => !isRetried(read)) : undefined;
  }

  /**
   * Returns `lost` unless the missing updates may only be late. `problem` is a clause that says what is missing.
   * `progress` scores a read: higher is closer to convergence.
   */
  unlessLate(
    lost: Verdict,
    problem: string,
    progress: (read: Operation) => number,
  ): Pick<EventualAnalysis, 'verdict' | 'backlog'> {
    if (!this.areFinal) return { verdict: undecided(`${problem}, but it may be stale; ${finalReadAdvice}`) };
    const backlog = this.#findBacklog(progress);
    if (backlog === undefined) return { verdict: lost };
    const evidence = `process ${backlog.read.process}'s last ${backlog.reason === 'failed' ? 'attempt failed' : 'read showed progress'}`;
    return { verdict: undecided(`${problem}, but ${evidence}, so the nodes may only need more time`), backlog };
  }

  #findBacklog(progress: (read: Operation) => number): Backlog | undefined {
    const repeated = this.#attempts.filter((own) => own.length > 1);
    const last = repeated.flatMap((own) => own.slice(-1));
    const failed = last.find((read) => !isOk(read));
    if (failed !== undefined) return { read: failed, reason: 'failed' };
    const since = last.reduce((latest, { invokedAt }) => Math.max(latest, invokedAt), -Infinity) - progressWindow;
    const closer = repeated
      .flatMap((own) => lastImprovement(own.filter(isOk), progress) ?? [])
      .find(({ invokedAt }) => invokedAt > since);
    return closer && { read: closer, reason: 'progress' };
  }
}

const finalReadAdvice = `end the test with a read on every node, after a pause of ${minQuietPeriod / 1e9} s or flagged with :final? true`;

/** Returns the first read with the best score, unless that is the first of all. Oscillating values are no progress. */
function lastImprovement(reads: readonly Operation[], progress: (read: Operation) => number): Operation | undefined {
  const scores = reads.map(progress);
  const best = scores.indexOf(scores.reduce((max, score) => Math.max(max, score), -Infinity));
  return best > 0 ? reads[best] : undefined;
}

/** Downgrades a valid verdict if some reader's final read never succeeded. */
export function unlessUnserved(verdict: Verdict, { unserved }: LastReads): Verdict {
  if (verdict.valid !== true || unserved === undefined) return verdict;
  return undecided(`process ${unserved.process}'s final read did not succeed, so its node may have lost updates`);
}

export const uncheckedUpdates = 'Some adds follow the last read, so their loss would not have been noticed.';
