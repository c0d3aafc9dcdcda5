import { expect, test } from 'vitest';
import type { StoreSystem } from '../../protocol/system.ts';
import type { RequestBody, ResponseBody } from '../../protocol/wire.ts';
import { Markers, type Target } from './markers.ts';

type Server = (body: RequestBody) => ResponseBody;

/** Returns the names in each group after two passes. */
async function findGroups(
  operations: readonly string[],
  servers: { readonly [name: string]: Server },
): Promise<string> {
  const targets = Object.entries(servers).map(([name, server]): Target => {
    const connection = { request: async (body: RequestBody) => server(body), close: () => {} };
    return { service: name, node: name, port: 1, call: (use) => use(connection) };
  });
  const markers = new Markers({ operations } as StoreSystem);
  for (let pass = 0; pass < 2; pass++) await markers.advance(targets);
  const groups = markers.groups(targets).map((group) => group.map(({ node }) => node).toSorted());
  return groups.join(' ');
}

/** Serves registers and queues. Only `dequeue` removes a value. */
function createStore(): Server {
  const lists = new Map<unknown, number[]>();
  return ({ type, key, value }) => {
    const list = [...(lists.get(key) ?? []), ...(value === undefined ? [] : [value as number])];
    lists.set(key, list);
    return { type: `${type}_ok`, value: (type === 'dequeue' ? list.shift() : list.at(-1)) ?? null };
  };
}

const redirectTo =
  (node: string | null): Server =>
  () => ({ type: 'error', redirect: node });

test.each([[['read', 'write']], [['enqueue', 'dequeue']]])(
  'groups servers by their data with %j',
  async (functions) => {
    const shared = createStore();
    const cache = createStore();
    const page: Server = ({ type }) => ({ type: `${type}_ok`, value: 'a dashboard' });
    expect(await findGroups(functions, { a: shared, b: shared, c: shared, cache, page })).toBe('a,b,c cache');
  },
);

test('follows redirects, even if no shard accepts its own marker', async () => {
  const servers = { a: redirectTo('b'), b: redirectTo('a'), c: redirectTo(null), cache: createStore() };
  expect(await findGroups(['read', 'write'], servers)).toBe('a,b,c cache');
});

test("does not call a lock client's own helpers named send and poll", async () => {
  const servers = { a: createStore(), b: createStore() };
  expect(await findGroups(['send', 'poll', 'acquire', 'release'], servers)).toBe('a,b');
});
