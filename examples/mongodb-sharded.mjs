// A sharded MongoDB: three config servers, two shards of three nodes, and a router.
// Needs `npm install mongodb`, and mongod and mongos on the PATH (conda-forge: mongodb).
//   npx harness test --config mongodb-sharded.mjs --nemesis kill:router,partition:primary
import { defineConfig, defineStore } from 'harness-ts';
import { MongoClient } from 'mongodb';

const groupOf = ({ role, index }) => (role === 'shard' ? `shard${Math.floor(index / 3) + 1}` : role);
const membersOf = (group, all) => all.filter((node) => groupOf(node) === group);
const hostsOf = (group, all) => membersOf(group, all).map((node) => node.client);
const seedList = (group, all) => `${group}/${hostsOf(group, all).join()}`;
const listen = ({ client }) => ['--bind_ip', client.split(':')[0], '--port', client.split(':')[1], '--nounixsocket'];
const storage = ['--wiredTigerCacheSizeGB=0.25', '--wiredTigerEngineConfigString=log=(file_max=2MB,prealloc=false)'];
const member = (me) => ['--replSet', groupOf(me), '--dbpath', me.folder];
const mongod = (kind) => (me) => ['mongod', kind, ...member(me), ...listen(me), ...storage];
const mongos = (me, all) => ['mongos', '--configdb', seedList('config', all), ...listen(me)];
const connect = ({ host, port }, options) =>
  MongoClient.connect(`mongodb://${host}:${port}/?directConnection=true&retryWrites=false&w=majority`, options);

async function runCommand(node, command) {
  const mongo = await connect(node, { serverSelectionTimeoutMS: 120_000 });
  const admin = mongo.db('admin');
  await admin.command(command).finally(() => mongo.close());
}

// The client never throws Refused, because an error from the router does not prove that a write failed.
const store = defineStore({
  name: 'mongodb-sharded',
  title: 'Sharded MongoDB',
  ports: { client: 27017 },
  roles: {
    config: { count: 3, serves: false, command: mongod('--configsvr') },
    shard: { count: 6, serves: false, command: mongod('--shardsvr') },
    router: { count: 1, afterSetup: true, command: mongos },
  },
  startWithin: 180,
  failoverWithin: 5,
  async client(address) {
    const mongo = await connect(address, { serverSelectionTimeoutMS: 800 });
    const kv = mongo.db('test').collection('kv');
    return {
      admin: mongo.db('admin'),
      read: async (_id) => (await kv.findOne({ _id }, { readConcern: { level: 'linearizable' } }))?.value ?? null,
      // Without $inc, writing the current value is a no-op, which a deposed primary could acknowledge.
      write: (_id, value) => kv.updateOne({ _id }, { $set: { value }, $inc: { version: 1 } }, { upsert: true }),
      close: () => mongo.close(),
    };
  },
  ready: async ({ admin }) => (await admin.command({ ping: 1 })).ok === 1,
  async setup(_, { nodes }) {
    const settings = { electionTimeoutMillis: 2000, heartbeatIntervalMillis: 500, catchUpTimeoutMillis: 1000 };
    for (const group of ['config', 'shard1', 'shard2']) {
      const members = hostsOf(group, nodes).map((host, _id) => ({ _id, host }));
      const replSetInitiate = { _id: group, configsvr: group === 'config', members, settings };
      await runCommand(membersOf(group, nodes)[0], { replSetInitiate });
    }
    const [router] = membersOf('router', nodes);
    for (const group of ['shard1', 'shard2']) await runCommand(router, { addShard: seedList(group, nodes) });
    await runCommand(router, { shardCollection: 'test.kv', key: { _id: 'hashed' } });
  },
  async status({ admin }, { role }) {
    if (role === 'router') return await admin.command({ ping: 1 }).then(() => []);
    const { set, myState, term } = await admin.command({ replSetGetStatus: 1 });
    return { group: set, leader: myState === 1, ...(term > 0 && { term }) };
  },
  version: async ({ admin }) => (await admin.command({ buildInfo: 1 })).version,
  claim: 'linearizable',
});

export default defineConfig({ systems: [store], defaults: { system: store.name, env: 'local', 'time-limit': 60 } });
