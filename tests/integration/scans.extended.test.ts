/** End-to-end tests of scans, on a store that lives in its client. */
import { writeFileSync } from 'node:fs';
import { afterAll, expect, it } from 'vitest';
import { startIdleServer } from '../fixtures/idle-server.ts';
import { TempProject } from './temp-project.ts';

const project = new TempProject();
afterAll(() => project[Symbol.dispose]());

writeFileSync(
  project.path('kv.mjs'),
  `const [values, previous, deleted] = [new Map(), new Map(), new Map()];
const listings = {
  none: () => [...values],
  stale: () => [...values].map(([key, value]) => [key, previous.get(key) ?? value]),
  'omits-a-key': () => [...values].filter(([key]) => !key.endsWith('k2')),
  'lists-deleted': () => [...deleted, ...values],
  'keys-only': () => [...values.keys()],
};
export default {
  name: 'kv',
  claim: 'linearizable',
  options: { bug: 'none' },
  ready: async () => true,
  client: ({ options: { bug } }) => ({
    read: async (key) => values.get(key) ?? null,
    write: async (key, value) => (previous.set(key, values.get(key)), values.set(key, String(value))),
    delete: async (key) => (values.has(key) && deleted.set(key, values.get(key)), values.delete(key)),
    scan: async (prefix) => listings[bug]().filter((entry) => String(entry).startsWith(prefix)),
  }),
};`,
);

it.each([
  ['none', /^✓ Kv passed/m],
  ['stale', /^✗ Kv violated linearizability/m],
  ['omits-a-key', /^✗ Kv violated linearizability[^]*read null from key k2/m],
  ['lists-deleted', /^✗ Kv violated linearizability/m],
  ['keys-only', /Inconclusive[^]*scan must return \[key, value\] pairs/m],
])('scans of a store with the bug %s', async (bug, expected) => {
  const flags = `--time-limit 1 --rate 300 --seed 1 --set scan=true --set delete=10 --set system.bug=${bug}`;
  const { out } = await project.inProcess(
    ...`test --client ./kv.mjs --nodes ${await startIdleServer()} ${flags}`.split(' '),
  );

  expect(out).toMatch(expected);
});
