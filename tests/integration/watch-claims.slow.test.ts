/**
 * End-to-end tests of the watch workload, on a store that lives in its client. The client cannot compact, so the tests
 * also show that a running cluster gets no compaction by default.
 */
import { writeFileSync } from 'node:fs';
import { afterAll, expect, it } from 'vitest';
import { startIdleServer } from '../fixtures/idle-server.ts';
import { TempProject } from './temp-project.ts';

const project = new TempProject();
afterAll(() => project[Symbol.dispose]());

writeFileSync(
  project.path('watched.mjs'),
  `const log = [];
const commit = (names, value) => log.push(names.map((name) => ({ revision: log.length + 1, name, value })));
export default {
  name: 'w',
  claim: 'linearizable',
  options: { skip: 0 },
  ready: async () => true,
  client: ({ options: { skip } }) => ({
    putKeys: async (_, { names, value }) => commit(names, value),
    deleteKey: async (_, name) => ({ revision: commit([name], null), deleted: true }),
    readRevision: async () => log.length,
    watchKeys: async (_, { from }) => log.slice(from - 1 + skip).map((events) => ({ events })),
  }),
};`,
);

it.each([
  [0, '✓ W passed: the history satisfies watch integrity.'],
  [1, '✗ W violated watch integrity: missing event.'],
])('a linearizable store whose watches skip %i revisions', async (skip, headline) => {
  const flags = `--workload watch --set skip=${skip} --time-limit 1 --rate 300 --seed 1`.split(' ');

  const { out } = await project.inProcess(
    'test',
    '--client',
    './watched.mjs',
    '--nodes',
    await startIdleServer(),
    ...flags,
  );

  expect(out.split('\n')).toContain(headline);
});
