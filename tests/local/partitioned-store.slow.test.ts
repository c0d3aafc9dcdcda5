/** Tests partitions between the local processes of a user-defined store, which require root on Linux. */
import { writeFileSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import { expect, test } from 'vitest';
import { whyNoNamespaces } from '../../src/environments/local/namespace-network.ts';
import { TempProject } from '../integration/temp-project.ts';

/** The first node holds the data, and the others forward requests to it. */
const server = `
import { createServer } from 'node:http';
const [listen, first] = process.argv.slice(2);
const [host, port] = listen.split(':');
const data = new Map();
createServer(async (request, response) => {
  let body = '';
  for await (const chunk of request) body += chunk;
  const { method, url } = request;
  if (listen !== first) {
    const options = method === 'GET' ? {} : { method, body };
    const asked = fetch('http://' + first + url, { ...options, signal: AbortSignal.timeout(500) });
    return asked.then(async (answer) => response.end(await answer.text())).catch(() => response.destroy());
  }
  if (method === 'PUT') data.set(url, body);
  response.end(data.get(url) ?? 'null');
}).listen(Number(port), host);
`;

const store = `
import { defineStore } from 'harness-ts';
export default defineStore({
  name: 'one-place',
  ports: { client: 8080 },
  command: (me, all) => [process.execPath, process.cwd() + '/server.mjs', me.client, all[0].client],
  client: ({ url }) => ({
    read: async (key) => await (await fetch(url + '/' + key)).json(),
    write: async (key, value) => void (await fetch(url + '/' + key, { method: 'PUT', body: JSON.stringify(value) })),
  }),
  claim: 'linearizable',
});
`;

const networks = (): readonly string[] => Object.keys(networkInterfaces()).filter((name) => name.startsWith('hns'));

test('partitions of local processes are confirmed, or the run is rejected up front with the prerequisites', async () => {
  using project = new TempProject();
  writeFileSync(project.path('server.mjs'), server);
  writeFileSync(project.path('store.mjs'), store);
  const before = networks();
  const command = 'test --system ./store.mjs --env local --nemesis partition:one --node-count 3 --seed 1';
  const { code, out, err } = await project.harness(
    ...command.split(' '),
    '--time-limit',
    '6',
    '--nemesis-interval',
    '1',
  );
  const reason = whyNoNamespaces();
  const confirmed = /faults: \d+ injected, (?:all )?confirmed and healed: partition/.test(out);
  expect(reason === null ? { code, confirmed } : { code, err }).toEqual(
    reason === null ? { code: 0, confirmed: true } : { code: 254, err: reason },
  );
  // Other runs may create networks concurrently.
  expect(networks().filter((name) => !before.includes(name)).length).toBeLessThanOrEqual(1);
});
