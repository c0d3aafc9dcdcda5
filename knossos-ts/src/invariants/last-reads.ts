/**
 * Collects the reads that decide whether an eventually consistent object converged: the last read of each reader. A
 * reader is a node, or a process if the history does not name the nodes.
 */
import { groupBy } from '../grouping.ts';
import type { Operation } from '../history/operation.ts';
import { reportsNoEffect } from '../history/results.ts';
import { pluralize } from '../wording.ts';
import type { Verdict } from '../verdict.ts';
import { minQuietPeriod, type FinalPhase } from './final-phase.ts';
import { undecided, type KeyChecker } from './invariant.ts';

/** A reader counts as still catching up if its result improved within this many nanoseconds before the last read. */
const progressWindow = 10e9;

/** The part of the analysis that the eventual set and the eventual counter share. */
export interface EventualAnalysis {
  readonly verdict: Verdict;
  /** The last successful final read of each reader, in invocation order. */
  readonly finalReads: readonly Operation[];
  /** Set if the verdict is `unknown` because the missing updates may be delayed rather than lost. */
  readonly backlog?: Backlog;
}

/** Evidence that the nodes were still catching up: a retried final read that failed or showed progress. */
export interface Backlog {
  readonly read: Operation;
  readonly reason: 'failed' | 'progress';
}

export const isAcknowledged = ({ type, output }: Operation): boolean => type === 'ok' && !reportsNoEffect(output);

interface Process {
  readonly first: Operation['called'];
  node: string | undefined;
}

/** Whether reads are final by a marker, final by inference, or not final. */
type Finality = 'declared' | 'inferred' | 'none';

const isOk = ({ type }: Operation): boolean => type === 'ok';
const byInvocation = (one: Operation, other: Operation): number => one.called - other.called;

/**
 * Collects the reads of one key. It keeps only the reads that may turn out to be final, so memory does not grow with the
 * length of the main phase.
 */
export class ReadCollector {
  /** The reads that were invoked after the latest update so far. */
  #trailing: Operation[] = [];
  /** The reads that the history flags as final. */
  readonly #flagged: Operation[] = [];
  /**
   * The reads that are flagged as final and started at least `minQuietPeriod` after all earlier updates had completed.
   */
  #afterPause: Operation[] = [];
  /** The first operation of each process, and the last node that served it. */
  readonly #processes = new Map<number, Process>();
  #lastSuccess: Operation | undefined;
  #lastUpdateCalled = -1;
  #lastUpdateCompletedAt: number | undefined;

  /** Adds an operation. Operations must arrive in completion order. */
  add(operation: Operation, isFlagged: boolean): void {
    const { process, node, f, type, called, invokedAt, completedAt } = operation;
    const known = this.#processes.get(process);
    if (known === undefined) this.#processes.set(process, { first: called, node });
    else known.node = node ?? known.node;
    if (f === 'read') {
      if (isFlagged) this.#flagged.push(operation);
      else if (called > this.#lastUpdateCalled) this.#trailing.push(operation);
      const pause = invokedAt - (this.#lastUpdateCompletedAt ?? invokedAt);
      if (isFlagged && pause >= minQuietPeriod) this.#afterPause.push(operation);
      if (type === 'ok' && called > (this.#lastSuccess?.called ?? -1)) this.#lastSuccess = operation;
    } else if (type !== 'fail') {
      this.#lastUpdateCalled = Math.max(this.#lastUpdateCalled, called);
      this.#lastUpdateCompletedAt = Math.max(this.#lastUpdateCompletedAt ?? completedAt, completedAt);
      if (this.#trailing.length > 0) this.#trailing = this.#trailing.filter((read) => read.called > called);
      if (this.#afterPause.length > 0) this.#afterPause = this.#afterPause.filter((read) => read.returned < called);
    }
  }

  select(phase: FinalPhase, finality: Finality): LastReads {
    const candidates = [...this.#trailing, ...this.#flagged].toSorted(byInvocation);
    const final = phase(candidates);
    const isPremature = (read: Operation): boolean =>
      read.called < this.#lastUpdateCalled && !this.#afterPause.includes(read);
    if (final.length > 0) return new LastReads(final, finality, isPremature, this.#processes);
    const reads = candidates.length > 0 || this.#lastSuccess === undefined ? candidates : [this.#lastSuccess];
    return new LastReads(reads, 'none', isPremature, this.#processes);
  }
}

/** The base class of the eventual set and eventual counter checkers. */
export abstract class EventualChecker<Analysis extends EventualAnalysis> extends ReadCollector implements KeyChecker {
  #warning: string | undefined;

  protected abstract record(operation: Operation): void;
  protected abstract analyzeReads(last: LastReads): Analysis;

  override add(operation: Operation, isFlagged: boolean = false): void {
    this.record(operation);
    super.add(operation, isFlagged);
  }

  /**
   * Returns the verdict. It is stricter than that of `analyze`: the history does not pass if some reader's final read
   * never succeeded.
   */
  verdict(phase: FinalPhase, isInferred: boolean): Verdict {
    const last = this.select(phase, isInferred ? 'inferred' : 'declared');
    const { verdict } = this.analyzeReads(last);
    const { unserved, retried } = last.findUnserved();
    this.#warning =
      retried &&
      `Process ${retried.process}'s final read is indeterminate, and the read of a new process was taken as its retry. To rule out that they ran on different nodes, record the node of each read.`;
    if (verdict.valid !== true || unserved === undefined) return verdict;
    return undecided(`process ${unserved.process}'s final read did not succeed, so its node may have lost updates`);
  }

  warnings(): readonly string[] {
    return this.#warning === undefined ? [] : [this.#warning];
  }

  analyze(phase: FinalPhase): Analysis {
    return this.analyzeReads(this.select(phase, 'declared'));
  }
}

export class LastReads {
  /** The last successful read of each reader, in invocation order. */
  readonly reads: readonly Operation[];
  /** Whether the reads are final. If not, they can prove that no update was lost, but cannot prove a loss. */
  readonly areFinal: boolean;
  /** The reads that each reader attempted, including those that failed. */
  readonly #attempts: readonly (readonly Operation[])[];
  /** Whether a read ran before the updates had ended. Such a read may be stale even if it is flagged as final. */
  readonly #isPremature: (read: Operation) => boolean;
  /** The attempted reads of each reader that retried and whose last attempt did not succeed. */
  readonly #failing: readonly (readonly Operation[])[];
  readonly #isInferred: boolean;
  readonly #processes: ReadonlyMap<number, Process>;

  constructor(
    attempts: readonly Operation[],
    finality: Finality,
    isPremature: (read: Operation) => boolean,
    processes: ReadonlyMap<number, Process>,
  ) {
    this.#processes = processes;
    const readers = groupBy(attempts, (read) => this.#nodeOf(read) ?? read.process);
    this.#attempts = [...readers.values()];
    this.reads = this.#attempts.flatMap((own) => own.findLast(isOk) ?? []).toSorted(byInvocation);
    this.areFinal = finality !== 'none';
    this.#isInferred = finality === 'inferred';
    this.#isPremature = isPremature;
    this.#failing = this.#attempts.filter((own) => own.length > 1 && own.at(-1)?.type !== 'ok');
  }

  get finalReads(): readonly Operation[] {
    return this.areFinal ? this.reads : [];
  }

  /** The final reads that each reader attempted, including those that failed, by the reader's name. */
  get attemptsByReader(): ReadonlyMap<string, readonly Operation[]> {
    return groupBy(
      this.areFinal ? this.#attempts.flat() : [],
      (read) => this.#nodeOf(read) ?? `process ${read.process}`,
    );
  }

  /** The final reads that each process attempted, for the processes whose node is unknown. */
  get unplacedAttempts(): readonly (readonly Operation[])[] {
    return this.areFinal ? this.#attempts.filter((own) => own.every((read) => this.#nodeOf(read) === undefined)) : [];
  }

  /** A read that timed out may not name its node, so this falls back to the node of the process. */
  #nodeOf({ node, process }: Operation): string | undefined {
    return node ?? this.#processes.get(process)?.node;
  }

  /**
   * Finds a failed final read whose reader never got a result. A client continues as a new process after an `info`, so
   * the successful read of a new process counts as the retry of one such read, unless both name their nodes. `retried`
   * is a read that is excused in this way.
   */
  findUnserved(): { readonly unserved?: Operation; readonly retried?: Operation } {
    if (!this.areFinal) return {};
    const newcomers = this.#attempts.flatMap((own) =>
      own.some(isOk)
        ? own.slice(0, 1).filter(({ process, called }) => this.#processes.get(process)?.first === called)
        : [],
    );
    const failed = this.#attempts.flatMap((own) => (own.some(isOk) ? [] : own.slice(-1)));
    for (const read of failed.toSorted((one, other) => one.completedAt - other.completedAt || 0)) {
      const isRetry = (retry: Operation): boolean =>
        retry.invokedAt >= read.completedAt && (this.#nodeOf(read) === undefined || this.#nodeOf(retry) === undefined);
      const at = read.type === 'info' ? newcomers.findIndex(isRetry) : -1;
      if (at < 0) return { unserved: read };
      newcomers.splice(at, 1);
    }
    return failed[0] === undefined ? {} : { retried: failed[0] };
  }

  /**
   * Whether an update that is missing from `read` counts as lost. It may only be delayed if some node's retried read
   * failed, because that node may be overloaded and not have propagated the update yet. For a read on a different node,
   * this excuse applies only if some node may have the update. `isUnanimous` means that the update is missing from all
   * of `reads`. Of the inferred final reads, only the last proves a loss, because no later read can contradict it.
   */
  provesLoss(read: Operation, isUnanimous: boolean): boolean {
    const isNoExcuse = (own: readonly Operation[]): boolean => isUnanimous && own.some(isOk) && !own.includes(read);
    if (this.#isInferred && read !== this.reads.at(-1)) return false;
    return this.areFinal && !this.#isPremature(read) && this.#failing.every(isNoExcuse);
  }

  /**
   * Returns the verdict for reads that lack updates. That is the verdict `lost`, or `unknown` if the updates may only
   * be delayed. `lost` is undefined if no read proves a loss. `problem` is a clause that says what is missing.
   * `progress` scores a read: higher is closer to convergence.
   */
  unlessLate(
    lost: Verdict | undefined,
    problem: string,
    progress: (read: Operation) => number,
  ): Pick<EventualAnalysis, 'verdict' | 'backlog'> {
    if (!this.areFinal) return { verdict: undecided(`${problem}, but it may be stale; ${finalReadAdvice}`) };
    const failed = lost === undefined ? this.#failing[0]?.at(-1) : undefined;
    const read = failed ?? this.#findProgress(progress);
    const doubt = this.#isInferred
      ? `, since it is only inferred to be final and a later read is complete; ${finalReadAdvice}`
      : ', because the adds had not ended';
    if (read === undefined) return { verdict: lost ?? undecided(`${problem}, but it may be stale${doubt}`) };
    const evidence = `process ${read.process}'s last ${read === failed ? 'attempt failed' : 'read showed progress'}`;
    return {
      verdict: undecided(`${problem}, but ${evidence}, so the nodes may only need more time`),
      backlog: { read, reason: read === failed ? 'failed' : 'progress' },
    };
  }

  #findProgress(progress: (read: Operation) => number): Operation | undefined {
    const repeated = this.#attempts.filter((own) => own.length > 1);
    const last = repeated.flatMap((own) => own.slice(-1));
    const since = last.reduce((latest, { invokedAt }) => Math.max(latest, invokedAt), -Infinity) - progressWindow;
    return repeated
      .flatMap((own) => lastImprovement(own.filter(isOk), progress) ?? [])
      .find(({ invokedAt }) => invokedAt > since);
  }
}

const finalReadAdvice =
  'if the read is final, use --final-reads, or else end the test with a read on every node, flagged with :final? true';

/**
 * Returns the earliest read with the best `progress` score, or undefined if no read scores better than the very first.
 * Oscillating values therefore do not count as progress.
 */
function lastImprovement(reads: readonly Operation[], progress: (read: Operation) => number): Operation | undefined {
  const scores = reads.map(progress);
  const best = scores.indexOf(scores.reduce((max, score) => Math.max(max, score), -Infinity));
  return best > 0 ? reads[best] : undefined;
}

/**
 * Returns the verdict for a history in which `count` acknowledged adds could have been lost without any read noticing.
 */
export const uncheckedAdds = (count: number): Verdict =>
  undecided(
    `no read succeeded after ${pluralize(count, 'acknowledged add')}, so a loss would not have been noticed; end the test with a read on every node`,
  );
