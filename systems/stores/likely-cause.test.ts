import { expect, test } from 'vitest';
import type { Violation } from '../../src/protocol/system.ts';
import type { DefinedStore } from '../../src/store-api/defined-store.ts';
import type { Options, StoreDefinition } from '../../src/store-api/definition.ts';
import { mongodb } from '../clients/mongodb/mongodb.ts';
import { postgres as postgresClient } from '../clients/postgres/postgres.ts';
import { s3 } from '../clients/s3/s3.ts';
import { zookeeper } from '../clients/zookeeper/zookeeper.ts';
import { etcd } from './etcd/etcd.ts';
import { galera } from './galera/galera.ts';
import { nats } from './nats/nats.ts';
import { postgres } from './postgres/postgres.ts';
import { redis } from './redis/redis.ts';

type Hint = (violation: Violation) => string | undefined;

const ofStore =
  (store: DefinedStore, values: Options = {}): Hint =>
  (violation) =>
    store.standalone.likelyCause?.(violation, { bug: null, values }, []);
const ofClient =
  (client: Pick<StoreDefinition, 'likelyCause'>, options: Options = {}): Hint =>
  (violation) =>
    client.likelyCause?.(violation, options);

const failover: Violation = {
  model: 'linearizable',
  functions: ['cas', 'read'],
  faults: ['partition'],
  failover: true,
};
const stale = { ...failover, anomaly: 'stale read' };
const lost = { ...failover, anomaly: 'lost write' };
const race = { ...failover, anomaly: 'lost update', faults: [], failover: false };
const power = { ...lost, faults: ['power'], failover: false };
const txn = (anomaly: string): Violation => ({ ...race, model: 'serializable', functions: ['txn'], anomaly });
const lock = { ...failover, functions: ['acquire'] };
const mongo = { w: 'majority', readConcern: 'linearizable', readPreference: 'primary' };

test.each<[setting: string, hint: Hint, evidence: Violation, other: Violation]>([
  ['cas=0', ofClient(s3), race, { ...race, faults: ['kill'] }],
  ['cas=0', ofClient(s3), race, { ...stale, faults: ['kill'], failover: false }],
  ['--claim sequential', ofClient(zookeeper), stale, lost],
  ['synchronous_standby_names', ofClient(postgresClient), lost, failover],
  ['w=majority', ofClient(mongodb, { ...mongo, w: '1' }), lost, stale],
  ['readConcern=linearizable', ofClient(mongodb, { ...mongo, readConcern: 'local' }), stale, lost],
  ['readPreference=primary', ofClient(mongodb, { ...mongo, readPreference: 'secondary' }), stale, lost],
  ['--claim snapshot-isolation', ofClient(mongodb, mongo), txn('write skew (G2-item)'), txn('aborted read (G1a)')],
  ['min-replicas-to-write', ofStore(redis), lost, failover],
  ['fsync=always', ofStore(redis, { fsync: 'everysec' }), power, { ...power, writtenAfterPowerLoss: true }],
  ['reads=linearizable', ofStore(etcd, { reads: 'serializable' }), stale, lost],
  ['--set lease', ofStore(etcd), lock, { ...lock, faults: ['clock'] }],
  ['snapshots=true', ofStore(galera), txn('lost update'), txn('write skew (G2-item)')],
  ['syncWait=15', ofStore(galera, { syncWait: 0 }), stale, lost],
  ['level=serializable', ofStore(postgres, { level: 'read committed' }), txn('lost update'), txn('aborted read (G1a)')],
  ['reads=primary', ofStore(postgres, { reads: 'standby' }), stale, lost],
  ['sync_interval', ofStore(nats), power, { ...power, writtenAfterPowerLoss: true }],
  ['cas=0', ofStore(nats), race, { ...race, faults: ['partition'] }],
  ['--claim sequential', ofStore(nats), stale, { ...stale, failover: false }],
])('a hint names %s only with evidence for its cause (%#)', (setting, hint, evidence, other) => {
  expect([hint(evidence), hint(other)]).toEqual([expect.stringContaining(setting), undefined]);
});
