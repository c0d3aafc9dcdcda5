import { expect, test } from 'vitest';
import { seconds } from '../../src/core/time.ts';
import { noSupport } from '../commands/commands.ts';
import { RaceCalls } from './race-calls.ts';
import { planSearch } from './races.ts';

const race = { setup: [], sessions: [['add'], ['add']] };

test.each([
  [300, 450],
  [4_000, 5_000],
])('after data that was %i ms late, the later races settle for %i ms', (lateMs, settlesForMs) => {
  const calls = new RaceCalls({ settlesFor: seconds(0), within: seconds(0) });
  const steps = calls.race(race, 'search', 8);
  steps.next();
  const record = { model: 'serializable', runs: 1, results: [], serialRuns: [], lateMs };
  steps.next({ type: 'ok', value: { result: 'accepted', record } });
  expect(calls.toCommand(race, 'search', 8).settlesForMs).toBe(settlesForMs);
});

test.each([
  [1, undefined, 5_000],
  [45, 20, 45_000],
  [1, 20, 20_000],
])(
  'with a deadline of %i s and a stated convergence of %s s, wrong data gets %i ms',
  (deadline, stated, dataTimeoutMs) => {
    const plan = {
      values: { deadline, avoid: '' },
      convergesWithin: seconds(180),
      statedConvergence: stated && seconds(stated),
    };
    expect(planSearch({ ...noSupport, races: {} } as never, plan as never)).toMatchObject({ dataTimeoutMs });
  },
);
