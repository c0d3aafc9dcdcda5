/** Runs the registered systems on real nodes. It is in this folder because these tests run one at a time. */
import { describe, expect, it } from 'vitest';
import { sampleSize } from '../../knossos-ts/src/testing/sample-size.ts';
import { needs } from '../../src/environments/testing/needs.ts';
import { systems } from '../../systems/index.ts';
import { TempProject } from '../integration/temp-project.ts';
import { planTest } from '../scripts/runs.ts';
import { whyNoEngine } from './engine.ts';

/** Returns partition and kill, except where they would exceed the assumptions of the system's claims. */
const toleratedNemeses = (system: string): readonly string[] =>
  planTest({ system, nemesis: ['all'], seed: 1 }).plan.nemeses.filter((name) => ['partition', 'kill'].includes(name));

const environments = ['local', 'docker'];

describe.each(environments)('with --env %s', (env) => {
  // The smallest sample runs each system in one of the two environments.
  const names = Object.keys(systems).filter(
    (_, index) => (index + environments.indexOf(env)) % sampleSize(2, 1, 1) === 0,
  );

  it.each(names)('%s passes', needs(env === 'docker' ? whyNoEngine : null), async (system) => {
    using project = new TempProject();
    const faults = `--nemesis ${toleratedNemeses(system).join(',') || 'none'} --nemesis-interval 3`;
    const words = `test --env ${env} --system ${system} ${faults} --time-limit 15 --seed 1`;
    const { code, out, err } = await project.harness(...words.split(' '));
    expect(code, `${out}\n${err}`).toBe(0);
  });
});
