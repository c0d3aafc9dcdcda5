/** Runs a client that never returns in each place that can run a client. */
import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { ApiProject } from './api-project.ts';

const read = (name: string): string =>
  readFileSync(new URL(`../../examples/commands/${name}`, import.meta.url), 'utf8');

const blocking = `import { defineStore } from 'harness-ts';
import lists from './lists.mjs';
const block = () => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
const { definition } = lists;
export default defineStore({
  ...definition,
  nodeCount: 1,
  claim: 'linearizable',
  client: (address) => ({ ...definition.client(address), read: async () => null, write: block }),
  commands: { ...definition.commands, run: block },
});`;

it('a client that blocks its event loop ends the command, and the store is not blamed', async () => {
  using project = new ApiProject({
    'store.mjs': blocking,
    'lists.mjs': read('lists.mjs'),
    'server.mjs': read('server.mjs'),
  });
  const errors = await project.evaluate(`
    const common = { system: './store.mjs', seed: 1, nemesis: ['none'] };
    const commands = { ...common, workload: 'commands', operationTimeout: 2 };
    const calls = {
      thread: test({ ...common, workload: 'register', env: 'local', recoveryTime: 2 }),
      confined: test({ ...commands, env: 'local' }),
      simulated: test({ ...commands, env: 'sim' }),
      isolated: explore({ ...commands, seeds: 1, jobs: 1 }),
    };
    const entries = Object.entries(calls).map(async ([name, call]) => [name, await call.catch(String)]);
    return Object.fromEntries(await Promise.all(entries));`);

  const start = "UsageError: The store's client blocked the event loop for 1 s";
  const withPosition = expect.stringContaining(`${start} (store.mjs:3:`);
  expect(errors).toEqual({
    thread: withPosition,
    confined: withPosition,
    simulated: expect.stringContaining(start),
    isolated: withPosition,
  });
});
