/**
 * An in-memory store with a plain async client that replies instantly. It is driven by the same code as a real cluster.
 */
import type { NodeId } from '../src/core/ids.ts';
import type { Json } from '../src/core/json.ts';
import { AttachedCluster } from '../src/environments/attached/attached-cluster.ts';
import type { Cluster } from '../src/environments/environment.ts';
import type { ServiceSystem } from '../src/protocol/system.ts';
import { defineStore } from '../src/stores/define-store.ts';

const values = new Map<string, Json>();

export const instantStore: ServiceSystem = defineStore({
  name: 'instant',
  ports: { client: 1 },
  command: () => ['never-started'],
  client: () => ({
    read: async (key) => values.get(key) ?? null,
    write: async (key, value) => void values.set(key, value),
    cas: async (key, from, to) => (values.get(key) ?? null) === from && values.set(key, to) === values,
  }),
  promise: 'linearizable',
});

/** Nothing listens at the address, and the client never connects to it. */
export async function instantStoreCluster(nodes: readonly NodeId[]): Promise<Cluster> {
  const deployment = { system: instantStore, options: { bug: null, values: {} }, bug: null, nodes, seed: 1 };
  const addresses = nodes.map(() => ({ host: '127.0.0.1', port: 1, text: '127.0.0.1:1' }));
  const cluster = new AttachedCluster({ ...deployment, directory: null }, instantStore, addresses, null, new Set());
  await cluster.start(new AbortController().signal);
  return cluster;
}
