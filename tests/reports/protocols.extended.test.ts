/** The reports of every protocol, with and without planted bugs, agree with their histories under random faults. */
import { expect, it } from 'vitest';
import { systems } from '../../systems/index.ts';
import { findContradictions } from './contradictions.ts';
import { simulateProtocol } from './simulations.ts';

const protocols = Object.values(systems);

it.each(protocols.flatMap(({ name }) => [1, 4].map((seed) => [name, seed] as const)))(
  '%s with seed %i',
  async (system, seed) => {
    const nemesis = seed <= 2 ? ['partition', 'kill', 'pause'] : ['all'];
    expect(findContradictions(await simulateProtocol({ system, seed, nemesis }, seed % 2 === 1))).toEqual([]);
  },
);

const bugs = protocols.flatMap(({ name, bugs: planted }) => planted.map((bug) => ({ system: name, bug })));

it.each(bugs.map((one, index) => ({ ...one, seed: index + 1 })))(
  '$system with the bug $bug.name and seed $seed',
  async ({ system, bug, seed }) => {
    const nemesis = [...new Set([...bug.nemeses.filter((name) => name !== 'none'), 'kill', 'pause'])];
    const run = await simulateProtocol({ system, bug: bug.name, nemesis, seed }, seed % 2 === 1);
    expect(findContradictions(run)).toEqual([]);
  },
);
