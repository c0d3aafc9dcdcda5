/** Tests when images are built, and that nodes run in them under the restrictions of a real run. */
import { on } from 'node:events';
import { describe, expect, test } from 'vitest';
import { dockerCapabilities } from '../../src/environments/docker/docker-capabilities.ts';
import { engineMessage } from '../../src/environments/container-engine/engine-failure.ts';
import type { Engine } from '../../src/environments/container-engine/engine.ts';
import { dataDirectory, ensureImages, imageSizes } from '../../src/environments/docker/images/images.ts';
import { runLabels, currentOwner, findRuns, removeRun } from '../../src/environments/container-engine/leftovers.ts';
import { needs } from '../../src/environments/testing/needs.ts';
import { systems } from '../../systems/index.ts';
import { engine, whyNoEngine } from './engine.ts';
import type Docker from 'dockerode';

const here = engine as Engine;

/** The restrictions that a run applies to its nodes. */
const confined = (volume: string): Docker.HostConfig => ({
  CapDrop: ['ALL'],
  SecurityOpt: ['no-new-privileges'],
  ReadonlyRootfs: true,
  Tmpfs: { '/tmp': '' },
  Binds: [`${volume}:${dataDirectory}`],
  NetworkMode: 'none',
});

/** Runs a restricted container of the node image until it prints `awaited` or exits, and returns its output. */
async function runUntil(options: Docker.ContainerCreateOptions, awaited: string): Promise<string> {
  const run = `images-test-${process.pid}-${Math.round(performance.now())}`;
  const labels = { ...runLabels(run, currentOwner()) };
  try {
    await here.docker.createVolume({ Name: run, Labels: labels });
    const images = await ensureImages(here);
    const container = await here.docker.createContainer({
      Image: images.node,
      Labels: labels,
      HostConfig: confined(run),
      ...options,
    });
    await container.start();
    const log = await container.logs({ follow: true, stdout: true, stderr: true });
    let text = '';
    for await (const bytes of on(log, 'data', { close: ['end'], signal: AbortSignal.timeout(30_000) })) {
      text += String(bytes);
      if (text.includes(awaited)) break;
    }
    return text;
  } finally {
    await removeRun(here.docker, run);
  }
}

describe('the images', needs(whyNoEngine), () => {
  test('are not rebuilt, and report no progress, if nothing has changed', async () => {
    const first = await ensureImages(here);
    const output: string[] = [];
    const again = await ensureImages(here, { progress: (line) => output.push(line) });
    expect({ again, output }).toEqual({ again: first, output: [] });
  });

  test("have harness's labels and the engine's architecture", async () => {
    const images = await ensureImages(here);
    for (const { role, name } of await imageSizes(here, images)) {
      const { Config: config, Architecture: architecture } = await here.docker.getImage(name).inspect();
      expect(config.Labels).toMatchObject({ 'harness.image': role, 'harness.origin': images.origin });
      expect({ x64: 'amd64', arm64: 'arm64' }[here.facts.architecture]).toBe(architecture);
    }
  });

  test('run the node program without capabilities on a read-only root, with its data on the volume', async () => {
    const config = {
      system: 'raft',
      options: {
        bug: null,
        values: Object.fromEntries((systems['raft']?.options ?? []).map(({ name, fallback }) => [name, fallback])),
      },
      sync: 'always',
      self: 'n1',
      nodes: ['n1'],
      members: ['n1'],
      life: 1,
      seed: 1,
      epoch: Date.now(),
      listen: { peers: 'tcp:0.0.0.0:7000', clients: 'tcp:0.0.0.0:7001' },
      peers: {},
      directory: `${dataDirectory}/n1`,
      logLevel: 'events',
      exitWithStdin: false,
    };
    const log = await runUntil({ Cmd: [JSON.stringify(config)] }, 'ready');
    expect(log).toContain('incarnation 1 of raft');
    expect(log).toContain('n1 ready');
  });

  test('allow writes only to /tmp and the volume', async () => {
    const attempt = `
      const { writeFileSync } = require('node:fs');
      for (const file of ['/harness/x', '/usr/local/bin/x', '/x', '/tmp/x', '${dataDirectory}/x'])
        try { writeFileSync(file, ''); console.log(file, 'written'); } catch (error) { console.log(file, error.code); }
      console.log('done');`;
    const log = await runUntil({ Entrypoint: ['/usr/local/bin/node', '-e', attempt], Cmd: [] }, 'done');
    const output = [...log.matchAll(/(\/\S+) (EROFS|written|E[A-Z]+)/g)].map(([, file, fate]) => [file, fate]);
    expect(output).toEqual([
      ['/harness/x', 'EROFS'],
      ['/usr/local/bin/x', 'EROFS'],
      ['/x', 'EROFS'],
      ['/tmp/x', 'written'],
      [`${dataDirectory}/x`, 'written'],
    ]);
  });

  test('fail with the reason if the chosen base is unavailable', async () => {
    const base = '127.0.0.1:1/no-such-base:1';
    const error: unknown = await ensureImages(here, { base, pull: 'missing' }).catch((thrown: unknown) => thrown);
    expect((error as Error).name).toBe('UsageError');
    expect(engineMessage(error)).toMatch(
      /^The images could not be built from any base:\n {2}127\.0\.0\.1:1\/no-such-base:1: .*refused/,
    );
  });
});

describe('harness doctor with an engine', needs(whyNoEngine), () => {
  test('tries the faults on a trial node, and leaves nothing behind', async ({ signal }) => {
    const { usable, faults } = await dockerCapabilities({
      pull: 'never',
      progress: () => {},
      signal,
    });
    expect(usable).toBe(true);
    const possible = faults.filter(({ can }) => can).map(({ fault }) => fault);
    expect(possible).toEqual(expect.arrayContaining(['partition', 'kill', 'pause', 'clock']));
    for (const { can, advice } of faults) expect(advice === null).toBe(can);
    const mine = (await findRuns(here)).filter(({ run }) => run.startsWith(`doctor-${process.pid}-`));
    expect(mine).toEqual([]);
  });
});
