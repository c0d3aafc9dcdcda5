import { expect, it } from 'vitest';
import { describeCpu } from './cpu-model.ts';

it.each([
  ['cpu family\t: 26\nmodel\t\t: 2\nmodel name\t: AMD EPYC\n\nmodel\t\t: 3\n', 'AMD EPYC (cpu family 26, model 2)'],
  ['CPU implementer\t: 0x41\nCPU part\t: 0xd0c\n', 'an unnamed model (CPU implementer 0x41, CPU part 0xd0c)'],
  ['', 'an unnamed model'],
])('names the first processor in %j', (cpuinfo, expected) => {
  expect(describeCpu(cpuinfo)).toBe(expected);
});
