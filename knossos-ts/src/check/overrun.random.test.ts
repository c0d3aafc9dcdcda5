/**
 * After its deadline, a check may finish a few linear passes over the history, but no search. The tests let the deadline
 * pass at a chosen reading of the clock, and then count steps with V8's coverage counters, so the speed of the machine
 * plays no part.
 */
import { Session, type Profiler } from 'node:inspector';
import { afterAll, expect, test } from 'vitest';
import { checkModelsSync } from '../consistency/check-models.ts';
import { modelsAndLevels } from '../consistency/options.ts';
import { largeHistory, workloads, type Shape, type Workload } from '../testing/large-histories.ts';
import { sampleSize } from '../testing/sample-size.ts';
import { below, pick, seeded } from '../testing/seeded.ts';
import { checkSync } from './check.ts';

const session = new Session();
session.connect();
session.post('Profiler.enable');
session.post('Profiler.startPreciseCoverage', { callCount: true, detailed: true });
afterAll(() => session.disconnect());

/** Returns how often each function of the library, and each block in it, has run since the last call. */
function takeSteps(): readonly { readonly name: string; readonly steps: number }[] {
  let scripts: readonly Profiler.ScriptCoverage[] = [];
  // A session in the same thread calls back before `post` returns.
  session.post('Profiler.takePreciseCoverage', (_, { result }) => (scripts = result));
  return scripts
    .filter(({ url }) => url.includes('knossos-ts/src/'))
    .flatMap(({ url, functions }) =>
      functions.map(({ functionName, ranges }) => ({
        name: `${functionName} in ${url.split('/').at(-1)}`,
        steps: ranges.reduce((sum, { count }) => sum + count, 0),
      })),
    );
}

/** Runs `act` with a clock that stands still for `readings` readings, and then races. Returns the steps from then on. */
function stepsAfter(readings: number, act: () => void): ReturnType<typeof takeSteps> {
  const now = performance.now.bind(performance);
  let read = 0;
  performance.now = () => {
    if (++read === readings) takeSteps();
    return Math.max(0, read - readings) * 1e6;
  };
  try {
    act();
  } finally {
    performance.now = now;
  }
  return read < readings ? [] : takeSteps();
}

/** The linear passes take up to about 600 steps per event. */
const maxStepsPerEvent = 1_000;

/** Describes each deadline after which the check takes too many steps. A deadline is a number of clock readings. */
function findOverruns(name: string, shape: Shape, isByModel: boolean, deadlines: readonly number[]): readonly string[] {
  const workload = workloads[name] as Workload;
  const events = largeHistory(workload, shape);
  const act = (): unknown =>
    isByModel ? checkSync(events, { model: workload.model }) : checkModelsSync(events, { models: modelsAndLevels });
  return deadlines.flatMap((readings) => {
    const functions = stepsAfter(readings, act).toSorted((one, other) => other.steps - one.steps);
    const steps = functions.reduce((sum, one) => sum + one.steps, 0);
    const where = `${name}, ${JSON.stringify({ ...shape, isByModel, readings })}, mostly ${functions[0]?.name}`;
    return steps > maxStepsPerEvent * events.length ? [`${steps} steps for ${where}`] : [];
  });
}

const correct = { operations: 1_500, hasHotKeys: false, timeouts: 0.02, staleness: 0, seed: 1 } as const;

test.for([
  ['register transactions', { ...correct, timing: 'untimed' }, [5, 6, 7, 8, 9]],
  ['list transactions', { ...correct, timing: 'busy', timeouts: 0, staleness: 0.02 }, [12, 13, 14, 16, 17, 18]],
] as const)('the check of %s ends soon after a deadline around the start of its search', ([name, shape, deadlines]) => {
  expect([true, false].flatMap((isByModel) => findOverruns(name, shape, isByModel, deadlines))).toEqual([]);
});

test('the check of a random history ends soon after a random deadline', () => {
  const first = Number(process.env['FIRST_SEED'] ?? 1);
  for (let seed = first; seed < first + sampleSize(1, 8, 500); seed++) {
    const random = seeded(seed);
    const name = pick(random, Object.keys(workloads));
    const shape = {
      operations: 1_500,
      timing: pick(random, ['busy', 'concurrent', name.endsWith('transactions') ? 'untimed' : 'busy'] as const),
      hasHotKeys: random() < 0.5,
      timeouts: pick(random, [0, 0.02, 0.3]),
      staleness: pick(random, [0, 0.002, 0.02]),
      seed,
    };
    const isByModel = random() < 0.5 || !/register|list/.test(name);
    const deadlines = [2 + below(random, 20), Math.round(2 ** (4 + 9 * random()))];
    expect(findOverruns(name, shape, isByModel, deadlines)).toEqual([]);
  }
});
