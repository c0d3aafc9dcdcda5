import { expect, test } from 'vitest';
import type { NodeId } from '../../core/ids.ts';
import { seeded } from '../../core/random.ts';
import { milliseconds } from '../../core/time.ts';
import { Timeline } from './runtime/timeline.ts';
import { Echoes } from './echoes.ts';
import { makeStep } from './testing/steps.ts';

const n1 = 'n1' as NodeId;

/**
 * Sets up a node that received `welcome` after starting and `vote` as a candidate. `after` runs an action and returns
 * the frames that the node then receives.
 */
function setUp() {
  const timeline = new Timeline();
  const profile = { delay: [milliseconds(1), milliseconds(2)], echoShare: 1, echoWithin: milliseconds(1000) } as const;
  let got: string[] = [];
  const echoes: Echoes = new Echoes(timeline, seeded(1), profile, (_to, frame) => receive(frame.toString()));
  const receive = (frame: string): void => {
    got.push(frame);
    echoes.onStep(makeStep({ type: frame.slice(0, 4) }));
  };
  const deliver = (frame: string): void => echoes.watch(n1, frame, () => receive(frame));
  const after = (wait: number, action: () => void): readonly string[] => {
    got = [];
    timeline.after(milliseconds(wait), action);
    for (let count = 0; count < 100; count++) timeline.advance();
    return got;
  };
  const become = (role: string) => () => echoes.onStep(makeStep({ type: 'timer' }, { after: { role } }));
  const restart = (): void => echoes.onStart(n1);
  after(0, restart);
  after(0, () => deliver('welcome'));
  after(0, become('candidate'));
  after(0, () => deliver('vote'));
  return { after, become, restart, deliver };
}

test('replays the frames that a node received when it was last in the same situation', () => {
  const { after, become, restart } = setUp();
  expect(after(100, become('leader'))).toEqual([]);
  expect(after(100, become('candidate'))).toEqual(['vote']);
  expect(after(100, restart)).toEqual(['welcome']);
});

test('an echo does not extend the lifetime of its frame', () => {
  const { after, become } = setUp();
  expect(after(900, become('candidate'))).toEqual(['vote']);
  expect(after(200, become('candidate'))).toEqual([]);
});

test('replays only the first and the last frame of each kind', () => {
  const { after, become, deliver } = setUp();
  for (const frame of ['vote 2', 'vote 3']) after(0, () => deliver(frame));
  after(100, become('leader'));
  expect(after(100, become('candidate')).toSorted()).toEqual(['vote', 'vote 3']);
});
