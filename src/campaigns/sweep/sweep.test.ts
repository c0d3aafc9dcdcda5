import { expect, it } from 'vitest';
import { checkSweepOptions } from './sweep.ts';

it.each([
  [{ sweep: true, seeds: 3 }, '--sweep chooses its own faults for one seed. Remove --seeds.'],
  [{ site: ['rename'] }, '--site is an option of a sweep. Add --sweep.'],
  [{ stages: 1 }, '--stages is an option of a sweep. Add --sweep.'],
])('rejects %j without a system', (options, message) => {
  expect(() => checkSweepOptions(options)).toThrow(message);
});
