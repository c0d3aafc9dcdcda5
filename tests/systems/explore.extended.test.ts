/** Explores a few seeds of every registered system. The nightly workflow explores many more. */
import { expect, it } from 'vitest';
import { sampleSize } from '../../knossos-ts/src/testing/sample-size.ts';
import { catalogue } from '../../src/catalogue/built-in.ts';
import { simulated } from '../../src/campaigns/environments.ts';
import { createSwarm } from '../../src/campaigns/explore/seed-draws.ts';
import { recoveryGuarantee } from '../../src/run/plan/recovery.ts';
import { claimsOf } from '../../src/run/plan/plan.ts';
import { TempProject } from '../integration/temp-project.ts';
import { planTest } from '../scripts/runs.ts';

const systems = Object.keys(catalogue.systems);
const seeds = sampleSize(6, 30, 30);

it.each([...systems, 'two-phase-commit --workload txn-bank'])('%s passes and is deterministic', async (system) => {
  using project = new TempProject();
  const words = `explore --system ${system} --nemesis all --seeds ${seeds} --seed 1 --check-determinism 1 --keep-going`;
  const { out } = await project.inProcess(...words.split(' '), '--json');
  // The exit code may be 2, because so few seeds need not confirm every kind of fault.
  expect(JSON.parse(out)).toMatchObject({
    failures: [],
    compared: 1,
    kinds: { valid: expect.toSatisfy((valid: number) => valid >= Math.floor((2 * seeds) / 3)) },
  });
});

const recovering = systems.filter((system) => {
  const test = planTest({ system, liveness: true, seed: 1 });
  // Quorum churn is not drawn if some nodes must stay up.
  const allowsChurn = claimsOf(test).every(({ assumes }) => assumes.neverDown === undefined);
  return allowsChurn && recoveryGuarantee(test).kind === 'guaranteed';
});

it.each(recovering)('%s guarantees recovery in most runs with quorum churn', (system) => {
  const draw = createSwarm({ system, nemesis: ['all'], liveness: true, seed: 0 }, simulated(), catalogue);
  const withChurn = Array.from({ length: 100 }, (_, seed) => draw(seed)).filter(
    ({ pattern }) => pattern?.name === 'churn',
  );
  const guaranteed = withChurn.filter((request) => recoveryGuarantee(planTest(request)).kind === 'guaranteed');
  expect(guaranteed.length).toBeGreaterThan(0.7 * withChurn.length);
});
