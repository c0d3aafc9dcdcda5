/** The options and planted bugs of primary-backup replication. */
import { UsageError } from '../../src/core/errors.ts';
import { inMilliseconds } from '../../src/core/time.ts';
import type { SystemOptions } from '../../src/protocol/protocol.ts';
import { type SettingsOf, readSettings } from '../shared/declarations.ts';

export const options = {
  copies: {
    summary:
      'The nodes that store a write before it is acknowledged: all members of the view, which drops silent nodes; a majority of all nodes; or one, the primary, so that a failover can lose writes.',
    fallback: 'all',
    choices: ['all', 'majority', 'one'],
    alternatives: ['majority'],
  },
  replicate: {
    summary:
      'What the primary sends: operations, which every replica executes, or the state that results from executing them.',
    fallback: 'operations',
    choices: ['operations', 'state'],
    explored: ['state'],
  },
  failover: {
    summary:
      'How a primary is replaced: by a view service that runs Raft, or by a backup after a timeout, which risks a split brain.',
    fallback: 'service',
    choices: ['service', 'timeout'],
  },
  heartbeat: {
    summary: 'Heartbeat and retransmission interval in milliseconds.',
    fallback: 100,
    unit: 'ms',
    range: [1, 60_000],
  },
  failureTimeout: {
    summary: 'Milliseconds of silence after which a node is considered failed.',
    fallback: 1000,
    unit: 'ms',
    range: [3, 600_000],
  },
  maxSessions: {
    summary: 'Maximum number of client sessions; the least recently used session is evicted first.',
    fallback: 1024,
    range: [1, 1_000_000],
    explored: [24, 60],
  },
  snapshotEvery: {
    summary: 'Number of committed entries between snapshots.',
    fallback: 1000,
    range: [1, 1_000_000],
    explored: [5, 30],
  },
  snapshotChunk: {
    summary: 'Maximum number of values, sessions and entries in one snapshot message.',
    fallback: 1000,
    range: [1, 1_000_000],
    explored: [10, 40],
  },
} as const;

export const bugs = {
  // Kafka had this bug: until KIP-101, its followers truncated their logs to their high watermark.
  'truncate-to-commit-mark': {
    summary:
      'A restarted node truncates its log to the last commit index that it saved, which discards acknowledged writes.',
    nemeses: ['kill'],
  },
  'longest-log-wins': {
    summary:
      'A new primary takes the longest log regardless of its view, so uncommitted entries of an old view replace committed ones.',
    nemeses: ['partition'],
    options: { copies: 'majority' },
  },
  'promote-stale-backup': {
    summary:
      'A new primary accepts the log of a node that was not a member of the last active view, and so loses the writes of that view.',
    nemeses: ['kill', 'partition'],
  },
  'drop-member-before-cas': {
    summary:
      'A primary stops waiting for a silent member before the view service has removed it, so an isolated primary commits alone.',
    nemeses: ['partition'],
  },
  'state-without-sessions': {
    summary:
      "The replicated state of a write omits the session's sequence number, so a retry after a view change is applied twice.",
    nemeses: ['kill', 'partition'],
    options: { replicate: 'state' },
    workload: 'counter',
  },
} as const;

export interface Settings extends SettingsOf<typeof options, typeof bugs> {
  readonly operations: readonly string[];
  /** The number of heartbeat intervals in the failure timeout. */
  readonly maxSilence: number;
  /** The options of the Raft cluster that stores the views. */
  readonly serviceOptions: SystemOptions;
  /** Returns W, the number of members that must store a write. */
  writeQuorum(members: number): number;
  /** Returns the number of members that a new primary must fence. */
  fenceQuorum(members: number): number;
}

export const majorityOf = (count: number): number => Math.floor(count / 2) + 1;

/** Parses the options. Throws a UsageError if they contradict each other. */
export function parseSettings(given: SystemOptions): Settings {
  const settings = readSettings(options, bugs, given);
  const { copies, failover } = settings;
  const heartbeat = inMilliseconds(settings.heartbeat);
  const timeout = inMilliseconds(settings.failureTimeout);
  if (2 * heartbeat >= timeout)
    throw new UsageError(
      'primary-backup: failureTimeout must be more than twice heartbeat, or nodes would time out between heartbeats.',
    );
  if (failover === 'timeout' && copies !== 'all')
    throw new UsageError(
      `primary-backup: failover=timeout writes to all nodes that are not presumed dead. Remove copies=${copies}.`,
    );
  const writeQuorum = (members: number): number =>
    copies === 'all' ? members : copies === 'majority' ? majorityOf(members) : 1;
  return {
    ...settings,
    // With `copies=one`, cas is not offered. Its result could not be trusted, because the write that it compared
    // against may be lost.
    operations: copies === 'one' ? ['read', 'write'] : ['read', 'write', 'cas'],
    maxSilence: Math.ceil(timeout / heartbeat),
    serviceOptions: { bug: null, values: { heartbeat, electionMin: timeout / 2, electionMax: timeout } },
    writeQuorum,
    // With `copies=one`, a write may exist only on the failed primary, so a safe fence quorum would have to include
    // that node. Fence no nodes instead, which keeps the store available.
    fenceQuorum: (members) => (copies === 'one' ? 0 : members - writeQuorum(members) + 1),
  };
}
