import type { Value } from 'knossos-ts';
import { describe, expect, test } from 'vitest';
import { type Step, operationsOf } from '../testing/operations.ts';
import { broadcast } from './sets.ts';

const finalFrom = 10_000;

const add = (input: number, from: number, more: Partial<Step> = {}): Step => ({ f: 'broadcast', input, from, ...more });
const read = (output: Value, from: number, more: Partial<Step> = {}): Step => ({ f: 'read', output, from, ...more });
/** Concurrent final reads, one per node. */
const finalReads = (...outputs: readonly Value[]): Step[] =>
  outputs.map((output, node) => read(output, finalFrom + 1 + node, { node, to: finalFrom + 100 }));

const check = (...steps: readonly Step[]) => broadcast.property?.check(operationsOf(steps), finalFrom);

describe('the verdict', () => {
  test('stale reads, repeated elements and any order are allowed', () => {
    expect(check(add(0, 0), add(1, 10), read([], 20), ...finalReads([1, 0], [0, 1, 1]))?.valid).toBe(true);
  });

  test('a node that lacks a message fails the run even if the last read has it', () => {
    expect(check(add(0, 99), ...finalReads([], [0]))).toMatchObject({
      valid: false,
      summary: '1 of 1 message is missing from at least one final read',
      violation: {
        name: 'missing message',
        sentence:
          'Message 0 is missing from the final read on n0 at 10.10 s, although its broadcast on n0 at 0.10 s was acknowledged.',
      },
    });
  });

  test('an indeterminate message may be missing, unless a read has returned it', () => {
    const steps = [add(0, 0), add(1, 10, { type: 'info' }), ...finalReads([0], [0])];

    expect(check(...steps)?.valid).toBe(true);
    expect(check(...steps, read([1], 20))).toMatchObject({ valid: false, violation: { name: 'lost message' } });
  });

  test.for([
    ['was never sent', [read(['0'], 20)], 'invented message'],
    ['was sent later', [read([1], 20), add(1, 30)], 'invented message'],
    ['was refused', [add(1, 10, { type: 'fail' }), read([1], 20)], 'aborted read'],
  ] as const)('a read must not return a message that %s', ([, steps, name]) => {
    expect(check(add(0, 0), ...steps, ...finalReads([0, 1]))).toMatchObject({ valid: false, violation: { name } });
  });

  test('nothing is decided without a final read or without an acknowledged message', () => {
    expect(check(add(0, 0), read([], 20))).toEqual({ valid: 'unknown', summary: 'there is no successful final read' });
    expect(check(add(0, 0, { type: 'info' }), ...finalReads([]))?.valid).toBe('unknown');
  });
});

describe('repeated final reads', () => {
  /** Passes that are 4 s apart. n0 has everything, and n1 returns `outputs`. Null is a failed read. */
  const passes = (...outputs: readonly Value[]): Step[] => [
    add(0, 0),
    add(1, 10),
    ...outputs.flatMap((output, pass) => [
      read([0, 1], finalFrom + 10 + 4000 * pass, { node: 0 }),
      read(output, finalFrom + 20 + 4000 * pass, { node: 1, type: output === null ? 'fail' : 'ok' }),
    ]),
  ];
  const remarks = (steps: readonly Step[]) => broadcast.remarks?.(operationsOf(steps), {}, finalFrom);

  test('a node that converges late passes with a remark', () => {
    expect(check(...passes([], [0, 1]))?.valid).toBe(true);
    expect(remarks(passes([], [0, 1]))).toEqual([
      'The nodes had not converged after 10 s, but had 4.01 s later. Maelstrom does not repeat its final reads, so it may fail this program.',
    ]);
    expect(remarks(passes(null, [0, 1]))).toEqual([]);
    expect(remarks(passes([], [0]))).toEqual([]);
  });

  test.for([
    ['never changes', [[0], [0], [0], [0], [0]], false],
    ['stopped changing more than 10 s ago', [[], [0], [0], [0], [0]], false],
    ['is still gaining messages', [[], [], [], [0], [0]], 'unknown'],
    ['has stopped answering', [[0], [0], [0], [0], null], 'unknown'],
  ] as const)('the verdict on an incomplete node that %s', ([, outputs, valid]) => {
    expect(check(...passes(...outputs))?.valid).toBe(valid);
  });
});

test('a stable latency runs from the first sign of a message to the start of the last read that lacks it', () => {
  const result = check(
    add(0, 0, { to: 10 }),
    // Known at 130, when a read returns it.
    add(1, 100, { to: 900 }),
    add(2, 105, { to: 950 }),
    add(3, 106, { type: 'info' }),
    add(4, 107),
    read([1], 110, { to: 130 }),
    read([0], 400, { to: 2000 }),
    read([0, 1], 500),
    ...finalReads([0, 1, 2]),
  );

  expect(result?.figures).toEqual({
    values: {
      attempted: 5,
      stable: 3,
      stale: 2,
      lost: 1,
      neverRead: 1,
      stableLatencies: [
        { quantile: 0, milliseconds: 0 },
        { quantile: 0.5, milliseconds: 100 },
        { quantile: 0.95, milliseconds: 270 },
        { quantile: 0.99, milliseconds: 270 },
        { quantile: 1, milliseconds: 270 },
      ],
    },
    lines: [
      '5 messages: 3 stable (2 of them stale), 1 lost (not in the last read), 1 never read',
      'stable latency: min 0 ms, median 100 ms, p95 270 ms, p99 270 ms, max 270 ms',
    ],
  });
});

test('null is an empty list, but a missing field is not', () => {
  const { api } = broadcast;
  const reply = { type: 'read_ok', messages: null };

  expect(api.checkReply({ type: 'read' }, reply)).toBeNull();
  expect(api.result({ f: 'read', key: '', value: null }, reply)).toEqual([]);
  expect(api.checkReply({ type: 'read' }, { type: 'read_ok', value: [] })).toBe('the field "messages" is missing');
});
