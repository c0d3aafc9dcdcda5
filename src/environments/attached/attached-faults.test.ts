/** Tests how overlapping faults translate to calls of the fault script. The nodes are servers in this process. */
import { once } from 'node:events';
import { type AddressInfo, type Server, type Socket, createServer } from 'node:net';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { type NodeId, nodeNames } from '../../core/ids.ts';
import type { Result, Fault, Link } from '../faults.ts';
import { AttachedFaults } from './attached-faults.ts';
import type { NodeAddress } from './node-addresses.ts';

class Node {
  readonly #sockets = new Set<Socket>();
  readonly #server: Server = createServer((socket) => void this.#sockets.add(socket.on('error', () => {})));
  port = 0;

  async start(): Promise<void> {
    this.#server.listen(this.port, '127.0.0.1');
    await once(this.#server, 'listening');
    this.port = (this.#server.address() as AddressInfo).port;
  }

  stop(): void {
    this.#server.close();
    for (const socket of this.#sockets) socket.destroy();
  }
}

const names = nodeNames(3);
const [n1, n2, n3] = names as [NodeId, NodeId, NodeId];
let nodes: ReadonlyMap<string, Node>;
let faults: AttachedFaults;
let calls: string[];
let failing: string | null;

beforeEach(async () => {
  calls = [];
  failing = null;
  nodes = new Map(names.map((name) => [name, new Node()]));
  await Promise.all([...nodes.values()].map((node) => node.start()));
  const act = async (call: string): Promise<void> => {
    calls.push(call);
    if (call === failing) throw new Error('no access');
    const [action, kind, name = ''] = call.split(' ');
    if (kind === 'kill') await (action === 'begin' ? nodes.get(name)?.stop() : nodes.get(name)?.start());
  };
  faults = new AttachedFaults({
    nodes: new Map(names.map((name) => [name, addressOf(name)])),
    control: { inspect: async () => ({ role: 'node' }), peek: async () => null },
    kinds: new Set(['kill', 'pause', 'partition']),
    script: {
      inject: async (kind, name, peers) => {
        await act(['begin', kind, name, ...peers].join(' '));
        return `${kind} seen`;
      },
      heal: async (kind, name) => {
        await act(`end ${kind} ${name}`);
        return '';
      },
    },
    responds: async () => false,
  });
});
afterEach(() => {
  for (const node of nodes.values()) node.stop();
});

const addressOf = (name: string): NodeAddress => ({ text: name, host: '127.0.0.1', port: nodes.get(name)?.port ?? 0 });

const inject = (id: number, fault: Fault): Promise<Result<string>> =>
  new Promise((resolve) => faults.inject(id, fault, resolve));
const heal = (id: number): Promise<Result<string>> => new Promise((resolve) => faults.heal(id, resolve));

/** Returns the new calls, sorted because calls for different nodes are concurrent. */
const called = (): readonly string[] => calls.splice(0).toSorted();

const bothWays = (one: NodeId, other: NodeId): readonly Link[] => [
  [one, other],
  [other, one],
];
const alone: Fault = { kind: 'partition', cut: [...bothWays(n1, n2), ...bothWays(n1, n3)] };

it('calls the script at both ends of each link', async () => {
  expect(await inject(1, alone)).toEqual({
    ok: true,
    value: 'n1: partition seen; n2: partition seen; n3: partition seen',
  });
  expect(called()).toEqual(['begin partition n1 n2 n3', 'begin partition n2 n1', 'begin partition n3 n1']);
  expect((await heal(1)).ok).toBe(true);
  expect(called()).toEqual(['end partition n1', 'end partition n2', 'end partition n3']);
});

it('passes the remaining peers when one of two partitions is healed', async () => {
  await inject(1, alone);
  await inject(2, { kind: 'partition', cut: bothWays(n2, n3) });
  called();
  await heal(1);
  expect(called()).toEqual(['begin partition n2 n3', 'begin partition n3 n2', 'end partition n1']);
});

it('cuts off a node after its restart, but not while it is down', async () => {
  await inject(1, { kind: 'kill', nodes: [n1] });
  expect(called()).toEqual(['begin kill n1']);
  expect(await inject(2, alone)).toMatchInlineSnapshot(`
    {
      "ok": true,
      "value": "n1: is down; n2: is not cut off; n3: is not cut off",
    }
  `);
  expect(called()).toEqual([]);
  expect(await heal(1)).toEqual({ ok: true, value: 'n1: accepts connections again' });
  expect(called()).toEqual([
    'begin partition n1 n2 n3',
    'begin partition n2 n1',
    'begin partition n3 n1',
    'end kill n1',
  ]);
});

it('resumes a paused node before killing it, and pauses it again afterwards', async () => {
  await inject(1, { kind: 'pause', nodes: [n2] });
  await inject(2, { kind: 'kill', nodes: [n2] });
  await heal(2);
  await heal(1);
  expect(calls).toEqual([
    'begin pause n2',
    'end pause n2',
    'begin kill n2',
    'end kill n2',
    'begin pause n2',
    'end pause n2',
  ]);
});

it('heals a fault whose injection failed, and retries a failed heal on close', async () => {
  failing = 'begin pause n1';
  expect(await inject(1, { kind: 'pause', nodes: [n1] })).toEqual({ ok: false, error: 'no access' });
  failing = 'end pause n1';
  expect(await heal(1)).toEqual({ ok: false, error: 'no access' });
  await expect(faults.close()).rejects.toThrow('no access');
  failing = null;
  await faults.close();
  expect(calls).toEqual(['begin pause n1', 'end pause n1', 'end pause n1', 'end pause n1']);
});

it('reports an error if the script leaves a killed node alive', { timeout: 60_000 }, async () => {
  const node = nodes.get(n3) as Node;
  node.stop = () => {};
  expect(await inject(1, { kind: 'kill', nodes: [n3] })).toMatchInlineSnapshot(`
    {
      "error": "A connection to n3 survived the kill. Check that the fault script reaches the server's process. Script output: kill seen",
      "ok": false,
    }
  `);
  Reflect.deleteProperty(node, 'stop');
});
