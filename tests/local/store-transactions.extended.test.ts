/** Tests transactions on a user-defined store whose definition claims an isolation level. */
import { writeFileSync } from 'node:fs';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { TempProject } from '../integration/temp-project.ts';

/**
 * The first node holds the data, and the others forward requests to it. A transaction works on a snapshot and aborts if
 * another transaction has changed a list that it writes, which allows write skew. With `serializable`, the snapshot is
 * taken and written back atomically.
 */
const server = `
import { createServer } from 'node:http';
import { setTimeout } from 'node:timers/promises';
const [listen, first, isolation] = process.argv.slice(2);
const [host, port] = listen.split(':');
const data = new Map();
createServer(async (request, response) => {
  let body = '';
  for await (const chunk of request) body += chunk;
  if (listen !== first) {
    const answer = await fetch('http://' + first, { method: 'POST', body });
    response.statusCode = answer.status;
    return response.end(await answer.text());
  }
  const before = new Map(data);
  if (isolation !== 'serializable') await setTimeout(20);
  const lists = new Map(before);
  const written = new Set();
  const done = JSON.parse(body).map(([f, key, element]) => {
    if (f === 'read') return [f, key, lists.get(key)];
    lists.set(key, [...(lists.get(key) ?? []), element]);
    written.add(key);
    return [f, key, element];
  });
  response.statusCode = [...written].every((key) => data.get(key) === before.get(key)) ? 200 : 409;
  if (response.statusCode === 200) for (const key of written) data.set(key, lists.get(key));
  response.end(JSON.stringify(done));
}).listen(Number(port), host);
`;

const store = `
import { Refused, defineStore } from 'harness-ts';
export default defineStore({
  name: 'lists',
  ports: { client: 8080 },
  options: { isolation: 'serializable' },
  command: (me, all) => [process.execPath, process.cwd() + '/server.mjs', me.client, all[0].client, me.options.isolation],
  client: ({ url }) => ({
    async txn(parts) {
      const response = await fetch(url, { method: 'POST', body: JSON.stringify(parts) });
      if (response.status === 409) throw new Refused('another transaction was first');
      return await response.json();
    },
  }),
  claim: CLAIM,
});
`;
const storeClaiming = (claim: string): string => store.replace('CLAIM', `'${claim}'`);

let project: TempProject;
beforeAll(() => {
  project = new TempProject();
  writeFileSync(project.path('server.mjs'), server);
  writeFileSync(project.path('store.mjs'), storeClaiming('serializable'));
});
afterAll(() => project[Symbol.dispose]());

const run = (...more: readonly string[]) =>
  project.harness(
    ...'test --system ./store.mjs --env local --node-count 3 --concurrency 9 --time-limit 5 --seed 1'.split(' '),
    '--verbose',
    ...more,
  );

test('a store that supports only transactions is tested with them, and passes', async () => {
  const { code, out } = await run();
  expect(out).toContain('✓ Lists passed: the history is serializable.');
  expect(out).toMatch(/txn \d+ of \d+ ok/);
  expect(code).toBe(0);
});

test('a store that claims serializability but provides snapshot isolation fails', async () => {
  const { code, out } = await run('--set', 'isolation=snapshot');
  expect(out).toContain('✗ Lists violated serializability: ');
  expect(out).toMatch(/serializable +violated \(claimed\): G2-item anomaly in \d+ operations/);
  expect(code).toBe(1);
});

test('the same store passes if it claims snapshot isolation', async () => {
  writeFileSync(project.path('store.mjs'), storeClaiming('snapshot-isolation'));
  const { code, out } = await run('--set', 'isolation=snapshot');
  expect(out).toContain('satisfies snapshot isolation');
  expect(out).toMatch(/serializable +does not hold \(not claimed\): G2-item anomaly in \d+ operations/);
  expect(code).toBe(0);
});

test('a store without transactions is rejected for a transactional workload', async () => {
  writeFileSync(
    project.path('plain.mjs'),
    storeClaiming('linearizable').replace('async txn(parts)', 'async add(parts)'),
  );
  const { code, err } = await project.harness(
    ...'test --system ./plain.mjs --env local --node-count 1 --workload append --seed 1'.split(' '),
  );
  expect(err).toContain(
    'The workload append uses txn, which lists does not support (it supports add). Choose another workload.',
  );
  expect(code).toBe(254);
});
