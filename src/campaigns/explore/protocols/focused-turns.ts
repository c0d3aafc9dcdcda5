/**
 * The kinds of run that consecutive seeds of `--search focused` rotate through. Each kind targets certain bugs, and
 * pairs a churn profile with the options that those bugs need. Drawing the profile and the options independently would
 * produce such a pair up to ten times less often.
 */
import type { Test } from '../../../run/plan/plan.ts';
import type { ChurnPreset } from '../../../run/schedule/churn/profile.ts';

/** One kind of run. Omitted settings are drawn at random. */
export interface Turn {
  readonly profile?: ChurnPreset | undefined;
  readonly nodeCount?: number;
  /**
   * The probability of each nemesis. It varies because packet faults disrupt the scenarios of some churn profiles,
   * while other profiles need them.
   */
  readonly nemeses?: { readonly [name: string]: number };
  /** The candidates for the number of keys. With more keys, a diverged value survives longer. */
  readonly keys?: readonly number[];
  /**
   * Whether to prefer small buffers and logs. This does not suit every run, because small logs cause frequent
   * snapshots, which hide mistakes in log reconciliation.
   */
  readonly prefersSmallSizes?: boolean;
  /** Whether packet faults always include the replay of old messages. */
  readonly replays?: boolean;
  /**
   * Whether the system's timing options vary enough to change their relative order, so that a lease can outlast a
   * failover.
   */
  readonly variesTimes?: boolean;
  /** The probability that clients retry for long enough to span several failovers. */
  readonly longRetries?: number;
  /** Sets the length of a run: the number of quorum changes is this value divided by the node count. */
  readonly length?: number;
  /** Workload options that replace the drawn ones, including `keys`. */
  readonly workload?: { readonly [name: string]: number };
}

const failover: Turn = {
  profile: 'failover',
  nodeCount: 3,
  nemeses: { partition: 1, kill: 1, pause: 0, packets: 0, membership: 0 },
  keys: [1, 4, 12],
  variesTimes: true,
  longRetries: 0.5,
};
const divergentLogs: Turn = { profile: 'divergent-logs', nodeCount: 3, nemeses: { membership: 0, packets: 0.5 } };
const staleReads: Turn = {
  profile: 'stale-reads',
  nodeCount: 3,
  nemeses: { pause: 1, membership: 0, packets: 0, clock: 0.6 },
  variesTimes: true,
};
const lateReplies: Turn = { profile: 'stale-reads', nodeCount: 3, nemeses: { packets: 1 }, replays: true };
const elections: Turn = {
  profile: 'elections',
  nodeCount: 3,
  nemeses: { membership: 0, kill: 1, pause: 1, packets: 0.9 },
  replays: true,
};
const reconfiguration: Turn = {
  profile: 'reconfiguration',
  nodeCount: 4,
  nemeses: { membership: 1, partition: 1, packets: 0.3 },
};
const crashRecovery: Turn = {
  profile: 'crash-recovery',
  nodeCount: 3,
  nemeses: { membership: 0.2, kill: 1 },
  prefersSmallSizes: true,
};
const catchUp: Turn = { profile: 'catch-up', nodeCount: 3, nemeses: { packets: 1 }, replays: true, length: 120 };
const rejoin: Turn = { ...catchUp, profile: 'rejoin', prefersSmallSizes: true, length: 75 };
const concurrency: Turn = { profile: 'concurrency', nodeCount: 3, length: 120 };
const partialWrites: Turn = {
  profile: 'partial-writes',
  nodeCount: 3,
  nemeses: { partition: 1, kill: 1, packets: 0.5 },
  keys: [1],
};

const leaderless: readonly Turn[] = [
  concurrency,
  { ...partialWrites, nodeCount: 5, variesTimes: true },
  crashRecovery,
  partialWrites,
  { profile: 'minority-writes', replays: true, variesTimes: true },
  { ...concurrency, nodeCount: 4, keys: [1, 5, 40], prefersSmallSizes: true },
  partialWrites,
];

const leaderBased: readonly Turn[] = [
  failover,
  reconfiguration,
  lateReplies,
  crashRecovery,
  elections,
  rejoin,
  staleReads,
  { ...reconfiguration, prefersSmallSizes: true },
  divergentLogs,
  concurrency,
  failover,
  catchUp,
  reconfiguration,
  { nodeCount: 5, length: 120 },
];

export function turnOf({ system, selections }: Test, seed: number): Turn {
  const canReconfigure = selections.some(({ nemesis }) => nemesis.churn?.request !== undefined);
  const turns = (system.leadership === 'leaderless' ? leaderless : leaderBased).filter(
    ({ profile }) => canReconfigure || profile !== 'reconfiguration',
  );
  return turns[seed % turns.length] ?? {};
}
