import { expect, test } from 'vitest';
import { nodeNames } from '../../core/ids.ts';
import { seeded } from '../../core/random.ts';
import { type Instant, instant, seconds } from '../../core/time.ts';
import type { Result, Fault, FaultId } from '../../environments/faults.ts';
import { largestConnectedGroup, noLimits } from '../../nemesis/bounds.ts';
import type { Assumptions, Nemesis } from '../../nemesis/nemesis.ts';
import { Schedule } from './schedule.ts';
import { type ScheduleEffects } from './fault-record.ts';
import type { NemesisSelection } from './selection.ts';
import { choose, untouchedBy } from '../../nemesis/targets.ts';

const nodes = nodeNames(5);

/** Kills one node or a majority. */
const killer = (name: string): Nemesis => ({
  name,
  summary: '',
  needs: ['kill'],
  variants: (['one', 'majority'] as const).map((size) => ({
    name: size,
    summary: '',
    minimumNodes: 1,
    plan: (view) => {
      const chosen = choose(size, view, untouchedBy(['kill'], view));
      return chosen && { fault: { kind: 'kill', nodes: chosen }, targets: '', nodes: chosen };
    },
  })),
});

/** Runs a hundred intervals. Returns the maximum number of nodes that were down at once, and the number of faults. */
function play(selections: readonly NemesisSelection[], assumes?: Assumptions): { worst: number; injected: number } {
  const schedule = new Schedule({
    selections,
    nodes,
    interval: seconds(1),
    random: seeded(7),
    ...(assumes === undefined ? {} : { assumes }),
  });
  const confirmation: Result<string> = { ok: true, value: 'seen' };
  const active = new Map<FaultId, Fault>();
  let now: Instant = instant(0);
  const alarm = { at: instant(0) };
  let worst = 0;
  let injected = 0;
  const effects: ScheduleEffects = {
    pauseClients: () => {},
    sendRequest: () => {},
    watchTriggers: () => {},
    countSteps: () => {},
    finished: () => {},
    start(id, fault) {
      active.set(id, fault);
      injected++;
      worst = Math.max(worst, nodes.length - largestConnectedGroup([...active.values()], nodes).length);
      schedule.step(now, { kind: 'started', id, result: confirmation }, effects);
    },
    end(id) {
      active.delete(id);
      schedule.step(now, { kind: 'ended', id, result: confirmation }, effects);
    },
    inspect: (requestId, node) =>
      schedule.step(now, { kind: 'inspected', requestId, node, result: { ok: false, error: 'silent' } }, effects),
    wakeAt: (at) => (alarm.at = at),
    record: () => {},
    done: () => {},
  };
  schedule.step(now, { kind: 'tick' }, effects);
  while (alarm.at < seconds(100)) {
    now = alarm.at;
    schedule.step(now, { kind: 'tick' }, effects);
  }
  return { worst, injected };
}

const three = ['a', 'b', 'c'].map(killer).map((nemesis) => ({ nemesis, variants: nemesis.variants }));

test('the combined faults of several nemeses stay within the assumptions', () => {
  for (const maxDown of [1, 2, 3]) {
    const { worst, injected } = play(three, { ...noLimits, maxDown });
    expect(worst).toBe(maxDown);
    expect(injected).toBeGreaterThan(50);
  }
});

test('without assumptions the faults are not limited', () => {
  expect(play(three).worst).toBe(5);
});

test('a nemesis may exceed the assumptions if all requested variants do', () => {
  const [first] = three;
  const majority = first === undefined ? [] : [{ ...first, variants: first.variants.slice(1) }];
  expect(play(majority, { ...noLimits, maxDown: 1 }).injected).toBe(0);
  const beyond = majority.map((selection) => ({ ...selection, exceedsAssumptions: true as const }));
  expect(play(beyond, { ...noLimits, maxDown: 1 })).toMatchObject({ worst: 3 });
});
