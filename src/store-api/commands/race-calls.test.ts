import { setImmediate as tick } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { ruleOnRace } from '../../core/races/explain.ts';
import { Redirect, Refused, isRedirect, isRefused } from '../failures.ts';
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
