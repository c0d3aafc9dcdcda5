import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it } from 'vitest';
import { nodeNames } from '../../core/ids.ts';
import type { ConnectionContext, NodeConnection } from '../../protocol/store-node.ts';
import type { StoreSystem } from '../../protocol/system.ts';
import type { ClientId, ResponseBody } from '../../protocol/wire.ts';
import { storeChannels } from './store-channel.ts';

const [node] = nodeNames(1) as [ConnectionContext['node']];
const place = { options: { bug: null, values: { serializable: true } }, run: 'r1' };

/** Returns a channel to a fake service that hands out these connections in order, and the outcomes of its requests. */
function channelTo(...connections: readonly Partial<NodeConnection>[]) {
  const opened: ConnectionContext[] = [];
  const closed: number[] = [];
  const seen: unknown[] = [];
  const system = {
    connect: async (_host: string, _port: number, at: ConnectionContext) => {
      const number = opened.push(at) - 1;
      return { close: () => void closed.push(number), ...connections[number] };
    },
    version: async () => '1',
  } as unknown as StoreSystem;
  const channel = storeChannels(
    system,
    () => ({ kind: 'tcp', host: 'here', port: 1 }),
    () => place,
  )({
    client: 'c1' as ClientId,
    node,
    onClose: () => {},
    receiver: {
      reply: (attempt, body) => void seen.push([attempt, body.type]),
      undeliverable: (attempt, when, why) => void seen.push([attempt, when, why]),
    },
  });
  return { channel, opened, closed, seen };
}

const answers = { request: async (): Promise<ResponseBody> => ({ type: 'read_ok' }) };
const silent = { request: () => new Promise<ResponseBody>(() => {}) };

it('passes the options and the run name to connect', async () => {
  const { channel, opened, seen } = channelTo(answers);
  channel.request(1, { type: 'read' });
  await expect.poll(() => seen).toEqual([[1, 'read_ok']]);
  expect(opened).toEqual([{ ...place, node }]);
});

it('does not reuse a connection that has been silent for a second', async () => {
  const { channel, opened, closed, seen } = channelTo(silent, answers);
  channel.request(1, { type: 'read' });
  const startedAt = performance.now();
  await expect.poll(() => performance.now() - startedAt > 1_010).toBe(true);
  channel.request(2, { type: 'read' });
  await expect.poll(() => seen).toEqual([[2, 'read_ok']]);
  expect([opened.length, closed]).toEqual([2, [0]]);
});

it('replaces a connection that failed between two requests', async () => {
  const { channel, opened, seen } = channelTo({ ...answers, isLost: true }, answers);
  channel.request(1, { type: 'read' });
  await expect.poll(() => seen).toEqual([[1, 'read_ok']]);
  expect(opened).toHaveLength(2);
});

it('asks for the version after an upgrade on a separate connection', async () => {
  const { channel, closed, seen } = channelTo(answers, answers);
  channel.request(1, { type: 'harness/version', reconnects: true });
  await expect.poll(() => [seen, closed]).toEqual([[[1, 'harness/version_ok']], [1]]);
});

it('does not starve timers while a client responds from memory', async () => {
  const max = 100_000;
  let count = 0;
  let fired = false;
  const busy = async (): Promise<ResponseBody> => {
    if (!fired && ++count < max) channel.request(count, { type: 'read' });
    return { type: 'read_ok' };
  };
  const { channel } = channelTo({ request: busy });
  setTimeout(() => (fired = true));
  channel.request(0, { type: 'read' });
  await expect.poll(() => fired).toBe(true);
  expect(count).toBeLessThan(max);
});

it('reports an unknown outcome if the connection fails after the request was sent', async () => {
  const failing = {
    request: async (): Promise<ResponseBody> => {
      throw new Error('reset');
    },
  };
  const { channel, seen } = channelTo(failing);
  channel.request(1, { type: 'write' });
  await expect.poll(() => seen).toEqual([[1, 'after', 'reset']]);
});

it('reports that a request was not sent if connecting fails', async () => {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  server.close();
  const seen: unknown[] = [];
  const system = { connect: async () => await fetch(`http://127.0.0.1:${port}`) } as unknown as StoreSystem;
  const open = storeChannels(
    system,
    () => ({ kind: 'tcp', host: '127.0.0.1', port }),
    () => place,
  );
  const receiver = { reply: () => {}, undeliverable: (_: number, when: string) => void seen.push(when) };
  open({ client: 'c1' as ClientId, node, onClose: () => {}, receiver }).request(1, { type: 'write' });
  await expect.poll(() => seen).toEqual(['before']);
});

it('names the responding node if the client was redirected', async () => {
  const system = {
    connect: async () => answers,
    answeredBy: () => ({ host: 'n2', port: 1 }),
  } as unknown as StoreSystem;
  const seen: unknown[] = [];
  const open = storeChannels(
    system,
    (host) => ({ kind: 'tcp', host, port: 1 }),
    () => place,
    undefined,
    nodeNames(3),
  );
  const receiver = { reply: (_attempt: number, body: unknown) => void seen.push(body), undeliverable: () => {} };

  open({ client: 'c1' as ClientId, node, onClose: () => {}, receiver }).request(1, { type: 'read' });

  await expect.poll(() => seen).toEqual([{ type: 'read_ok', answered_by: 'n2' }]);
});
