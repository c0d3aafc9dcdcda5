/**
 * The kinds of quorum churn that consecutive seeds of `--search deep` rotate through for a node program,
 * tuned with `npm run bench:rafts`. Starting the processes is a large part of a short run, so these runs are longer than
 * those of the other searches.
 */
import type { Turn } from './focused-turns.ts';

export interface DeepTurn extends Pick<Turn, 'profile' | 'nodeCount' | 'nemeses' | 'keys'> {
  /** The number of quorum changes. */
  readonly changes: number;
  /** Whether messages are held for up to a timeout, or into a later term. Default: neither. */
  readonly lateness?: 'hold' | 'stale';
  /** Whether the run needs a fast network and many clients, so that the log grows long enough to be compacted. */
  readonly isHeavy?: boolean;
  readonly hasLateInit?: boolean;
}

const allFaults = { partition: 1, kill: 1, pause: 1, packets: 1 };
const noRestarts = { ...allFaults, kill: 0 };
const onlyPartitions = { partition: 1, kill: 0, pause: 0, packets: 0 };
const withKills = { ...onlyPartitions, kill: 1 };

/** Null stands for fault bursts or long faults. */
const programTurns: readonly (DeepTurn | null)[] = [
  { profile: 'divergent-logs', changes: 25, nemeses: allFaults },
  { profile: 'stale-reads', changes: 20, nemeses: noRestarts, lateness: 'hold', hasLateInit: true },
  { profile: 'idle-leaders', changes: 24, nemeses: onlyPartitions },
  { profile: 'double-votes', changes: 24, nemeses: withKills, lateness: 'stale' },
  { profile: 'lagging-followers', changes: 40, nemeses: withKills, lateness: 'stale', keys: [3, 8], isHeavy: true },
  // This profile uses five nodes, because with three, one peer's vote or acknowledgment already completes a majority.
  { profile: 'stale-candidates', changes: 30, nemeses: onlyPartitions, nodeCount: 5 },
  { profile: 'forwarding', changes: 20, nemeses: noRestarts, lateness: 'hold' },
  { profile: 'reelection', changes: 20, nemeses: onlyPartitions },
  { profile: 'shrinking-logs', changes: 20, nemeses: onlyPartitions, nodeCount: 5, lateness: 'stale' },
  { profile: 'interrupted-snapshots', changes: 24, nemeses: onlyPartitions, lateness: 'hold', keys: [8] },
  { profile: 'elections', changes: 30, nemeses: { ...allFaults, kill: 0.5 }, lateness: 'stale' },
  { profile: 'catch-up', changes: 12, nemeses: noRestarts, nodeCount: 4, lateness: 'hold' },
  null,
  { profile: 'log-repair', changes: 25, nemeses: onlyPartitions },
  { profile: 'empty-logs', changes: 3, nemeses: onlyPartitions, lateness: 'hold' },
  { profile: 'short-incarnations', changes: 24, nemeses: withKills, lateness: 'stale' },
  { profile: 'double-votes', changes: 24, nemeses: withKills },
];

/**
 * Returns the kind of quorum churn that this seed uses to test a node program. Returns null if the seed uses fault
 * bursts or long faults instead.
 */
export const programTurn = (seed: number): DeepTurn | null => programTurns[seed % programTurns.length] ?? null;
