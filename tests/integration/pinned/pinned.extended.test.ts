import { expect, it } from 'vitest';
import { hashPlans, released } from './hashes.ts';

it.each(Object.entries(released.plans))('the searches keep their plans for %s', (subject, hashes) => {
  expect(hashPlans(subject)).toBe(hashes);
});
