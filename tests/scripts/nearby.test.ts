import { expect, it } from 'vitest';
import { searchNearby } from '../../src/campaigns/trials/nearby-schedules.ts';
import { instant, seconds } from '../../src/core/time.ts';
import { simulation } from '../../src/environments/simulation/simulation.ts';
import { call, heal, inject, kill, scriptOf } from '../../src/run/testing/scripts.ts';
import { planTest, scriptedTest } from './runs.ts';
import { scriptIn } from '../../src/run/plan/plan.ts';

it('finds a bug whose window is a fraction of the gap between a call and a fault', async () => {
  // The bug syncs once a second, and no scale factor shortens the gap to that.
  const actions = [
    call(seconds(2), 'write', 1),
    inject(seconds(32), 1, kill('n1')),
    heal(seconds(33), 1),
    call(seconds(36), 'read'),
  ];
  const script = scriptOf({ actions, end: { at: instant(seconds(37)) } });
  const test = scriptedTest(planTest({ system: 'raft', bug: 'no-fsync', nodeCount: 1, seed: 1 }), script);
  const { failing } = await searchNearby(test, script, simulation(), new AbortController().signal);
  const [written = 0, killed = Infinity] = (failing && scriptIn(failing.plan))?.actions.map(({ at }) => at) ?? [];
  expect(killed - written).toBeLessThan(seconds(1));
});
