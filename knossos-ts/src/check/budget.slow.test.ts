/** Budgets and aborts are never overrun by more than a second, and the event loop stays responsive. */
import { expect, test } from 'vitest';
import { searchFor } from '../search/search.ts';
import type { HistoryEvent } from '../history/operation.ts';
import { pairOperations } from '../intake/pair-operations.ts';
import { casRegister } from '../data-types/register.ts';
import { allPairs } from '../testing/all-pairs.ts';
import { Script } from '../testing/script.ts';
import type { Verdict } from '../verdict.ts';
import { checkModels, checkModelsSync } from '../consistency/check-models.ts';
import type { ModelsAnalysis, ModelVerdict } from '../consistency/verdict.ts';
import { checkDataType } from './check-data-type.ts';
import { check, checkSync } from './check.ts';
import { KeyTask } from './key-task.ts';

const model = 'cas-register';
const overrun = 1_000;
const short = { milliseconds: 30 };

const reasonIn = (verdict: Verdict | ModelVerdict): string | undefined =>
  verdict.valid === 'unknown' ? verdict.reason : undefined;

const reasonOf = ({ verdicts }: ModelsAnalysis): string =>
  [...new Set([...verdicts.values()].map(reasonIn))].join(' and ');

/**
 * Builds overlapping writes that cycle through the values, and reads of 3, 5 and 3. The reads are illegal if every
 * write has a unique value.
 */
function overlapping(writes: number, values = writes): HistoryEvent[] {
  const script = new Script();
  for (let process = 0; process < writes; process++) script.invoke(process, 'write', process % values);
  for (const value of [3, 5, 3]) script.does(writes, 'read', null, value % values);
  for (let process = 0; process < writes; process++) script.ok(process, 'write');
  return script.events;
}

function sequentialWrites(writes: number): Script {
  const script = new Script();
  for (let value = 0; value < writes; value++) script.does(value % 5, 'write', value, null);
  return script;
}

/** Builds a chain of indeterminate cas operations, each of which expects the value that the previous one writes. */
function chainOfUnknown(length: number): HistoryEvent[] {
  const script = new Script().does(0, 'write', 1, null);
  for (let process = 1; process < length; process++) {
    script.invoke(process, 'cas', [process + 1, process + 2]).info(process, 'cas');
  }
  return script.does(length, 'read', null, 1).events;
}

const histories: readonly (readonly [string, readonly HistoryEvent[], number, isLegal: boolean])[] = [
  ['400 overlapping writes', overlapping(400), 500, false],
  ['2,000 overlapping writes', overlapping(2_000), 500, false],
  ['2,000 overlapping writes of two values', overlapping(2_000, 2), 500, true],
  ['300,000 writes in a row', sequentialWrites(300_000).events, 100, true],
  ['300,000 writes in a row that are read in time', sequentialWrites(300_000).events, 900, true],
  ['a chain of 20,000 unknown cas', chainOfUnknown(20_000), 500, true],
];

test.each(histories)('the check of %s ends soon after its deadline', async (...history) => {
  const [, events, milliseconds, isLegal] = history;
  const budget = { milliseconds };
  const sync = checkSync(events, { model, budget });

  let longest = 0;
  let seen = performance.now();
  const pulse = setInterval(() => {
    longest = Math.max(longest, performance.now() - seen);
    seen = performance.now();
  }, 1);
  const async = await check(events, { model, budget });
  clearInterval(pulse);

  expect(sync.milliseconds).toBeLessThan(milliseconds + overrun);
  expect(async.milliseconds).toBeLessThan(milliseconds + overrun);
  expect(longest).toBeLessThan(overrun);
  for (const { verdict } of [sync, async]) expect([isLegal, 'unknown']).toContain(verdict.valid);
});

test('an abort stops the search of 1,600 overlapping cas', async () => {
  const events = allPairs('17', 40);
  const controller = new AbortController();
  let aborted = Infinity;
  setTimeout(() => {
    aborted = performance.now();
    controller.abort();
  }, 50);

  const { verdict } = await check(events, { model, signal: controller.signal });

  expect(verdict).toMatchObject({ valid: 'unknown', reason: 'aborted' });
  expect(performance.now() - aborted).toBeLessThan(overrun);
});

test('a partially read history is undecided, even if the part read has a violation', () => {
  const { events } = new Script().does(1, 'read', null, 'from nowhere');
  const more = sequentialWrites(10_000).events.map((event) => ({ ...event, index: event.index + events.length }));

  const { verdict, summary, keys } = checkSync([...events, ...more], { model, budget: { milliseconds: 0 } });

  expect(summary).toMatchInlineSnapshot(`"undecided: stopped while reading the history, after 2,000 events"`);
  expect(verdict).toEqual({ valid: 'unknown', reason: 'time', detail: summary });
  expect(keys.map((one) => [one.key, one.operations, one.verdict.valid])).toEqual([['17', 1_000, 'unknown']]);
});

/** A history that is too long to read in time; `read` counts the events that were read. */
function* endlessHistory(read: { events: number }): Generator<HistoryEvent> {
  const fields = { process: 0, f: 'write', key: 'x' };
  for (let index = 0; index < 2_000_000; index++) {
    read.events++;
    yield { ...fields, index, time: index, type: index % 2 === 0 ? 'invoke' : 'ok', value: index >> 1 };
  }
}

test.each<[string, (history: Iterable<HistoryEvent>) => string | undefined]>([
  [
    'consistency models',
    (history) => reasonOf(checkModelsSync(history, { models: ['causal', 'linearizable'], budget: short })),
  ],
  ['a custom data type', (history) => reasonIn(checkDataType(history, casRegister(null), { budget: short }).verdict)],
  ['linearizability', (history) => reasonIn(checkSync(history, { model, budget: short }).verdict)],
])('a check of %s stops reading an endless history at its deadline', (_, reason) => {
  const read = { events: 0 };
  expect([reason(endlessHistory(read)), read.events < 2_000_000]).toEqual(['time', true]);
});

test('a violation through 1,600 indeterminate cas operations is reported by the deadline', () => {
  const script = new Script().does(0, 'write', 1, null);
  for (let process = 1; process < 1_600; process++) {
    script.invoke(process, 'cas', [process, process + 1]).info(process, 'cas');
  }
  const { events } = script.does(1_600, 'read', null, 1_600).does(1_600, 'read', null, 1);

  const { verdicts, milliseconds } = checkModelsSync(events, { models: ['causal'], budget: { milliseconds: 500 } });

  expect(verdicts.get('causal')).toMatchObject({ valid: false, counterexample: { verified: true } });
  expect(milliseconds).toBeLessThan(500 + overrun);
});

test('an abort stops the check between two models', async () => {
  const events = sequentialWrites(10).events;
  const controller = new AbortController();
  setImmediate(() => controller.abort());

  const { verdicts } = await checkModels(events, { models: ['causal', 'pram'], signal: controller.signal });

  expect([...verdicts.values()].map(reasonIn)).toEqual(['aborted', 'aborted']);
});

test('a stale read after 50,000 writes is explained with the operations near it', () => {
  const { events } = sequentialWrites(50_000).does(9, 'read', null, 5);

  const { verdict } = checkSync(events, { model });

  expect(verdict).toMatchObject({ valid: false, counterexample: { verified: true, operations: { length: 3 } } });
});

test.each([
  // A register gets a short proof immediately. For any other data type, the history is shrunk step by step.
  ['a register', casRegister(null), 2_000, 0],
  ['another object', { ...casRegister(null), isRegister: false }, 20, 10_000],
] as const)(
  'an interrupted explanation for %s still yields a violation whose operations have no legal order',
  (_, dataType, writes, reads) => {
    const script = sequentialWrites(writes);
    for (let read = 0; read < reads; read++) script.does(8, 'read', null, writes - 1);
    const operations = pairOperations(script.does(9, 'read', null, 5).events);
    const sizes: number[] = [];
    for (let steps = 1, isDone = false; !isDone; steps++) {
      const task = new KeyTask(dataType, '17', operations);
      let verdict: Verdict | undefined;
      for (let step = 0; step < steps && !isDone; step++) {
        verdict = task.advance(-Infinity, () => 0);
        isDone = verdict !== undefined;
      }
      verdict ??= task.giveUp('time');
      if (verdict.valid === 'unknown' && sizes.length === 0) continue;
      if (verdict.valid !== false) throw new Error(`After ${steps} steps the verdict is ${verdict.valid}`);
      const { counterexample } = verdict;
      expect(searchFor(casRegister(null), counterexample.operations).advance(Infinity)?.legal).toBe(false);
      expect(counterexample.operations.map(({ id }) => id)).toContain(counterexample.impossible);
      sizes.push(counterexample.operations.length);
    }
    expect(sizes[0]).toBe(writes + reads + 1);
    expect(sizes).toEqual(sizes.toSorted((one, other) => other - one));
    expect(new Set(sizes).size).toBeGreaterThan(reads === 0 ? 1 : 2);
  },
);
