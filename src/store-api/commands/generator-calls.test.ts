import { expect, test } from 'vitest';
import type { Random } from '../../core/random.ts';
import { guardGenerator } from './generator-calls.ts';

const listKinds = (syntax: object) => [...new Set(guardGenerator(syntax as never).kinds?.(null))].toSorted();

test('trial draws find a kind that only a few runs use', () => {
  const generator = (random: Random) => {
    const kinds = random.chance(0.03) ? ['push', 'sort'] : ['push'];
    return () => `${random.pick(kinds)} a`;
  };
  expect(listKinds({ generator })).toEqual(['push', 'sort']);
});

const dependsOnData = () => (names: string[]) => (names.length > 0 ? 'drop a' : 'push a');

test('the kinds are unknown if the draws depend on the data, unless the definition lists them', () => {
  expect(listKinds({ generator: dependsOnData })).toEqual([]);
  expect(listKinds({ generator: dependsOnData, kinds: () => ['drop'] })).toEqual(['drop', 'push']);
});
