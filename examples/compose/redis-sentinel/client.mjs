import { Redis } from 'ioredis';

export default {
  claim: 'linearizable', // False: a failover loses acknowledged writes.
  ports: { client: 6379 }, // The sentinels get faults, but no operations.
  failoverWithin: 3,
  client({ nodes }) {
    const sentinels = nodes.filter(({ service }) => service.startsWith('sentinel'));
    // A write that the library sends twice would look like a bug in Redis.
    const redis = new Redis({ sentinels, name: 'main', autoResendUnfulfilledCommands: false });
    redis.on('error', () => {});
    return {
      read: (key) => redis.get(key),
      write: (key, value) => redis.set(key, value),
      close: () => redis.disconnect(),
    };
  },
};
