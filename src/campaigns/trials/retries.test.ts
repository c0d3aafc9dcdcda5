import { expect, it } from 'vitest';
import { seconds } from '../../core/time.ts';
import type { RunReport } from '../../report/run-report.ts';
import { failoverItem, fixItem } from '../../run/judge/coverage/script-coverage.ts';
import type { Script } from '../../run/plan/script.ts';
import { fakeTest } from '../../run/testing/fake-test.ts';
import { scriptOf } from '../../run/testing/scripts.ts';
import { tryStages } from './retries.ts';
import type { TrialVerdict } from '../trial.ts';

const test = fakeTest();
const report = (exitCode: number, more = {}) =>
  ({
    plan: test.plan,
    outcome: { exitCode },
    models: [],
    findings: [],
    faults: [],
    coverage: [],
    ...more,
  }) as unknown as RunReport;
const passes = report(0);
const stalls = report(1, { findings: [{ kind: 'liveness' }] });
const violates = report(1, { models: [{ model: 'linearizable', judged: true, valid: false }] });
const missesRoles = report(2, { coverage: [{ name: failoverItem, met: false }] });
const hasOtherOptions = report(2, { coverage: [{ name: fixItem, met: false }] });

const plan = { nemeses: [], concurrency: 1, timeLimit: seconds(1), liveness: false };
const recipe = { failure: { kind: 'finding', finding: 'liveness' } as const, plan, scenarios: [] };
const unmeasured = scriptOf({ elections: [{ node: test.plan.nodes[0]!, at: 0 }], recipe });
const measured = { ...unmeasured, recipe: { ...recipe, rate: { seeds: 16, failures: 15 } } };

const verdicts = new Map<RunReport, TrialVerdict>([
  [passes, 'passed'],
  [stalls, 'recurred'],
  [violates, 'other-failure'],
]);

/** `reports` are those of the script itself and of the later attempts. The last one repeats. */
async function retry(script: Script, [exact = passes, ...reports]: readonly RunReport[]) {
  const stages: string[] = [];
  const attempt = async (stage: string) => {
    const own = reports[stages.push(stage) - 1] ?? reports.at(-1)!;
    return { plan: test.plan, work: 1, report: own, verdict: verdicts.get(own) ?? 'undecided' };
  };
  const { shown } = await tryStages(script, exact, {
    align: async () => script.elections && attempt('aligned'),
    playSeed: () => attempt('seed'),
    searchNearby: async () => (stages.push('nearby'), { tried: 8, failing: null, passing: null }),
  });
  return [stages.join(' '), (shown?.report ?? exact).outcome.exitCode];
}

it.each([
  ['an older script gets only nearby schedules', scriptOf({}), [passes], 'nearby', 0],
  ['an aligned failure ends the replay', measured, [passes, stalls], 'aligned', 1],
  ['a failing seed ends the replay', measured, [passes, passes, passes, stalls], 'aligned seed seed', 1],
  ['three seeds suffice at a rate of 15 in 16', measured, [passes, passes], 'aligned seed seed seed nearby', 0],
  [
    'a seed with another failure does not count',
    measured,
    [passes, passes, violates, passes],
    'aligned seed seed seed seed nearby',
    0,
  ],
  [
    'enough seeds stand in for a script that missed its roles',
    measured,
    [missesRoles, missesRoles, passes],
    'aligned seed seed seed nearby',
    0,
  ],
  [
    'seeds without a rate do not stand in',
    unmeasured,
    [missesRoles, missesRoles, passes],
    `aligned ${'seed '.repeat(8)}nearby`,
    2,
  ],
  [
    'nothing stands in for a script with other options',
    measured,
    [hasOtherOptions, passes],
    'aligned seed seed seed nearby',
    2,
  ],
])('%s', async (_, script, reports, stages, exitCode) => {
  expect(await retry(script, reports)).toEqual([stages, exitCode]);
});

it('a build whose seeds all fail in another way does not pass', async () => {
  expect((await retry(measured, [passes, passes, violates]))[1]).toBe(1);
});

it('undecided seeds do not show a fix', async () => {
  expect((await retry(measured, [missesRoles, missesRoles]))[1]).toBe(2);
});
