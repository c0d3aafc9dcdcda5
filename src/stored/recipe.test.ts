import { expect, test } from 'vitest';
import { upgradeRecipe } from './recipe.ts';

test.each([
  ['linearizable', { kind: 'violation', claim: 'linearizable' }],
  ['stall', { kind: 'finding', finding: 'liveness' }],
  ['exit 2 panic: bad entry N', { kind: 'finding', finding: 'exit', error: '2 panic: bad entry N' }],
])('the failure "%s" of a recipe becomes an identity', (text, failure) => {
  const upgraded = upgradeRecipe({ script: { seed: 1, recipe: { failure: text, scenarios: [] } } });
  expect(upgraded).toEqual({ script: { seed: 1, recipe: { failure, scenarios: [] } } });
});
