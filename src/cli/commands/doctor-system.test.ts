import { expect, it } from 'vitest';
import type { Terminal } from '../../frontend/terminal.ts';
import { doctorSystemCommand } from './doctor-system.ts';

const printed: string[] = [];
const screen: Terminal = { print: (text) => void printed.push(text), note: () => {}, colour: false };

it('reports that a system repeats, with its faults and its cost', async () => {
  expect(await doctorSystemCommand({ system: 'quorum' }, screen)).toBe(0);
  expect(printed.join('\n')).toMatch(
    /^✓ Quorum repeats in simulation: .*\n {2}faults .*partition.*\n {2}cost +[\d.]+ m?s of CPU time for [\d.]+ s of virtual/is,
  );
});

it('rejects any environment but the simulation', async () => {
  await expect(doctorSystemCommand({ system: 'etcd', env: 'local' }, screen)).rejects.toThrow(
    'doctor tries a system only in simulation. Remove --env.',
  );
});
