import type { HistoryEvent } from 'knossos-ts';
import { consistencyModels } from 'knossos-ts';
import { expect, test } from 'vitest';
import type { Workload } from '../../../generators/workload.ts';
import type { AnyConsistencyModel } from '../../../protocol/guarantees.ts';
import { checkModels, findBoundaryModels } from './consistency.ts';
import { scribble } from '../../testing/fake-test.ts';

const limits = { milliseconds: 10_000, bytes: 2 ** 26, workers: 0 };
const operations = ['read', 'write'];
const workload: Workload = {
  ...scribble,
  decides: consistencyModels.map((model) => ({ model, dataModel: 'cas-register', operations })),
};

/** Builds a sequential history on key x. `0 w 1` means that process 0 writes 1. */
const history = (...lines: readonly string[]): HistoryEvent[] =>
  lines
    .flatMap((line) => {
      const [process, f, value] = line.split(' ');
      const call = { process: Number(process), f: f === 'w' ? 'write' : 'read', key: 'x' };
      const wrote = f === 'w' ? Number(value) : null;
      return [
        { ...call, type: 'invoke' as const, value: wrote },
        { ...call, type: 'ok' as const, value: Number(value) },
      ];
    })
    .map((event, index) => ({ index, time: index, ...event }));

const verdicts = async (
  models: readonly AnyConsistencyModel[],
  events: readonly HistoryEvent[],
  of: Workload = workload,
) =>
  Object.fromEntries(
    [...(await checkModels(models, of, events, limits))].map(([model, { valid, impliedBy }]) => [
      model,
      [valid, impliedBy],
    ]),
  );

test('linearizability implies every weaker model without further checks', async () => {
  expect(await verdicts(['linearizable', 'sequential', 'pram'], history('0 w 1', '1 r 1'))).toEqual({
    linearizable: [true, undefined],
    sequential: [true, 'linearizable'],
    pram: [true, 'linearizable'],
  });
});

test('a stale read by another process violates linearizability but not sequential consistency', async () => {
  const stale = history('0 w 1', '0 w 2', '1 r 1');
  expect(await verdicts(['linearizable', 'sequential'], stale)).toEqual({
    linearizable: [false, undefined],
    sequential: [true, undefined],
  });
  expect(await verdicts(['sequential'], stale)).toEqual({ sequential: [true, undefined] });
});

test('a process that misses its own write violates the claim, and the result names the weakest violated model', async () => {
  const found = await checkModels(
    ['sequential', 'read-your-writes'],
    workload,
    history('0 w 1', '0 w 2', '0 r 1'),
    limits,
  );

  expect(found.get('sequential')).toMatchObject({ valid: false, impliedBy: 'read-your-writes' });
  expect(found.get('sequential')?.refutation?.sentence).toContain('after its own newer write of 2');
});

test('a model that the workload cannot check is unknown, with a reason', async () => {
  const found = await checkModels(['causal'], scribble, history('0 w 1', '0 w 2', '1 r 1'), limits);

  expect(found.get('causal')).toMatchObject({
    valid: 'unknown',
    summary: 'the scribble workload cannot check this model',
  });
});

test.each([
  ['1 r 2', true],
  ['0 r 2', false],
])('sequential consistency of a counter that ends with %s is %s', async (read, valid) => {
  const counter: Workload = { ...scribble, decides: [{ model: 'linearizable', dataModel: 'counter', operations }] };
  const events = history('0 w 1', '0 w 1', '0 w 1', read).map((event) =>
    event.f === 'write' ? { ...event, f: 'increment', value: null } : event,
  );
  expect(await verdicts(['sequential'], events, counter)).toEqual({ sequential: [valid, undefined] });
});

test('finds the strongest models that hold and the weakest models that are violated', () => {
  const report = (model: AnyConsistencyModel, valid: boolean) => ({ model, valid });
  expect(
    findBoundaryModels([
      report('linearizable', false),
      report('sequential', false),
      report('causal', true),
      report('monotonic-reads', true),
      report('read-your-writes', true),
    ]),
  ).toEqual({ holds: ['causal', 'monotonic-reads'], breaks: ['sequential'] });
});

test('a refutation includes the offending operation', async () => {
  const found = await checkModels(['sequential'], workload, history('0 w 1', '0 w 2', '0 r 1'), limits);

  expect(found.get('sequential')?.refutation?.impossible).toBe(4);
});

test('every undecided key comes with its reason', async () => {
  // Repeated values need the general search, which gets no time.
  const one = history('0 w 1', '0 w 2', '0 w 1', '1 r 2', '0 w 2', '1 r 1');
  const events = ['x', 'y']
    .flatMap((key) => one.map((event) => ({ ...event, key })))
    .map((event, index) => ({ ...event, index, time: index }));
  const found = await checkModels(['linearizable'], workload, events, { ...limits, milliseconds: 1e-6 });
  expect(found.get('linearizable')).toMatchInlineSnapshot(`
    {
      "counterexamples": [],
      "keys": {
        "proven": 0,
        "undecided": 2,
        "violated": 0,
      },
      "summary": "undecided: stopped while reading the history, after 24 events (key x and 1 more, out of time: not started)",
      "undecidedKeys": [
        {
          "detail": "out of time: not started",
          "key": "x",
          "reason": "time",
        },
        {
          "detail": "out of time: not started",
          "key": "y",
          "reason": "time",
        },
      ],
      "valid": "unknown",
    }
  `);
});

test('a key on which nothing succeeded does not count as linearizable', async () => {
  const [invoke, ok] = history('0 w 1') as [HistoryEvent, HistoryEvent];
  const failed = [
    { ...invoke, index: 2, time: 2, key: 'y' },
    { ...ok, index: 3, time: 3, key: 'y', type: 'info' as const },
  ];
  const results = await checkModels(['linearizable'], workload, [invoke, ok, ...failed], limits);
  expect(results.get('linearizable')).toMatchObject({
    summary: '1 of 2 keys is linearizable; nothing succeeded on the other',
    keys: { proven: 1, untested: 1 },
  });
});
