/** An engine that takes over the connection as soon as it has read the head of the request. */
import { describe, expect, test } from 'vitest';
import { nodeNames } from '../../src/core/ids.ts';
import { openDocker } from '../../src/environments/docker/docker.ts';
import { type Engine, requireEngine } from '../../src/environments/docker/engine.ts';
import type { Environment } from '../../src/environments/environment.ts';
import { clusterFixture } from '../contract/test-cluster.ts';
import { splittingProxy } from '../fixtures/splitting-proxy.ts';
import { ledgerNode } from '../local/programs.ts';
import { engine } from './engine.ts';

let environment: Environment;
const { deploy, run: play } = clusterFixture(() => environment);

describe.skipIf(engine === null)('an engine that reads the head of a request first', () => {
  test('gives nodes nothing but their configuration, in every life', async () => {
    await using proxy = await splittingProxy((engine as Engine).facts.endpoint.replace('unix://', ''));
    const behind = await requireEngine({ variables: { DOCKER_HOST: proxy.host } });
    environment = await openDocker(behind, ledgerNode);
    await using cluster = await deploy();
    await play(cluster, async (stage) => {
      const [n1 = expect.fail()] = nodeNames(1);
      const { id } = await stage.inject({ kind: 'kill', nodes: [n1] });
      expect(await stage.heal(id)).toEqual({ ok: true, value: 'n1: started (incarnation 2) and responding' });
    });
    expect({ findings: cluster.findings(), troubles: cluster.failures?.() }).toEqual({ findings: [], troubles: [] });
    expect(new Set(proxy.bodiesOfUpgrades)).toEqual(new Set(['']));
  });
});
