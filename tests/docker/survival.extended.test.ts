/** However the harness exits, it leaves nothing on the engine and does not disturb other harness processes. */
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { afterEach, describe, expect, test } from 'vitest';
import { nodeNames } from '../../src/core/ids.ts';
import type { DockerCluster } from '../../src/environments/docker/docker-cluster.ts';
import type { Engine } from '../../src/environments/container-engine/engine.ts';
import { ensureImages } from '../../src/environments/docker/images/images.ts';
import {
  runLabels,
  currentOwner,
  type Owner,
  findRuns,
  reapDeadRuns,
  removeRun,
} from '../../src/environments/container-engine/leftovers.ts';
import type { Environment } from '../../src/environments/environment.ts';
import { needs } from '../../src/environments/testing/needs.ts';
import { ledger } from '../fixtures/ledger.ts';
import { containerDriver } from '../local/programs.ts';
import { engine as possibleEngine, ledgers, whyNoEngine } from './engine.ts';

const engine = possibleEngine as Engine;

let closing: (() => unknown)[] = [];
afterEach(async () => {
  for (const close of closing.toReversed()) await close();
  closing = [];
});

interface Harness {
  readonly pid: number;
  readonly run: string;
  readonly janitor: number;
  readonly kill: () => Promise<void>;
}

/** Starts another harness process with three nodes, the first of which is paused. */
const harness = async (): Promise<Harness> => {
  const child = execa(process.execPath, [fileURLToPath(containerDriver)], { reject: false });
  closing.push(() => child.kill('SIGKILL'));
  let output = '';
  child.stdout.on('data', (chunk: Buffer) => (output += chunk.toString()));
  await expect.poll(() => output).toContain('\n');
  const { run, janitor, answer } = JSON.parse(output) as { run: string; janitor: number; answer: unknown };
  expect(answer).toEqual({ ok: true, value: 'n1: is frozen (its container is paused)' });
  closing.push(() => removeRun(engine.docker, run));
  const kill = async (): Promise<void> => {
    child.kill('SIGKILL');
    await child;
  };
  return { pid: child.pid as number, run, janitor, kill };
};

const deploy = async (signal = new AbortController().signal): Promise<DockerCluster> => {
  const options = { bug: null, values: {} };
  const deployment = { system: ledger, options, bug: null, nodes: nodeNames(2), seed: 1, directory: null };
  const cluster = (await (ledgers as Environment).deploy(deployment, signal)) as DockerCluster;
  closing.push(() => cluster[Symbol.asyncDispose]());
  return cluster;
};

const inspectAll = async (cluster: DockerCluster): Promise<unknown> =>
  await Promise.all(
    cluster.nodes.map((node) => new Promise((resolve) => cluster.faults.inspect(node, (answer) => resolve(answer)))),
  );

const healthy = Array.from({ length: 2 }, () => ({ ok: true, value: { role: 'ledger', life: 1, entries: 0 } }));

/** Returns the numbers of containers, networks and volumes of the run. */
const remains = async (run: string): Promise<readonly number[]> => {
  const found = (await findRuns(engine)).find((each) => each.run === run);
  return [found?.containers ?? [], found?.networks ?? [], found?.volumes ?? []].map(({ length }) => length);
};

describe('on the engine', needs(whyNoEngine), () => {
  test('a harness that is killed while a node is paused leaves nothing after ten seconds', async () => {
    const { run, kill } = await harness();
    expect(await remains(run)).toEqual([6, 1, 3]);
    await kill();
    await expect.poll(async () => await remains(run)).toEqual([0, 0, 0]);
  });

  test('if the janitor is killed too, the next start cleans up without disturbing other runs', async () => {
    const neighbor = await deploy();
    const { pid, run, janitor, kill } = await harness();
    // Stop the harness first, so that it cannot start another janitor.
    process.kill(pid, 'SIGSTOP');
    process.kill(janitor, 'SIGKILL');
    await kill();
    expect(await remains(run)).toEqual([6, 1, 3]);

    const next = await deploy();
    expect(await remains(run)).toEqual([0, 0, 0]);
    expect(await remains(next.runName)).toEqual([4, 1, 2]);
    expect([await inspectAll(neighbor), await inspectAll(next)]).toEqual([healthy, healthy]);
    await neighbor[Symbol.asyncDispose]();
    expect(await remains(neighbor.runName)).toEqual([0, 0, 0]);
    expect(await inspectAll(next)).toEqual(healthy);
  });

  test('only resources that are labeled with a dead owner are removed', async () => {
    const { node } = await ensureImages(engine);
    const me = currentOwner();
    const dead: Owner = { ...me, process: { ...me.process, startedAt: '1' } };
    const foreign: Owner = { ...dead, scope: { ...dead.scope, machine: 'another' } };
    const create = async (name: string, Labels: { readonly [name: string]: string }): Promise<string> => {
      const container = await engine.docker.createContainer({
        Image: node,
        name: `harness-test-${name}-${process.pid}`,
        Labels,
      });
      closing.push(() => container.remove({ force: true }).catch(() => null));
      return container.id;
    };
    const mine = await create('mine', runLabels('test-mine', me));
    const gone = await create('gone', runLabels('test-gone', dead));
    const far = await create('far', runLabels('test-far', foreign));
    const plain = await create('plain', {});
    const nameless = await create('nameless', { 'harness.run': 'test-nameless' });

    const { removed, left, failures } = await reapDeadRuns(engine);

    expect(removed.map(({ run }) => run)).toEqual(['test-gone']);
    expect(
      left
        .map(({ run, fate }) => `${run} ${fate}`)
        .filter((text) => text.startsWith('test-'))
        .toSorted(),
    ).toEqual(['test-far unknown', 'test-mine alive', 'test-nameless unknown']);
    expect(failures).toEqual([]);
    const present = (await engine.docker.listContainers({ all: true })).map(({ Id }) => Id);
    expect([mine, far, plain, nameless].every((id) => present.includes(id))).toBe(true);
    expect(present).not.toContain(gone);
  });

  test.each([0, 400, 1_200])('a deployment that is aborted after %i ms leaves nothing', async (after) => {
    const before = (await findRuns(engine)).map(({ run }) => run);
    const abort = new AbortController();
    const deployed = deploy(abort.signal);
    setTimeout(() => abort.abort(new Error('enough')), after);
    const outcome = await deployed.then(
      async (cluster) => {
        await cluster[Symbol.asyncDispose]();
        return 'deployed before';
      },
      (error: Error) => error.message,
    );
    // A fast machine may finish deploying before the abort, but never within 0 ms.
    expect(after === 0 ? ['enough'] : ['enough', 'deployed before']).toContain(outcome);
    expect((await findRuns(engine)).map(({ run }) => run)).toEqual(before);
  });

  test('disposing of a cluster is idempotent and removes paused nodes too', async () => {
    const cluster = await deploy();
    await new Promise((resolve) => cluster.faults.inject(1, { kind: 'pause', nodes: nodeNames(1) }, resolve));
    await Promise.all([cluster[Symbol.asyncDispose](), cluster[Symbol.asyncDispose]()]);
    expect(await remains(cluster.runName)).toEqual([0, 0, 0]);
    expect(cluster.findings()).toEqual([]);
  });
});
