/**
 * Checks a key in time slices. The check first searches for a legal order. If there is none, it builds an explanation
 * that names the first offending operation. The caller decides how long each slice runs, and may give up between
 * slices.
 */
import { TooLarge, type DataType, inSteps, type Steps } from '../data-types/data-type.ts';
import type { Search } from '../search/resumable-search.ts';
import { searchFor } from '../search/search.ts';
import { explainShortage } from '../explain/counting/counterexample.ts';
import { findShortage, type Shortage } from '../explain/counting/write-shortage.ts';
import { findDirectViolation } from '../explain/direct/find-violation.ts';
import type { DirectViolation } from '../explain/direct/violation.ts';
import { explainViolation, bareCounterexample, explainDirectViolation } from '../explain/explain.ts';
import { boundsOf, type Bounds } from '../explain/first-impossible.ts';
import type { Operation, Value } from '../history/operation.ts';
import { count, pluralize, duration } from '../wording.ts';
import type { Counterexample, UnknownReason, Verdict } from '../verdict.ts';
import { before, interpretOperations, type Doubt } from './interpret-operations.ts';

export type Clock = () => number;

/**
 * The amount of search work between two reads of the clock. It takes a few tenths of a millisecond, no matter how many
 * operations are concurrent.
 */
const workPerStep = 4_000;

/**
 * The work limit for extracting, from an interrupted search, the order that it has found so far. If the limit is
 * reached, the counterexample omits the order.
 */
const maxOrderWork = 100_000;

/**
 * The search work to spend on a register before trying to prove a violation by counting writes. The search runs first
 * because it finds the first impossible operation, and usually yields a smaller counterexample.
 */
const workBeforeCounting = { atLeast: 500_000, perOperation: 100 };

/**
 * The work limit per operation for checking a shrinking candidate when `shrinksBriefly` is set. This is enough only if
 * the search rarely backtracks.
 */
const briefWorkPerOperation = 40;

export interface TaskOptions {
  /** Whether a valid verdict includes a legal order. */
  readonly witness?: boolean | undefined;
  /** Whether the data type is user-defined. */
  readonly isCustom?: boolean;
  /**
   * Whether to limit the cost of shrinking a counterexample to a small multiple of the cost of finding the violation.
   */
  readonly shrinksBriefly?: boolean;
}

export class KeyTask {
  readonly #dataType: DataType<unknown>;
  readonly #key: Value;
  /** The operations to check. The list is truncated if some operations are uninterpretable. */
  #operations: readonly Operation[];
  readonly #options: TaskOptions;
  /** The input of the search. Undefined until the operations have been interpreted. */
  #steps: Steps | undefined;
  /** Describes the operations that the data type cannot interpret. Undefined if there are none. */
  #doubt: Doubt | undefined;
  #search: Search | undefined;
  /** An operation by whose return the history is known to be illegal. */
  #violatedAt: Operation | undefined;
  /** A violation that was found without a search. */
  #violation: DirectViolation | undefined;
  /** The smallest set of operations found so far that still shows the violation. */
  #reduced: readonly Operation[] | undefined;
  #explanation: Generator<void, Counterexample> | undefined;
  #counting: Generator<void, Shortage | undefined> | undefined;
  #hasCounted = false;
  /** The work that the search had done when `releaseSearch` last discarded it. */
  #releasedWork: number | undefined;
  #spent = 0;

  constructor(dataType: DataType<unknown>, key: Value, operations: readonly Operation[], options: TaskOptions = {}) {
    this.#dataType = dataType;
    this.#key = key;
    this.#operations = operations;
    this.#options = options;
  }

  /** Estimated memory of the search, in bytes. */
  get bytes(): number {
    return this.#search?.bytes ?? 0;
  }

  /** The number of operations. */
  get size(): number {
    return this.#operations.length;
  }

  /** The work of the search so far (see `Meter`). */
  get work(): number {
    return this.#search?.work ?? 0;
  }

  /** Like `work`, but keeps its value after `releaseSearch` has discarded the search. */
  get lastWork(): number {
    return this.#search?.work ?? this.#releasedWork ?? 0;
  }

  /** How far the search has progressed: the number of return events up to which it has found a legal order. */
  get progress(): number {
    return this.#search?.reached?.events ?? 0;
  }

  /** Whether a violation was found, so that `advance` only has to finish the explanation. */
  get needsExplanation(): boolean {
    return this.#explanation !== undefined;
  }

  /** Frees the memory of the search. `advance` then continues the explanation, or restarts an unfinished search. */
  releaseSearch(): void {
    this.#releasedWork = this.lastWork;
    this.#search = undefined;
  }

  /** Works until the clock reaches `until`, in milliseconds. Returns undefined if the key is still undecided. */
  advance(until: number, clock: Clock): Verdict | undefined {
    const started = clock();
    try {
      do {
        const verdict = this.#step();
        if (verdict !== undefined) return verdict;
      } while (clock() < until);
      return undefined;
    } catch (thrown) {
      return this.#failed(thrown);
    } finally {
      this.#spent += clock() - started;
    }
  }

  /** Ends the check early. A key that is known to be violated stays violated, with a less readable explanation. */
  giveUp(reason: UnknownReason): Verdict {
    if (this.#explanation !== undefined) return { valid: false, counterexample: this.#bestCounterexample() };
    if (this.#search === undefined)
      return unknown(reason, this.#releasedWork === undefined ? 'not started' : 'stopped while waiting for memory');
    const spent = duration(this.#spent * 1e6);
    const { reached } = this.#search;
    if (reached === undefined) return unknown(reason, `stopped after ${spent}, before the search started`);
    const { events, of, next } = reached;
    const where = next === undefined ? '' : `, at operation ${next.id} (${next.f} by process ${next.process})`;
    return unknown(
      reason,
      `stopped after ${spent} and ${count(Math.round(this.bytes / 2 ** 20))} MiB, with an order for the first ${count(events)} of ${pluralize(of, 'return')}${where}; ${advice[reason]}`,
    );
  }

  /** Normalizes the operations, drops those that cannot be checked, and returns the input for the search. */
  #interpret(): Steps {
    const { operations, doubt } = interpretOperations(this.#dataType, this.#operations);
    this.#operations = doubt?.isAcknowledged === true ? before(doubt.since, operations) : operations;
    this.#doubt = doubt;
    return inSteps(this.#dataType, this.#operations);
  }

  /**
   * Restarts the check on the prefix before the first uninterpretable operation. Call this when a violation is found:
   * the check left out the uninterpretable indeterminate operations, and one of them might explain the violation.
   * Returns false if no restart is needed.
   */
  #retryOnPrefix(): boolean {
    if (this.#doubt === undefined || this.#doubt.isAcknowledged) return false;
    this.#doubt = { ...this.#doubt, isAcknowledged: true };
    this.#operations = before(this.#doubt.since, this.#operations);
    this.#steps = inSteps(this.#dataType, this.#operations);
    this.#search = undefined;
    this.#counting = undefined;
    this.#hasCounted = false;
    return true;
  }

  #step(): Verdict | undefined {
    this.#steps ??= this.#interpret();
    if (this.#explanation !== undefined) {
      const step = this.#explanation.next();
      return step.done === true ? { valid: false, counterexample: step.value } : undefined;
    }
    if (this.#search === undefined) {
      const violation = findDirectViolation(this.#dataType, this.#steps.operations);
      if (violation !== undefined) {
        if (this.#retryOnPrefix()) return undefined;
        this.#violation = violation;
        this.#explanation = this.#explain({ violation: violation });
        return undefined;
      }
      this.#search = searchFor(this.#steps.dataType, this.#steps.operations, this.#options.isCustom);
    }
    if (this.#isCountDue(this.#steps)) return this.#count(this.#steps);
    const result = this.#search.advance(workPerStep);
    if (result === undefined) return undefined;
    if (result.legal) return this.#valid(this.#search);
    if (this.#retryOnPrefix()) return undefined;
    this.#violatedAt = result.at;
    this.#explanation = this.#explain(boundsOf(this.#search, result.at));
    return undefined;
  }

  #isCountDue({ dataType, operations }: Steps): boolean {
    const { atLeast, perOperation } = workBeforeCounting;
    return dataType.isRegister === true && !this.#hasCounted && this.work >= atLeast + perOperation * operations.length;
  }

  /**
   * Runs one step of the check that counts writes. If it finds too few writes to explain the history, the key counts as
   * violated only if the counterexample passes verification.
   */
  #count({ dataType, operations }: Steps): Verdict | undefined {
    const step = (this.#counting ??= findShortage(operations)).next();
    if (step.done !== true) return undefined;
    this.#hasCounted = true;
    if (step.value === undefined || this.#retryOnPrefix()) return undefined;
    const counterexample = explainShortage(dataType, this.#key, step.value, operations);
    return counterexample.verified ? { valid: false, counterexample } : undefined;
  }

  #explain(bounds: Bounds): Generator<void, Counterexample> {
    // Removing reads can make a candidate exponentially harder to search than the full history, so limit the work per
    // candidate.
    const work = Math.min(this.work, briefWorkPerOperation * this.size);
    const brief = { perCandidate: work + 1_000, total: 2 * work + 10_000 };
    return explainViolation(this.#dataType, this.#key, this.#operations, bounds, {
      shrinkBudget: this.#options.shrinksBriefly === true ? brief : undefined,
      onCloser: (last) => (this.#violatedAt = last),
      onSmaller: (fewer) => (this.#reduced = fewer),
    });
  }

  #valid(search: Search): Verdict {
    if (this.#doubt?.isAcknowledged === true) return unknown('error', this.#doubt.why);
    if (this.#options.witness !== true) return { valid: true };
    const order = search.order();
    return order === undefined ? { valid: true } : { valid: true, witness: order.map(({ id }) => id) };
  }

  #failed(thrown: unknown): Verdict {
    if (this.#explanation !== undefined) return { valid: false, counterexample: this.#bestCounterexample() };
    const detail = thrown instanceof Error ? thrown.message : String(thrown);
    return unknown(thrown instanceof TooLarge ? 'memory' : 'error', detail);
  }

  /** Returns the best counterexample found so far. */
  #bestCounterexample(): Counterexample {
    const { dataType, operations } = this.#steps as Steps;
    const last = this.#violatedAt;
    const at = last && operations.findLast(({ id }) => id === last.id || Math.floor(id) === last.id);
    if (at === undefined)
      return explainDirectViolation(this.#dataType, this.#key, this.#violation as DirectViolation, operations);
    if (this.#reduced !== undefined) {
      const needed = new Set(this.#reduced.map(({ id }) => id));
      const some = operations.filter(({ id }) => needed.has(id));
      return bareCounterexample(dataType, this.#key, some, at, undefined);
    }
    try {
      return bareCounterexample(dataType, this.#key, operations, at, this.#search?.order(maxOrderWork));
    } catch {
      // Omit the order, because the data type may throw while the order is replayed.
      return bareCounterexample(dataType, this.#key, operations, at, undefined);
    }
  }
}

/** Advice for the user about an undecided key. */
const advice: { readonly [name in UnknownReason]: string } = {
  time: 'allow more time, write unique values or use fewer clients per key',
  memory: 'allow more memory, write unique values or use fewer clients per key',
  aborted: 'no violation was found up to that point',
  error: 'check the model and the history for errors',
};

export const unknown = (reason: UnknownReason, detail: string): Verdict => ({ valid: 'unknown', reason, detail });

export interface Limits {
  /** The deadline on `clock`, in milliseconds. */
  readonly deadline: number;
  readonly bytes: number;
  readonly clock: Clock;
}

export interface NumberedTask {
  readonly number: number;
  readonly task: KeyTask;
}

const firstSliceMs = 100;
/** How often `Rounds` yields to its caller, in milliseconds. */
export const yieldIntervalMs = 10;

/**
 * Divides one budget among keys. Every key first gets a short time slice, so that a hard key does not starve the easy
 * keys behind it. The hard keys then take turns with growing slices until the deadline.
 */
export class Rounds {
  readonly #limits: Limits;
  readonly #decided: (number: number, verdict: Verdict) => void;
  readonly #open: NumberedTask[] = [];
  /** The memory held by waiting tasks, in bytes. */
  #held = 0;
  #slice = firstSliceMs;

  constructor(limits: Limits, decided: (number: number, verdict: Verdict) => void) {
    this.#limits = limits;
    this.#decided = decided;
  }

  /** Runs the first slice of each task. */
  *start(tasks: Iterable<NumberedTask>): Generator<void> {
    for (const task of tasks) {
      yield* this.#turn(task);
      yield;
    }
  }

  /** Runs further slices until all tasks are decided. */
  *finish(): Generator<void> {
    while (this.#open.length > 0) {
      this.#slice *= 4;
      for (let left = this.#open.length; left > 0; left--) {
        const next = this.#open.shift();
        if (next === undefined) continue;
        this.#held -= next.task.bytes;
        yield* this.#turn(next);
      }
    }
  }

  /** Abandons all tasks that were started but not finished. */
  giveUp(reason: UnknownReason): void {
    for (const { number, task } of this.#open.splice(0)) this.#decided(number, task.giveUp(reason));
  }

  *#turn(numbered: NumberedTask): Generator<void> {
    const { clock, deadline, bytes } = this.#limits;
    const { number, task } = numbered;
    const until = Math.min(clock() + this.#slice, deadline);
    // Keep the task in the list while it runs, so that `giveUp` finds it if the caller gives up between two steps.
    this.#open.push(numbered);
    for (;;) {
      const verdict =
        clock() >= deadline ? task.giveUp('time') : task.advance(Math.min(clock() + yieldIntervalMs, until), clock);
      const full = verdict === undefined && this.#held + task.bytes > bytes;
      if (verdict !== undefined || full) {
        this.#open.pop();
        this.#decided(number, verdict ?? task.giveUp('memory'));
        return;
      }
      yield;
      if (clock() < until) continue;
      this.#held += task.bytes;
      return;
    }
  }
}

export const notStarted = (reason: UnknownReason): Verdict => unknown(reason, 'not started');
