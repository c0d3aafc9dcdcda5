import { expect, it } from 'vitest';
import type { NodeId } from '../../../core/ids.ts';
import type { Inspection } from '../../../core/inspection.ts';
import type { Json } from '../../../core/json.ts';
import { milliseconds } from '../../../core/time.ts';
import type { World } from '../../../environments/environment.ts';
import { codes } from '../../../protocol/outcomes.ts';
import type { System } from '../../../protocol/system.ts';
import { type RequestBody, type ResponseBody, errorBody } from '../../../protocol/wire.ts';
import type { Mark } from '../../history/marks.ts';
import { FakeCluster } from '../../testing/fake-cluster.ts';
import { WriterWatch } from './writer-watch.ts';

interface Store {
  readonly operations?: readonly string[];
  /** Default: every node leads. */
  readonly status?: (node: NodeId, time: number) => Inspection;
  /** The seconds after which a write shows at another node. Default: at once. */
  readonly lag?: (writer: NodeId, reader: NodeId) => number;
  readonly refuses?: (node: NodeId, key: string) => boolean;
  readonly faultAt?: number;
}

/** The result of each function, given the value that the key has at the node. */
const results: { readonly [f: string]: (seen: Json) => Json } = {
  read: (seen) => seen,
  dequeue: (seen) => seen,
  count: (seen) => seen ?? 0,
  elements: (seen) => (seen === null ? [] : [seen]),
  poll: (seen) => (seen === null ? [] : [[0, seen]]),
  deleteKey: (seen) => ({ revision: 1, deleted: seen !== null }),
  acquire: (seen) => seen === null,
};

/** Watches four nodes for 20 s. Returns the decisions, and the nodes that got a write. */
async function watch(store: Store) {
  const { operations = ['read', 'write'], lag = () => 0, status = () => ({ role: 'leader' }) } = store;
  const cluster = new FakeCluster({}, 4);
  const now = (): number => cluster.world.now() / 1e9;
  const writes: { readonly node: NodeId; readonly key: string; readonly value: Json; readonly at: number }[] = [];
  const serve = (node: NodeId, body: RequestBody): ResponseBody => {
    const [[f, key, value]] = (body['txn'] ?? [[body.type, body['key'], body['value']]]) as [[string, string, Json]];
    if (store.refuses?.(node, key) === true) return errorBody(codes.temporarilyUnavailable, 'redirected');
    const write = writes.find((one) => one.key === key && (one.node === node || one.at + lag(one.node, node) <= now()));
    if (results[f] === undefined || f === 'acquire') writes.push({ node, key, value, at: now() });
    const result = results[f]?.(write?.value ?? null) ?? null;
    return { type: `${body.type}_ok`, value: result, txn: [[f, key, result]] };
  };
  const world: World = {
    ...cluster.world,
    connect: (_client, receiver) => ({
      request: (attempt, node, body) =>
        void cluster.world.after(milliseconds(1), () => receiver.reply(attempt, serve(node, body))),
      close() {},
    }),
  };
  const decisions: string[] = [];
  const writers = new WriterWatch({ operations } as System, world, (nodes, group) =>
    decisions.push(`${group ?? 'store'}: ${nodes.join(' ')}`),
  );
  await cluster.run((finish) => {
    const poll = (): void => {
      if (now() >= (store.faultAt ?? Infinity)) writers.marked({ mark: 'begin' } as Mark);
      for (const node of cluster.nodes) writers.inspected(node, status(node, now()));
      if (now() < 20) world.after(milliseconds(200), poll);
      else finish();
    };
    poll();
  });
  writers.close();
  expect(cluster.waiting).toBe(0);
  return { decisions, written: [...new Set(writes.map(({ node }) => node))] };
}

const all = ['store: n1 n2 n3 n4'];
const role = (leads: boolean): Inspection => ({ role: leads ? 'leader' : 'follower' });
const half = (node: NodeId): string => (node < 'n3' ? 'a' : 'b');

it.each([
  'read write',
  'read insert',
  'add elements',
  'increment count',
  'enqueue dequeue drain',
  'send poll',
  'txn',
  'putKeys deleteKey',
  'acquire release',
])('a client with the functions %s tells shared data from separate data', async (functions) => {
  const operations = functions.split(' ');
  expect((await watch({ operations })).decisions).toEqual(all);
  expect((await watch({ operations, lag: () => Infinity })).decisions).toEqual([]);
});

it('waits for asynchronous replication', async () => {
  expect((await watch({ lag: () => 5 })).decisions).toEqual(all);
});

it('every leader must read the writes of every other', async () => {
  const oneWay = await watch({ lag: (writer) => (writer === 'n1' ? 0 : Infinity) });
  const shards = await watch({ lag: (writer, reader) => (half(writer) === half(reader) ? 0 : Infinity) });
  const redirected = await watch({ refuses: (node) => node === 'n4' });
  expect([oneWay.decisions, shards.decisions, redirected.decisions]).toEqual([[], [], []]);
});

it('writes only to the first of several separate nodes', async () => {
  expect(await watch({ lag: () => Infinity })).toEqual({ decisions: [], written: ['n1'] });
});

it.each<[string, NonNullable<Store['status']>]>([
  ['one leader', (node) => role(node === 'n1')],
  ['terms', () => ({ role: 'leader', term: 1 })],
  ['two leaders for a moment', (node, time) => role(node === 'n1' || (node === 'n2' && time < 2.5))],
  ['one leader per group', (node) => ({ role: 'leader', groups: [{ name: node, leads: true }] })],
])('leaves a store with %s alone, although all nodes share their data', async (_, status) => {
  expect(await watch({ status })).toEqual({ decisions: [], written: [] });
});

it('finds writers that join late, beside a follower', async () => {
  const { decisions } = await watch({ status: (node, time) => role(node === 'n1' || (node !== 'n4' && time > 5)) });
  expect(decisions).toEqual(['store: n1 n2 n3']);
});

it('leaders that appear after a fault are a split brain, but earlier ones are still checked', async () => {
  const status: Store['status'] = (node, time) => role(node === 'n1' || time > 5);
  expect((await watch({ status, faultAt: 4 })).decisions).toEqual([]);
  expect((await watch({ status, faultAt: 6 })).decisions).toEqual(all);
});

it('decides for each group, with keys that belong to it', async () => {
  const { decisions } = await watch({
    status: (node) => ({ role: 'leader', groups: [{ name: half(node), leads: node !== 'n4' }] }),
    refuses: (node, key) => (half(node) === 'a') !== /[05]$/.test(key),
  });
  expect(decisions).toEqual(['a: n1 n2']);
});
