/** Tests a rootless engine. The engine of the tests stands in for it, with changed facts. */
import { describe, expect, test } from 'vitest';
import { catalogue } from '../../src/catalogue/built-in.ts';
import { openDocker } from '../../src/environments/docker/docker.ts';
import { type Engine, requireEngine } from '../../src/environments/container-engine/engine.ts';
import { needs } from '../../src/environments/testing/needs.ts';
import { expand } from '../../src/run/plan/expand.ts';
import { splittingProxy } from '../fixtures/splitting-proxy.ts';
import { ledgerNode } from '../local/programs.ts';
import { engine, whyNoEngine } from './engine.ts';

/** Opens the environment, and returns a function that lists the nemeses of a run in it. */
async function openRootless(real: Engine): Promise<(nemesis: string) => readonly string[]> {
  const environment = await openDocker({ ...real, facts: { ...real.facts, rootless: true, cgroup: 2 } }, ledgerNode);
  return (nemesis) =>
    expand({ system: 'raft', nemesis: [nemesis], seed: 1 }, { ...environment, reason: '' }, catalogue).plan.nemeses;
}

describe('a rootless engine', needs(whyNoEngine), () => {
  test('offers pause if it can pause a container', async () => {
    const select = await openRootless(engine as Engine);
    expect(select('all')).toContain('pause');
  });

  test('refuses pause before the run, and leaves it out of all, if it cannot pause a container', async () => {
    // The engine rejects a request to resume a container that is running.
    const path = (engine as Engine).facts.endpoint.replace('unix://', '');
    await using proxy = await splittingProxy(path, (head) => head.replace('/pause', '/unpause'));
    const select = await openRootless(await requireEngine({ variables: { DOCKER_HOST: proxy.host } }));
    expect(() => select('pause')).toThrow(/cannot pause containers: .*paused/s);
    expect(select('all')).toContain('kill');
    expect(select('all')).not.toContain('pause');
  });
});
