/**
 * Checks a history in which keys are deleted. The other checks need to know which write each read saw, but a read of
 * null may have seen the initial state or any delete of its key. A model holds exactly if it holds for some choice of
 * these sources.
 *
 * The search checks the most plausible choice. A violation is a cycle that depends on the choices of only a few reads,
 * so that combination is excluded and the check is repeated. The model is violated once no choice is left. The number
 * of choices is exponential, and the verdict is `unknown` if time runs out.
 */
import type { Watch } from '../../check/watch.ts';
import { phrase } from '../../data-types/phrase.ts';
import type { Operation, Value } from '../../history/operation.ts';
import { valueKey } from '../../history/value.ts';
import { buildCounterexample } from '../evidence/counterexample.ts';
import type { ModelCounterexample } from '../evidence/edges.ts';
import { describeOperation } from '../evidence/explainer.ts';
import { verifyCases } from '../evidence/verify.ts';
import { buildIndex } from '../index/build-index.ts';
import type { Assumed, HistoryIndex, Source } from '../index/history-index.ts';
import type { ConsistencyModel } from '../models.ts';
import type { Outcome } from '../verdict.ts';
import { Candidates } from './candidates.ts';
import { Choices } from './choices.ts';

/** The outcome of a check. A violation includes its counterexample if a single cycle cannot express that violation. */
export type Decision =
  | Exclude<Outcome, { readonly valid: false }>
  | (Extract<Outcome, { readonly valid: false }> & { readonly counterexample?: ModelCounterexample });

/** Checks the model on `operations`. In `index`, every read has a known source. */
type Decide = (index: HistoryIndex, operations: readonly Operation[]) => Outcome;

/** A violation that occurs if some reads have the sources in `choices`. */
interface Case {
  readonly choices: Assumed;
  readonly counterexample: ModelCounterexample;
}

export class SourceSearch {
  readonly #history: readonly Operation[];
  readonly #initial: Value;
  readonly #watch: Watch;
  readonly #candidates: Candidates;
  /**
   * The source that is currently assumed for each read of null. Choices that satisfy one model are kept as the first
   * guess for the next model.
   */
  readonly #assumed: Map<number, Source>;

  /** @throws TimeUp */
  constructor(history: readonly Operation[], initial: Value, watch: Watch) {
    this.#history = history;
    this.#initial = initial;
    this.#watch = watch;
    this.#candidates = new Candidates(history, initial, watch);
    this.#assumed = this.#candidates.guess();
  }

  /** @throws TimeUp */
  decide(model: ConsistencyModel, decide: Decide): Decision {
    const choices = new Choices<Case>(this.#assumed, (read) => this.#candidates.of(read), this.#watch);
    // Most conflicts involve few keys. The search first resolves a conflict on those keys alone, which is much faster
    // than checking the whole history.
    const scopes = [this.#history];
    for (;;) {
      const operations = scopes.at(-1) as readonly Operation[];
      const built = buildIndex(operations, this.#initial, this.#watch, this.#assumed);
      if (built.kind !== 'indexed') throw new Error('a choice of sources cannot be indexed; please report this');
      const outcome = decide(built.index, operations);
      if (outcome.valid !== false) {
        if (scopes.length === 1) return outcome;
        scopes.pop();
        continue;
      }
      const counterexample =
        outcome.cycle.length > 0
          ? buildCounterexample(model, outcome.cycle, built.index, operations)
          : withoutOrder(model, built.index);
      const found = { counterexample, choices: this.#choicesOf(counterexample.operations) };
      const proof = choices.avoid({ choices: found.choices, proof: new Set([found]) });
      if (proof !== undefined) return { valid: false, cycle: [], counterexample: this.#explain(model, [...proof]) };
      const keys = new Set(counterexample.operations.map(({ key }) => valueKey(key)));
      const scope = operations.filter(({ key }) => keys.has(valueKey(key)));
      if (scope.length < operations.length) scopes.push(scope);
    }
  }

  #choicesOf(operations: readonly Operation[]): Assumed {
    const choices = new Map<number, Source>();
    for (const { id } of operations) {
      const source = this.#assumed.get(id);
      if (source !== undefined) choices.set(id, source);
    }
    return choices;
  }

  /** Combines the cases into one counterexample. Its sentence explains only the most plausible case. */
  #explain(model: ConsistencyModel, cases: readonly Case[]): ModelCounterexample {
    const costOf = ({ choices }: Case): number =>
      [...choices].reduce(
        (sum, [read, chosen]) =>
          sum + 1 + (this.#candidates.of(read).find(({ source }) => source === chosen)?.cost ?? 0),
        0,
      );
    const example = cases.reduce((best, one) => (costOf(one) < costOf(best) ? one : best));
    if (example.choices.size === 0) return example.counterexample;
    const involved = new Set(cases.flatMap(({ counterexample }) => counterexample.operations));
    const operations = this.#history.filter((one) => involved.has(one));
    const byId = new Map(this.#history.map((one) => [one.id, one]));
    const name = (id: Source): string =>
      id === 'initial' ? 'the initial value' : describeOperation(byId.get(id) as Operation);
    const reads = operations.filter(({ id }) => cases.some(({ choices }) => choices.has(id)));
    const [read] = reads;
    const isSingle = read !== undefined && reads.length === 1;
    const claim = isSingle
      ? `Process ${read.process} ${phrase(read, 'past')}, but no delete${this.#initial === null ? ' or initial value' : ''} explains that`
      : `No choice of the deletes that they saw explains ${reads.length} reads of null`;
    const assumption = [...example.choices]
      .slice(0, maxAssumptions)
      .map(([id, source]) => `${isSingle ? 'it' : name(id)} saw ${name(source)}`)
      .concat(example.choices.size > maxAssumptions ? ['so on'] : [])
      .join(' and ');
    const { sentence } = example.counterexample;
    return {
      model,
      kind: 'cycle',
      sentence: `${claim}: for example, if ${assumption}, then ${sentence.charAt(0).toLowerCase()}${sentence.slice(1)}`,
      operations,
      cycle: [],
      verified:
        cases.every(({ counterexample }) => counterexample.verified) &&
        verifyCases(
          cases.map(({ choices }) => choices),
          this.#history,
          this.#initial,
        ),
    };
  }
}

/** The maximum number of choices that a sentence lists. */
const maxAssumptions = 3;

/**
 * Builds the counterexample for an exhaustive search that found no order. There is no cycle to report, so the
 * counterexample contains all operations and cannot be verified.
 */
const withoutOrder = (model: ConsistencyModel, { operations }: HistoryIndex): ModelCounterexample => ({
  model,
  kind: 'no-order',
  sentence: `An exhaustive search found no order of these ${operations.length} operations that respects the order within each process and explains every result.`,
  operations: operations.toSorted((one, other) => one.called - other.called),
  cycle: [],
  verified: false,
});
