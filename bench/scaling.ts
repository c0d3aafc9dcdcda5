/** Measures how many seeds per second `harness explore` runs with one thread and with one thread per core. */
import { availableParallelism } from 'node:os';
import { catalogue } from '../src/catalogue/built-in.ts';
import { SeedPool } from '../src/campaigns/seeds/seed-pool.ts';
import { simulated } from '../src/campaigns/environments.ts';
import { createSwarm } from '../src/campaigns/explore/seed-draws.ts';
import { runSeeds } from '../src/campaigns/seeds/run-seeds.ts';
import { type Figure, measure } from './figure.ts';

const seedsPerThread = 60;
const withoutComparison = { runsTwice: () => false, needsHash: () => false };

/**
 * Measures `explore` for Raft on one new thread, including its startup and warm-up. The `mixed` search draws the same
 * plans every time.
 */
export async function exploreFigure(): Promise<Figure> {
  const chosen = simulated();
  const draw = createSwarm({ system: 'raft', nemesis: ['all'], seed: 1, liveness: true }, chosen, catalogue, 'mixed');
  await using pool = new SeedPool(chosen.reason, 1);
  const runners = pool.runners(draw, withoutComparison);
  const seeds = { first: 1, count: seedsPerThread, keepGoing: true };
  const { signal } = new AbortController();
  return await measure('explore', 'seeds', async () => (await runSeeds(seeds, runners, () => {}, signal)).count);
}

export async function scalingFigures(): Promise<readonly Figure[]> {
  const figures: Figure[] = [];
  for (const threads of new Set([1, availableParallelism()])) figures.push(await scalingFigure(threads));
  return figures;
}

async function scalingFigure(threads: number): Promise<Figure> {
  const chosen = simulated();
  const draw = createSwarm(
    { system: 'raft', nemesis: ['partition', 'kill', 'pause'], seed: 1, liveness: true },
    chosen,
    catalogue,
  );
  await using pool = new SeedPool(chosen.reason, threads);
  const runners = pool.runners(draw, withoutComparison);
  const { signal } = new AbortController();
  const explore = async (first: number, count: number): Promise<number> =>
    (await runSeeds({ first, count, keepGoing: true }, runners, () => {}, signal)).count;
  // Warm up the JIT compiler of each thread.
  await explore(100_000, 15 * threads);
  // Awaited here, because the threads are closed at the end of this function.
  return await measure(`explore ${threads}`, 'seeds', () => explore(1, seedsPerThread * threads));
}
