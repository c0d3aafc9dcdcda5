/** ZooKeeper: writes go through a leader, and every node answers reads from what it has. */
import { once } from 'node:events';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { promisify } from 'node:util';
import type { Json } from '../../src/core/json.ts';
import type { ServiceSystem } from '../../src/protocol/system.ts';
import { defineStore } from '../../src/stores/define-store.ts';
import { Refused } from '../../src/stores/refused.ts';

const encoded = (value: Json): Buffer => Buffer.from(JSON.stringify(value));
const codeOf = (error: unknown): string => (error as { name?: string }).name ?? '';

/** Only the leader listens on the first port. All listen on the second one, where they elect it. */
function peerPorts(address: string): string {
  const [host, port] = address.split(':');
  return `${host}:${Number(port) + 1000}:${port}`;
}

export const zookeeper: ServiceSystem = defineStore({
  name: 'zookeeper',
  title: 'ZooKeeper',
  summary: 'ZooKeeper: writes are linearizable, and reads may be old but never go back.',
  packages: ['zookeeper', 'default-jre-headless'],
  ports: { client: 2181, peer: 3888 },
  files: (me, all) => ({
    'data/myid': String(all.findIndex(({ name }) => name === me.name) + 1),
    'log4j.properties': `log4j.rootLogger=INFO, out
log4j.appender.out=org.apache.log4j.ConsoleAppender
log4j.appender.out.layout=org.apache.log4j.PatternLayout
log4j.appender.out.layout.ConversionPattern=%d{ISO8601} %m%n
`,
    'zoo.cfg': `tickTime=200
initLimit=50
syncLimit=10
dataDir=${me.folder}/data
clientPort=${me.client.split(':')[1]}
admin.enableServer=false
4lw.commands.whitelist=srvr
${all.map(({ peer }, at) => `server.${at + 1}=${peerPorts(peer)}`).join('\n')}
`,
  }),
  command: ({ folder }) => [
    'java',
    '-Xmx128m',
    '-cp',
    '/usr/share/java/zookeeper.jar',
    `-Dlog4j.configuration=file:${folder}/log4j.properties`,
    'org.apache.zookeeper.server.quorum.QuorumPeerMain',
    `${folder}/zoo.cfg`,
  ],
  promise: 'sequential',
  likelyCause: ({ model, functions }) =>
    model === 'linearizable' && (functions.includes('read') || functions.includes('cas'))
      ? 'Every ZooKeeper node answers reads from its own copy, also if it is behind or cut off.'
      : undefined,
  functions: ['read', 'write', 'cas', 'insert'],
  async client({ host, port }) {
    const { createClient } = (await import('node-zookeeper-client')).default;
    const connection = createClient(`${host}:${port}`, { sessionTimeout: 5000, retries: 0 });
    connection.connect();
    // The library would try for ever.
    await once(connection, 'connected', { signal: AbortSignal.timeout(1000) }).catch((error: unknown) => {
      connection.close();
      throw error;
    });
    const create = promisify<string, Buffer, string>(connection.create.bind(connection));
    const set = promisify<string, Buffer, number, unknown>(connection.setData.bind(connection));
    const get = (path: string): Promise<{ value: Json; version: number } | null> =>
      new Promise((resolve, reject) =>
        connection.getData(path, (error, data, stat) => {
          if (error === null) resolve({ value: JSON.parse(data.toString()) as Json, version: stat.version });
          else if (codeOf(error) === 'NO_NODE') resolve(null);
          else reject(error);
        }),
      );
    const insert = async (key: string, value: Json): Promise<boolean> => {
      try {
        await create(`/${key}`, encoded(value));
        return true;
      } catch (error) {
        if (codeOf(error) === 'NODE_EXISTS') return false;
        throw error;
      }
    };
    return {
      insert,
      read: async (key) => (await get(`/${key}`))?.value ?? null,
      async write(key, value) {
        if ((await get(`/${key}`)) !== null || !(await insert(key, value))) await set(`/${key}`, encoded(value), -1);
      },
      async cas(key, from, to) {
        const found = await get(`/${key}`);
        // Not false, which would be an observation of the newest value. This node may not have it yet.
        if (JSON.stringify(found?.value) !== JSON.stringify(from)) throw new Refused('the node has another value');
        try {
          await set(`/${key}`, encoded(to), found?.version ?? -1);
          return true;
        } catch (error) {
          throw codeOf(error) === 'BAD_VERSION' ? new Refused('another client has changed it') : error;
        }
      },
      close: () => connection.close(),
    };
  },
  async status(_client, { host, port }) {
    const socket = connect(port, host);
    socket.end('srvr');
    return { leader: /^Mode: leader/m.test(await text(socket)) };
  },
});
