import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { ledger } from '../../../tests/fixtures/ledger.ts';
import { HarnessError } from '../../core/errors.ts';
import { nodeNames } from '../../core/ids.ts';
import type { StoreSystem, System } from '../../protocol/system.ts';
import { type Result, type Fault, defaultStop } from '../faults.ts';
import type { Exit } from './exit.ts';
import { type NodePlatform, RealCluster, startCluster } from './real-cluster.ts';
import type { Incarnation } from './real-node.ts';
import { failuresOf } from '../testing/failures.ts';

const folder = join(tmpdir(), 'real-cluster-that-writes-nothing');

/** A node that exits before it has started. */
const failedStart: Incarnation = {
  exited: Promise.resolve({ code: null, how: 'could not be started', isEnvironmentFailure: true }),
  kill: () => {},
  terminate: () => defaultStop,
  isGone: () => true,
  killed: 'is gone',
  stop: async () => null,
  resume: async () => null,
  observe: () => 'down',
};

/** Returns a cluster of one such node on a platform that the test defines. */
const clusterOn = (platform: Partial<NodePlatform>, system: System = ledger): RealCluster =>
  new RealCluster(
    { system, options: { bug: null, values: {} }, bug: null, nodes: nodeNames(1), seed: 1, directory: null },
    {
      title: 'paper',
      epoch: Date.now(),
      folder,
      links: { set: async () => {} } as unknown as NodePlatform['links'],
      addressOf: () => ({ kind: 'unix', path: join(folder, 'nobody') }),
      createLauncher: () => ({ absence: 'is not there', launch: () => failedStart }),
      prepare: async () => {},
      cleanupSteps: [],
      ...platform,
    },
  );

const start = (platform: Partial<NodePlatform>): Promise<RealCluster> =>
  startCluster(() => clusterOn(platform), new AbortController().signal);

it('reports the cause of a failed start before any cleanup failure', async () => {
  const refuse = (text: string) => async (): Promise<never> => {
    throw new HarnessError(text);
  };
  await expect(start({ prepare: refuse('No network.'), cleanupSteps: [refuse('the data was lost')] })).rejects.toThrow(
    /^No network\. The paper cluster could not be cleaned up: the data was lost$/,
  );
});

it('reports a platform failure during startup as an environment failure instead of rejecting', async () => {
  await expect(start({})).rejects.toThrow(/^n1 did not start: it could not be started/);
  const lost = 'The network sidecar of n1 was stopped.';
  await using cluster = await start({ observations: () => [{ kind: 'environment-error', message: lost }] });
  expect(failuresOf(cluster)).toEqual([
    expect.stringMatching(/^n1 could not be started \(\d+\.\d s into the run\)\.$/),
    lost,
  ]);
});

/** Returns an incarnation that runs until it is killed. */
function runningIncarnation(): Incarnation {
  let end = (): void => {};
  const exited = new Promise<Exit>((resolve) => (end = () => resolve({ code: null, how: 'was killed' })));
  return {
    exited,
    kill: () => end(),
    terminate: () => defaultStop,
    isGone: () => true,
    killed: 'is gone',
    stop: async () => null,
    resume: async () => true,
    observe: () => 'running',
  };
}

it('does not require a restarted service node to serve, because its peers may be down', async () => {
  let hasQuorum = true;
  const store = {
    kind: 'store',
    origin: { kind: 'launched' },
    connect: async () => ({ request: async () => ({ type: 'read_ok' }), close: () => {} }),
    inspect: async () => {
      if (!hasQuorum) throw new Error('no quorum');
      return { role: 'node' };
    },
  } as unknown as StoreSystem;
  const platform: Partial<NodePlatform> = {
    addressOf: () => ({ kind: 'tcp', host: 'here', port: 1 }),
    createLauncher: () => ({ absence: 'is not there', launch: runningIncarnation }),
  };
  await using cluster = await startCluster(() => clusterOn(platform, store), new AbortController().signal);
  const fault: Fault = { kind: 'kill', nodes: cluster.nodes };
  expect(await new Promise<Result<string>>((done) => cluster.faults.inject(1, fault, done))).toMatchObject({
    ok: true,
  });
  hasQuorum = false;
  const healed = await new Promise<Result<string>>((done) => cluster.faults.heal(1, done));
  expect(healed).toEqual({ ok: true, value: 'n1: started (incarnation 2)' });
  expect(cluster.findings()).toEqual([]);
});
