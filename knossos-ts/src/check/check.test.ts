import { expect, test } from 'vitest';
import type { DataTypeName } from '../data-types/catalogue.ts';
import { HistoryError } from '../history/history-error.ts';
import type { HistoryEvent, Operation } from '../history/operation.ts';
import type { TieRule } from '../intake/time-ties.ts';
import { allPairs } from '../testing/all-pairs.ts';
import { busyHistory } from '../testing/busy-history.ts';
import { toEvents } from '../testing/to-events.ts';
import { Script } from '../testing/script.ts';
import { check, checkSync, StreamCheck } from './check.ts';

const model = 'cas-register';

/** Keys 0 to `count` - 1, one key after the other in time, each with its own clients. */
function manyKeys(count: number, operations: number): Operation[] {
  return Array.from({ length: count }, (_, key) => {
    const history = busyHistory({ operations, clients: 10, info: 0.05, key, seed: key });
    const processes = key * 10_000;
    const start = key * operations;
    return history.map((operation) => ({
      ...operation,
      process: operation.process + processes,
      called: operation.called + start,
      returned: operation.returned + start,
      invokedAt: operation.invokedAt + start * 1e6,
      completedAt: operation.completedAt + start * 1e6,
    }));
  }).flat();
}

/** Makes the last read of the key return a value that was never written. */
function corrupt(history: readonly Operation[], key: number): Operation[] {
  const last = history.findLast((operation) => operation.key === key && operation.f === 'read');
  return history.map((operation) => (operation === last ? { ...operation, output: 'nothing' } : operation));
}

const hardKey = (key: string): HistoryEvent[] => allPairs(key, 7);

test('an empty history is valid', async () => {
  expect(await check([], { model })).toEqual({
    verdict: { valid: true },
    keys: [],
    summary: 'no operations',
    tied: 0,
    milliseconds: expect.any(Number) as number,
  });
});

test('each key names the engine that decided it', () => {
  const unique = new Script('unique').does(1, 'write', 1, null).does(1, 'read', null, 1).events;
  const twice = new Script('twice').does(2, 'write', 1, null).does(2, 'write', 1, null).does(2, 'read', null, 1).events;
  const events = [...unique, ...twice].map((event, index) => ({ ...event, index }));

  const { keys } = checkSync(events, { model });
  const [list] = checkSync(new Script('list').does(1, 'append', 1, null).events, { model: 'list-append' }).keys;

  expect([...keys, list].map((one) => [one?.key, one?.engine, one?.verdict.valid])).toEqual([
    ['unique', 'chain-zone', true],
    ['twice', 'search', true],
    ['list', 'list-append', true],
  ]);
});

test('every engine returns a witness on request', () => {
  const script = new Script().invoke(1, 'write', 1).invoke(2, 'write', 2).invoke(3, 'write', 9);
  const both = script.does(4, 'read', null, 2).does(4, 'read', null, 1).ok(1, 'write').ok(2, 'write').events;
  const twice = new Script().does(1, 'write', 1, null).does(1, 'write', 1, null).does(2, 'read', null, 1).events;

  expect(checkSync(both, { model, witness: true }).verdict).toEqual({ valid: true, witness: [1, 3, 0, 5] });
  expect(checkSync(twice, { model, witness: true }).verdict).toEqual({ valid: true, witness: [0, 2, 4] });
  expect(checkSync(both, { model }).verdict).toEqual({ valid: true });
});

const at = (events: readonly HistoryEvent[], times: readonly number[]): HistoryEvent[] =>
  events.map((event, index) => ({ ...event, time: times[index] ?? 0 }));

test('events with the same time are concurrent unless ties are ordered', () => {
  const inTurn = new Script().does(1, 'write', 1, null).does(2, 'write', 2, null).does(3, 'read', null, 1).events;
  const judged = (times: readonly number[], ties: TieRule = 'concurrent'): readonly unknown[] => {
    const { verdict, tied } = checkSync(at(inTurn, times), { model, ties });
    return [verdict.valid, tied];
  };

  expect(judged([1, 2, 3, 4, 5, 6])).toEqual([false, 0]);
  // A tie lets the two writes swap places, or lets the read precede the second write.
  expect(judged([1, 3, 3, 4, 5, 6])).toEqual([true, 2]);
  expect(judged([1, 2, 3, 4, 4, 6])).toEqual([true, 2]);
  expect(judged([7, 7, 7, 7, 7, 7])).toEqual([true, 6]);
  expect(judged([7, 7, 7, 7, 7, 7], 'ordered')).toEqual([false, 6]);
  // Ties within one operation, and equal times separated by a backward time step, do not make operations concurrent.
  expect(judged([1, 1, 2, 2, 3, 3])).toEqual([false, 6]);
  expect(judged([3, 2, 3, 2, 3, 2])).toEqual([false, 0]);
});

test('a counterexample never orders two events with the same time', () => {
  const script = new Script().does(1, 'write', 1, null).does(2, 'write', 2, null).does(3, 'read', null, 1);
  const { verdict } = checkSync(at(script.does(4, 'write', 3, null).events, [1, 2, 3, 4, 5, 5, 5, 6]), { model });
  if (verdict.valid !== false) throw new Error('it is stale');
  const { forced, operations } = verdict.counterexample;

  for (const { before, after } of forced.filter(({ rule }) => rule === 'real-time')) {
    const find = (id: number) => operations.find((operation) => operation.id === id);
    expect(find(before)?.completedAt).toBeLessThan(find(after)?.invokedAt ?? 0);
  }
});

test('a transaction joins its keys, even if it shares its time with another event', () => {
  const txn = (process: number, index: number, value: HistoryEvent['value'], type: 'invoke' | 'ok'): HistoryEvent => ({
    index,
    time: 5,
    process,
    type,
    f: 'txn',
    key: null,
    value,
  });
  const read: HistoryEvent = { index: 0, time: 5, process: 2, type: 'invoke', f: 'read', key: 'x', value: null };
  const parts = [
    ['w', 'x', 1],
    ['w', 'y', 1],
  ];
  const history = [
    read,
    txn(1, 1, parts, 'invoke'),
    txn(1, 2, parts, 'ok'),
    { ...read, index: 3, type: 'ok', value: 1 } as const,
  ];
  expect(checkSync(history, { model: 'key-value' }).verdict.valid).toBe(true);
});

test('each key has its own verdict, and the worst one wins', () => {
  const events = toEvents(corrupt(manyKeys(20, 50), 7));

  const analysis = checkSync(events, { model });

  expect(analysis.verdict.valid).toBe(false);
  expect(analysis.summary).toBe('19 of 20 keys passed; violated on key 7');
  expect(analysis.keys.map(({ key, operations, verdict }) => [key, operations, verdict.valid])).toEqual(
    Array.from({ length: 20 }, (_, key) => [key, 50, key !== 7]),
  );
});

test('a key that times out is unknown and reports its progress, while the other keys pass', async () => {
  const hard = hardKey('hard');
  const easy = new Script('easy').does(200, 'write', 1, null).does(200, 'read', null, 1);
  const events = [...hard, ...easy.events.map((event) => ({ ...event, index: event.index + hard.length }))];

  const analysis = await check(events, { model, budget: { milliseconds: 300 } });

  expect(analysis.summary).toBe('1 of 2 keys passed; undecided on key hard');
  expect(analysis.verdict).toEqual({
    valid: 'unknown',
    reason: 'time',
    detail: expect.stringMatching(
      /^1 of 2 keys passed; undecided on key hard \(key hard: stopped after \d+ ms and \d+ MiB, with an order for the first \d+ of 45 returns, at operation \d+ \(cas by process \d+\); allow more time, write unique values or use fewer clients per key\)$/,
    ) as string,
  });
  expect(analysis.milliseconds).toBeLessThan(2_000);
});

test('a key that needs too much memory is unknown', async () => {
  const analysis = await check(hardKey('hard'), { model, budget: { bytes: 200_000 } });

  expect(analysis.verdict).toMatchObject({ valid: 'unknown', reason: 'memory' });
});

test('an abort ends a check at once and keeps the verdicts so far', async () => {
  const controller = new AbortController();
  setTimeout(() => controller.abort(), 50);

  const analysis = await check(hardKey('hard'), { model, signal: controller.signal });

  expect(analysis.verdict).toMatchObject({ valid: 'unknown', reason: 'aborted' });
  expect(analysis.milliseconds).toBeLessThan(5_000);
});

test('an error of the data type makes the verdict unknown, with the reason', () => {
  const events = new Script().does(1, 'increment', 1, null).events;

  expect(checkSync(events, { model }).verdict).toMatchInlineSnapshot(`
    {
      "detail": "undecided on key 17 (key 17: A cas-register supports only read, write, delete and cas, but operation 0 is increment)",
      "reason": "error",
      "valid": "unknown",
    }
  `);
});

test('a malformed history throws an error', async () => {
  await expect(check(new Script().ok(1, 'read', 1).events, { model })).rejects.toThrow(HistoryError);
});

test('the initial value can be set', () => {
  const { events } = new Script().does(1, 'read', null, 0);

  expect(checkSync(events, { model: 'register', initial: 0 }).verdict.valid).toBe(true);
  expect(checkSync(events, { model: 'register' }).verdict.valid).toBe(false);
});

test('worker threads return the same verdicts as the calling thread', async () => {
  const events = toEvents(corrupt(manyKeys(250, 100), 99));

  const threaded = await check(events, { model, workers: 2 });
  const inline = await check(events, { model, workers: 0 });

  expect(threaded.summary).toBe('249 of 250 keys passed; violated on key 99');
  expect({ ...threaded, milliseconds: 0 }).toEqual({ ...inline, milliseconds: 0 });
});

test('worker threads respect the budget and aborts, and keep the verdicts that they reached', async () => {
  const easy = toEvents(manyKeys(250, 100));
  const hard = hardKey('hard').map((event) => ({
    ...event,
    index: event.index + easy.length,
    process: 9e9 + Number(event.process),
  }));
  const events = [...easy, ...hard];
  const abort = new AbortController();

  // On a busy machine, threads need more time for the keys that can be decided.
  let milliseconds = 500;
  let summary = '';
  while (summary !== '250 of 251 keys passed; undecided on key hard') {
    milliseconds *= 2;
    const timed = await check(events, { model, workers: 2, budget: { milliseconds } });
    expect(timed.verdict).toMatchObject({ valid: 'unknown', reason: 'time' });
    summary = timed.summary;
  }
  setTimeout(() => abort.abort(), milliseconds);
  const aborted = await check(events, { model, workers: 2, signal: abort.signal });

  expect(aborted.verdict).toMatchObject({ valid: 'unknown', reason: 'aborted' });
});

/** Returns the verdict, or undefined if more than one operation would have to be materialized. */
async function judgeFromColumns(script: Script, name: DataTypeName): Promise<unknown> {
  const stream = new StreamCheck({ model: name });
  for (const event of script.events) stream.add(event);
  return (await stream.judgeWithin({ model: name, workers: 0 }, 1))?.verdict.valid;
}

test('registers with unique values are judged from columns', async () => {
  const script = new Script(1).does(1, 'write', 1, null).does(1, 'write', 2, null).does(2, 'read', null, 2);

  expect(await judgeFromColumns(script, 'cas-register')).toBe(true);
});

/** Writes 0, 1 and 2 to a key, one after the other. */
function writes(name: 'w' | 'append'): Script {
  const script = new Script(null);
  for (let value = 0; value < 3; value++) script.does(1, 'txn', [[name, 1, value]], [[name, 1, value]]);
  return script;
}

test('transactions are judged from columns', async () => {
  expect(await judgeFromColumns(writes('w'), 'key-value')).toBe(true);
  expect(await judgeFromColumns(writes('w').does(1, 'txn', [['r', 1, null]], [['r', 1, 0]]), 'key-value')).toBe(false);
  expect(await judgeFromColumns(writes('append'), 'list-append')).toBe(true);
});

test('a history is not judged if too many of its operations would be materialized', async () => {
  const repeated = writes('w').does(1, 'txn', [['w', 1, 0]], [['w', 1, 0]]);
  const set = new Script(1).does(1, 'add', 1, null).does(1, 'add', 2, null);

  expect(await judgeFromColumns(repeated, 'key-value')).toBe(undefined);
  expect(await judgeFromColumns(set, 'set')).toBe(undefined);
});
