import { expect, test } from 'vitest';
import { seeded } from '../../core/random.ts';
import { inSeconds, instant, seconds } from '../../core/time.ts';
import type { ScriptedFault } from '../../run/schedule/scripted-scheduler.ts';
import type { RecordedSchedule } from '../saved-runs/fault-schedule.ts';
import { type ScheduleTrial, shrinkSchedule } from './schedule-search.ts';

/** The faults `a` to `h`. Each lasts 3 s, and `a` starts at 5 s, `b` at 15 s, and so on. */
const original: RecordedSchedule = {
  faults: 'abcdefgh'.split('').map((targets, index): ScriptedFault => ({
    nemesis: 'kill',
    variant: 'one',
    targets,
    nodes: [],
    fault: { kind: 'kill', nodes: [] },
    at: instant(seconds(10 * index + 5)),
    until: instant(seconds(10 * index + 8)),
  })),
  timeLimit: seconds(90),
  liveness: false,
};
/** During `f`. */
const failedAt = seconds(57);

const namesIn = ({ faults }: RecordedSchedule): string => faults.map(({ targets }) => targets).join('');

type Outcome = boolean | 'undecided';

/** Shrinks with a fake cluster, which fails at the end of its last fault. */
async function shrink(fails: (names: string, schedule: RecordedSchedule) => Outcome, maxRuns = 200) {
  const tried: string[] = [];
  const result = await shrinkSchedule(original, failedAt, async (schedule): Promise<ScheduleTrial<number>> => {
    if (tried.length === maxRuns) return { verdict: 'skipped' };
    tried.push(namesIn(schedule));
    const outcome = fails(namesIn(schedule), schedule);
    if (outcome !== true) return { verdict: outcome === false ? 'passed' : outcome };
    return { verdict: 'recurred', failedAt: schedule.faults.at(-1)?.until ?? seconds(1), run: tried.length };
  });
  const needed = result?.schedule.faults.filter((_, index) => result.faults[index]?.isNeeded === true) ?? [];
  return { result, tried, needed: needed.map(({ targets }) => targets).join('') };
}

test('starts with the fault nearest before the failure, and confirms it with four runs each way', async () => {
  const { result, tried } = await shrink((names) => names.includes('f'));
  expect(tried).toEqual(['f', '', 'f', '', 'f', '', 'f', '', 'f']);
  expect(result).toEqual({
    schedule: {
      faults: [{ ...original.faults[5], at: seconds(2), until: seconds(5) }],
      timeLimit: seconds(6),
      liveness: false,
    },
    run: 1,
    recurrence: { failures: 4, runs: 4 },
    faults: [{ passesWithout: 4, isNeeded: true }],
    isFinished: true,
  });
});

test('finds two needed faults among innocent ones, and removes the time between them', async () => {
  const { result, tried, needed } = await shrink((names) => /b.*f/.test(names));
  expect(tried.slice(0, 4)).toEqual(['f', 'ef', 'cdef', 'abcdef']);
  expect(needed).toBe('bf');
  expect(result?.schedule.faults.map(({ at }) => inSeconds(at))).toEqual([2, 7]);
});

test('keeps the idle time if the failure needs it', async () => {
  const { result } = await shrink((names, { timeLimit }) => names.includes('f') && timeLimit > seconds(50));
  expect(result).toMatchObject({
    schedule: { faults: [original.faults[5]], timeLimit: seconds(59) },
    isFinished: true,
  });
});

test('a failure that needs no fault ends with none', async () => {
  const { result } = await shrink(() => true);
  expect(result).toMatchObject({ schedule: { faults: [], timeLimit: seconds(3) }, faults: [], isFinished: true });
});

test('returns null if the failure never recurs, after trying the original schedule too', async () => {
  const { result, tried } = await shrink(() => false, 7);
  expect([result, tried]).toEqual([null, ['f', 'ef', 'cdef', 'abcdef', 'abcdef', 'abcdefgh', 'f']]);
});

test('a fault is not called needed if time runs out first', async () => {
  const { result } = await shrink((names) => names.includes('f'), 7);
  expect(result).toMatchObject({ faults: [{ passesWithout: 3, isNeeded: false }], isFinished: false });
});

test('inconclusive runs are no evidence', async () => {
  const { result } = await shrink((names) => names.includes('f') || 'undecided');
  expect(result).toMatchObject({ faults: [{ passesWithout: 0, isNeeded: false }], isFinished: false });
});

test.each([0.2, 0.5, 0.8])(
  'an innocent fault is rarely called needed if runs fail with probability %d',
  async (rate) => {
    let guilty = 0;
    let innocent = 0;
    for (let seed = 0; seed < 200; seed++) {
      const random = seeded(seed);
      const { needed } = await shrink((names) => names.includes('e') && random.chance(rate));
      if (needed.includes('e')) guilty++;
      if (/[^e]/.test(needed)) innocent++;
    }
    expect(guilty).toBeGreaterThan(180);
    expect(innocent).toBeLessThan(10);
  },
);
