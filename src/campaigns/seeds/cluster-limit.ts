/**
 * Decides how many clusters on isolated processes run at once. They run in real time, so one store mostly waits, and
 * another is busy for seconds at each start. The limit therefore follows the measured idle time of the cores.
 */
import { cpus } from 'node:os';
import { chooseCores } from '../../environments/local/isolated/enclosure.ts';
import type { Slots } from './slots.ts';

export const clustersPerCore = { min: 2, max: 8 } as const;
/** The memory to allow for one cluster, with its client and its files. */
const clusterBytes = 2 ** 30;
/** The limit rises while the cores are idle for more than the upper fraction of the time, and falls below the lower one. */
const idleFractions = { lower: 0.03, upper: 0.15 };
const intervalMs = 500;

export const countMaxClusters = (cores: number): number =>
  Math.max(cores, Math.min(clustersPerCore.max * cores, Math.floor(process.availableMemory() / clusterBytes)));

/** Adjusts the limit of `slots` until the result is disposed. The limit at the start is the lowest. */
export function followIdleTime(slots: Slots, cores: number): Disposable {
  const { limit: min } = slots;
  const max = countMaxClusters(cores);
  const chosen = new Set(chooseCores(cores));
  const readIdleMs = (): number => cpus().reduce((sum, { times }, id) => sum + (chosen.has(id) ? times.idle : 0), 0);
  let last = { idleMs: readIdleMs(), at: performance.now() };
  return setInterval(() => {
    const now = { idleMs: readIdleMs(), at: performance.now() };
    const idle = (now.idleMs - last.idleMs) / (cores * (now.at - last.at));
    last = now;
    if (idle < idleFractions.lower) slots.limit = Math.max(min, slots.limit - 1);
    else if (idle > idleFractions.upper && slots.isFull)
      slots.limit = Math.min(max, slots.limit + Math.ceil(idle * cores));
  }, intervalMs).unref();
}
