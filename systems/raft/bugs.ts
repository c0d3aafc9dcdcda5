/**
 * Raft's planted bugs. To find a bug in the protocol, search for its name. bugs.test.ts shows each bug step by step,
 * next to the correct behavior.
 */
import type { Bug } from '../../src/protocol/system.ts';

export type BugName =
  | 'stale-read'
  | 'no-fsync'
  | 'forget-vote'
  | 'old-term-commit'
  | 'vote-for-shorter-log'
  | 'apply-retry-twice'
  | 'wall-clock-lease'
  | 'lease-ignores-drift'
  | 'snapshot-loses-session'
  | 'no-leader-noop'
  | 'commit-without-new-config'
  | 'truncate-committed'
  | 'drop-session-token'
  | 'repeat-transaction'
  | 'read-before-log';

/** The nemeses that expose these bugs. The catalog checks that they exist. */
type NemesisName = 'clock' | 'kill' | 'membership' | 'packets' | 'partition' | 'pause';

export const bugs: readonly (Bug<NemesisName> & { readonly name: BugName })[] = [
  // A partitioned leader serves old values while the majority accepts new writes. Jepsen found this in etcd 0.4 and
  // Consul 0.2 ("Jepsen: etcd and Consul", 2014).
  {
    name: 'stale-read',
    summary:
      'A leader serves reads without confirming its leadership, and does not step down when it loses contact with the majority.',
    nemeses: ['partition'],
    options: {},
  },
  // Implemented by the host. If a majority is killed at once, it can elect a leader that lacks an acknowledged write,
  // or two leaders in one term.
  {
    name: 'no-fsync',
    summary: 'Votes and entries are acknowledged up to a second before they are durable, so a kill loses them.',
    nemeses: ['kill'],
    options: {},
    sync: 'every-second',
  },
  // Two leaders of one term then write different entries at the same index, which Log Matching cannot tell apart. The
  // bug loses the term as well, because losing only the vote is almost invisible: the voter would have to restart
  // between the requests of two candidates of one term, and pre-vote leaves only milliseconds for that.
  {
    name: 'forget-vote',
    summary:
      'When a node votes for another node, it persists neither the vote nor the term, so it can vote twice in one term after a restart.',
    nemeses: ['kill:majority', 'kill:all'],
    options: {},
    nodeCount: 3,
  },
  // See figure 8 of the paper. It shows as a failed assertion, because no read is served before the no-op commits. The
  // no-op closely follows older entries, so the bug needs one entry per append, fast elections and frequent leader
  // changes.
  {
    name: 'old-term-commit',
    summary:
      'A leader commits an entry from an earlier term by counting replicas, although another leader may still overwrite it.',
    nemeses: ['partition:primary', 'pause:primary'],
    options: { maxEntriesPerAppend: 1, maxInFlight: 1, heartbeat: 30, electionMin: 150, electionMax: 180 },
    nodeCount: 3,
    nemesisInterval: 0.3,
  },
  {
    name: 'vote-for-shorter-log',
    summary: 'Voters compare only the last log term, so a candidate that is missing entries from that term can win.',
    nemeses: ['partition', 'kill'],
    options: {},
  },
  // The second copy of the command overwrites the writes that were committed in between.
  {
    name: 'apply-retry-twice',
    summary: 'Session sequence numbers are ignored, so a retried command is applied twice.',
    nemeses: ['kill', 'partition'],
    options: {},
  },
  // If the clock is set back during a partition, the leader keeps its lease and serves stale reads. On real clocks,
  // clock:rewind exposes this most reliably.
  {
    name: 'wall-clock-lease',
    summary: 'A leader measures its lease and its quorum check on the wall clock, which can jump.',
    nemeses: ['clock:bump', 'clock:strobe', 'clock:rewind', 'partition:primary'],
    options: { reads: 'lease', electionMin: 1000, electionMax: 1100 },
  },
  // A partitioned leader with a slow clock still serves reads after its successor has accepted writes. The large
  // maxDrift widens that window.
  {
    name: 'lease-ignores-drift',
    summary: 'The lease lasts a full election timeout, with no margin for clock drift.',
    nemeses: ['clock:drift', 'partition:primary'],
    options: { reads: 'lease', maxDrift: 0.5, electionMin: 1000, electionMax: 1020 },
  },
  // A node that restores a snapshot rejects commands from older sessions, while the other nodes apply them.
  {
    name: 'snapshot-loses-session',
    summary: 'Snapshots omit the client sessions, so replicas disagree about which commands to apply.',
    nemeses: ['kill'],
    options: { snapshotEvery: 20 },
  },
  // This also breaks membership changes: two leaders can change the same configuration independently.
  {
    name: 'no-leader-noop',
    summary: 'A new leader appends no no-op entry, so it serves reads before it knows which entries are committed.',
    nemeses: ['kill'],
    options: {},
  },
  // The bug needs an even number of nodes, because only then does removing a server shrink the majority.
  {
    name: 'commit-without-new-config',
    summary: 'A leader still counts a removed server toward the majority of the new configuration.',
    nemeses: ['membership', 'partition:halves'],
    options: {},
    nodeCount: 4,
  },
  // It usually shows as a failed assertion that committed entries are never replaced.
  {
    name: 'truncate-committed',
    summary: 'A follower truncates its log after every append, so a delayed append removes acknowledged entries.',
    nemeses: ['packets', 'kill'],
    options: {},
  },
  // This violates read-your-writes and monotonic reads (Terry et al., "Session Guarantees for Weakly Consistent
  // Replicated Data", 1994), and therefore sequential consistency.
  {
    name: 'drop-session-token',
    summary:
      'Local reads ignore the session token, so a client can read values older than those it has already read or written.',
    nemeses: ['partition'],
    options: { reads: 'local' },
  },
  // Reported as the anomaly `duplicate`, which no isolation level allows.
  {
    name: 'repeat-transaction',
    summary: 'Sessions deduplicate only single-key operations, so a retried transaction appends its elements twice.',
    nemeses: ['kill', 'partition'],
    options: {},
    workload: 'append',
  },
  // Two transactions that read and append to one list can miss each other's appends (G2-item or incompatible-order).
  // Single-key reads are not affected.
  {
    name: 'read-before-log',
    summary:
      "A leader executes the reads of a transaction on arrival, instead of at the transaction's position in the log.",
    nemeses: ['packets', 'partition'],
    options: {},
    workload: 'append',
  },
];
