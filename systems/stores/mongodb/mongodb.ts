/** A MongoDB replica set: the members elect a primary, and the secondaries replicate its oplog. */
import { defineStore } from '../../../src/store-api/define-store.ts';
import type { DefinedStore } from '../../../src/store-api/defined-store.ts';
import { concernOptions, mongodb as client } from '../../clients/mongodb/mongodb.ts';
import { isStartedByHarness } from '../password.ts';
import { tuningOption } from '../vendor-defaults.ts';
import { command, replicaSet } from './server.ts';

export const mongodb: DefinedStore = defineStore({
  ...client,
  name: 'mongodb',
  title: 'MongoDB',
  summary: 'A MongoDB replica set: linearizable with majority writes and linearizable reads.',
  // MongoDB 8 refuses to start on Linux 6.19 to 7.0.13, which includes Ubuntu 26.04 (SERVER-121912).
  image: 'mongo:7.0',
  user: 'mongodb',
  ports: { client: 27_017 },
  nodeCount: 3,
  startWithin: 120,
  // An election takes about 3 s, and a restart on a busy machine longer.
  failoverWithin: 6,
  command,
  options: { ...concernOptions, tuning: tuningOption('catchUpTimeoutMillis') },
  claim: ({ w, readConcern, readPreference }) =>
    w === 'majority' && readConcern === 'linearizable' && readPreference === 'primary' ? 'linearizable' : 'eventual',
  isolation: ({ w }) => (w === 'majority' ? 'snapshot-isolation' : undefined),
  async setup(own, address) {
    if (!isStartedByHarness(address)) return;
    const members = address.nodes?.map((node, _id) => ({ _id, host: node.client }));
    // The default election timeout of 10 s is longer than most faults.
    const settings = {
      electionTimeoutMillis: 2000,
      heartbeatIntervalMillis: 500,
      ...(address.options['tuning'] !== 'vendor' && { catchUpTimeoutMillis: 1000 }),
    };
    await own.admin({ replSetInitiate: { _id: replicaSet, members, settings } });
  },
});
