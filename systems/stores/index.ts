/** The registry of third-party stores, by their `--system` names. Each requires its server program to be installed. */
import type { StoreSystem } from '../../src/protocol/system.ts';
import type { DefinedStore } from '../../src/store-api/defined-store.ts';
import { etcd } from './etcd/etcd.ts';
import { galera } from './galera/galera.ts';
import { mongodb } from './mongodb/mongodb.ts';
import { nats } from './nats/nats.ts';
import { postgres } from './postgres/postgres.ts';
import { redis } from './redis/redis.ts';
import { redisCluster } from './redis-cluster/redis-cluster.ts';
import { zookeeper } from './zookeeper/zookeeper.ts';

export const definedStores: { readonly [name: string]: DefinedStore } = {
  etcd,
  galera,
  mongodb,
  nats,
  postgres,
  redis,
  'redis-cluster': redisCluster,
  zookeeper,
};

for (const { origin } of Object.values(definedStores)) if (origin.kind === 'launched') origin.isBuiltIn = true;

/** The same stores, resolved so that harness launches their nodes. */
export const stores: { readonly [name: string]: StoreSystem } = Object.fromEntries(
  Object.entries(definedStores).map(([name, { standalone }]) => [name, standalone]),
);
