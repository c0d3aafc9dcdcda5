import { expect, test } from 'vitest';
import { checkDataType } from '../check/check-data-type.ts';
import { customMap } from '../testing/custom-map.ts';
import { Script } from '../testing/script.ts';

test.for([
  [30, true],
  [31, false],
] as const)('a counterexample of %i sequential operations has verified: %s', ([length, verified]) => {
  const script = new Script();
  for (let index = 1; index < length; index++) script.does(0, 'append', 'a', null);

  const { verdict } = checkDataType(script.does(0, 'get', null, 'a').events, customMap);

  expect(verdict).toMatchObject({ counterexample: { verified, operations: { length } } });
});
