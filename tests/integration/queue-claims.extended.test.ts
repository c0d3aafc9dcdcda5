/** End-to-end tests of the claims total-queue and fifo-queue, on a queue that lives in its client. */
import { writeFileSync } from 'node:fs';
import { afterAll, expect, it } from 'vitest';
import { startIdleServer } from '../fixtures/idle-server.ts';
import { TempProject } from './temp-project.ts';

const project = new TempProject();
afterAll(() => project[Symbol.dispose]());

writeFileSync(
  project.path('queue.mjs'),
  `const queues = new Map();
const find = (key) => queues.get(key) ?? queues.set(key, []).get(key);
export default {
  name: 'q',
  claim: 'total-queue',
  options: { flaw: 'none' },
  ready: async () => true,
  client: ({ options: { flaw } }) => ({
    read: async () => null,
    write: async () => {},
    async enqueue(key, value) {
      if (flaw === 'duplicate') find(key).push(value);
      if (flaw !== 'lose' || value !== 1) find(key).push(value);
    },
    dequeue: async (key) => (flaw === 'reorder' ? find(key).pop() : find(key).shift()) ?? null,
    drain: async (key) => find(key).splice(0),
  }),
};`,
);

const listFlags = async (): Promise<readonly string[]> => [
  '--client',
  './queue.mjs',
  '--nodes',
  await startIdleServer(),
  '--time-limit',
  '1',
  '--rate',
  '300',
  '--seed',
  '1',
];

it.each([
  ['duplicate', [], '✓ Q passed: the history satisfies at-least-once delivery.'],
  ['lose', [], '✗ Q violated at-least-once delivery: lost message.'],
  ['none', ['--claim', 'fifo-queue'], '✓ Q passed: the history satisfies FIFO order.'],
  ['reorder', ['--claim', 'fifo-queue'], '✗ Q violated FIFO order.'],
])('a queue with the flaw %s and the flags %j', async (flaw, claim, headline) => {
  const { out } = await project.inProcess('test', ...(await listFlags()), ...claim, '--set', `flaw=${flaw}`);

  expect(out.split('\n')).toContain(headline);
  expect(out).not.toContain('operations-per-key');
});

it('--claim selects the queue workload of a built-in protocol', async () => {
  const { code, out } = await project.inProcess(
    ...'test --system raft --env sim --claim total-queue --time-limit 2 --seed 1'.split(' '),
  );

  expect([code, out]).toEqual([0, expect.stringContaining('store/raft-queue-none/')]);
});
