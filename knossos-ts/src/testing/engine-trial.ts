/**
 * Compares a structural engine with brute force on a small history. The engine must agree whenever it decides, its
 * witness must be legal, and its counterexample must be a proof on its own.
 */
import { toRegisterSlice } from '../engines/chain-zone/register-slice.ts';
import { RegisterJudge } from '../engines/chain-zone/judge.ts';
import { registerFunctions } from '../engines/chain-zone/register-columns.ts';
import type { Judgement } from '../engines/judgement.ts';
import { toListSlice } from '../engines/list-append/list-slice.ts';
import { judgeListAppend } from '../engines/list-append/judge.ts';
import { hasLegalOrder } from '../explain/brute-force.ts';
import type { Operation, Value } from '../history/operation.ts';
import { dataTypes, type DataTypeName } from '../data-types/catalogue.ts';
import type { DataType } from '../data-types/data-type.ts';
import type { Counterexample } from '../verdict.ts';
import { mustBeFirst } from './first-violated.ts';
import { must, mustBeLegalOrder } from './legal-order.ts';
import { randomHistory } from './random-history.ts';
import type { Random } from './seeded.ts';
import { listHistory, registerHistory, type Drawn } from './structured-histories.ts';

export interface Trial {
  readonly legal: boolean;
  /** Undefined if the engine leaves it undecided. */
  readonly decided: boolean | undefined;
  /** The engine's name for the violation, and its explanation. */
  readonly flaw: string | undefined;
  readonly sentence: string | undefined;
}

export interface Contestant {
  /** Every kind of violation that occurs in its histories. */
  readonly flaws: readonly string[];
  readonly draw: (random: Random) => Drawn;
  readonly dataType: (initial: Value) => DataType<unknown>;
  readonly judge: (dataType: DataType<unknown>, drawn: Drawn) => Judgement;
}

const zones = ['thin-air', 'order', 'two-forward', 'backward-in-forward'];
const chains = [...zones, 'contradiction', 'lost-update', 'cas-cycle'];

const register = (name: DataTypeName, functions: readonly string[], flaws: readonly string[]): Contestant => ({
  flaws,
  draw: (random) => registerHistory(random, functions),
  dataType: dataTypes[name],
  judge: (dataType, { operations }) => judgeRegister(dataType as DataType<Value>, name, operations),
});

/** Values collide, so the chain-zone engine leaves most histories to `tryOrder`. */
const attempted = (name: DataTypeName, flaws: readonly string[]): Contestant => ({
  flaws,
  draw: (random) => randomHistory(name, random),
  dataType: dataTypes[name],
  judge: (dataType, { operations }) => tryRegister(dataType as DataType<Value>, name, operations),
});

/** By engine and data type. */
export const contestants: { readonly [name: string]: Contestant } = {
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
  'list-append': {
    flaws: ['thin-air', 'lost-beginning', 'duplicate', 'incompatible', 'order'],
    draw: listHistory,
    dataType: dataTypes['list-append'],
    judge: (dataType, { initial, operations }) => finish(judgeListAppend(toListSlice(dataType, initial, operations))),
  },
};

function judgeRegister(dataType: DataType<Value>, name: string, history: readonly Operation[]): Judgement {
  const { slice: place, initial } = toRegisterSlice(dataType, registerFunctions[name] ?? new Set(), history);
  return finish(new RegisterJudge().judge(place, initial));
}

/** Passes what the chain-zone engine leaves undecided to `tryOrder`. */
export function tryRegister(dataType: DataType<Value>, name: string, history: readonly Operation[]): Judgement {
  const { slice: place, initial } = toRegisterSlice(dataType, registerFunctions[name] ?? new Set(), history);
  const judge = new RegisterJudge();
  const judgement = finish(judge.judge(place, initial));
  return judgement.kind === 'undecided' ? finish(judge.tryOrder(place)) : judgement;
}

function finish<T>(pieces: Generator<void, T>): T {
  for (;;) {
    const step = pieces.next();
    if (step.done === true) return step.value;
  }
}

/** @throws Error that describes the difference. */
export function runTrial(contestant: Contestant, random: Random): Trial {
  const drawn = contestant.draw(random);
  const { operations, initial } = drawn;
  const dataType = contestant.dataType(initial);
  const legal = hasLegalOrder(dataType, operations);
  const judgement = contestant.judge(dataType, drawn);
  if (judgement.kind === 'undecided') {
    return { legal, decided: undefined, flaw: undefined, sentence: undefined };
  }
  must(legal === (judgement.kind === 'legal'), () => `it is ${judgement.kind}, by brute force legal: ${legal}`);
  if (judgement.kind === 'legal') {
    const order = judgement.witness().map((number) => operations[number] as Operation);
    mustBeLegalOrder(dataType, operations, order);
    return { legal, decided: true, flaw: undefined, sentence: undefined };
  }
  finish(judgement.search());
  const counterexample = judgement.explain();
  mustBeFirst(dataType, operations, counterexample.impossible);
  mustBeProof(dataType, operations, counterexample);
  return { legal, decided: false, flaw: judgement.anomaly, sentence: counterexample.sentence };
}

function mustBeProof(dataType: DataType<unknown>, history: readonly Operation[], counterexample: Counterexample): void {
  const { operations, cut, verified, impossible, rejected, order } = counterexample;
  must(verified, () => `it is not verified: ${counterexample.sentence}`);
  must(cut !== undefined || !hasLegalOrder(dataType, operations), () => 'it is no proof');
  must(
    operations.every((one) => history.includes(one)),
    () => 'it is about something else',
  );
  must(rejected.operation === impossible, () => 'two operations are called impossible');
  const accused = operations.find(({ id }) => id === impossible);
  must(accused?.type === 'ok', () => 'the impossible operation need not have happened');
  must(!order.some(({ operation }) => operation === impossible), () => 'the impossible operation is in the order');
  must(
    /^[A-Z].*\.$/.test(counterexample.sentence) && !counterexample.sentence.includes('undefined'),
    () => `bad sentence: ${counterexample.sentence}`,
  );
}
