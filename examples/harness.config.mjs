// Configures the store that harness tests in this folder. Run: npx harness test
import { readFileSync } from 'node:fs';
import { defineConfig, defineStore } from 'harness-ts';

// fetch does not throw on a status such as 500. Check it, or a failed write would count as successful.
const ask = async (url, request) => {
  const response = await fetch(url, request);
  if (!response.ok) throw new Error(`${response.status}: ${await response.text()}`);
  return response.json();
};

const mystore = defineStore({
  name: 'mystore',

  // The client port, used when each node has its own IP address, as in containers.
  // Local processes get free ports.
  ports: { client: 8080 },

  // The command that starts a node. me.client is the host:port on which it must accept clients, and all lists
  // every node. Listen only on that address: 0.0.0.0 would expose the store to your network.
  command: (me, all) => ['node', `${me.folder}/store.mjs`, me.client, all[0].client],
  files: () => ({ 'store.mjs': readFileSync(new URL('store.mjs', import.meta.url), 'utf8') }),
  // image: 'mystore:latest',        for --env docker, if your store does not run on Node

  // The client for one node. Returning means that the operation succeeded; throwing leaves its outcome unknown.
  // Throw new Refused('why') if it definitely failed. You can add more functions, such as cas and insert.
  client: ({ url }) => ({
    read: (key) => ask(`${url}/${key}`), // null if the key does not exist
    write: (key, value) => ask(`${url}/${key}`, { method: 'PUT', body: JSON.stringify(value) }),
  }),

  // The version that a node runs, shown in every report.
  version: (_client, { url }) => ask(`${url}/version`),

  // The consistency model to check: linearizable, sequential, causal, ...
  promise: 'linearizable',
});

export default defineConfig({
  systems: [mystore],
  // Default values for flags. The command line overrides them.
  defaults: { system: 'mystore', 'node-count': 3, 'time-limit': 10 },
});
