/** The options and planted bugs of Aurora. */
import { UsageError } from '../../src/core/errors.ts';
import { inMilliseconds } from '../../src/core/time.ts';
import type { SystemOptions } from '../../src/protocol/protocol.ts';
import { type SettingsOf, readSettings } from '../shared/declarations.ts';

export const operations: readonly string[] = ['read', 'write', 'cas'];

export const options = {
  heartbeat: {
    summary: 'Heartbeat, gossip and retransmission interval in milliseconds.',
    fallback: 100,
    unit: 'ms',
    range: [1, 60_000],
  },
  failureTimeout: {
    summary: 'Maximum milliseconds of silence before a failover starts or a page read fails.',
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
    summary: 'Number of redo records after which a segment coalesces its log into pages.',
    fallback: 1000,
    range: [1, 1_000_000],
    explored: [5, 30],
  },
  snapshotChunk: {
    summary: 'Number of values, sessions or redo records by which one gossip reply advances a peer.',
    fallback: 1000,
    range: [1, 1_000_000],
    explored: [10, 40],
  },
} as const;

export const bugs = {
  'fence-two': {
    summary: 'Recovery fences and reads two segments instead of three, so it can miss all four copies of a write.',
    nemeses: ['kill', 'partition'],
  },
  'ack-at-three': {
    summary:
      'A write commits on three segments instead of four, so the three segments that recovery reads can miss it.',
    nemeses: ['partition'],
  },
  'replica-applies-uncommitted': {
    summary: 'A replica applies redo records above the VDL, so it serves values that recovery then annuls.',
    nemeses: ['partition'],
  },
  'read-without-token': {
    summary:
      'A replica ignores the session token, so a client can read values older than those it has already read or written.',
    nemeses: ['partition'],
  },
} as const;

export interface Settings extends SettingsOf<typeof options, typeof bugs> {
  /** Of six segments, a write needs four and recovery reads three, so the quorums intersect (2018, 2.1). */
  readonly writeQuorum: number;
  readonly readQuorum: number;
  /** The options of the Raft cluster that chooses the writer. */
  readonly controlOptions: SystemOptions;
}

/** Parses the options. Throws a UsageError if they contradict each other. */
export function parseSettings(given: SystemOptions): Settings {
  const settings = readSettings(options, bugs, given);
  const heartbeat = inMilliseconds(settings.heartbeat);
  const timeout = inMilliseconds(settings.failureTimeout);
  if (2 * heartbeat >= timeout)
    throw new UsageError(
      'aurora: failureTimeout must be more than twice heartbeat, or nodes would time out between heartbeats.',
    );
  return {
    ...settings,
    writeQuorum: settings.bugs.has('ack-at-three') ? 3 : 4,
    readQuorum: settings.bugs.has('fence-two') ? 2 : 3,
    controlOptions: { bug: null, values: { heartbeat, electionMin: timeout / 2, electionMax: timeout } },
  };
}
