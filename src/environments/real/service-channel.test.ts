import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it } from 'vitest';
import { nodeNames } from '../../core/ids.ts';
import type { ConnectionPlace, ServiceConnection } from '../../protocol/service.ts';
import type { ServiceSystem } from '../../protocol/system.ts';
import type { ClientId, ResponseBody } from '../../protocol/wire.ts';
import { serviceChannels } from './service-channel.ts';

const [node] = nodeNames(1) as [ConnectionPlace['node']];
const place = { options: { bug: null, values: { serializable: true } }, run: 'r1' };

/** A channel to a service whose nth connection is the nth of these, and what its requests came to. */
function channelTo(...connections: readonly Partial<ServiceConnection>[]) {
  const opened: ConnectionPlace[] = [];
  const closed: number[] = [];
  const seen: unknown[] = [];
  const system = {
    connect: async (_host: string, _port: number, at: ConnectionPlace) => {
      const number = opened.push(at) - 1;
      return { close: () => void closed.push(number), ...connections[number] };
    },
  } as unknown as ServiceSystem;
  const channel = serviceChannels(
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

it('hands the options and the name of the run to whoever connects', async () => {
  const { channel, opened, seen } = channelTo(answers);
  channel.request(1, { type: 'read' });
  await expect.poll(() => seen).toEqual([[1, 'read_ok']]);
  expect(opened).toEqual([{ ...place, node }]);
});

it('does not use a connection again that has been silent for a second', async () => {
  const { channel, opened, closed, seen } = channelTo(silent, answers);
  channel.request(1, { type: 'read' });
  const begun = performance.now();
  await expect.poll(() => performance.now() - begun > 1_010).toBe(true);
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

it('leaves turns to timers while a client answers from memory', async () => {
  const most = 100_000;
  let count = 0;
  let fired = false;
  const busy = async (): Promise<ResponseBody> => {
    if (!fired && ++count < most) channel.request(count, { type: 'read' });
    return { type: 'read_ok' };
  };
  const { channel } = channelTo({ request: busy });
  setTimeout(() => (fired = true));
  channel.request(0, { type: 'read' });
  await expect.poll(() => fired).toBe(true);
  expect(count).toBeLessThan(most);
});

it('leaves an operation open whose connection failed after the request was sent', async () => {
  const failing = {
    request: async (): Promise<ResponseBody> => {
      throw new Error('reset');
    },
  };
  const { channel, seen } = channelTo(failing);
  channel.request(1, { type: 'write' });
  await expect.poll(() => seen).toEqual([[1, 'after', 'reset']]);
});

it('knows that a request was not sent when there is no connection', async () => {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  server.close();
  const seen: unknown[] = [];
  const system = { connect: async () => await fetch(`http://127.0.0.1:${port}`) } as unknown as ServiceSystem;
  const open = serviceChannels(
    system,
    () => ({ kind: 'tcp', host: '127.0.0.1', port }),
    () => place,
  );
  const receiver = { reply: () => {}, undeliverable: (_: number, when: string) => void seen.push(when) };
  open({ client: 'c1' as ClientId, node, onClose: () => {}, receiver }).request(1, { type: 'write' });
  await expect.poll(() => seen).toEqual(['before']);
});

it('names the node that has answered, if the client was led there', async () => {
  const system = {
    connect: async () => answers,
    answeredBy: () => ({ host: 'n2', port: 1 }),
  } as unknown as ServiceSystem;
  const seen: unknown[] = [];
  const open = serviceChannels(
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
