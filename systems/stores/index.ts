/** The registry of third-party stores, by their `--system` names. Each requires its server program to be installed. */
import type { StoreSystem } from '../../src/protocol/system.ts';
import { etcd } from './etcd/etcd.ts';
import { galera } from './galera/galera.ts';
import { mongodb } from './mongodb/mongodb.ts';
import { nats } from './nats/nats.ts';
import { postgres } from './postgres/postgres.ts';
import { redis } from './redis/redis.ts';
import { redisCluster } from './redis-cluster/redis-cluster.ts';
import { zookeeper } from './zookeeper/zookeeper.ts';

export const stores: { readonly [name: string]: StoreSystem } = {
  etcd,
  galera,
  mongodb,
  nats,
  postgres,
  redis,
  'redis-cluster': redisCluster,
  zookeeper,
};
