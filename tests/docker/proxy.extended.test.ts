/** Tests an engine that hijacks the connection as soon as it has read the request headers. */
import { describe, expect, test } from 'vitest';
import { nodeNames } from '../../src/core/ids.ts';
import { openDocker } from '../../src/environments/docker/docker.ts';
import { type Engine, requireEngine } from '../../src/environments/container-engine/engine.ts';
import type { Environment } from '../../src/environments/environment.ts';
import { needs } from '../../src/environments/testing/needs.ts';
import { clusterFixture } from '../contract/test-cluster.ts';
import { splittingProxy } from '../fixtures/splitting-proxy.ts';
import { ledgerNode } from '../local/programs.ts';
import { engine, whyNoEngine } from './engine.ts';
import { failuresOf } from '../../src/environments/testing/failures.ts';

let environment: Environment;
const { deploy, run } = clusterFixture(() => environment);

describe('an engine that hijacks the connection after the headers', needs(whyNoEngine), () => {
  test("passes only the configuration to a node's standard input, in every incarnation", async () => {
    await using proxy = await splittingProxy((engine as Engine).facts.endpoint.replace('unix://', ''));
    const behind = await requireEngine({ variables: { DOCKER_HOST: proxy.host } });
    environment = await openDocker(behind, ledgerNode);
    await using cluster = await deploy();
    await run(cluster, async (testCluster) => {
      const [n1 = expect.fail()] = nodeNames(1);
      const { id } = await testCluster.inject({ kind: 'kill', nodes: [n1] });
      expect(await testCluster.heal(id)).toEqual({ ok: true, value: 'n1: started (incarnation 2) and responding' });
    });
    expect({ findings: cluster.findings(), failures: failuresOf(cluster) }).toEqual({ findings: [], failures: [] });
    expect(new Set(proxy.bodiesOfUpgrades)).toEqual(new Set(['']));
  });
});
