/** The registry of built-in clients, by their `--client` names. Each loads its library on first use. */
import type { ClientDefinition } from '../../src/store-api/definition.ts';
import { amqp } from './amqp/amqp.ts';
import { etcd } from './etcd/etcd.ts';
import { mongodb } from './mongodb/mongodb.ts';
import { mysql } from './mysql/mysql.ts';
import { nats } from './nats/nats.ts';
import { postgres } from './postgres/postgres.ts';
import { redis } from './redis/redis.ts';
import { s3 } from './s3/s3.ts';
import { zookeeper } from './zookeeper/zookeeper.ts';

type ClientName = 'amqp' | 'etcd' | 'mongodb' | 'mysql' | 'nats' | 'postgres' | 'redis' | 's3' | 'zookeeper';

// The type hides each client's own fields. They refer to its library, which a user's compiler may not find.
export const clients: { readonly [name in ClientName]: ClientDefinition } = {
  amqp,
  etcd,
  mongodb,
  mysql,
  nats,
  postgres,
  redis,
  s3,
  zookeeper,
};
