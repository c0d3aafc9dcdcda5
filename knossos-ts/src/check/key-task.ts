/**
 * Checks one key in time slices: first the search, and then, if no legal order exists, the explanation, which names the
 * first offending operation. The caller decides how long each slice runs and may give up between slices.
 */
import { TooLarge, type DataType, inSteps, type Steps } from '../data-types/data-type.ts';
import type { Search } from '../engines/resumable-search.ts';
import { searchFor } from '../engines/search.ts';
import { findDirectViolation } from '../explain/direct/find-violation.ts';
import type { DirectViolation } from '../explain/direct/violation.ts';
import { explainViolation, bareCounterexample, explainDirectViolation } from '../explain/explain.ts';
import type { Bounds } from '../explain/first-impossible.ts';
import type { Operation, Value } from '../history/operation.ts';
import { count, counted, duration } from '../text/format.ts';
import type { Counterexample, UnknownReason, Verdict } from '../verdict.ts';
import { before, interpretOperations, type Doubt } from './interpret-operations.ts';

export type Clock = () => number;

/** The work between two clock checks. It takes a few tenths of a millisecond, however concurrent the key is. */
const workPerLook = 4_000;

/** The work limit for recovering a partial order after the deadline. Without an order the explanation is shorter. */
const workOfOrder = 100_000;

export class KeyTask {
  readonly #dataType: DataType<unknown>;
  readonly #key: Value;
  /** The operations to check. The list is truncated if some operations are uninterpretable. */
  #operations: readonly Operation[];
  readonly #wantsWitness: boolean;
  /** The input of the search. Undefined until the operations have been interpreted. */
  #steps: Steps | undefined;
  /** Set if the data type cannot interpret some operations. */
  #doubt: Doubt | undefined;
  #search: Search | undefined;
  /** The history is known to be violated when this operation has returned. */
  #at: Operation | undefined;
  /** A violation that was found without a search. */
  #flaw: DirectViolation | undefined;
  /** The operations that remain while the counterexample is being reduced. */
  #fewer: readonly Operation[] | undefined;
  #explanation: Generator<void, Counterexample> | undefined;
  #spent = 0;

  constructor(dataType: DataType<unknown>, key: Value, operations: readonly Operation[], wantsWitness = false) {
    this.#dataType = dataType;
    this.#key = key;
    this.#operations = operations;
    this.#wantsWitness = wantsWitness;
  }

  /** Estimated memory of the search, in bytes. */
  get bytes(): number {
    return this.#search?.bytes ?? 0;
  }

  /** Works until the clock reaches `until`, in milliseconds. Returns undefined if the key is still undecided. */
  advance(until: number, clock: Clock): Verdict | undefined {
    const begun = clock();
    try {
      do {
        const verdict = this.#look();
        if (verdict !== undefined) return verdict;
      } while (clock() < until);
      return undefined;
    } catch (thrown) {
      return this.#failed(thrown);
    } finally {
      this.#spent += clock() - begun;
    }
  }

  /** Ends the check early. A key that is known to be violated stays violated, with a less readable explanation. */
  giveUp(reason: UnknownReason): Verdict {
    if (this.#explanation !== undefined) return { valid: false, counterexample: this.#known() };
    if (this.#search === undefined) return unknown(reason, 'not started');
    const spent = duration(this.#spent * 1e6);
    const { reached } = this.#search;
    if (reached === undefined) return unknown(reason, `stopped after ${spent}, before the search started`);
    const { events, of, next } = reached;
    const where = next === undefined ? '' : `, at operation ${next.id} (${next.f} by process ${next.process})`;
    return unknown(
      reason,
      `stopped after ${spent} and ${count(Math.round(this.bytes / 2 ** 20))} MiB, with an order for the first ${count(events)} of ${counted(of, 'return')}${where}; ${advice[reason]}`,
    );
  }

  /** Determines which operations can be judged, and by which data type. */
  #read(): Steps {
    const { operations, doubt } = interpretOperations(this.#dataType, this.#operations);
    this.#operations = doubt?.isSure === true ? before(doubt.since, operations) : operations;
    this.#doubt = doubt;
    return inSteps(this.#dataType, this.#operations);
  }

  /**
   * Handles a violation that an uninterpretable, indeterminate operation might explain, by restarting on the prefix
   * before that operation. Returns false if there is no such operation.
   */
  #retreats(): boolean {
    if (this.#doubt === undefined || this.#doubt.isSure) return false;
    this.#doubt = { ...this.#doubt, isSure: true };
    this.#operations = before(this.#doubt.since, this.#operations);
    this.#steps = inSteps(this.#dataType, this.#operations);
    this.#search = undefined;
    return true;
  }

  #look(): Verdict | undefined {
    this.#steps ??= this.#read();
    if (this.#explanation !== undefined) {
      const step = this.#explanation.next();
      return step.done === true ? { valid: false, counterexample: step.value } : undefined;
    }
    if (this.#search === undefined) {
      const flaw = findDirectViolation(this.#dataType, this.#steps.operations);
      if (flaw !== undefined) {
        if (this.#retreats()) return undefined;
        this.#flaw = flaw;
        this.#explanation = this.#accuse({ violation: flaw });
        return undefined;
      }
      this.#search = searchFor(this.#steps.dataType, this.#steps.operations);
    }
    const result = this.#search.advance(workPerLook);
    if (result === undefined) return undefined;
    if (result.legal) return this.#valid(this.#search);
    if (this.#retreats()) return undefined;
    this.#at = result.at;
    this.#explanation = this.#accuse({ from: this.#search.reached?.next, to: result.at });
    return undefined;
  }

  #accuse(bounds: Bounds): Generator<void, Counterexample> {
    return explainViolation(this.#dataType, this.#key, this.#operations, bounds, {
      onCloser: (last) => (this.#at = last),
      onSmaller: (fewer) => (this.#fewer = fewer),
    });
  }

  #valid(search: Search): Verdict {
    if (this.#doubt?.isSure === true) return unknown('error', this.#doubt.why);
    if (!this.#wantsWitness) return { valid: true };
    const order = search.order();
    return order === undefined ? { valid: true } : { valid: true, witness: order.map(({ id }) => id) };
  }

  #failed(thrown: unknown): Verdict {
    if (this.#explanation !== undefined) return { valid: false, counterexample: this.#known() };
    const detail = thrown instanceof Error ? thrown.message : String(thrown);
    return unknown(thrown instanceof TooLarge ? 'memory' : 'error', detail);
  }

  /** Returns the best counterexample found so far. */
  #known(): Counterexample {
    const { dataType, operations } = this.#steps as Steps;
    const last = this.#at;
    const at = last && operations.findLast(({ id }) => id === last.id || Math.floor(id) === last.id);
    if (at === undefined)
      return explainDirectViolation(this.#dataType, this.#key, this.#flaw as DirectViolation, operations);
    if (this.#fewer !== undefined) {
      const needed = new Set(this.#fewer.map(({ id }) => id));
      const some = operations.filter(({ id }) => needed.has(id));
      return bareCounterexample(dataType, this.#key, some, at, undefined);
    }
    try {
      return bareCounterexample(dataType, this.#key, operations, at, this.#search?.order(workOfOrder));
    } catch {
      // The data type may have thrown on one of the states in that order.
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
