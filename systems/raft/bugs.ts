/**
 * Raft's planted bugs. Each is a single condition in the protocol that checks for the bug by name. The README explains
 * which fault exposes each bug.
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
  {
    name: 'stale-read',
    summary:
      'A leader serves reads without confirming its leadership, and does not step down when it loses contact with the majority.',
    nemeses: ['partition'],
    options: {},
  },
  {
    name: 'no-fsync',
    summary: 'Votes and entries are acknowledged up to a second before they are durable, so a kill loses them.',
    nemeses: ['kill'],
    options: {},
    sync: 'every-second',
  },
  {
    name: 'forget-vote',
    summary:
      'A vote for another node and its term are not persisted, so the node can vote twice in one term after a restart.',
    nemeses: ['kill:majority', 'kill:all'],
    options: {},
    nodeCount: 3,
  },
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
  {
    name: 'apply-retry-twice',
    summary: 'Session sequence numbers are ignored, so a retried command is applied twice.',
    nemeses: ['kill', 'partition'],
    options: {},
  },
  {
    name: 'wall-clock-lease',
    summary: 'A leader measures its lease and its quorum check on the wall clock, which can jump.',
    nemeses: ['clock:bump', 'clock:strobe', 'clock:rewind', 'partition:primary'],
    options: { reads: 'lease', electionMin: 1000, electionMax: 1100 },
  },
  {
    name: 'lease-ignores-drift',
    summary: 'The lease lasts a full election timeout, with no margin for clock drift.',
    nemeses: ['clock:drift', 'partition:primary'],
    options: { reads: 'lease', maxDrift: 0.5, electionMin: 1000, electionMax: 1020 },
  },
  {
    name: 'snapshot-loses-session',
    summary: 'Snapshots omit the client sessions, so replicas disagree about which commands to apply.',
    nemeses: ['kill'],
    options: { snapshotEvery: 20 },
  },
  {
    name: 'no-leader-noop',
    summary: 'A new leader appends no no-op entry, so it serves reads before it knows which entries are committed.',
    nemeses: ['kill'],
    options: {},
  },
  {
    name: 'commit-without-new-config',
    summary: 'A leader still counts a removed server toward the majority of the new configuration.',
    nemeses: ['membership', 'partition:halves'],
    options: {},
    nodeCount: 4,
  },
  {
    name: 'truncate-committed',
    summary: 'A follower truncates its log after every append, so a delayed append removes acknowledged entries.',
    nemeses: ['packets', 'kill'],
    options: {},
  },
  {
    name: 'drop-session-token',
    summary:
      'Local reads ignore the session token, so a client can read values older than those it has already read or written.',
    nemeses: ['partition'],
    options: { reads: 'local' },
  },
  {
    name: 'repeat-transaction',
    summary: 'Sessions deduplicate only single-key operations, so a retried transaction appends its elements twice.',
    nemeses: ['kill', 'partition'],
    options: {},
    workload: 'append',
  },
  {
    name: 'read-before-log',
    summary:
      "A leader executes the reads of a transaction on arrival, instead of at the transaction's position in the log.",
    nemeses: ['packets', 'partition'],
    options: {},
    workload: 'append',
  },
];
