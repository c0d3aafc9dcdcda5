import { setImmediate as tick } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { ruleOnRace } from '../../core/races/explain.ts';
import { Aborted, Redirect, Refused, isRedirect, isRefused } from '../failures.ts';
import { seeded } from '../../core/random.ts';
import { describeSupport } from './command-calls.ts';
import { callRace } from './race-calls.ts';

const race = { setup: [], sessions: [['add'], ['add']] };

/** Runs a race on a counter in memory. `add` gets the store and the client's node. */
async function call(
  add: (store: { count: number }, node: string) => unknown,
  more = {},
  claims: string[] = [],
  stage: 'search' | 'confirm' = 'search',
) {
  const store = { count: 0 };
  const open = new Set<object>();
  const hooks = {
    reset: async () => void (store.count = 0),
    run: async ({ node }: { node: string }) => await add(store, node),
    dump: async () => ({ counter: { count: store.count } }),
    ...more,
  };
  const connection = {
    node: 'n1',
    claims,
    async open(node: string) {
      const client = { node };
      open.add(client);
      return { client };
    },
    close: async (client: object) => open.delete(client),
    checkResult: () => {},
    isRejection: (error: unknown) => isRefused(error) && !isRedirect(error),
    isRedirect,
  };
  const racing = { hooks, isService: false, mayDiffer: {}, isInternalError: () => false };
  const request = { race, stage, runs: 8, settlesForMs: 0, servers: ['n1', 'n2'] } as const;
  try {
    const { record } = await callRace(racing as never, connection as never, request);
    return { ...ruleOnRace(race, record), ...record };
  } finally {
    expect(open.size).toBe(0);
  }
}

test('an atomic counter is explained', async () => {
  expect(await call((store) => ++store.count)).toMatchObject({ hits: 0, isDiscarded: false });
});

test('a lost update stops the search at its first run', async () => {
  const add = async (store: { count: number }) => (store.count = await tick(store.count + 1));
  expect(await call(add)).toMatchObject({ hits: 1, runs: 1 });
});

test('a reply that differs in every run discards the race', async () => {
  let id = 0;
  expect(await call(() => id++)).toMatchObject({
    hits: 0,
    isDiscarded: true,
    variation: expect.stringMatching(/^a reply was \d+, and then \d+$/),
  });
});

test.each([
  [[], ['n1']],
  [['linearizable'], ['n1', 'n2']],
])('with the claims %j, the sessions use %j', async (claims, nodes) => {
  const used = new Set<string>();
  await call((_, node) => void used.add(node), {}, claims);
  expect([...used].toSorted()).toEqual(nodes);
});

test('a redirected command goes to the node that has accepted the reset', async () => {
  const add = (store: { count: number }, node: string) =>
    node === 'n1' ? ++store.count : Promise.reject(new Redirect());
  const { results } = await call(add, {}, ['linearizable']);
  expect(results[0]?.data).toEqual({ counter: { count: '2' } });
});

test('a counter that survives the reset is not confirmed as a race', async () => {
  let count = 0;
  expect(await call(() => count++ % 3, {}, [], 'confirm')).toMatchObject({ isConfirmed: false, isDiscarded: true });
});

test('a redirected reset redirects the call, but a refused dump leaves its outcome unknown', async () => {
  await expect(call(() => 0, { reset: () => Promise.reject(new Redirect()) })).rejects.toSatisfy(isRedirect);
  await expect(call(() => 0, { dump: () => Promise.reject(new Refused()) })).rejects.not.toSatisfy(isRefused);
});

/** Returns an increment that throws `error` while another one is in progress. */
function rejectOverlaps(error: Error) {
  let isBusy = false;
  return async (store: { count: number }) => {
    if (isBusy) throw error;
    isBusy = true;
    await tick();
    isBusy = false;
    return ++store.count;
  };
}

test.each([
  ['an abort is allowed', new Aborted('deadlock'), {}, false, undefined],
  ['another refusal is reported', new Refused('not found'), {}, true, undefined],
  ['the refusal of a repetition is allowed', new Refused('in use'), { isIdempotent: () => true }, false, undefined],
  ['an error is reported, and may still take effect', new Error('500'), { isIdempotent: () => true }, true, 'error'],
])('if only the race gives it, %s', async (_, error, hooks, isReported, interruption) => {
  const result = await call(rejectOverlaps(error), hooks);
  expect([result.hits, result.isDiscarded, result.refused.length > 0, result.interruption]).toEqual([
    0,
    false,
    isReported,
    interruption,
  ]);
});

test('an error that a serial run gives too fails the call', async () => {
  await expect(call(() => Promise.reject(new Error('a bad hook')))).rejects.toThrow('a bad hook');
});

test('data that arrives after the first dump is late, and not lost', async () => {
  let count = 0;
  let deferred = 0;
  let isBusy = false;
  async function add(): Promise<void> {
    if (isBusy) return void deferred++;
    isBusy = true;
    await tick();
    isBusy = false;
    count++;
  }
  async function dump() {
    const seen = count;
    count += deferred;
    deferred = 0;
    return { counter: { count: seen } };
  }
  const result = await call(add, { dump, reset: async () => void (count = 0) });
  expect(result).toMatchObject({ hits: 0, isDiscarded: false, lateMs: expect.any(Number) });
});

test.each([
  [{ charge: 60 }, ['charge']],
  [{}, []],
])('with the idempotent operations %j, those that race against their repetition are %j', (idempotent, repeated) => {
  const operation = { call: async () => null };
  const store = {
    idempotent,
    operations: { charge: operation, top: operation },
    dump: async () => ({}),
    reset: async () => null,
  };
  const draw = describeSupport(store)!.races!.syntax.generator(seeded(1), null);
  const types = Array.from({ length: 50 }, () => draw([]).sessions.flat() as { type: string; id: string }[]).flatMap(
    (commands) =>
      commands.filter(({ id }, at) => commands.findIndex((other) => other.id === id) < at).map(({ type }) => type),
  );
  expect([...new Set(types)]).toEqual(repeated);
});
