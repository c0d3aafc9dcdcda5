/** Tests the verifiers of cycles and of single impossible operations. */
import { expect, test } from 'vitest';
import type { Operation, Value } from '../../history/operation.ts';
import { pairOperations } from '../../intake/pair-operations.ts';
import { isList, sameValue } from '../../history/value.ts';
import { Script } from '../../testing/script.ts';
import { pick, seeded, type Random } from '../../testing/seeded.ts';
import { historyOf } from '../testing/history-of.ts';
import type { Edge } from './edges.ts';
import { Sources, writtenBy, verifyCycle, verifyImpossible } from './verify.ts';

// The verifier's cached lookups must agree with a linear search.

const seed = Number(process.env['KNOSSOS_SEED'] ?? Math.floor(Math.random() * 2 ** 31));

const values: readonly Value[] = [null, 0, -0, 1, 1n, '1', 'null', 2n ** 70n, true, [1], ['1'], [1, [2]], { a: 1 }];

function anyOperation(random: Random, id: number): Operation {
  const value = (): Value => pick(random, values);
  const f = pick(random, ['read', 'write', 'cas', 'insert', 'delete', 'append']);
  const type = pick(random, ['ok', 'ok', 'info', 'fail'] as const);
  const [input, result] = {
    read: [null, pick(random, [value(), [value(), value(), value()]])],
    cas: [
      [value(), value()],
      pick(random, [{ swapped: true }, { swapped: false }, { swapped: false, current: value() }]),
    ],
    insert: [value(), pick(random, [{ inserted: true }, { inserted: false }])],
  }[f] ?? [value(), null];
  const output = type === 'ok' ? (result as Value) : null;
  const called = id * 2;
  const returned = type === 'info' ? Infinity : id * 2 + 1;
  const key = pick(random, ['x', 'y', 1, [1]]);
  return {
    id,
    process: id,
    f,
    key,
    input: input as Value,
    type,
    output,
    called,
    returned,
    invokedAt: called,
    completedAt: returned,
  };
}

test(`Sources finds the writers of a value and the index of an element (seed ${seed})`, () => {
  const random = seeded(seed);
  for (let run = 0; run < 100; run++) {
    const history = Array.from({ length: 12 }, (_, id) => anyOperation(random, id));
    const sources = new Sources(history);
    for (const { key } of history) {
      for (const value of values) {
        const made = history.filter((one) => {
          const written = one.type === 'fail' ? undefined : writtenBy(one);
          return written !== undefined && sameValue(one.key, key) && sameValue(written, value);
        });
        expect(sources.writers(key, value)).toEqual(made);
      }
    }
    for (const read of history) {
      for (const append of history) {
        const isShown = append.f === 'append' && read.f === 'read' && read.type === 'ok' && isList(read.output);
        const position = isShown ? (read.output as Value[]).findIndex((one) => sameValue(one, append.input)) : -1;
        expect(sources.indexIn(read, append)).toBe(position);
      }
    }
  }
});

/** Each process reads the value of the previous one, and then writes; the first reads the value of the last. */
function ring(processes: number): { history: Operation[]; cycle: Edge[] } {
  const lines = Array.from({ length: processes }, (_, at) => `r x ${at === 0 ? processes : at}; w x ${at + 1}`);
  const history = pairOperations(historyOf(...lines));
  const edge = (from: number, to: number, rule: Edge['rule']): Edge => {
    return { from: history[from]!.id, to: history[to]!.id, rule, why: 'test edge', because: [] };
  };
  // All reads come first, and then all writes.
  const cycle = lines.flatMap((_, at) => [
    edge(at, processes + at, 'session'),
    edge(processes + at, (at + 1) % processes, 'reads-from'),
  ]);
  return { history, cycle };
}

test('verifies a long cycle in linear time', () => {
  const { history, cycle } = ring(1_000);
  let accesses = 0;
  const watched = history.map(({ key, ...rest }) => ({
    ...rest,
    get key(): Value {
      accesses++;
      return key;
    },
  }));

  expect(verifyCycle('causal', cycle, watched, null)).toBe(true);
  expect(accesses).toBeLessThan(watched.length * 10);
});

test('rejects an unjustified edge anywhere in the cycle', () => {
  const { history, cycle } = ring(20);
  expect(verifyCycle('causal', cycle, history, null)).toBe(true);
  for (const { from, rule } of cycle) {
    const other = rule === 'session' ? { process: -1 } : { input: -1 };
    const others = history.map((one) => (one.id === from ? { ...one, ...other } : one));
    expect(verifyCycle('causal', cycle, others, null)).toBe(false);
  }
});

test('rejects an unjustified edge that another edge depends on', () => {
  const { history, cycle } = ring(20);
  const [first] = cycle as [Edge];
  const withPremise = (premise: Edge): Edge[] => [
    { ...first, because: [{ ...first, because: [premise] }] },
    ...cycle.slice(1),
  ];
  expect(verifyCycle('causal', withPremise(first), history, null)).toBe(true);
  expect(verifyCycle('causal', withPremise({ ...first, rule: 'reads-from' }), history, null)).toBe(false);
});

// The verifier confirms exactly those operations that no model allows.

/** Whether the last operation is impossible under the rule. */
const isImpossible = (rule: 'thin-air' | 'contradiction' | 'duplicate', script: Script, initial: Value = null) => {
  const operations = pairOperations(script.events);
  return verifyImpossible(rule, operations.at(-1)!, operations, initial);
};

const wrote = (value: Value) => new Script('x').does(1, 'write', value, null);

test('confirms a read of a value that was never written', () => {
  expect(isImpossible('thin-air', wrote(1).does(2, 'read', null, 7))).toBe(true);
  expect(isImpossible('thin-air', wrote([1]).does(2, 'read', null, [7]))).toBe(true);
  expect(isImpossible('thin-air', wrote(1).does(2, 'read', null, 1))).toBe(false);
  expect(isImpossible('thin-air', wrote([7]).does(2, 'read', null, [7]))).toBe(false);
  expect(isImpossible('thin-air', wrote(1).does(2, 'read', null, 7), 7)).toBe(false);
  expect(
    isImpossible('thin-air', new Script('x').invoke(1, 'write', 7).info(1, 'write').does(2, 'read', null, 7)),
  ).toBe(false);
  expect(
    isImpossible('thin-air', new Script('x').invoke(1, 'write', 7).fail(1, 'write').does(1, 'read', null, 7)),
  ).toBe(true);
});

test('does not count a cas from a value to itself as a write', () => {
  const swaps = (from: Value) =>
    wrote(1).does(3, 'cas', [from, 7], { swapped: true }).does(2, 'cas', [7, 7], { swapped: true });
  expect(isImpossible('thin-air', swaps(7))).toBe(true);
  expect(isImpossible('thin-air', swaps(1))).toBe(false);
});

test('confirms unwritten and duplicate list elements', () => {
  const reads = (list: Value) => new Script('x').does(1, 'append', 1, null).does(2, 'read', null, list);
  expect(isImpossible('thin-air', reads([1, 2]))).toBe(true);
  expect(isImpossible('thin-air', reads([1]))).toBe(false);
  expect(isImpossible('duplicate', reads([1, 1]))).toBe(true);
  expect(isImpossible('duplicate', reads([1]))).toBe(false);
});

test('verifies a long list in linear time', () => {
  const elements = Array.from({ length: 1_000 }, (_, element) => element);
  const script = new Script('x');
  for (const element of elements) script.does(1, 'append', element, null);
  const read = script.does(2, 'read', null, [...elements, -1]).events;
  let accesses = 0;
  const watched = pairOperations(read).map(({ key, ...rest }) => ({
    ...rest,
    get key(): Value {
      accesses++;
      return key;
    },
  }));
  expect(verifyImpossible('thin-air', watched.at(-1)!, watched, null)).toBe(true);
  expect(accesses).toBeLessThan(watched.length * 10);
});

test('confirms a cas that failed although it saw its expected value', () => {
  const met = (current: Value) => wrote(1).does(2, 'cas', [1, 2], { swapped: false, current });
  expect(isImpossible('contradiction', met(1))).toBe(true);
  expect(isImpossible('contradiction', met(3))).toBe(false);
});
