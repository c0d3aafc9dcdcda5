/** End-to-end tests of the log workload, on a log that lives in its client. */
import { writeFileSync } from 'node:fs';
import { afterAll, expect, it } from 'vitest';
import { startIdleServer } from '../fixtures/idle-server.ts';
import { TempProject } from './temp-project.ts';

const project = new TempProject();
afterAll(() => project[Symbol.dispose]());

writeFileSync(
  project.path('log.mjs'),
  `const logs = new Map();
const find = (key) => logs.get(key) ?? logs.set(key, []).get(key);
export default {
  name: 'l',
  claim: 'log-integrity',
  options: { duplicates: false },
  ready: async () => true,
  client: ({ options: { duplicates } }) => ({
    read: async () => null,
    write: async () => {},
    async send(key, value) {
      if (duplicates) find(key).push(value);
      return BigInt(find(key).push(value) * 10);
    },
    poll: async (key, from) =>
      find(key).map((value, index) => [String(10 * index + 10), String(value)]).filter(([offset]) => offset >= from),
  }),
};`,
);

it.each([
  ['duplicates=false', '✓ L passed: the history satisfies log integrity.'],
  ['duplicates=true', '✗ L violated log integrity: duplicate message.'],
  [
    'duplicates=true --claim at-least-once-log',
    '✓ L passed: the history satisfies log integrity with duplicates allowed.',
  ],
])('a log with --set %s', async (flags, headline) => {
  const { out } = await project.inProcess(
    ...`test --client ./log.mjs --nodes ${await startIdleServer()} --time-limit 1 --rate 300 --seed 1 --set ${flags}`.split(
      ' ',
    ),
  );

  expect(out.split('\n')).toContain(headline);
});
