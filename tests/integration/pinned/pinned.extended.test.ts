import { expect, it } from 'vitest';
import { hashPlans, hashTraces, released } from './hashes.ts';

it.each(Object.entries(released.plans))('the searches keep their plans for %s', (subject, hashes) => {
  expect(hashPlans(subject)).toBe(hashes);
});

it.each(Object.entries(released.traces))('seeds keep their traces for %s', async (system, hashes) => {
  expect(await hashTraces(system)).toBe(hashes);
});
