/** The maintenance tasks of etcd, for `--nemesis admin`. */
import type { Etcd3 } from 'etcd3';
import type { StoreAddress } from '../../../src/store-api/definition.ts';

interface Client {
  readonly connection: Etcd3;
  readonly open: (url: string) => Etcd3;
}

/** Discards all old revisions. With `physical`, the call returns once they have left the node's database. */
export async function compact(connection: Etcd3): Promise<void> {
  const { header } = await connection.maintenance.status();
  await connection.kv.compact({ revision: header.revision, physical: true }).catch((error: Error) => {
    // A client has compacted this revision already.
    if (!/has been compacted/i.test(error.message)) throw error;
  });
}

/** Streams a backup of the node's database, and discards it. */
export async function snapshot(connection: Etcd3): Promise<void> {
  // etcd3 sends the options in the place of the request, so they must not be undefined.
  const stream = await connection.maintenance.snapshot({});
  await new Promise<void>((resolve, reject) => {
    let isComplete = false;
    stream.on('data', ({ remaining_bytes: left }) => void (isComplete = left === '0'));
    stream.on('error', reject);
    stream.on('end', () => (isComplete ? resolve() : reject(new Error('the stream ended early'))));
  });
}

/** Makes this node the leader, or another member if this node already leads. Only the leader accepts the request. */
export async function transferLeadership({ connection, open }: Client, { nodes }: StoreAddress): Promise<void> {
  const { header, leader } = await connection.maintenance.status();
  const { members } = await connection.cluster.memberList({});
  const url = nodes?.find(({ name }) => members.some((one) => one.ID === leader && one.name === name))?.url;
  const targetID = [header.member_id, ...members.map(({ ID }) => ID)].find((id) => id !== leader);
  if (url === undefined || targetID === undefined) throw new Error('the cluster needs a leader and a follower');
  const own = open(url);
  // The leader keeps waiting for a transfer that Raft has abandoned after an election timeout.
  await own.maintenance.moveLeader({ targetID }, { deadline: Date.now() + 2000 }).finally(() => own.close());
}
