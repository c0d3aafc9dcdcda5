import { Redis } from 'ioredis';

// A write that the library sends twice would look like a bug in Redis.
const connect = (options) => new Redis({ ...options, autoResendUnfulfilledCommands: false }).on('error', () => {});

export default {
  claim: 'linearizable', // False: a failover loses acknowledged writes. See it with --nemesis partition:primary.
  ports: { client: 6379 }, // The sentinels get faults, but no operations.
  failoverWithin: 3,
  client({ nodes, host, port }) {
    const sentinels = nodes.filter(({ service }) => service.startsWith('sentinel'));
    const primary = connect({ sentinels, name: 'main', failoverDetector: true });
    const node = connect({ host, port, lazyConnect: true });
    return {
      read: (key) => primary.get(key),
      write: (key, value) => primary.set(key, value),
      role: () => node.role(),
      socket: () => primary.stream,
      close: () => [primary, node].forEach((connection) => connection.disconnect()),
    };
  },
  answeredBy: (client) => ({ host: client.socket().remoteAddress, port: client.socket().remotePort }),
  status: async (client) => ({ leader: (await client.role())[0] === 'master' }),
};
