/**
 * Compares a model's checker with its oracle on one random history. `npm test` runs thousands of trials, and the fuzzer
 * runs a million.
 */
import { seesAbsence } from '../../data-types/register-values.ts';
import type { Operation, Value } from '../../history/operation.ts';
import { isList, showValue } from '../../history/value.ts';
import type { Random } from '../../testing/seeded.ts';
import { Deciders } from '../deciders.ts';
import { impossibleCounterexample } from '../evidence/counterexample.ts';
import type { ModelCounterexample } from '../evidence/edges.ts';
import { flattenEdges } from '../evidence/verify.ts';
import { firstCounterexample } from '../first-counterexample.ts';
import { buildIndex } from '../index/build-index.ts';
import type { Indexed } from '../index/history-index.ts';
import { consistencyModels, type ConsistencyModel } from '../models.ts';
import { createOracle, type Oracle } from './oracle.ts';
import { smallAbsences, smallLists, smallOverlaps, smallRegisters } from './small-histories.ts';
import { twoViews } from './two-views.ts';

export type DecidedModel = Exclude<ConsistencyModel, 'linearizable'>;

export const decidedModels: readonly DecidedModel[] = consistencyModels.filter(
  (model): model is DecidedModel => model !== 'linearizable',
);

export const generators: { readonly [kind: string]: (random: Random) => Operation[] } = {
  registers: smallRegisters,
  lists: smallLists,
  views: twoViews,
  absences: smallAbsences,
  overlaps: smallOverlaps,
};

/** One history under test. Its index and oracle are built once and used for all models. */
export class Trial {
  readonly #operations: readonly Operation[];
  readonly #initial: Value;
  readonly #oracle: Oracle;
  readonly #built: Indexed;
  readonly #deciders: Deciders | undefined;

  constructor(operations: readonly Operation[]) {
    this.#operations = operations;
    this.#initial = operations.some(({ output }) => isList(output)) ? [] : 0;
    this.#oracle = createOracle(operations, this.#initial);
    this.#built = buildIndex(operations, 0);
    if (this.#built.kind !== 'indexed') return;
    this.#deciders = new Deciders(this.#built.index, operations, { isLate: () => false, bytes: 2 ** 28 });
  }

  /**
   * Checks one model. Returns `kept` if the model holds, or `undecided`. For a violation, returns labels that classify
   * it: the edge rules in the counterexample, the rule that makes an operation impossible, or `exhausted` if an
   * exhaustive search found no order.
   * @throws Error if the checker and the oracle disagree, or a counterexample fails verification.
   */
  try(model: DecidedModel): readonly string[] {
    const expected = this.#oracle(model);
    const built = this.#built;
    if (built.kind === 'ambiguous') throw failure('is ambiguous', model, this.#operations);
    if (built.kind === 'impossible') {
      const { sentence, rule } = built.impossible;
      if (expected) throw failure(`holds, but was rejected: ${sentence}`, model, this.#operations);
      return [rule];
    }
    if (model !== 'regular' && this.#deciders!.hasOrder() && !expected)
      throw failure('does not hold, but an order was found', model, this.#operations);
    const outcome = this.#deciders!.decide(model);
    const hasAbsences = built.index.absences.length > 0;
    if (hasAbsences && outcome.valid === 'unknown' && outcome.reason === 'absence') return ['undecided'];
    if (outcome.valid !== expected) throw failure(`is ${expected}, found ${outcome.valid}`, model, this.#operations);
    if (outcome.valid) return [hasAbsences && model !== 'sequential' ? 'undecided' : 'kept'];
    return this.#verifyCounterexample(model, this.#deciders!.explain(model, outcome));
  }

  /**
   * Checks that the counterexample blames the right operation. Returns false if there is no violation.
   * @throws Error if the blamed operation is not the last operation of the shortest prefix that violates the model.
   */
  checkOffendingOperation(model: DecidedModel): boolean {
    const found = this.#counterexample(model);
    if (found === undefined) return false;
    const context = { initial: 0, isLate: () => false, bytes: 2 ** 28 };
    const { impossible, operations, verified } = runToCompletion(
      firstCounterexample({ ...found, model }, this.#operations, context),
    );
    const last = this.#operations.find(({ id }) => id === impossible);
    if (last?.type !== 'ok' || !operations.includes(last) || !verified)
      throw failure(`reports the wrong offending operation ${impossible}`, model, this.#operations);
    const isOpen = ({ id, returned }: Operation): boolean =>
      returned > last.returned || (returned === last.returned && id > last.id);
    const holdsWhenPending = (open: (operation: Operation) => boolean): boolean =>
      createOracle(
        this.#operations.map((one) =>
          one.type === 'ok' && open(one) ? { ...one, type: 'info', output: null, returned: Infinity } : one,
        ),
        this.#initial,
      )(model);
    if (holdsWhenPending(isOpen))
      throw failure(`is not violated yet when ${impossible} returns`, model, this.#operations);
    // Skip the check of the shorter prefix if a cas failed without reporting the current value, because that prefix may
    // then be undecided.
    const hasAbsences = this.#operations.some(seesAbsence);
    if (!hasAbsences && !holdsWhenPending((one) => one === last || isOpen(one)))
      throw failure(`is violated before ${impossible} returns`, model, this.#operations);
    return true;
  }

  /** Returns the counterexample, or undefined if the model is not known to be violated. */
  #counterexample(model: DecidedModel): ModelCounterexample | undefined {
    const built = this.#built;
    if (built.kind === 'impossible')
      return impossibleCounterexample(model, built.impossible, this.#operations, this.#initial);
    if (built.kind === 'ambiguous') return undefined;
    const outcome = this.#deciders!.decide(model);
    return outcome.valid === false ? this.#deciders!.explain(model, outcome) : undefined;
  }

  #verifyCounterexample(model: DecidedModel, found: ModelCounterexample): readonly string[] {
    const { verified, sentence, operations, cycle } = found;
    const why = verified
      ? createOracle(operations, this.#initial)(model) && 'satisfies the model'
      : `fails verification: ${JSON.stringify(cycle)}`;
    if (why !== false) throw failure(`has a counterexample that ${why}: ${sentence}`, model, this.#operations);
    return cycle.length === 0 ? ['exhausted'] : [...new Set(flattenEdges(cycle).map(({ rule }) => rule))];
  }
}

function runToCompletion<T>(pieces: Generator<void, T>): T {
  for (;;) {
    const step = pieces.next();
    if (step.done === true) return step.value;
  }
}

function failure(what: string, model: string, operations: readonly Operation[]): Error {
  const lines = operations.map(
    ({ process, f, key, input, output, type }) =>
      `p${process} ${f} ${showValue(key)} ${showValue(input)} -> ${type} ${showValue(output)}`,
  );
  return new Error(`${model} ${what}\n${lines.join('\n')}`);
}

// Differential tests that compare the model checkers with brute force. `knossos-ts/fuzz` runs them.

/** One test per kind of history. Each test generates a random history and returns the outcome for every model. */
export const modelContests: Readonly<Record<string, (random: Random) => readonly string[]>> = Object.fromEntries(
  Object.entries(generators).map(([kind, generate]) => [
    `models:${kind}`,
    (random: Random) => {
      const trial = new Trial(generate(random));
      return decidedModels.flatMap((model) => trial.try(model).map((outcome) => `${model} ${outcome}`));
    },
  ]),
);
