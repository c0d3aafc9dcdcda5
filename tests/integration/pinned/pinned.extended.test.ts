import { expect, it } from 'vitest';
import { register } from '../../../workloads/register.ts';
import { hashPlans, hashTraces, released } from './hashes.ts';

it.each(Object.keys(released.plans))('the searches keep their plans for %s', (subject) => {
  expect(hashPlans(subject)).toBe(released.plans[subject]);
});

it('a new option of a built-in workload is never drawn', () => {
  const added = { name: 'new', summary: '', fallback: 0, range: [0, 100] } as const;
  const workloads = { register: { ...register, options: [...register.options, added] } };
  expect(hashPlans('quorum', workloads)).toBe(released.plans['quorum']);
});

it.each(Object.keys(released.traces))('seeds keep their traces for %s', async (system) => {
  expect(await hashTraces(system)).toBe(released.traces[system]);
});
