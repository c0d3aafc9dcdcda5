/** A MongoDB replica set: the members elect a primary, and the secondaries replicate its oplog. */
import type { ServiceSystem } from '../../../src/protocol/system.ts';
import { defineStore } from '../../../src/store-api/define-store.ts';
import { isStartedByHarness } from '../password.ts';
import { createClient } from './client.ts';
import { command, replicaSet } from './server.ts';

const memberStates = { startup: 0, primary: 1, initialSync: 5 };

export const mongodb: ServiceSystem = defineStore({
  name: 'mongodb',
  vocabulary: { leader: 'primary', follower: 'secondary' },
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
  options: {
    w: {
      value: 'majority',
      choices: ['majority', '1'],
      summary: 'Write concern: the members that must acknowledge a write or commit.',
    },
    readConcern: {
      value: 'linearizable',
      choices: ['linearizable', 'majority', 'local'],
      summary: 'Read concern outside transactions. MongoDB defaults to local.',
    },
    readPreference: {
      value: 'primary',
      choices: ['primary', 'secondary'],
      summary: 'The members that serve reads. Secondaries use majority instead of linearizable.',
    },
  },
  transactions: ['list-append', 'key-value'],
  claim: ({ w, readConcern, readPreference }) =>
    w === 'majority' && readConcern === 'linearizable' && readPreference === 'primary' ? 'linearizable' : 'eventual',
  isolation: ({ w }) => (w === 'majority' ? 'snapshot-isolation' : undefined),
  likelyCause({ model, functions, faults, failover }, { w, readConcern, readPreference }) {
    if (w !== 'majority' && (failover || faults.length > 0))
      return 'With w=1, the primary acknowledges a write before it is replicated or on disk. A failover or crash may roll it back.';
    if (functions.includes('txn'))
      return model.endsWith('serializable')
        ? 'MongoDB provides snapshot isolation, which allows write skew.'
        : undefined;
    if (model === 'eventual' || !functions.some((f) => f === 'read' || f === 'elements')) return undefined;
    if (readPreference === 'secondary') return 'Secondaries apply the oplog asynchronously, so they serve stale reads.';
    if (readConcern === 'linearizable' || !failover) return undefined;
    return `With read concern ${readConcern}, a primary serves reads without confirming that a majority still follows it.`;
  },
  functions: ['read', 'write', 'cas', 'add', 'elements', 'txn'],
  async client({ host, port, options }) {
    const { MongoClient } = await import('mongodb');
    // Connect directly to the member, so that a deposed primary keeps receiving requests.
    const mongo = await MongoClient.connect(`mongodb://${host}:${port}`, {
      directConnection: true,
      retryReads: false,
      retryWrites: false,
      serverMonitoringMode: 'poll',
      serverSelectionTimeoutMS: 800,
      // Keep heartbeats frequent, because after each "not primary" error the driver waits for one before it sends
      // another command.
      minHeartbeatFrequencyMS: 20,
    });
    return createClient(mongo, options);
  },
  ready: async (client) => (await client.admin({ ping: 1 }))['ok'] === 1,
  async setup(client, address) {
    if (!isStartedByHarness(address)) return;
    const members = address.nodes?.map((node, _id) => ({ _id, host: node.client }));
    // The default election timeout of 10 s is longer than most faults.
    const settings = { electionTimeoutMillis: 2000, heartbeatIntervalMillis: 500, catchUpTimeoutMillis: 1000 };
    await client.admin({ replSetInitiate: { _id: replicaSet, members, settings } });
  },
  async status(client) {
    const { myState, term } = await client.admin({ replSetGetStatus: 1 });
    if (myState === memberStates.startup || myState === memberStates.initialSync)
      throw new Error('the member has not loaded its data yet');
    return { leader: myState === memberStates.primary, term: Number(term) };
  },
  version: async (client) => (await client.admin({ buildInfo: 1 }))['version'],
  peek: (client, key) => client.peek(key),
});
