/**
 * Tests the invariants on small histories of a simulated store with stale reads. An uncorrupted history must never be
 * reported as a violation. After random corruption, the verdict must match an oracle that applies the definition
 * directly and shares no code with the checkers.
 */
import type { HistoryEvent, Value } from '../../history/operation.ts';
import { ModelDetector } from '../../file/model-choice.ts';
import { must } from '../../testing/legal-order.ts';
import { below, pick, type Random } from '../../testing/seeded.ts';
import type { InvariantName } from '../catalogue.ts';
import { InvariantCheck } from '../invariant-check.ts';
import { tryTotalQueue } from './queue-trial.ts';

/** The invariants of objects that are updated and read as a whole. */
type ReadInvariant = Exclude<InvariantName, 'total-queue'>;

/** A simulated operation. States and results are lists of numbers: account balances, set members, or a single count. */
interface Call {
  readonly process: number;
  readonly isRead: boolean;
  readonly input: number;
  readonly start: number;
  end: number;
  isFinal: boolean;
  type: 'ok' | 'fail' | 'info';
  result: readonly number[];
}

interface Workload {
  readonly update: string;
  readonly initial: readonly number[];
  readonly apply: (state: readonly number[], input: number) => readonly number[];
  readonly input: (input: number) => Value;
  readonly shown: (result: readonly number[], random: Random) => Value;
  readonly isViolated: (reads: readonly Call[], updates: readonly Call[]) => boolean;
}

const total = (numbers: readonly number[]): number => numbers.reduce((sum, one) => sum + one, 0);
const isBefore = (one: Call, other: Call): boolean => one.type === 'ok' && one.end < other.start;
const mayReach = (update: Call, read: Call): boolean => update.type !== 'fail' && !isBefore(read, update);

/** Returns the reads that are flagged as final and started after every update that may have taken effect. */
const finalOf = (reads: readonly Call[], updates: readonly Call[]): readonly Call[] =>
  reads.filter((read) => read.isFinal && updates.every(({ type, start }) => type === 'fail' || start < read.start));

/** Returns all possible sums of the inputs, using every call in `certain` and any subset of `optional`. */
const sums = (certain: readonly Call[], optional: readonly Call[]): readonly number[] =>
  optional.reduce(
    (found, { input }) => found.flatMap((sum) => [sum, sum + input]),
    [total(certain.map(({ input }) => input))],
  );

const isOutside = ({ result }: Call, possible: readonly number[]): boolean =>
  possible.every((sum) => sum < total(result)) || possible.every((sum) => sum > total(result));

const workloads: { readonly [name in ReadInvariant]: Workload } = {
  bank: {
    update: 'transfer',
    initial: [2, 2, 0],
    apply: (balances, input) => {
      const from = (input + 3) % 3;
      const to = (input + 4) % 3;
      return balances[from] === 0 ? balances : balances.map((one, at) => one + Number(at === to) - Number(at === from));
    },
    input: (input) => ({ from: (input + 3) % 3, to: (input + 4) % 3, amount: 1 }),
    shown: (balances, random) =>
      pick<Value>(random, [balances, Object.fromEntries(balances.entries()), [...balances.entries()]]),
    isViolated: (reads) =>
      reads.some(
        ({ result }) => result.some((one) => one < 0) || reads.some((other) => total(other.result) !== total(result)),
      ),
  },
  'eventual-set': {
    update: 'add',
    initial: [],
    apply: (members, input) => [...new Set([...members, input])],
    input: (input) => input,
    shown: (members) => members,
    isViolated: (reads, adds) =>
      reads.some((read) => read.result.some((one) => !adds.some((add) => add.input === one && mayReach(add, read)))) ||
      finalOf(reads, adds).some((final) =>
        [...adds, ...reads]
          .filter((call) => isBefore(call, final))
          .flatMap(({ isRead, result, input }) => (isRead ? result : [input]))
          .some((known) => !final.result.includes(known)),
      ),
  },
  'eventual-counter': {
    update: 'add',
    initial: [0],
    apply: (state, input) => [total(state) + input],
    input: (input) => input,
    shown: total,
    isViolated: (reads, adds) =>
      reads.some((read) =>
        isOutside(
          read,
          sums(
            [],
            adds.filter((add) => mayReach(add, read)),
          ),
        ),
      ) ||
      finalOf(reads, adds).some((final) => {
        const certain = adds.filter((add) => isBefore(add, final));
        const optional = adds.filter((add) => !certain.includes(add) && mayReach(add, final));
        return !sums(certain, optional).includes(total(final.result));
      }),
  },
};

/** Returns calls in start order. Final reads return the current state, and the others return any earlier state. */
function simulate({ initial, apply }: Workload, random: Random): Call[] {
  const states = [initial];
  const calls = Array.from({ length: 2 + below(random, 8) }, (_, process): Call => {
    const start = process * 2;
    const type = pick(random, ['ok', 'ok', 'ok', 'ok', 'fail', 'info'] as const);
    // Calls start at even times, so an even `end` ties with the start of a later call.
    const end = start + 1 + below(random, 4);
    return {
      process,
      isRead: random() < 0.5,
      input: below(random, 6) - 2,
      start,
      end,
      type,
      isFinal: false,
      result: [],
    };
  });
  const firstFinal = calls.length - below(random, 4);
  for (const call of calls) {
    const state = states.at(-1) ?? initial;
    call.isFinal = call.isRead && call.process >= firstFinal;
    if (call.isRead) call.result = call.isFinal ? state : pick(random, states);
    else if (call.type === 'ok' || (call.type === 'info' && random() < 0.5)) states.push(apply(state, call.input));
  }
  return calls;
}

function corrupt(calls: readonly Call[], random: Random): void {
  const call = pick(random, calls);
  const at = below(random, call.result.length);
  const way = below(random, 4);
  if (!call.isRead) call.type = pick(random, ['ok', 'fail'] as const);
  else if (way === 0) call.result = call.result.toSpliced(at, 1);
  else if (way === 1) call.result = [...call.result, -1, 1];
  else call.result = call.result.toSpliced(at, 1, below(random, 6) - 2);
}

function eventsOf(workload: Workload, calls: readonly Call[], random: Random): HistoryEvent[] {
  const events = calls.flatMap(({ process, isRead, input, start, end, type, isFinal, result }) => {
    const fields = {
      process,
      f: isRead ? 'read' : workload.update,
      key: null,
      ...(isFinal ? { final: true as const } : {}),
    };
    const invocation = {
      ...fields,
      time: start,
      type: 'invoke' as const,
      value: isRead ? null : workload.input(input),
    };
    const value = isRead && type === 'ok' ? workload.shown(result, random) : null;
    return type === 'info' && random() < 0.5 ? [invocation] : [invocation, { ...fields, time: end, type, value }];
  });
  return events
    .toSorted((one, other) => one.time - other.time)
    .map((event, index) => ({ ...event, index, time: 1e6 * event.time }));
}

/** Returns the verdict as a label. @throws Error when the check and the oracle disagree. */
function tryInvariant(name: ReadInvariant, random: Random): string {
  const workload = workloads[name];
  const calls = simulate(workload, random);
  const isCorrect = random() < 0.3;
  if (!isCorrect) corrupt(calls, random);
  const events = eventsOf(workload, calls, random);
  const check = new InvariantCheck(name, {});
  const detector = new ModelDetector();
  for (const event of events) {
    check.add(event);
    detector.add(event);
  }
  const { valid } = check.judge().verdict;
  const isViolated = workload.isViolated(
    calls.filter(({ isRead, type }) => isRead && type === 'ok'),
    calls.filter(({ isRead }) => !isRead),
  );
  const history = (): string => JSON.stringify(events);
  must(!isCorrect || valid !== false, () => `a correct store is blamed: ${history()}`);
  must(isViolated === (valid === false), () => `the check returns ${valid}, the oracle ${!isViolated}: ${history()}`);
  const { model } = detector.detection;
  must(valid !== true || model === name, () => `${model} is detected: ${history()}`);
  return valid === 'unknown' ? valid : valid ? 'valid' : 'violated';
}

export const invariantContests: { readonly [name in InvariantName]: (random: Random) => string } = {
  bank: (random) => tryInvariant('bank', random),
  'eventual-set': (random) => tryInvariant('eventual-set', random),
  'eventual-counter': (random) => tryInvariant('eventual-counter', random),
  'total-queue': tryTotalQueue,
};
