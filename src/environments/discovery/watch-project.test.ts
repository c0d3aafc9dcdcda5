import { expect, test } from 'vitest';
import { messageOf } from '../../core/errors.ts';
import { namedMember } from '../../protocol/members.ts';
import type { StoreSystem } from '../../protocol/system.ts';
import { CrashLoops } from '../stores/crash-loops.ts';
import type { ObservedMember } from './decide.ts';
import type { Prober } from './prober.ts';
import { watchProject } from './watch-project.ts';

const service = (name: string, more: Partial<ObservedMember>): ObservedMember => ({
  name,
  service: name,
  software: name,
  command: name,
  dependsOn: [],
  candidate: { name, use: 'operations', isOpen: true },
  declaresPorts: false,
  state: 'running',
  processes: [name],
  listening: [],
  connectsTo: [],
  accepted: [],
  port: undefined,
  hasUntriedPorts: false,
  problem: undefined,
  permanent: [],
  ...more,
});

/** Returns the error of a discovery whose time is up, and in which api has exited twice. */
async function failWith(code: number, log: string, services: readonly ObservedMember[]): Promise<string> {
  const origin = { kind: 'pods', nodes: [], members: services.map(({ name }) => namedMember(name)) };
  using loops = new CrashLoops({ kind: 'store', origin } as unknown as StoreSystem, { start: undefined, now: () => 0 });
  for (let count = 0; count < 2; count++) loops.record('api', { code, how: `exited with code ${code}`, log });
  const prober = { observe: async () => services, groups: null } as unknown as Prober;
  const options = { loops, isListed: false, startWithin: 0, onStatus: () => {} };
  return await watchProject(prober, options, new AbortController().signal).then(String, messageOf);
}

test('if no service runs, the error quotes the exits instead of blaming the client', async () => {
  expect(await failWith(0, 'usage: api --config FILE', [service('api', { state: 'finished' })])).toMatchInlineSnapshot(`
    "The client works on no service:
      api exited with code 0; its last line was "usage: api --config FILE".
    A node must keep running in the foreground. Check the commands of the services."
  `);
});

test("the error of a crash loop omits the client's errors on its dependencies, and ends with the advice", async () => {
  const services = [
    service('api', { dependsOn: ['db'] }),
    service('db', { listening: [6379], problem: 'not HTTP' }),
    service('kv', { listening: [8080], problem: 'no leader' }),
  ];
  expect(await failWith(1, 'FATAL: bad FOO', services)).toMatchInlineSnapshot(`
    "api exited 2 times during the start. It last exited with code 1: FATAL: bad FOO
    The client works on no other service:
      kv listens on 8080 (no leader).
    If the store does not need api, use skipServices, or list the nodes with --services.
    Fix the cause of the exits."
  `);
});
