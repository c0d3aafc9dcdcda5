import { expect, test } from 'vitest';
import { compareStamps, isNewer, stampAfter, parseStamp } from './messages.ts';

const stamp = (counter: number, id: string) => ({ counter, id });
const held = (counter: number, id: string) => ({ key: 'a', stamp: stamp(counter, id) });

test('stamps are totally ordered by counter, then by id', () => {
  const order = [stamp(-5, 'z'), stamp(1, 'n1.1.10'), stamp(1, 'n1.1.2'), stamp(1, 'n2.1.1'), stamp(2, 'a')];
  for (const [at, one] of order.entries())
    for (const [index, other] of order.entries())
      expect(Math.sign(compareStamps(one, other))).toBe(Math.sign(at - index));
});

test('the next stamp is valid and newer than its predecessor, even at the maximum counter', () => {
  const last = stamp(Number.MAX_SAFE_INTEGER, 'z');
  const after = [null, stamp(-5, 'z'), stamp(7, 'n1.1.1'), last].map((newest) => stampAfter(newest, 'a'));

  expect(after).toEqual([stamp(1, 'a'), stamp(-4, 'a'), stamp(8, 'a'), stamp(last.counter, 'z.a')]);
  expect(compareStamps(stampAfter(last, 'a'), last)).toBeGreaterThan(0);
  expect(after.map((next) => parseStamp({ ...next }))).toEqual(after);
});

test('any version is newer than null, and no version is newer than itself', () => {
  expect(isNewer(held(1, 'a'), null)).toBe(true);
  expect(isNewer(held(1, 'b'), held(1, 'a'))).toBe(true);
  expect(isNewer(held(1, 'a'), held(1, 'a'))).toBe(false);
  expect(isNewer(null, held(1, 'a'))).toBe(false);
  expect(isNewer(null, null)).toBe(false);
});

test('a stamp requires a safe integer counter and a string id', () => {
  expect(parseStamp({ counter: -3, id: 'a', more: 1 })).toEqual(stamp(-3, 'a'));
  for (const wrong of [
    undefined,
    null,
    5,
    [],
    {},
    { counter: 1 },
    { counter: '1', id: 'a' },
    { counter: 2 ** 53, id: 'a' },
  ])
    expect(parseStamp(wrong)).toBe(null);
});
