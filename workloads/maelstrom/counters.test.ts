import { expect, test } from 'vitest';
import { seconds } from '../../src/core/time.ts';
import { invoked, ok, play } from '../../src/generators/testing/play.ts';
import type { Call } from '../../src/protocol/client.ts';
import { type Step, operationsOf } from '../testing/operations.ts';
import { gCounter, pnCounter } from './counters.ts';

const finalFrom = 10_000;

function check(adds: readonly (readonly [number, NonNullable<Step['type']>])[], finalReads: readonly number[]) {
  const steps = [
    ...adds.map(([input, type], index) => ({ f: 'add', from: 10 * index, input, type })),
    { f: 'read', from: finalFrom - 10, output: 0 },
    ...finalReads.map((output, node) => ({ f: 'read', from: finalFrom + 1 + node, node, output })),
  ];
  return pnCounter.property?.check(operationsOf(steps), finalFrom);
}

const adds = [
  [4, 'ok'],
  [-1, 'ok'],
  [2, 'fail'],
  [-5, 'info'],
  [1, 'info'],
] as const;

test('a final read may include any subset of the indeterminate adds', () => {
  expect(check(adds, [-2, -1, 3, 4])).toMatchObject({
    valid: true,
    figures: { lines: ['final reads: -2, -1, 3, 4; allowed: -2 to -1 or 3 to 4'] },
  });
});

test('a final read between the possible sums is a violation', () => {
  expect(check(adds, [3, 0, 3])).toMatchObject({
    valid: false,
    summary: '1 of 3 final reads returned an impossible sum',
    violation: {
      sentence:
        'The final read on n1 at 10.00 s returned 0, but the acknowledged adds total 3, and the indeterminate adds allow only -2 to -1 or 3 to 4.',
    },
  });
});

test('nothing is decided without a final read, without an acknowledged add, or with too many possible sums', () => {
  const huge = Array.from({ length: 30 }, (_, power) => [3 ** (power + 1), 'info'] as const);

  expect(check(adds, [])?.valid).toBe('unknown');
  expect(check([[0, 'ok']], [0])?.valid).toBe('unknown');
  expect(check([[1, 'ok'], ...huge], [1])?.valid).toBe('unknown');
});

test.for([
  ['approaches the sum', [1, 1, 1, 2, 3], 'unknown'],
  ['oscillates', [1, 2, 1, 2, 1], false],
  ['is too high', [9, 9, 8, 7, 6], false],
  ['reaches the sum', [1, 4], true],
] as const)('the verdict on a counter that %s in repeated final reads', ([, outputs, valid]) => {
  const reads = outputs.map((output, pass) => ({ f: 'read', from: finalFrom + 1 + 4000 * pass, output }));

  expect(gCounter.property?.check(operationsOf([{ f: 'add', from: 0, input: 4 }, ...reads]), finalFrom).valid).toBe(
    valid,
  );
});

test.for([
  [gCounter, 1 / 3, [0, 1, 2, 3, 4]],
  [pnCounter, 1 / 2, [-5, -4, -3, -2, -1, 0, 1, 2, 3, 4]],
] as const)(
  "the calls have Maelstrom's mix, and each node is read 10 s after the last one",
  ([workload, fraction, deltas]) => {
    const plan = { values: {}, rate: 100, timeLimit: seconds(1), nodeCount: 3, concurrency: 6 };

    let sum = 0;
    const answer = ({ value }: Call) => ok((sum += Number(value)));

    const events = play({
      ...plan,
      main: workload.generator(plan),
      final: workload.final(plan),
      answer,
      maxCalls: 2000,
    });

    const values = invoked(events).flatMap(({ call }) => (call.f === 'add' ? [call.value] : []));
    const end = events.findLast(({ phase }) => phase === 'main')?.at ?? 0;
    const final = invoked(events).filter(({ phase }) => phase === 'final');
    expect(values.length / 2000).toBeCloseTo(fraction, 1);
    expect(new Set(values)).toEqual(new Set(deltas));
    expect(final.map(({ process, at }) => [process % 3, at - end])).toEqual(
      [0, 1, 2].map((node) => [node, seconds(10)]),
    );
  },
);

test('final reads of a wrong sum are repeated for 15 s more', () => {
  const plan = { values: {}, rate: 100, timeLimit: seconds(1), nodeCount: 1, concurrency: 1 };

  const events = play({
    main: gCounter.generator(plan),
    final: gCounter.final(plan),
    answer: () => ok(0),
    maxCalls: 50,
  });

  expect((events.at(-1)?.at ?? 0) / 1e9).toBeCloseTo(25, 0);
});
