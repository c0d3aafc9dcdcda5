/** Collects the assertions of containers and of simulated images, whose programs do not run as root. */
import { existsSync, writeFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { requireEngine } from '../../src/environments/container-engine/engine.ts';
import { whyNoServers } from '../../src/environments/supervisor/testing/facilities.ts';
import { needs } from '../../src/environments/testing/needs.ts';
import { assertingProject, expectSurvivingFailure, sortedId, testJson } from '../integration/asserting-store.ts';
import { replaceText } from '../integration/simulated-stores.ts';
import type { TempProject } from '../integration/temp-project.ts';
import { expectNothingLeft, listResources } from './compose-example.ts';
import { exampleImage } from './compose-images.ts';
import { whyNoEngine } from './engine.ts';

const composeProject = async (): Promise<TempProject> =>
  assertingProject({ NODE_IMAGE: await exampleImage(await requireEngine(), 'NODE_IMAGE') });
const composeFlags =
  '--compose compose.yaml --client ./client.mjs --services kv:7000,setup:job --time-limit 2 --rate 20';

describe('assertions in containers', needs(whyNoEngine), () => {
  it('survive a kill, are not saved as data, and leave nothing on the engine', async () => {
    using project = assertingProject();
    const before = await listResources();
    await expectSurvivingFailure(project, '--env docker --nemesis kill:all');
    expect(existsSync(project.path('store/latest/nodes/n1/data/harness-assertions'))).toBe(false);
    await expectNothingLeft(before);
  });

  describe.each(['docker', 'sim'])('with --env %s', (environment) => {
    const options = needs(environment === 'sim' ? whyNoServers : null);

    it('come from the nodes and the jobs of a Compose project', options, async () => {
      using project = await composeProject();
      const { findings } = await testJson(project, `${composeFlags} --env ${environment}`);
      expect(findings.map(({ node, assertion }) => [node, assertion?.id])).toEqual([
        ['setup', 'the schema is new'],
        ['n1', sortedId],
      ]);
    });

    it('make the run inconclusive if the image has the library that takes them instead', options, async () => {
      using project = await composeProject();
      const dockerfile = 'ARG NODE_IMAGE\nFROM $NODE_IMAGE\nCOPY sdk.mjs /usr/lib/libvoidstar.so\n';
      writeFileSync(project.path('Dockerfile'), dockerfile);
      replaceText(project, 'compose.yaml', 'image: ${NODE_IMAGE}', 'build: { context: ., args: [NODE_IMAGE] }');
      replaceText(project, 'compose.yaml', 'first-life', 'silent');
      replaceText(project, 'compose.yaml', '(false)', '(true)');
      const { outcome } = await testJson(project, `${composeFlags} --env ${environment}`);
      expect(outcome.kind).toBe('inconclusive');
      expect(outcome.reasons).toContainEqual(expect.stringMatching(/^n1 has .*libvoidstar/));
    });
  });
});
