/** The registry of built-in clients, by their `--client` names. Each loads its library on first use. */
import { amqp } from './amqp/amqp.ts';
import { etcd } from './etcd/etcd.ts';
import { mongodb } from './mongodb/mongodb.ts';
import { mysql } from './mysql/mysql.ts';
import { nats } from './nats/nats.ts';
import { postgres } from './postgres/postgres.ts';
import { redis } from './redis/redis.ts';
import { s3 } from './s3/s3.ts';
import { zookeeper } from './zookeeper/zookeeper.ts';

export const clients: {
  readonly amqp: typeof amqp;
  readonly etcd: typeof etcd;
  readonly mongodb: typeof mongodb;
  readonly mysql: typeof mysql;
  readonly nats: typeof nats;
  readonly postgres: typeof postgres;
  readonly redis: typeof redis;
  readonly s3: typeof s3;
  readonly zookeeper: typeof zookeeper;
} = { amqp, etcd, mongodb, mysql, nats, postgres, redis, s3, zookeeper };
