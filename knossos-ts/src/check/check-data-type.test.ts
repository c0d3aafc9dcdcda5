import { expect, test } from 'vitest';
import type { HistoryEvent } from '../history/operation.ts';
import { Rejection, type DataType } from '../data-types/data-type.ts';
import { Script } from '../testing/script.ts';
import { checkDataType } from './check-data-type.ts';

/** The worked example of docs/models.md: tickets are numbered from 1, and each number is drawn once and in order. */
const tickets: DataType<number> = {
  name: 'tickets',
  init: 0,
  step: (state, { type, output }) =>
    type !== 'ok' || output === state + 1
      ? state + 1
      : new Rejection(() => `the next ticket is ${state + 1}, and ${JSON.stringify(output)} was drawn`),
  key: (state) => state,
  describe: (state) => (state === 0 ? 'no ticket drawn' : `ticket ${state} drawn last`),
};

const drawn = (...numbers: readonly number[]): readonly HistoryEvent[] => {
  const script = new Script(null);
  for (const [process, number] of numbers.entries()) script.does(process, 'draw', null, number);
  return script.events;
};

test('a custom data type is checked, with a witness on request', () => {
  const { verdict, keys } = checkDataType(drawn(1, 2, 3), tickets, { witness: true });

  expect(verdict.valid).toBe(true);
  expect(keys[0]?.verdict).toEqual({ valid: true, witness: [0, 2, 4] });
});

test('a violation of a custom data type is explained with its own messages', () => {
  const { verdict } = checkDataType(drawn(1, 2, 2), tickets);

  if (verdict.valid !== false) throw new Error(`It is ${verdict.valid}`);
  const { sentence, rejected, verified } = verdict.counterexample;
  expect({ sentence, rejected, verified }).toMatchInlineSnapshot(`
    {
      "rejected": {
        "operation": 4,
        "why": "the next ticket is 3, and 2 was drawn",
      },
      "sentence": "No order of these 3 operations explains their results: after 2 of them the value is ticket 2 drawn last, so process 2 cannot have called draw with the result 2.",
      "verified": true,
    }
  `);
});

test('an error of the data type makes its key unknown', () => {
  const broken = {
    ...tickets,
    step: () => {
      throw new Error('the printer is out of paper');
    },
  };

  expect(checkDataType(drawn(1), broken).verdict).toMatchObject({ valid: 'unknown', reason: 'error' });
});

/** Five clients draw tickets in rounds. In the last round, the first client to return gets ticket 1 again. */
function busyRounds(rounds: number): readonly HistoryEvent[] {
  const clients = [0, 1, 2, 3, 4];
  return Array.from({ length: rounds }, (_, round) => [
    ...clients.map((process) => ({ process, type: 'invoke' as const, value: null })),
    ...clients.map((process) => ({
      process,
      type: 'ok' as const,
      value: round === rounds - 1 && process === 0 ? 1 : 5 * round + 5 - process,
    })),
  ])
    .flat()
    .map((event, index) => ({ ...event, index, time: index, f: 'draw', key: null }));
}

test('explaining the violation of a long history does not search it again', () => {
  let keys = 0;
  const counted = { ...tickets, key: (state: number) => (keys++, state) };
  const history = busyRounds(2_000);
  checkDataType(history.slice(0, -10), counted);
  const keysIfValid = keys;

  const { verdict } = checkDataType(history, counted);

  expect(verdict).toMatchObject({ counterexample: { impossible: history.length - 10 } });
  expect(keys - keysIfValid).toBeLessThan(1.5 * keysIfValid);
});

test('a long history with few updates is still shrunk', () => {
  const script = new Script(null);
  for (let read = 0; read < 2_000; read++) script.does(0, 'read', null, 0);
  const readable: DataType<number> = {
    ...tickets,
    step: (state, operation) => (operation.f === 'read' ? state : tickets.step(state, operation)),
    readOnly: ({ f }) => f === 'read',
  };

  const { verdict } = checkDataType(script.does(0, 'draw', null, 2).events, readable);

  expect(verdict.valid === false && verdict.counterexample.operations.length).toBeLessThan(1_000);
});

const register = (step: DataType<unknown>['step'], more: Partial<DataType<unknown>> = {}): DataType<unknown> => ({
  name: 'mine',
  init: 0,
  step,
  key: (state) => JSON.stringify(state) ?? 'undefined',
  describe: String,
  ...more,
});
const reject = (): Rejection => new Rejection(() => 'differs');
const writes = (): Script => new Script('k').does(0, 'write', 1, null).does(0, 'write', 2, null);
const reading = (value: number): readonly HistoryEvent[] => writes().does(1, 'read', null, value).events;
const detailOf = (history: readonly HistoryEvent[], type: DataType<unknown>): unknown => {
  const { verdict } = checkDataType(history, type);
  return verdict.valid === 'unknown' ? verdict.detail : verdict.valid;
};

test.each<[string, (isLegal: boolean, state: unknown) => unknown]>([
  ['a list with false', (isLegal, state) => [isLegal, state]],
  ['false', (isLegal, state) => isLegal && state],
  ['undefined', (isLegal, state) => (isLegal ? state : undefined)],
  ['null', (isLegal, state) => (isLegal ? state : null)],
  ['{ok: false}', (ok, state) => ({ ok, state })],
  ['another state', (isLegal, state) => (isLegal ? state : { inconsistent: true })],
  ['an Error', (isLegal, state) => (isLegal ? state : new Error('differs'))],
  ['a Promise', async (isLegal, state) => (isLegal ? state : reject())],
])('a step that refuses with %s is not believed', (shape, result) => {
  const type = register((state, { f, input, output }) => result(f === 'write' || output === state, input ?? state));

  expect(detailOf(reading(1), type)).toContain(`step returned ${shape} for a `);
});

test.each<[string, DataType<unknown>]>([
  [
    'undefined',
    register((state, { f, input, output }) => (f === 'write' ? input : output === state ? state : reject()), {
      init: undefined,
    }),
  ],
  [
    'a pair with false',
    register(
      (state, { f, input, output }) =>
        f === 'write' ? [false, input] : output === (state as unknown[])[1] ? state : reject(),
      { init: [false, 0] },
    ),
  ],
  [
    'merged by key, because it counts its writes',
    register(
      (state, { f, input, output }) => {
        const [value, count] = state as [unknown, number];
        return f === 'write' ? [input, count + 1] : output === value ? state : reject();
      },
      { init: [0, 0], key: (state) => (state as number[])[0]! },
    ),
  ],
])('a right type whose state is %s keeps its verdicts', (_, type) => {
  expect([writes().events, reading(2), reading(1)].map((history) => detailOf(history, type))).toEqual([
    true,
    true,
    false,
  ]);
  expect(checkDataType(reading(1), type).verdict).toMatchObject({ counterexample: { verified: true } });
});

const inMap = (update: (state: Map<string, unknown>) => Map<string, unknown>, more: Partial<DataType<unknown>> = {}) =>
  register(
    (state, { f, input, output }) => {
      const map = state as Map<string, unknown>;
      return f === 'write' ? update(map).set('k', input) : output === map.get('k') ? map : reject();
    },
    { init: new Map(), ...more },
  );

test('a key that merges different states is not believed', () => {
  expect(
    detailOf(
      reading(2),
      inMap((map) => new Map(map)),
    ),
  ).toMatchInlineSnapshot(
    `"undecided on key k (key k: key returned {} for two states, of which only one allows a read; key must differ for different states, and JSON.stringify omits the contents of a Map or a Set)"`,
  );
});

test('a violation that disappears without the key is not believed, even if the key fails only late', () => {
  const script = new Script('k');
  for (let value = 1; value <= 30; value++) script.does(0, 'write', value, null).does(1, 'read', null, value);
  const type = inMap((map) => new Map(map), { key: (map) => ((map as Map<string, number>).get('k') ?? 0) % 25 });

  expect(detailOf(script.events, type)).toMatchInlineSnapshot(
    `"undecided on key k (key k: the violation disappears if states are compared by their contents, so key must differ for different states, and JSON.stringify omits the contents of a Map or a Set)"`,
  );
});

const plain: DataType<unknown>['step'] = (state, { f, input, output }) =>
  f === 'write' ? input : output === state ? state : reject();

test.each<[string, DataType<unknown>]>([
  ['step modified its state', inMap((map) => map)],
  [
    'step modified its state',
    inMap((map) => map, { key: (map) => JSON.stringify([...(map as Map<string, unknown>)]) }),
  ],
  ['init is a function', register(plain, { init: () => 0 })],
  [
    'step has more than two parameters',
    register(((state: unknown, _input: unknown, output: unknown) => (output === state ? state : reject())) as never),
  ],
  [
    'step rejected an indeterminate write',
    register((state, one) => (one.type === 'ok' ? plain(state, one) : reject())),
  ],
])('a correct history is not blamed if %s', (mistake, type) => {
  const history = writes().does(1, 'read', null, 2).does(2, 'write', 3, null).does(1, 'read', null, 3).events;
  const timedOut = history.map((event) =>
    event.process === 2 && event.type === 'ok' ? { ...event, type: 'info' as const } : event,
  );

  expect(detailOf(timedOut, type)).toContain(mistake);
});

const withdraw: DataType<unknown>['step'] = (state, { f, input, output }) => {
  const balance = state as number;
  const amount = input as number;
  if (f === 'balance') return output === balance ? state : reject();
  return output !== balance >= amount ? reject() : balance >= amount ? balance - amount : state;
};

test.each<[string, DataType<unknown>, Script]>([
  [
    'write',
    register((state, one) => (one.type === 'ok' ? plain(state, one) : reject())),
    new Script().invoke(0, 'write', 2).does(1, 'read', null, 2),
  ],
  [
    'withdraw',
    register(withdraw, { init: 100 }),
    new Script().does(1, 'withdraw', 500, false).invoke(0, 'withdraw', 10).does(1, 'balance', null, 90),
  ],
  [
    'draw',
    register((state, { output }) => (output === (state as number) + 1 ? output : reject())),
    new Script().invoke(0, 'draw').does(1, 'draw', null, 2),
  ],
])('a step that rejects an indeterminate %s is found, although no such call succeeded before', (f, type, script) => {
  expect(detailOf(script.events, type)).toContain(`step rejected an indeterminate ${f}`);
});

test('a step may reject an indeterminate call that cannot take effect', () => {
  const type = register((state, one) => (one.f === 'claim' ? (state === 0 ? one.input : reject()) : plain(state, one)));

  expect(detailOf(writes().invoke(2, 'claim', 5).does(1, 'read', null, 1).events, type)).toBe(false);
});

test('an init that is a function is found, although step passes it on', () => {
  const { events } = new Script().does(0, 'withdraw', 500, false).does(0, 'withdraw', 10, true);

  expect(detailOf(events, register(withdraw, { init: () => 100 }))).toContain('init is a function');
});
