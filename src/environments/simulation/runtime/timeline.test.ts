import { expect, test } from 'vitest';
import { instant, milliseconds, nanoseconds } from '../../../core/time.ts';
import { Timeline } from './timeline.ts';

function play(names: readonly string[]): { readonly order: string[]; readonly hash: string } {
  const timeline = new Timeline();
  const order: string[] = [];
  for (const [index, name] of names.entries())
    timeline.after(milliseconds(index % 3), () => {
      timeline.trace(name, 'step', '');
      order.push(`${timeline.now() / 1e6} ${name}`);
    });
  while (timeline.advance());
  return { order, hash: timeline.hash() };
}

test('events run in time order, and ties in the order in which they were scheduled', () => {
  expect(play(['a', 'b', 'c', 'd', 'e', 'f']).order).toEqual(['0 a', '0 d', '1 b', '1 e', '2 c', '2 f']);
});

test('the same steps give the same hash, and one different step changes it', () => {
  expect(play(['a', 'b']).hash).toBe(play(['a', 'b']).hash);
  expect(play(['a', 'b']).hash).not.toBe(play(['a', 'x']).hash);
});

test('the hash covers the time, the machine, the kind and the input of a step', () => {
  const hashOf = (after: number, who: string, kind: string, input: string): string => {
    const timeline = new Timeline();
    timeline.after(milliseconds(after), () => timeline.trace(who, kind, input));
    while (timeline.advance());
    return timeline.hash();
  };
  const hashes = [
    hashOf(1, 'n1', 'peer', 'vote'),
    hashOf(2, 'n1', 'peer', 'vote'),
    hashOf(1, 'n2', 'peer', 'vote'),
    hashOf(1, 'n1', 'timer', 'vote'),
    hashOf(1, 'n1', 'peer', 'append'),
  ];
  expect(new Set(hashes).size).toBe(hashes.length);
});

test('a canceled event does not run or advance time', () => {
  const timeline = new Timeline();
  const cancel = timeline.after(milliseconds(9), () => expect.unreachable());
  timeline.after(milliseconds(1), () => {});
  cancel();
  while (timeline.advance());
  expect(timeline.now()).toBe(milliseconds(1));
});

/** Places an action among the events a, b and c at 5 ns, of which b is not counted, and d at 6 ns. */
function placeAmongEvents(at: number, order: number): string {
  const timeline = new Timeline();
  const seen: string[] = [];
  for (const name of ['a', 'b', 'c', 'd'])
    timeline.after(nanoseconds(name === 'd' ? 6 : 5), () => seen.push(name), name !== 'b');
  timeline.after(nanoseconds(5), () => expect.unreachable())();
  timeline.place(instant(at), order, () => seen.push(`[${timeline.now()} ${timeline.order}]`));
  while (timeline.advance());
  return seen.join(' ');
}

test('a placed action runs once as many counted events have run at its instant as its order says', () => {
  expect([0, 1, 2].map((order) => placeAmongEvents(5, order))).toEqual([
    '[5 0] a b c d',
    'a [5 1] b c d',
    'a b c [5 2] d',
  ]);
  expect(placeAmongEvents(6, 1)).toBe('a b c d [6 1]');
});

test('a placed action runs at its instant even if fewer events happen at it', () => {
  expect([4, 5, 7].map((at) => placeAmongEvents(at, 9))).toEqual(['[4 0] a b c d', 'a b c [5 2] d', 'a b c d [7 0]']);
});

test('an action that is placed in the past runs immediately, and a canceled one never', () => {
  const timeline = new Timeline();
  const seen: number[] = [];
  timeline.place(instant(9), 0, () => expect.unreachable())();
  timeline.after(nanoseconds(5), () => timeline.place(instant(1), 0, () => seen.push(timeline.now())));
  while (timeline.advance());
  expect([seen, timeline.now()]).toEqual([[5], 5]);
});
