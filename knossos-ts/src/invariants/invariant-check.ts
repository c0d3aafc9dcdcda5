/** Checks an invariant on a stream of events. Each key has its own checker. */
import { buildAnalysis } from '../check/summary.ts';
import { InvalidInitialValue, MalformedOperation, unknownFunction } from '../data-types/malformed.ts';
import { renamer } from '../data-types/function-names.ts';
import { listed } from '../wording.ts';
import type { HistoryEvent, Operation, Value } from '../history/operation.ts';
import { valueKey, type ValueKey } from '../history/value.ts';
import { createOperation } from '../intake/packed-operations.ts';
import type { TieRule } from '../intake/time-ties.ts';
import type { Analysis, Counterexample, Verdict } from '../verdict.ts';
import { FinalPhaseFinder } from './final-phase.ts';
import { invariants, type InvariantName } from './catalogue.ts';
import { undecided, type InvariantOptions, type KeyChecker } from './invariant.ts';

interface Options extends Partial<Omit<InvariantOptions, 'precedes'>> {
  readonly ties?: TieRule;
  readonly finalReads?: boolean;
}

const maxWarnings = 3;

/** Whether the violation is a read that lacks an update, which a replica may still receive later. */
export const missesUpdate = ({ kind }: Counterexample): boolean => kind === 'lost-write' || kind === 'stale-read';

/**
 * Checks at-least-once delivery for a caller that recorded the events itself, in order. The queues start empty, and a
 * failed enqueue must have had no effect. With `advice: false`, an unknown verdict omits the advice on draining.
 */
export function checkTotalQueue(events: Iterable<HistoryEvent>, options?: { readonly advice?: boolean }): Analysis {
  const advice = options?.advice !== false;
  const check = new InvariantCheck('total-queue', { ties: 'ordered', needsPriorEnqueue: true, advice });
  for (const event of events) check.add(event);
  return check.judge();
}

export class InvariantCheck {
  readonly #name: InvariantName;
  readonly #options: InvariantOptions;
  readonly #rename: (event: HistoryEvent) => HistoryEvent;
  readonly #open = new Map<number, { readonly invocation: HistoryEvent; readonly called: number }>();
  readonly #keys = new Map<ValueKey, { readonly key: Value; checker?: KeyChecker; operations: number }>();
  /**
   * The error message for the first operation that could not be interpreted. That operation may have changed any key,
   * so the verdict of every key is `unknown`.
   */
  #problem: string | undefined;
  readonly #finalPhase = new FinalPhaseFinder();
  readonly #assumesFinalReads: boolean;
  #position = 0;

  constructor(name: InvariantName, options: Options) {
    const { initial = null, ties, allowNegativeBalances = false, needsPriorEnqueue = false, advice = true } = options;
    this.#name = name;
    this.#assumesFinalReads = options.finalReads ?? false;
    this.#rename = renamer(invariants[name].vocabulary);
    const precedes = (one: Operation, other: Operation): boolean =>
      one.returned < other.called && (ties === 'ordered' || one.completedAt !== other.invokedAt);
    this.#options = { initial, allowNegativeBalances, needsPriorEnqueue, advice, precedes };
  }

  /** Adds an event. Events must be well formed, as `readHistory` guarantees. */
  add(event: HistoryEvent): void {
    const { process, type, key } = event;
    const position = this.#position++;
    if (process === 'nemesis') return this.#finalPhase.addNemesis(event, position);
    if (type !== 'invoke' && this.#problem !== undefined) return;
    if (type === 'invoke') {
      const invocation = this.#rename(event);
      this.#open.set(process, { invocation, called: position });
      this.#finalPhase.add(event, position, invocation.f);
      const known = this.#keys.get(valueKey(key));
      if (known === undefined) this.#keys.set(valueKey(key), { key, operations: 1 });
      else known.operations++;
      return;
    }
    const open = this.#open.get(process);
    this.#open.delete(process);
    if (open === undefined) return;
    this.#finalPhase.add(event, open.called, open.invocation.f);
    this.#dispatch(createOperation(open.invocation, event, { called: open.called, returned: position }));
  }

  /** Returns the analysis. Call this after adding the last event. */
  judge(): Analysis & { readonly warnings?: readonly string[]; readonly inferredFinalPhase?: number } {
    for (const { invocation, called } of this.#open.values())
      this.#dispatch(createOperation(invocation, undefined, { called, returned: Infinity }));
    this.#open.clear();
    const start = invariants[this.#name].needsFinalReads === true ? this.#finalPhase.inferredStart : undefined;
    const keys = [...this.#keys.values()].map(({ key, operations, checker }) => ({
      key,
      operations,
      verdict: this.#problem === undefined ? this.#verdict(checker as KeyChecker, start) : undecided(this.#problem),
    }));
    const warnings = new Set([...this.#keys.values()].flatMap(({ checker }) => checker?.warnings?.() ?? []));
    return {
      ...buildAnalysis(keys, 0, 0),
      ...(warnings.size === 0 ? {} : { warnings: [...warnings].slice(0, maxWarnings) }),
      ...(start === undefined || this.#assumesFinalReads ? {} : { inferredFinalPhase: start }),
    };
  }

  #verdict(checker: KeyChecker, inferredStart: number | undefined): Verdict {
    const { needsFinalReads = false } = invariants[this.#name];
    const select = this.#finalPhase.select(inferredStart, this.#assumesFinalReads);
    const verdict = checker.verdict(select, inferredStart !== undefined && !this.#assumesFinalReads);
    if (verdict.valid === false && needsFinalReads && missesUpdate(verdict.counterexample)) {
      const { sentence, operations, impossible } = verdict.counterexample;
      const read = operations.find(({ id }) => id === impossible);
      const fault = read && this.#finalPhase.describeFaultDuring(read);
      if (fault !== undefined) return undecided(`${sentence} However, ${fault}`);
    }
    const isUnconfirmed = verdict.valid === true && needsFinalReads && this.#finalPhase.isInterrupted;
    return isUnconfirmed ? undecided('the run ended before its final reads were complete') : verdict;
  }

  #dispatch(operation: Operation): void {
    const state = this.#keys.get(valueKey(operation.key));
    if (state === undefined || this.#problem !== undefined) return;
    const { vocabulary, checker } = invariants[this.#name];
    try {
      state.checker ??= checker(this.#options);
      if (Object.hasOwn(vocabulary, operation.f)) state.checker.add(operation, this.#finalPhase.isFlagged(operation));
      else if (operation.type !== 'fail')
        throw unknownFunction(operation, `The model ${this.#name}`, listed(Object.keys(vocabulary)));
    } catch (error) {
      if (!(error instanceof MalformedOperation || error instanceof InvalidInitialValue)) throw error;
      this.#problem = error.message;
    }
  }
}
