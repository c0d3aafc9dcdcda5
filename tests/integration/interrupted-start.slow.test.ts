import { readFileSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { startIdleServer } from '../fixtures/idle-server.ts';
import { TempProject } from './temp-project.ts';

it('an interrupt during the start keeps the logs, and says where they are', async () => {
  using project = new TempProject();
  writeFileSync(
    project.path('kv.mjs'),
    `import { writeFileSync } from 'node:fs';
export default {
  claim: 'linearizable',
  startWithin: 200,
  client: () => ({ read: async () => null, write: async () => {} }),
  async ready(_, { log }) {
    writeFileSync(log, 'still booting');
    console.error('polled');
    return false;
  },
};`,
  );
  const nodes = await startIdleServer();
  const { code, err } = await project.interrupted('polled', 'test', '--client', './kv.mjs', '--nodes', nodes);
  const folder = /^The nodes had not finished starting\. Their logs are in (.*)$/m.exec(err)?.[1] ?? 'no folder';

  expect(err.match(/^Interrupted.*/gm)).toEqual([
    'Interrupted during the start: stopping the nodes. Interrupt again to exit immediately.',
  ]);
  expect([code, readFileSync(project.path(folder, 'client.log'), 'utf8')]).toEqual([2, 'still booting']);
});
