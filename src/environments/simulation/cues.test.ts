import { expect, test } from 'vitest';
import { seeded } from '../../core/random.ts';
import type { Cue } from '../faults.ts';
import { Cues } from './cues.ts';
import type { NodeStep } from './node-step.ts';
import { stepOf } from './testing/steps.ts';

const heartbeat = stepOf({ type: 'append', entries: [] });
const changing = (role: string, before: object, after: object, node = 'n1'): NodeStep =>
  stepOf({ type: 'append', entries: [] }, { node, before: { role, ...before }, after: { role, ...after } });

/** In how many of 100 runs each of the steps is the cue, after the routine has passed 500 times. */
function answers(cue: Cue, routine: NodeStep, steps: readonly NodeStep[]): readonly number[] {
  const counts = steps.map(() => 0);
  for (let seed = 0; seed < 100; seed++) {
    const cues = new Cues(seeded(seed));
    for (let count = 0; count < 500; count++) {
      cues.await(cue, () => {});
      cues.passed(routine);
    }
    let at = 0;
    cues.await(cue, () => (counts[at] = (counts[at] ?? 0) + 1));
    for (const step of steps) {
      cues.passed(step);
      at++;
    }
  }
  return counts;
}

test('a takeover is the step in which a node begins to lead, or one of its own changes after it', () => {
  const steps = [
    changing('leader', { commit: 1 }, { commit: 2 }, 'n3'),
    changing('leader', { role: 'candidate' }, {}),
    changing('leader', { commit: 2 }, { commit: 2 }),
    changing('follower', { commit: 2 }, { commit: 3 }, 'n2'),
    changing('leader', { commit: 2 }, { commit: 3 }),
  ];
  expect(answers({ kind: 'takeover', changes: 0 }, heartbeat, steps)).toEqual([0, 100, 0, 0, 0]);
  expect(answers({ kind: 'takeover', changes: 1 }, heartbeat, steps)).toEqual([0, 0, 0, 0, 100]);
});

test('a field that falls is a setback, unless it does so all the time', () => {
  const usual = changing('follower', { rounds: 2 }, { rounds: 1 });
  const grown = changing('follower', { members: ['n1'] }, { members: ['n1', 'n2'] });
  const shrunk = changing('follower', { members: ['n1', 'n2'] }, { members: ['n1'] });
  const [first, second, third] = answers({ kind: 'setback' }, usual, [usual, grown, shrunk]);
  expect([first, second]).toEqual([0, 0]);
  expect(third).toBeGreaterThan(50);
});

test('a common kind of message is a rarity in a form that was not seen before', () => {
  const [usual, other] = answers({ kind: 'rarity' }, heartbeat, [heartbeat, stepOf({ type: 'append', entries: [1] })]);
  expect(usual).toBe(0);
  expect(other).toBeGreaterThan(0);
});
