/** The status and version of stores that decline the usual questions, from mocks of their libraries. */
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import type { MongoClient } from 'mongodb';
import { expect, onTestFinished, test } from 'vitest';
import type { ClientDefinition, StoreClient } from '../../src/store-api/definition.ts';
import { type EtcdClient, etcd } from './etcd/etcd.ts';
import { createClient } from './mongodb/client.ts';
import { mongodb } from './mongodb/mongodb.ts';
import { type ZookeeperClient, zookeeper } from './zookeeper/zookeeper.ts';

function describeNode<C extends StoreClient>(client: ClientDefinition<C>, own: C, port = 1) {
  const address = { host: '127.0.0.1', port, url: '', node: 'n1', options: {} };
  return Promise.all([client.status?.(own, address), client.version?.(own, address)]);
}

test.each([
  ['is forbidden', () => Promise.reject(new Error('7 PERMISSION_DENIED: etcdserver: permission denied'))],
  ['is missing', () => Promise.reject(new Error('12 UNIMPLEMENTED: unknown service etcdserverpb.Maintenance'))],
  ['has no term', async () => ({ header: { member_id: '0' }, leader: '0', raftTerm: '0', version: '' })],
])('etcd has no role if its status %s', async (_, status) => {
  const own = { connection: { maintenance: { status } } } as unknown as EtcdClient;
  expect(await describeNode(etcd, own)).toEqual([[], 'unknown']);
});

test("a new leader of etcd does not report its predecessor's term, and is asked for a read only once", async () => {
  const server = { raftTerm: '7', canCommit: false, reads: 0 };
  const exec = async () => {
    server.reads++;
    if (!server.canCommit) throw new Error('etcdserver: request timed out');
    server.raftTerm = '9';
  };
  const status = async () => ({ header: { member_id: '1' }, leader: '1', raftTerm: server.raftTerm, version: '' });
  const own = { connection: { maintenance: { status }, get: () => ({ exec }) } } as unknown as EtcdClient;
  await expect(describeNode(etcd, own)).rejects.toThrow('timed out');
  server.canCommit = true;
  const leader = [{ leader: true, term: 9, id: '1' }, 'unknown'];
  expect([await describeNode(etcd, own), await describeNode(etcd, own), server.reads]).toEqual([leader, leader, 2]);
});

test.each([59, 115, 238, 303, 8000])('MongoDB falls back to isMaster after the error %i', async (code) => {
  const command = async (name: object) =>
    'isMaster' in name ? { ismaster: true } : await Promise.reject(Object.assign(new Error('declined'), { code }));
  const mongo = { db: () => ({ command, collection: () => ({}) }) } as unknown as MongoClient;
  expect(await describeNode(mongodb, createClient(mongo, {}, 'test', 'test'))).toEqual([{ leader: true }, 'unknown']);
});

test.each([
  ['srvr is not executed because it is not in the whitelist.\n', [[], 'unknown']],
  ['', [[], 'unknown']],
  ['This ZooKeeper instance is not currently serving requests\n', [{ leader: false }, 'unknown']],
  ['ClickHouse Keeper version: v24.3.1.1-stable\nMode: leader\n', [{ leader: true }, '24.3.1.1']],
])('ZooKeeper answers srvr with %j', async (reply, expected) => {
  const server = createServer((socket) => socket.once('data', () => socket.end(reply))).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const own = { read: async () => null } as unknown as ZookeeperClient;
  expect(await describeNode(zookeeper, own, (server.address() as AddressInfo).port)).toEqual(expected);
});
