/**
 * Decides how many clusters run at once on isolated processes. They run in real time, and no fixed number fits all
 * stores: one mostly waits, whereas another keeps a core busy for seconds at each start. The limit therefore follows
 * the measured idle time of the cores.
 */
import { cpus } from 'node:os';
import { chooseCores } from '../../environments/local/isolated/enclosure.ts';
import { clusterBytes } from '../../environments/local/isolated/memory-watch.ts';
import type { Slots } from './slots.ts';

export const clustersPerCore = { min: 2, max: 8 } as const;
/** The cluster limit rises if the cores are idle more than `upper` of the time, and falls if less than `lower`. */
const idleFractions = { lower: 0.03, upper: 0.15 };
const intervalMs = 500;

export const countMaxClusters = (cores: number): number =>
  Math.max(cores, Math.min(clustersPerCore.max * cores, Math.floor(process.availableMemory() / clusterBytes)));

/**
 * Raises `slots.limit` while the cores are idle, and lowers it while they are busy, but never below its initial value.
 * Dispose the returned object to stop this.
 */
export function followIdleTime(slots: Slots, cores: number): Disposable {
  const { limit: min } = slots;
  const max = countMaxClusters(cores);
  const chosen = new Set(chooseCores(cores));
  const readIdleMs = (): number => cpus().reduce((sum, { times }, id) => sum + (chosen.has(id) ? times.idle : 0), 0);
  let last = { idleMs: readIdleMs(), at: performance.now() };
  return setInterval(() => {
    const now = { idleMs: readIdleMs(), at: performance.now() };
    // `chooseCores` may pick more cores than the search may use. Do not count the extra cores as idle.
    const idle = ((now.idleMs - last.idleMs) / (now.at - last.at) - (chosen.size - cores)) / cores;
    last = now;
    if (idle < idleFractions.lower) slots.limit = Math.max(min, slots.limit - 1);
    else if (idle > idleFractions.upper && slots.isFull)
      slots.limit = Math.min(max, slots.limit + Math.ceil(idle * cores));
  }, intervalMs).unref();
}
