import { expect, test } from 'vitest';
import { seeded } from '../core/random.ts';
import { KeyRotation } from './key-rotation.ts';

test('a key is replaced once it has reached its number of operations', () => {
  let rotation = KeyRotation.of(2, 3, 'fresh');
  const random = seeded(1);
  const used = new Map<string, number>();
  for (let turn = 0; turn < 600; turn++) {
    const { key, state } = rotation.draw(random, 0);
    expect(state).toBe(used.has(key) ? 'known' : 'fresh');
    used.set(key, (used.get(key) ?? 0) + 1);
    rotation = rotation.use(key, 'known');
  }

  // Two keys are still active at the end, and every earlier key had exactly three operations.
  const counts = [...used.values()];
  expect(Math.max(...counts)).toBe(3);
  expect(counts.filter((count) => count < 3).length).toBeLessThanOrEqual(2);
});

test('keys are numbered in order of their first use', () => {
  let rotation = KeyRotation.of(1, 2, 0);
  const seen: string[] = [];
  for (let turn = 0; turn < 6; turn++) {
    const { key } = rotation.draw(seeded(turn), 0);
    seen.push(key);
    rotation = rotation.use(key, 0);
  }

  expect(seen).toEqual(['k1', 'k1', 'k2', 'k2', 'k3', 'k3']);
});

test('the hot key gets its fraction plus an equal part of the remaining operations', () => {
  const rotation = KeyRotation.of(5, 1000, 0);
  const random = seeded(1);
  const drawn = Array.from({ length: 10_000 }, () => rotation.draw(random, 0.5).key);

  expect(drawn.filter((key) => key === 'k1').length / 10_000).toBeCloseTo(0.6, 1);
});

test('updates for a retired key are ignored', () => {
  const rotation = KeyRotation.of(1, 2, 0).use('k1', 1).use('k1', 2);

  expect(rotation.learn('k1', () => 99)).toBe(rotation);
  expect(rotation.learn('k2', () => 99).draw(seeded(1), 0)).toMatchObject({ key: 'k2', state: 99 });
});

test('a new epoch replaces the used keys, once', () => {
  const keysOf = (rotation: KeyRotation<number>): readonly string[] =>
    [...new Set(Array.from({ length: 30 }, (_, seed) => rotation.draw(seeded(seed), 0).key))].toSorted();
  const replaced = KeyRotation.of(2, 100, 0).use('k1', 1).inEpoch(1);
  expect([keysOf(replaced), keysOf(replaced.use('k2', 1).inEpoch(1))]).toEqual([
    ['k2', 'k3'],
    ['k2', 'k3'],
  ]);
});
