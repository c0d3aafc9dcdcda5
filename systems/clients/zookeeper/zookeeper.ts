/** The client for ZooKeeper. Each key is a znode under the root, and every server answers reads from its own copy. */
import { type Socket, connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { promisify } from 'node:util';
import type { Client } from 'node-zookeeper-client';
import type { Json } from '../../../src/core/json.ts';
import { type Endpoint, unknownVersion } from '../../../src/protocol/store-node.ts';
import type { ClientDefinition, StoreAddress, StoreClient } from '../../../src/store-api/definition.ts';
import { Refused } from '../../../src/store-api/failures.ts';
import { isStaleRead } from '../../../src/protocol/violation-kinds.ts';
import { library } from '../library.ts';
import { connectTimeoutMs } from '../login.ts';
import { listAddresses } from '../../../src/store-api/reach.ts';
import { withClient } from '../primary.ts';

export interface ZookeeperClient extends Required<Pick<StoreClient, 'read' | 'write' | 'cas' | 'insert' | 'close'>> {
  readonly connection: Client;
}

const encode = (value: Json): Buffer => Buffer.from(JSON.stringify(value));
const errorCode = (error: unknown): string => (error as { name?: string }).name ?? '';

const load = library('node-zookeeper-client', async () => (await import('node-zookeeper-client')).default);

/** Returns the output of the four-letter command `srvr`. A server that lacks the command may reset the connection. */
async function serverInfo({ host, port }: Endpoint): Promise<string> {
  const socket = connect({ port, host, signal: AbortSignal.timeout(connectTimeoutMs) });
  socket.write('srvr');
  return await text(socket).catch((error: NodeJS.ErrnoException) =>
    error.code === 'ECONNRESET' ? '' : Promise.reject(error),
  );
}

async function open({ host, port }: Endpoint): Promise<Client> {
  const connection = (await load()).createClient(`${host}:${port}`, { sessionTimeout: 5000, retries: 0 });
  // The library tries to connect forever, and cannot be closed meanwhile. So take over its next attempt and its socket.
  const manager = Reflect.get(connection, 'connectionManager') as {
    connect?: () => void;
    socket?: Socket;
    onSocketData: (data: Buffer) => void;
  };
  const receive = manager.onSocketData.bind(manager);
  manager.onSocketData = (data) => {
    try {
      receive(data);
    } catch (error) {
      // The parser throws if the port speaks another protocol.
      if (!Object.hasOwn(manager, 'connect')) throw error;
      manager.socket?.destroy();
    }
  };
  const timer = setTimeout(() => manager.socket?.destroy(), connectTimeoutMs);
  await new Promise<void>((resolve, reject) => {
    connection.once('connected', resolve).connect();
    manager.connect = () => reject(new Error('the server did not open a session'));
  }).finally(() => clearTimeout(timer));
  delete manager.connect;
  return connection;
}

async function client(address: StoreAddress): Promise<ZookeeperClient> {
  const connection = await open(address);
  const create = promisify<string, Buffer, string>(connection.create.bind(connection));
  const set = promisify<string, Buffer, number, unknown>(connection.setData.bind(connection));
  const get = (path: string): Promise<{ value: Json; version: number } | null> =>
    new Promise((resolve, reject) =>
      connection.getData(path, (error, data, stat) => {
        if (error === null) resolve({ value: JSON.parse(data.toString()) as Json, version: stat.version });
        else if (errorCode(error) === 'NO_NODE') resolve(null);
        else reject(error);
      }),
    );
  const insert = async (key: string, value: Json): Promise<boolean> => {
    try {
      await create(`/${key}`, encode(value));
      return true;
    } catch (error) {
      if (errorCode(error) === 'NODE_EXISTS') return false;
      throw error;
    }
  };
  return {
    connection,
    insert,
    read: async (key) => (await get(`/${key}`))?.value ?? null,
    async write(key, value) {
      if ((await get(`/${key}`)) !== null || !(await insert(key, value))) await set(`/${key}`, encode(value), -1);
    },
    async cas(key, from, to) {
      const found = await get(`/${key}`);
      // Throw `Refused` instead of returning false. False would assert that the latest value differs from `from`, but
      // this node's value may be stale.
      if (JSON.stringify(found?.value) !== JSON.stringify(from)) throw new Refused('the key has a different value');
      try {
        await set(`/${key}`, encode(to), found?.version ?? -1);
        return true;
      } catch (error) {
        throw errorCode(error) === 'BAD_VERSION' ? new Refused('another client changed the key') : error;
      }
    },
    close: () => connection.close(),
  };
}

async function removeKeys({ connection }: ZookeeperClient, { run }: StoreAddress): Promise<void> {
  const names = await promisify<string, string[]>(connection.getChildren.bind(connection))('/');
  const remove = promisify<string, number>(connection.remove.bind(connection));
  for (const name of names.filter((one) => one.startsWith(`${run}-`)))
    await remove(`/${name}`, -1).catch((error: unknown) => errorCode(error) === 'NO_NODE' || Promise.reject(error));
}

export const zookeeper: ClientDefinition<ZookeeperClient> = {
  usualPorts: [2181, 9181],
  usualClaims: ['sequential'],
  functions: ['read', 'write', 'cas', 'insert'],
  load,
  client,
  ready: async (own, { run }) => (await own.read(`${run}-ready`)) === null,
  async teardown(_own, address) {
    // Ask every server for the keys, because any of them may lag.
    for (const node of listAddresses(address)) await withClient(client(node), (own) => removeKeys(own, address));
  },
  version: async (_client, address) =>
    /^[\w ]+ version: v?([\d.]*\d)/m.exec(await serverInfo(address))?.[1] ?? unknownVersion,
  async status(own, address) {
    const info = await serverInfo(address);
    if (/^Mode: |not currently serving/m.test(info)) return { leader: /^Mode: (?:leader|standalone)/m.test(info) };
    // Either the server does not support or allow `srvr`, or it has just exited. This read throws if it has exited.
    await own.read(`${address.run}-ready`);
    return [];
  },
  peek: (own, key) => own.read(key),
  likelyCause: (violation) =>
    violation.model === 'linearizable' && isStaleRead(violation)
      ? 'Every ZooKeeper node serves reads from its local state, even if it is lagging or partitioned. Use --claim sequential.'
      : undefined,
};
