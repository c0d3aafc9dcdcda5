/** Checks an invariant on a stream of events. Each key has its own checker. */
import { buildAnalysis } from '../check/summary.ts';
import { unknownFunction } from '../data-types/malformed.ts';
import { renamer } from '../data-types/function-names.ts';
import { listed } from '../text/format.ts';
import type { HistoryEvent, Operation, Value } from '../history/operation.ts';
import { valueKey, type ValueKey } from '../history/value.ts';
import { createOperation } from '../intake/packed-operations.ts';
import type { TieRule } from '../intake/time-ties.ts';
import type { Analysis } from '../verdict.ts';
import { invariants, type InvariantName } from './catalogue.ts';
import { undecided, type InvariantOptions, type KeyChecker } from './invariant.ts';

interface Options {
  readonly initial?: Value;
  readonly ties?: TieRule;
  readonly allowNegativeBalances?: boolean;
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
  #position = 0;

  constructor(name: InvariantName, { initial = null, ties, allowNegativeBalances = false }: Options) {
    this.#name = name;
    this.#rename = renamer(invariants[name].vocabulary);
    const precedes = (one: Operation, other: Operation): boolean =>
      one.returned < other.called && (ties === 'ordered' || one.completedAt !== other.invokedAt);
    this.#options = { initial, allowNegativeBalances, precedes };
  }

  /** Adds an event. Events must be well formed, as `readHistory` guarantees. */
  add(event: HistoryEvent): void {
    const { process, type, key } = event;
    const position = this.#position++;
    if (process === 'nemesis' || (type !== 'invoke' && this.#problem !== undefined)) return;
    if (type === 'invoke') {
      this.#open.set(process, { invocation: this.#rename(event), called: position });
      const known = this.#keys.get(valueKey(key));
      if (known === undefined) this.#keys.set(valueKey(key), { key, operations: 1 });
      else known.operations++;
      return;
    }
    const open = this.#open.get(process);
    this.#open.delete(process);
    if (open !== undefined)
      this.#dispatch(createOperation(open.invocation, event, { called: open.called, returned: position }));
  }

  /** Returns the analysis. Call this after adding the last event. */
  judge(): Analysis {
    for (const { invocation, called } of this.#open.values())
      this.#dispatch(createOperation(invocation, undefined, { called, returned: Infinity }));
    this.#open.clear();
    const keys = [...this.#keys.values()].map(({ key, operations, checker }) => ({
      key,
      operations,
      verdict: this.#problem === undefined ? (checker as KeyChecker).verdict() : undecided(this.#problem),
    }));
    return buildAnalysis(keys, 0, 0);
  }

  #dispatch(operation: Operation): void {
    const state = this.#keys.get(valueKey(operation.key));
    if (state === undefined || this.#problem !== undefined) return;
    const { vocabulary, checker } = invariants[this.#name];
    try {
      state.checker ??= checker(this.#options);
      if (Object.hasOwn(vocabulary, operation.f)) state.checker.add(operation);
      else if (operation.type !== 'fail')
        throw unknownFunction(operation, `The model ${this.#name}`, listed(Object.keys(vocabulary)));
    } catch (error) {
      this.#problem = error instanceof Error ? error.message : String(error);
    }
  }
}
