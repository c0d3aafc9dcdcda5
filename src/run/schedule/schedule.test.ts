import { describe, expect, test } from 'vitest';
import { seeded } from '../../core/random.ts';
import { instant, milliseconds, seconds, type Duration, type Instant } from '../../core/time.ts';
import type { NemesisView } from '../../nemesis/nemesis.ts';
import { Schedule } from './schedule.ts';
import { type FaultChange, type ScheduleEffects } from './fault-record.ts';
import { interval, nemesis, nodes, paused, confirmation, run, type Environment } from './testing/schedule-run.ts';

const one = nemesis('a', ['only']);

test('the first fault starts after a third of an interval and lasts about one interval', () => {
  const { changes, doneAt } = run({ nemeses: [one], stopAt: seconds(25) });
  const at = (change: FaultChange): number => changes.find((entry) => entry.change === change)?.at ?? Number.NaN;

  expect(at('begin') / 1e9).toBeCloseTo(10 / 3, 2);
  expect(at('begun') - at('begin')).toBe(milliseconds(5));
  expect(at('end') - at('begun')).toBeGreaterThanOrEqual(0.6 * interval);
  expect(at('end') - at('begun')).toBeLessThanOrEqual(1.4 * interval);
  expect(at('ended') - at('end')).toBe(milliseconds(5));
  expect(doneAt).toBeGreaterThanOrEqual(seconds(25));
});

test('a fault is recorded with its plan, its times and its confirmations', () => {
  const { faults } = run({ nemeses: [one], stopAt: seconds(5), seed: 3 });
  const startAt = faults[0]?.startAt ?? instant(0);

  expect(faults).toEqual([
    {
      id: 1,
      nemesis: 'a',
      variant: 'only',
      ...paused,
      startAt,
      startedAt: startAt + milliseconds(5),
      confirmation,
      endAt: seconds(5),
      endedAt: seconds(5) + milliseconds(5),
      healed: confirmation,
    },
  ]);
});

describe('on stop, every injected fault is healed before done', () => {
  const nemeses = [one, nemesis('b', ['x', 'y']), nemesis('c', ['z'])];
  const never = null;
  const cases: readonly (readonly [string, Environment])[] = [
    ['when the environment responds normally', {}],
    ['when every response is immediate', { start: 0 as Duration, end: 0 as Duration, inspect: 0 as Duration }],
    ['when injection is slow', { start: seconds(9) }],
    ['when injection never completes', { start: never }],
    ['when healing never completes', { end: never }],
    ['when no node can be inspected', { inspect: never }],
    ['when the environment never responds', { start: never, end: never, inspect: never }],
    ['when everything fails', { result: { ok: false, error: 'no' } }],
  ];

  test.for(cases)('%s, at any stop time', ([, environment]) => {
    for (let seed = 0; seed < 60; seed++) {
      const stopAt = milliseconds(1 + seed * 1500);
      const { requests, doneAt, doneTimes, faults } = run({ nemeses, seed, stopAt, ...environment });
      expect(doneTimes, `seed ${seed}`).toBe(1);
      expect(doneAt, `seed ${seed}`).toBeLessThanOrEqual(stopAt + seconds(50));
      for (const fault of faults) {
        expect(
          requests.filter((what) => what === `end ${fault.id}`),
          `seed ${seed}`,
        ).toHaveLength(1);
        expect(requests.indexOf(`end ${fault.id}`)).toBeGreaterThan(requests.indexOf(`start ${fault.id}`));
        expect(fault.endedAt, `seed ${seed}`).toBeLessThanOrEqual(doneAt ?? 0);
        expect(fault.healed, `seed ${seed}`).not.toBe(null);
      }
      expect(requests).toHaveLength(2 * faults.length);
      if (stopAt > seconds(30)) expect(faults.length).toBeGreaterThan(0); // oxlint-disable-line vitest/no-conditional-expect
    }
  });
});

test('a fault whose injection is pending at stop is healed only after the injection completes', () => {
  const { requests, changes, doneAt } = run({ nemeses: [one], stopAt: seconds(4), start: seconds(3) });
  const startedAt = changes.find(({ change }) => change === 'begun')?.at ?? instant(0);

  expect(requests).toEqual(['start 1', 'end 1']);
  expect(startedAt).toBeGreaterThan(seconds(4));
  expect(changes.at(-1)?.fault.endAt).toBe(startedAt);
  expect(doneAt).toBe(startedAt + milliseconds(5));
});

test('a missing response is recorded as an error after the timeout', () => {
  const { faults, schedule } = run({ nemeses: [one], stopAt: seconds(4), start: null, end: null });
  const silence = { ok: false, error: 'no response within 25000 ms' };

  expect(faults.map((fault) => [fault.confirmation, fault.healed])).toEqual([[silence, silence]]);
  expect(schedule.active).toBe(1);
});

test('a fault whose injection fails is recorded as unconfirmed and is still healed', () => {
  const { faults } = run({ nemeses: [one], stopAt: seconds(4), result: { ok: false, error: 'no such node' } });

  expect(faults.map(({ confirmation: result }) => result)).toEqual([{ ok: false, error: 'no such node' }]);
  expect(faults[0]?.endAt).toBe(seconds(4));
});

test('a nemesis never has more than one active fault, and nemeses overlap in different ways', () => {
  const { changes } = run({ nemeses: [one, nemesis('b', ['x']), nemesis('c', ['y'])], stopAt: seconds(2000) });
  const active = new Map<string, number>();
  const together = new Set<string>();
  for (const { change, fault } of changes) {
    if (change === 'begin') active.set(fault.nemesis, (active.get(fault.nemesis) ?? 0) + 1);
    if (change === 'ended') active.set(fault.nemesis, (active.get(fault.nemesis) ?? 0) - 1);
    expect(Math.max(...active.values())).toBeLessThanOrEqual(1);
    together.add(
      [...active]
        .filter(([, count]) => count > 0)
        .map(([name]) => name)
        .toSorted()
        .join(''),
    );
  }

  expect([...together].toSorted()).toEqual(['', 'a', 'ab', 'abc', 'ac', 'b', 'bc', 'c']);
});

test('nemeses start one after another, all within one and a third intervals', () => {
  const { changes } = run({ nemeses: [one, nemesis('b', ['x'])], stopAt: seconds(20) });
  const firsts = ['a', 'b'].map((name) => changes.find(({ fault }) => fault.nemesis === name)?.at ?? Number.NaN);

  expect(firsts.map((at) => Math.round(at / 1e8) / 10)).toEqual([3.3, 8.3]);
});

describe('variants', () => {
  const names = ['one', 'primary', 'halves', 'ring', 'bridge', 'one-way', 'third'];

  test('are all used within one cycle, starting with the favored variants', () => {
    for (let seed = 0; seed < 30; seed++) {
      const many = nemesis('p', names, { favoured: ['one', 'primary'] });
      const { faults } = run({ nemeses: [many], stopAt: seconds(400), seed });
      const variants = faults.map(({ variant }) => variant);
      expect(new Set(variants.slice(0, 2)), `seed ${seed}`).toEqual(new Set(['one', 'primary']));
      expect(new Set(variants.slice(0, 9)), `seed ${seed}`).toEqual(new Set(names));
    }
  });

  test('that cannot be planned are skipped but keep their turn', () => {
    let possible = false;
    const many = nemesis('p', names, {
      plan: (variant) => (variant !== 'ring' || possible ? paused : null),
    });
    const times: string[] = [];
    const plan = many.variants.map((variant) => ({
      ...variant,
      plan(view: NemesisView) {
        possible = times.length >= 20;
        const planned = variant.plan(view);
        if (planned !== null) times.push(variant.name);
        return planned;
      },
    }));
    run({ nemeses: [{ ...many, variants: plan }], stopAt: seconds(600) });

    expect(times.slice(0, 20)).not.toContain('ring');
    expect(new Set(times.slice(0, 6)).size).toBe(6);
    expect(times[20]).toBe('ring');
  });

  test('are retried soon if none of them can be planned', () => {
    const tries: number[] = [];
    let turn = 0;
    const barren = nemesis('p', ['x'], {
      plan: () => {
        tries.push(turn++);
        return null;
      },
    });
    const { faults } = run({ nemeses: [barren], stopAt: seconds(24) });

    expect(faults).toEqual([]);
    // Planning is retried every 2 s after the first 3.3 s, and each retry also refills the bag.
    expect(tries.length).toBeGreaterThanOrEqual(10);
  });
});

test('a nemesis sees the inspections and the active faults of other nemeses', () => {
  const seen: string[] = [];
  const looking = nemesis('b', ['x'], {
    plan(_, view) {
      seen.push(`${view.inspections.size} answered, active: ${view.active.map((fault) => fault.nemesis).join()}`);
      return paused;
    },
  });
  run({ nemeses: [one, looking], stopAt: seconds(9) });
  run({ nemeses: [one, looking], stopAt: seconds(9), inspect: null });

  expect(seen).toEqual(['3 answered, active: a', '0 answered, active: a']);
});

test('a late response to an earlier inspection is ignored', () => {
  const seen: number[] = [];
  const barren = nemesis('b', ['x'], {
    plan(_, view) {
      seen.push(view.inspections.size);
      return null;
    },
  });
  // Inspections start every 2.5 s, and each response arrives during the next inspection.
  run({ nemeses: [barren], stopAt: seconds(30), inspect: milliseconds(2700) });

  expect(seen.length).toBeGreaterThan(5);
  expect(new Set(seen)).toEqual(new Set([0]));
});

test('the timer is requested again if a tick arrives early', () => {
  const schedule = new Schedule({
    selections: [{ nemesis: one, variants: one.variants }],
    nodes,
    interval,
    random: seeded(1),
  });
  const wakes: Instant[] = [];
  const inspected: number[] = [];
  const effects: ScheduleEffects = {
    pauseClients: () => {},
    sendRequest: () => {},
    watchTriggers: () => {},
    countSteps: () => {},
    finished: () => {},
    start: () => {},
    end: () => {},
    record: () => {},
    done: () => {},
    wakeAt: (at) => wakes.push(at),
    inspect: (requestId) => inspected.push(requestId),
  };
  schedule.step(instant(0), { kind: 'tick' }, effects);
  const [due] = wakes as [Instant];
  schedule.step(instant(due - 1), { kind: 'tick' }, effects);
  expect(wakes).toEqual([due, due]);
  schedule.step(due, { kind: 'tick' }, effects);

  expect(inspected).toEqual([1, 1, 1]);
});

test('a fault whose healing was not confirmed stays active in the view of the nemeses', () => {
  const seen: string[] = [];
  const looking = nemesis('b', ['x'], {
    plan(_, view) {
      seen.push(view.active.map((fault) => fault.id).join());
      return paused;
    },
  });
  run({ nemeses: [looking], stopAt: seconds(60), result: { ok: false, error: 'stuck' } });

  expect(seen.slice(0, 3)).toEqual(['', '1', '1,2']);
});

test('without any faults, the schedule is done as soon as it is stopped', () => {
  const { doneAt, requests } = run({ nemeses: [nemesis('none', [])], stopAt: seconds(7) });

  expect({ doneAt, requests }).toEqual({ doneAt: seconds(7), requests: [] });
});

test('the same seed gives the same faults at the same times', () => {
  const nemeses = [one, nemesis('b', ['x', 'y', 'z'])];

  expect(run({ nemeses, stopAt: seconds(200), seed: 5 }).changes).toEqual(
    run({ nemeses, stopAt: seconds(200), seed: 5 }).changes,
  );
  expect(run({ nemeses, stopAt: seconds(200), seed: 5 }).changes).not.toEqual(
    run({ nemeses, stopAt: seconds(200), seed: 6 }).changes,
  );
});
