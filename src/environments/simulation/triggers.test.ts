import { expect, test } from 'vitest';
import type { NodeId } from '../../core/ids.ts';
import { seeded } from '../../core/random.ts';
import type { Countdown, Trigger } from '../faults.ts';
import { TriggerDetector } from './triggers.ts';
import type { NodeStep } from './node-step.ts';
import { stepOf } from './testing/steps.ts';

const heartbeat = stepOf({ type: 'append', entries: [] });
const changing = (role: string, before: object, after: object, node = 'n1'): NodeStep =>
  stepOf({ type: 'append', entries: [] }, { node, before: { role, ...before }, after: { role, ...after } });

interface Given {
  readonly routine?: NodeStep;
  readonly countdown?: Countdown;
  readonly favoured?: number;
  readonly seed?: number;
}

/** The cues of each of the steps, after the routine has passed 500 times. */
function cuesOf(steps: readonly NodeStep[], { routine = heartbeat, countdown, favoured = 0, seed = 1 }: Given = {}) {
  const cues = new TriggerDetector(seeded(seed));
  let seen: Trigger[] = [];
  cues.watch(favoured, (cue) => void seen.push(cue));
  for (let count = 0; count < 500; count++) cues.passed(routine);
  if (countdown !== undefined) cues.count(countdown);
  return steps.map((step) => {
    seen = [];
    cues.passed(step);
    return seen;
  });
}

const kindsOf = (...given: Parameters<typeof cuesOf>): readonly string[] =>
  cuesOf(...given).map((cues) => cues.map(({ kind }) => kind).join());

test('a turn is a new role, a new claim to lead, or a new list of a leader', () => {
  const steps = [
    changing('leader', { role: 'candidate' }, {}),
    changing('head', { leads: false }, { leads: true }),
    changing('leader', { members: ['n1'] }, { members: ['n1', 'n2'] }),
    changing('follower', { members: ['n1'] }, { members: ['n1', 'n2'] }),
    changing('leader', { commit: 1, members: ['n1'] }, { commit: 2, members: ['n1'] }),
  ];
  expect(kindsOf(steps)).toEqual(['turn', 'turn', 'turn', '', '']);
});

test('a countdown ends once, and counts no requests of clients', () => {
  const request = { ...heartbeat, input: { kind: 'request' } } as NodeStep;
  const countdown = { steps: 2, changesOf: null };
  expect(kindsOf([heartbeat, request, heartbeat, heartbeat], { countdown })).toEqual(['', '', 'counted', '']);
});

test('a countdown for one node counts only the steps that change it', () => {
  const steps = [
    changing('leader', { commit: 1 }, { commit: 2 }, 'n3'),
    changing('leader', { commit: 2 }, { commit: 2 }),
    changing('leader', { commit: 2 }, { commit: 3 }),
  ];
  expect(kindsOf(steps, { countdown: { steps: 1, changesOf: 'n1' as NodeId } })).toEqual(['', '', 'counted']);
});

test('a field that falls is a setback, unless it does so all the time', () => {
  const routine = changing('follower', { rounds: 2, members: [] }, { rounds: 1, members: [] });
  const grown = changing('follower', { rounds: 1, members: ['n1'] }, { rounds: 1, members: ['n1', 'n2'] });
  const shrunk = changing('follower', { rounds: 1, members: ['n1', 'n2'] }, { rounds: 1, members: ['n1'] });
  expect(kindsOf([routine, grown, shrunk], { routine })).toEqual(['', '', 'setback']);
});

test('some runs answer a rare form of message nearly every time, with one draw, and hardly any answers routine', () => {
  const rare = stepOf({ type: 'append', entries: [1] });
  const runs = Array.from({ length: 200 }, (_, seed) => cuesOf([heartbeat, rare, rare, rare], { favoured: 1, seed }));
  const answered = runs.map(([, ...others]) => others.flat()).filter((cues) => cues.length > 0);
  expect(runs.filter(([usual]) => usual?.length !== 0).length).toBeLessThan(5);
  expect(answered.length).toBeGreaterThan(40);
  expect(answered.length).toBeLessThan(80);
  expect(answered.flat().length / answered.length).toBeGreaterThan(2);
  for (const cues of answered) expect(new Set(cues.map((cue) => JSON.stringify(cue))).size).toBe(1);
});
