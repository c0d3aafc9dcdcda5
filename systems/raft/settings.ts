/** The options and planted bugs of Raft. */
import { UsageError } from '../../src/core/errors.ts';
import { type Duration, nanoseconds } from '../../src/core/time.ts';
import type { SystemOptions } from '../../src/protocol/protocol.ts';
import { type SettingsOf, readSettings } from '../shared/declarations.ts';

export const options = {
  heartbeat: { summary: 'Heartbeat interval in milliseconds.', fallback: 100, unit: 'ms', range: [1, 60_000] },
  electionMin: { summary: 'Minimum election timeout in milliseconds.', fallback: 500, unit: 'ms', range: [2, 600_000] },
  electionMax: {
    summary: 'Maximum election timeout in milliseconds.',
    fallback: 1000,
    unit: 'ms',
    range: [3, 600_000],
  },
  maxEntriesPerAppend: {
    summary: 'Maximum number of log entries in one append message.',
    fallback: 64,
    range: [1, 10_000],
    explored: [1, 3],
  },
  maxInFlight: {
    summary: 'Maximum number of unacknowledged append messages per follower, excluding heartbeats.',
    fallback: 4,
    range: [1, 1_000],
    explored: [1],
  },
  maxSessions: {
    summary: 'Maximum number of client sessions; the least recently used session is evicted first.',
    fallback: 1024,
    range: [1, 1_000_000],
    explored: [24, 60],
  },
  snapshotEvery: {
    summary: 'Number of applied entries between snapshots.',
    fallback: 1000,
    range: [1, 1_000_000],
    explored: [5, 30, 150],
  },
  snapshotChunk: {
    summary: 'Maximum number of values and sessions in one snapshot message.',
    fallback: 1000,
    range: [1, 1_000_000],
    explored: [1, 4],
  },
  reads: {
    summary:
      'Read mode: index confirms the leader with a majority (ReadIndex); lease relies on clocks instead; local reads from any node and is only sequentially consistent.',
    fallback: 'index',
    choices: ['index', 'lease', 'local'],
    explored: ['lease'],
  },
  maxDrift: {
    summary: 'Maximum clock drift, as a fraction. Only reads=lease relies on it.',
    fallback: 0.05,
    range: [0, 0.5],
    fractions: true,
    explored: [0.01, 0.2],
  },
} as const;

/**
 * The planted bugs. Search for a bug's name to find it in the protocol. bugs.test.ts shows each bug next to the correct
 * behavior.
 */
export const bugs = {
  // A partitioned leader serves old values while the majority accepts new writes. Jepsen found this in etcd 0.4
  // ("Jepsen: etcd and Consul", 2014).
  'stale-read': {
    summary:
      'A leader serves reads without confirming its leadership or awaiting its first commit, and does not step down when it loses contact with the majority.',
    nemeses: ['partition'],
  },
  // This bug is implemented in the host, not in the protocol. If a majority is killed at once, the restarted nodes can
  // elect a leader that lacks an acknowledged write, or two leaders in one term.
  'no-fsync': {
    summary: 'Votes and entries are acknowledged up to a second before they are durable, so a kill loses them.',
    nemeses: ['kill'],
    sync: 'every-second',
  },
  // A double vote can elect two leaders in one term. They can write different entries at the same index, which the log
  // consistency check cannot detect. The bug also loses the term, because losing only the vote would almost never show:
  // the voter would have to restart between two candidates' requests in the same term, and pre-vote leaves only
  // milliseconds for that.
  'forget-vote': {
    summary:
      'When a node votes for another node, it persists neither the vote nor the term, so it can vote twice in one term after a restart.',
    nemeses: ['kill:majority', 'kill:all'],
    nodeCount: 3,
  },
  // See figure 8 of the paper. The bug shows as a failed assertion rather than in the history, because no read is
  // served before the no-op commits. The no-op is replicated right after the older entries, which leaves only a short
  // window. The bug therefore needs one entry per append, fast elections and frequent leader changes.
  'old-term-commit': {
    summary:
      'A leader commits an entry from an earlier term by counting replicas, although another leader may still overwrite it.',
    nemeses: ['partition:primary', 'pause:primary'],
    options: { maxEntriesPerAppend: 1, maxInFlight: 1, heartbeat: 30, electionMin: 150, electionMax: 180 },
    nodeCount: 3,
    nemesisInterval: 0.3,
  },
  'vote-for-shorter-log': {
    summary: 'Voters compare only the last log term, so a candidate that is missing entries from that term can win.',
    nemeses: ['partition', 'kill'],
  },
  // The second copy of the command overwrites the writes that were committed in between.
  'apply-retry-twice': {
    summary: 'Session sequence numbers are ignored, so a retried command is applied twice.',
    nemeses: ['kill', 'partition'],
  },
  // If the clock is set back during a partition, the leader keeps its lease and serves stale reads. On real clocks,
  // clock:rewind exposes this most reliably.
  'wall-clock-lease': {
    summary: 'A leader measures its lease and its quorum check on the wall clock, which can jump.',
    nemeses: ['clock:bump', 'clock:strobe', 'clock:rewind', 'partition:primary'],
    options: { reads: 'lease', electionMin: 1000, electionMax: 1100 },
  },
  // A partitioned leader with a slow clock still serves reads after its successor has accepted writes. The large
  // maxDrift widens that window.
  'lease-ignores-drift': {
    summary: 'The lease lasts a full election timeout, with no margin for clock drift.',
    nemeses: ['clock:drift', 'partition:primary'],
    options: { reads: 'lease', maxDrift: 0.5, electionMin: 1000, electionMax: 1020 },
  },
  // A node that restores a snapshot rejects commands from older sessions, while the other nodes apply them.
  'snapshot-loses-session': {
    summary: 'Snapshots omit the client sessions, so replicas disagree about which commands to apply.',
    nemeses: ['kill'],
    options: { snapshotEvery: 20 },
  },
  // Without the no-op, membership changes are unsafe too: two leaders can change the same configuration independently.
  'no-leader-noop': {
    summary: 'A new leader appends no no-op entry, so it serves reads before it knows which entries are committed.',
    nemeses: ['kill'],
  },
  // The bug needs an even number of nodes, because only then does removing a server shrink the majority.
  'commit-without-new-config': {
    summary: 'A leader still counts a removed server toward the majority of the new configuration.',
    nemeses: ['membership', 'partition:halves'],
    nodeCount: 4,
  },
  // The bug usually trips the assertion that committed entries are never replaced.
  'truncate-committed': {
    summary: 'A follower truncates its log after every append, so a delayed append removes acknowledged entries.',
    nemeses: ['packets', 'kill'],
  },
  // This violates read-your-writes and monotonic reads (Terry et al., "Session Guarantees for Weakly Consistent
  // Replicated Data", 1994), and therefore sequential consistency.
  'drop-session-token': {
    summary:
      'Local reads ignore the session token, so a client can read values older than those it has already read or written.',
    nemeses: ['partition'],
    options: { reads: 'local' },
  },
  // Reported as the anomaly `duplicate`, which no isolation level allows.
  'repeat-transaction': {
    summary: 'Sessions deduplicate only single-key operations, so a retried transaction appends its elements twice.',
    nemeses: ['kill', 'partition'],
    workload: 'append',
  },
  // Two transactions that read and append to one list can miss each other's appends (G2-item or incompatible-order).
  // Single-key reads are not affected.
  'read-before-log': {
    summary:
      "A leader executes the reads of a transaction on arrival, instead of at the transaction's position in the log.",
    nemeses: ['packets', 'partition'],
    workload: 'append',
  },
} as const;

/** The parsed and validated options of a run. */
export interface Settings extends SettingsOf<typeof options, typeof bugs> {
  /** The lease duration on the leader's clock, counted from the send time of a confirmed round. */
  readonly lease: Duration;
}

/** Parses the options. Throws a UsageError if the timeouts would prevent a stable leader. */
export function parseSettings(given: SystemOptions): Settings {
  const settings = readSettings(options, bugs, given);
  const { heartbeat, electionMin, electionMax, maxDrift } = settings;
  if (heartbeat >= electionMin)
    throw new UsageError(
      'raft: heartbeat must be shorter than electionMin, or followers would start elections between heartbeats.',
    );
  if (electionMin >= electionMax)
    throw new UsageError('raft: electionMin must be below electionMax, or all nodes would campaign at once.');
  const lease = settings.bugs.has('lease-ignores-drift') ? electionMin : leaseDuration(electionMin, maxDrift);
  return { ...settings, lease };
}

/**
 * Returns the lease duration: the election timeout minus a margin for the clock drift d. In real time, a fast follower
 * rejects candidates for only timeout / (1 + d), while a slow leader trusts its lease for lease / (1 - d). The lease
 * must end first.
 */
const leaseDuration = (electionTimeout: Duration, drift: number): Duration =>
  nanoseconds(Math.floor((electionTimeout * (1 - drift)) / (1 + drift)));
