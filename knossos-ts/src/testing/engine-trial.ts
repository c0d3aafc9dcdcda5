/**
 * Compares a structural engine with brute force on a small history. If the engine reaches a verdict, the verdict must
 * match brute force. A witness must be a legal order, and a counterexample must prove the violation without the rest of
 * the history.
 */
import { dataTypes, type DataTypeName } from '../data-types/catalogue.ts';
import type { DataType } from '../data-types/data-type.ts';
import { toRegisterSlice } from '../engines/register-log/register-slice.ts';
import { RegisterJudge } from '../engines/chain-zone/judge.ts';
import { registerFunctions } from '../engines/register-log/register-columns.ts';
import type { Judgement } from '../engines/judgement.ts';
import { toListSlice } from '../engines/list-append/list-slice.ts';
import { judgeListAppend } from '../engines/list-append/judge.ts';
import { hasLegalOrder } from '../explain/brute-force.ts';
import type { Operation, Value } from '../history/operation.ts';
import type { Counterexample } from '../verdict.ts';
import { mustBeFirstViolation, must, mustBeLegalOrder } from './legal-order.ts';
import { randomHistory } from './random-history.ts';
import { runToCompletion } from './run-to-completion.ts';
import type { Random } from './seeded.ts';
import { listHistory, registerHistory, type Drawn } from './structured-histories.ts';

export interface Trial {
  readonly legal: boolean;
  /** The engine's verdict, or undefined if it left the history undecided. */
  readonly decided: boolean | undefined;
  /** The engine's name for the violation. */
  readonly violation: string | undefined;
  /** The engine's explanation of the violation. */
  readonly sentence: string | undefined;
}

export interface EngineUnderTest {
  /** Every kind of violation that occurs in the generated histories. */
  readonly violations: readonly string[];
  readonly draw: (random: Random) => Drawn;
  readonly dataType: (initial: Value) => DataType<unknown>;
  readonly judge: (dataType: DataType<unknown>, drawn: Drawn) => Judgement;
}

const zones = ['thin-air', 'order', 'two-forward', 'backward-in-forward'];
const chains = [...zones, 'contradiction', 'lost-update', 'cas-cycle'];

const register = (
  name: DataTypeName,
  functions: readonly string[],
  violations: readonly string[],
): EngineUnderTest => ({
  violations,
  draw: (random) => registerHistory(random, functions),
  dataType: dataTypes[name],
  judge: (dataType, { operations }) => judgeRegister(dataType as DataType<Value>, name, operations),
});

/**
 * Tests histories in which values are written repeatedly. The chain-zone engine cannot decide most of them directly,
 * and falls back to `tryOrder`.
 */
const attempted = (name: DataTypeName, violations: readonly string[]): EngineUnderTest => ({
  violations,
  draw: (random) => randomHistory(name, random),
  dataType: dataTypes[name],
  judge: (dataType, { operations }) => tryRegister(dataType as DataType<Value>, name, operations),
});

/** The engines to test, keyed by engine and data type. */
export const enginesUnderTest: { readonly [name: string]: EngineUnderTest } = {
  'chain-zone:register': register('register', ['read', 'read', 'write', 'write', 'delete'], zones),
  'chain-zone:unique': register('cas-register', ['read', 'read', 'write', 'cas', 'cas'], chains),
  'chain-zone:chains': register('cas-register', ['read', 'cas', 'cas', 'cas', 'write'], chains),
  'chain-zone:put-if-absent': register(
    'put-if-absent',
    ['read', 'read', 'write', 'insert', 'insert', 'delete'],
    [...zones, 'contradiction', 'lost-update'],
  ),
  'attempt:register': attempted('register', ['thin-air', 'order', 'core']),
  'attempt:cas-register': attempted('cas-register', ['thin-air', 'order', 'core']),
  'attempt:put-if-absent': attempted('put-if-absent', ['thin-air', 'order', 'core']),
  'attempt:unique': {
    ...attempted('cas-register', [...chains, 'core']),
    draw: (random) => registerHistory(random, ['read', 'write', 'write', 'cas', 'cas', 'cas']),
  },
  'list-append': {
    violations: ['thin-air', 'lost-beginning', 'duplicate', 'incompatible', 'order'],
    draw: listHistory,
    dataType: dataTypes['list-append'],
    judge: (dataType, { initial, operations }) =>
      runToCompletion(judgeListAppend(toListSlice(dataType, initial, operations))),
  },
};

function judgeRegister(dataType: DataType<Value>, name: string, history: readonly Operation[]): Judgement {
  const { slice: place, initial } = toRegisterSlice(dataType, registerFunctions[name] ?? new Set(), history);
  return runToCompletion(new RegisterJudge().judge(place, initial));
}

/** Runs the chain-zone engine, and falls back to `tryOrder` if the history is undecided. */
export function tryRegister(dataType: DataType<Value>, name: string, history: readonly Operation[]): Judgement {
  const { slice: place, initial } = toRegisterSlice(dataType, registerFunctions[name] ?? new Set(), history);
  const judge = new RegisterJudge();
  const judgement = runToCompletion(judge.judge(place, initial));
  return judgement.kind === 'undecided' ? runToCompletion(judge.tryOrder(place)) : judgement;
}

/** Compares an engine with brute force on one random history. Throws if they disagree. */
export function runTrial(engine: EngineUnderTest, random: Random): Trial {
  const drawn = engine.draw(random);
  const { operations, initial } = drawn;
  const dataType = engine.dataType(initial);
  const legal = hasLegalOrder(dataType, operations);
  const judgement = engine.judge(dataType, drawn);
  if (judgement.kind === 'undecided') {
    return { legal, decided: undefined, violation: undefined, sentence: undefined };
  }
  must(
    legal === (judgement.kind === 'legal'),
    () => `the engine returned ${judgement.kind}, but brute force returned ${legal}`,
  );
  if (judgement.kind === 'legal') {
    const order = judgement.witness().map((number) => operations[number] as Operation);
    mustBeLegalOrder(dataType, operations, order);
    return { legal, decided: true, violation: undefined, sentence: undefined };
  }
  runToCompletion(judgement.search());
  const counterexample = judgement.explain();
  mustBeFirstViolation(dataType, operations, counterexample.impossible);
  mustBeProof(dataType, operations, counterexample);
  return { legal, decided: false, violation: judgement.anomaly, sentence: counterexample.sentence };
}

function mustBeProof(dataType: DataType<unknown>, history: readonly Operation[], counterexample: Counterexample): void {
  const { operations, cut, verified, impossible, rejected, order } = counterexample;
  must(verified, () => `the counterexample is not verified: ${counterexample.sentence}`);
  must(cut !== undefined || !hasLegalOrder(dataType, operations), () => 'the counterexample has a legal order');
  must(
    operations.every((one) => history.includes(one)),
    () => 'the counterexample contains operations that are not in the history',
  );
  must(rejected.operation === impossible, () => 'the rejected operation differs from the impossible operation');
  const offending = operations.find(({ id }) => id === impossible);
  must(offending?.type === 'ok', () => 'the impossible operation did not complete with ok');
  must(!order.some(({ operation }) => operation === impossible), () => 'the impossible operation is in the order');
  must(
    /^[A-Z].*\.$/.test(counterexample.sentence) && !counterexample.sentence.includes('undefined'),
    () => `bad sentence: ${counterexample.sentence}`,
  );
}
