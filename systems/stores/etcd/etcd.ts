/** etcd: the Raft-based key-value store that Kubernetes uses. */
import type { Json } from '../../../src/core/json.ts';
import type { ServiceSystem } from '../../../src/protocol/system.ts';
import { defineStore } from '../../../src/store-api/define-store.ts';
import { Refused } from '../../../src/store-api/failures.ts';
import { compact, snapshot, transferLeadership } from './admin.ts';
import { acquire, release } from './locks.ts';

const encode = (value: Json): string => JSON.stringify(value);
const decode = (text: string | null | undefined): Json => (text ? (JSON.parse(text) as Json) : null);

const isAt = (peer: string, urls: readonly string[]): boolean => urls.includes(`http://${peer}`);

export const etcd: ServiceSystem = defineStore({
  name: 'etcd',
  title: 'etcd',
  summary: 'A Raft-based key-value store: linearizable, unless reads are set to serializable.',
  packages: ['etcd-server'],
  ports: { client: 2379, peer: 2380 },
  command: (me, all) => [
    'etcd',
    `--name=${me.name}`,
    `--data-dir=${me.folder}/data`,
    `--listen-client-urls=http://${me.client}`,
    `--advertise-client-urls=http://${me.client}`,
    `--listen-peer-urls=http://${me.peer}`,
    `--initial-advertise-peer-urls=http://${me.peer}`,
    `--initial-cluster=${all.map(({ name, peer }) => `${name}=http://${peer}`).join()}`,
    `--initial-cluster-state=${me.joins ? 'existing' : 'new'}`,
    // With the strict check, etcd rejects membership changes for five seconds after any other fault.
    '--strict-reconfig-check=false',
  ],
  options: {
    reads: {
      value: 'linearizable',
      choices: ['linearizable', 'serializable'],
      summary: 'Read mode. With serializable, a node serves reads from its local state.',
    },
    lease: {
      value: 60,
      range: [2, 600],
      summary: 'Seconds until a lock expires if its owner does not renew the lease.',
    },
  },
  functions: ['read', 'write', 'cas', 'delete', 'insert', 'add', 'elements', 'acquire', 'release', 'txn'],
  locksExpire: true,
  transactions: ['list-append', 'key-value'],
  claim: ({ reads }) => (reads === 'serializable' ? 'sequential' : 'linearizable'),
  isolation: 'strict-serializable',
  likelyCause({ model, functions, faults, failover }, { reads, lease }) {
    const why =
      failover && faults.includes('pause')
        ? `When a paused leader resumes, it may revoke leases that it wrongly considers expired. A lease also ends if its owner cannot renew it for ${lease} s.`
        : `A lease expires if it is not renewed for ${lease} s, because the owner's node is paused, down or partitioned.`;
    if (functions.includes('acquire') && faults.length > 0)
      return `The first owner lost its lease without being notified. ${why}`;
    if (model !== 'linearizable' || reads !== 'serializable' || !functions.includes('read')) return undefined;
    return 'With serializable reads, a node serves its local state even if it is lagging or partitioned.';
  },
  async client({ url, options }) {
    const [{ Etcd3 }, { noop }] = await Promise.all([import('etcd3'), import('cockatiel')]);
    // Disable retries. By default, the client retries indeterminate writes, which may then be applied twice.
    const open = (hosts = url) => new Etcd3({ hosts, faultHandling: { host: () => noop, global: noop } });
    const connection = open();
    // Check the connection now, so that a down node causes a definite failure. An operation that later fails to connect
    // would count as indeterminate.
    await connection.maintenance.status();
    const isSerializable = options['reads'] === 'serializable';
    const get = (key: string) => connection.get(key).serializable(isSerializable);
    const lastChange = async (key: string) => (await connection.get(key).exec()).kvs[0];
    return {
      connection,
      open,
      read: async (key) => decode(await get(key)),
      write: async (key, value) => await connection.put(key).value(encode(value)),
      delete: async (key) => await connection.delete().key(key),
      async cas(key, from, to) {
        const swap = connection.if(key, 'Value', '==', encode(from)).then(connection.put(key).value(encode(to)));
        return (await swap.commit()).succeeded;
      },
      insert: async (key, value) =>
        (
          await connection
            .if(key, 'Create', '==', 0)
            .then(connection.put(key).value(encode(value)))
            .commit()
        ).succeeded,
      add: async (key, element) => await connection.put(`${key}/${encode(element)}`).value(encode(element)),
      elements: async (key) =>
        Object.values(await connection.getAll().serializable(isSerializable).prefix(`${key}/`).strings()).map(decode),
      acquire: (key, owner) => acquire(connection, { key, owner }, { url, seconds: Number(options['lease']), open }),
      release: (key, owner) => release(connection, key, owner),
      /**
       * An optimistic transaction: reads the keys, computes the new values, and commits if no key has changed since.
       */
      async txn(parts) {
        const keys = [...new Set(parts.map(([, key]) => key))];
        const found = await Promise.all(keys.map(lastChange));
        const values = new Map(keys.map((key, at) => [key, decode(found[at]?.value.toString())]));
        const done = parts.map(([f, key, value]) => {
          const before = values.get(key) ?? null;
          if (f === 'append') values.set(key, [...((before ?? []) as Json[]), value]);
          if (f === 'write') values.set(key, value);
          return [f, key, f === 'read' ? before : value];
        });
        const changed = keys.filter((key) => parts.some(([f, other]) => f !== 'read' && other === key));
        const [first = '', ...others] = keys;
        const unchanged = connection.if(first, 'Mod', '==', found[0]?.mod_revision ?? 0);
        for (const [at, key] of others.entries()) unchanged.and(key, 'Mod', '==', found[at + 1]?.mod_revision ?? 0);
        const puts = changed.map((key) => connection.put(key).value(encode(values.get(key) ?? null)));
        if (!(await unchanged.then(...puts).commit()).succeeded)
          throw new Refused('another transaction changed one of the keys');
        return done;
      },
      close: () => connection.close(),
    };
  },
  version: async ({ connection }) => (await connection.maintenance.status()).version,
  async status({ connection }) {
    const { header, leader, raftTerm } = await connection.maintenance.status();
    // A node without a leader responds to status requests but cannot serve clients.
    if (leader === '0') throw new Error('it has no leader');
    // Check with a read that a follower can reach its leader. After a partition heals, the follower may receive
    // heartbeats for seconds before TCP retransmits its own requests.
    if (leader !== header.member_id) await connection.get('status');
    return { leader: leader === header.member_id, term: Number(raftTerm), id: BigInt(header.member_id).toString(16) };
  },
  async members({ connection: { cluster } }, all) {
    const { members } = await cluster.memberList({});
    return all.flatMap(({ name, peer }) => (members.some(({ peerURLs }) => isAt(peer, peerURLs)) ? name : []));
  },
  async setMembers({ connection: { cluster } }, wanted) {
    const { members } = await cluster.memberList({});
    for (const { ID, peerURLs } of members)
      if (!wanted.some(({ peer }) => isAt(peer, peerURLs))) await cluster.memberRemove({ ID });
    for (const { peer } of wanted)
      if (!members.some(({ peerURLs }) => isAt(peer, peerURLs)))
        await cluster.memberAdd({ peerURLs: [`http://${peer}`] });
  },
  admin: {
    compact: ({ connection }) => compact(connection),
    defragment: ({ connection }) => connection.maintenance.defragment(),
    snapshot: ({ connection }) => snapshot(connection),
    transferLeadership: (client, address) => transferLeadership(client, address),
  },
  peek: async ({ connection }, key) => decode(await connection.get(key).serializable(true)),
});
