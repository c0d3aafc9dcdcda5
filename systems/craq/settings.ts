/** The options and planted bugs of CRAQ. */
import { UsageError } from '../../src/core/errors.ts';
import { type Duration, nanoseconds } from '../../src/core/time.ts';
import type { SystemOptions } from '../../src/protocol/protocol.ts';
import { parseSettings as parseRaftSettings } from '../raft/settings.ts';
import { type SettingsOf, readSettings } from '../shared/declarations.ts';

export const options = {
  reads: {
    summary:
      "Read mode: apportioned reads from any node and queries the tail for dirty keys; tail is plain chain replication; eventual returns any node's newest version, even if uncommitted.",
    fallback: 'apportioned',
    choices: ['apportioned', 'tail', 'eventual'],
  },
  lease: {
    summary: 'Lease duration in milliseconds, counted from when the node requests the lease.',
    fallback: 1000,
    unit: 'ms',
    range: [2, 600_000],
    explored: [400, 600],
  },
  heartbeat: {
    summary: 'Heartbeat and lease renewal interval in milliseconds.',
    fallback: 100,
    unit: 'ms',
    range: [1, 60_000],
  },
  failureTimeout: {
    summary: 'Milliseconds without a heartbeat before a node is removed from the chain.',
    fallback: 1000,
    unit: 'ms',
    range: [2, 600_000],
    explored: [400, 600],
  },
  maxDrift: {
    summary: 'Maximum clock drift, as a fraction. Leases rely on it.',
    fallback: 0.05,
    range: [0, 0.5],
    fractions: true,
    explored: [0.01, 0.2],
  },
  maxBatch: {
    summary: 'Maximum number of entries in one update message.',
    fallback: 64,
    range: [1, 10_000],
    explored: [1, 3],
  },
  snapshotChunk: {
    summary: 'Maximum number of values and sessions in one snapshot message.',
    fallback: 500,
    range: [1, 1_000_000],
    explored: [2, 10],
  },
  maxSessions: {
    summary: 'Maximum number of client sessions; the least recently used session is evicted first.',
    fallback: 1024,
    range: [1, 1_000_000],
    explored: [24, 60],
  },
  compactEvery: {
    summary: 'Number of committed entries between log compactions.',
    fallback: 1000,
    range: [1, 1_000_000],
    explored: [5, 30],
  },
  // The election timeouts of the configuration service.
  electionMin: { summary: 'Minimum election timeout in milliseconds.', fallback: 500, unit: 'ms', range: [2, 600_000] },
  electionMax: {
    summary: 'Maximum election timeout in milliseconds.',
    fallback: 1000,
    unit: 'ms',
    range: [3, 600_000],
  },
} as const;

/**
 * The planted bugs. Search for a bug's name to find it in the protocol. bugs.test.ts shows each bug next to the correct
 * behavior.
 */
export const bugs = {
  // This violates linearizability if a later read closer to the tail returns the previous version, or if the head fails
  // and the dirty version is lost.
  'serve-dirty': {
    summary: 'A node serves its newest version even if it is dirty, that is, not yet committed by the tail.',
    nemeses: ['partition', 'packets'],
  },
  // The successor's commit point lags behind the tail's when acknowledgments are delayed or lost.
  'version-query-to-neighbour': {
    summary: 'Version queries go to the successor instead of the tail, so reads can miss a committed version.',
    nemeses: ['partition', 'packets'],
  },
  // A later read at the tail misses the write, and the write is lost if the head fails.
  'ack-at-head': {
    summary: 'The head acknowledges a write before it reaches the tail.',
    nemeses: ['partition', 'kill'],
  },
  // The successor rejects every entry after the gap, so the chain stalls and the liveness phase fails.
  'skip-resend-after-repair': {
    summary: 'After a chain repair, unacknowledged writes are not resent to the new successor.',
    nemeses: ['partition', 'kill'],
  },
  'removed-node-serves': {
    summary: 'Nodes ignore their lease, so a removed node serves stale reads.',
    nemeses: ['partition', 'pause'],
  },
  // Versions that look uncommitted to a node may already be committed at the tail. They are lost if all nodes restart
  // before recording the commit.
  'forget-dirty-on-restart': {
    summary: 'Uncommitted versions are lost on restart.',
    nemeses: ['kill:all', 'kill:majority'],
  },
  // The sender never retransmits the missing update, so the nodes after the gap serve stale reads.
  'apply-out-of-order': {
    summary: 'A node accepts an update although the previous one is missing, and acknowledges both.',
    nemeses: ['packets', 'partition'],
  },
  // The failed cas reveals a dirty value, and a later read at the tail returns the previous value.
  'cas-on-dirty': {
    summary: 'The head rejects a cas based on a version that is not committed yet.',
    nemeses: ['partition', 'packets'],
  },
} as const;

/** The parsed and validated options of a run. */
export interface Settings extends SettingsOf<typeof options, typeof bugs> {
  /** How long the manager must wait, on its own clock, to be sure that all leases of earlier epochs have expired. */
  readonly leaseExpiryWait: Duration;
  /** A node that is silent for more than this many heartbeats is considered failed. */
  readonly maxSilentBeats: number;
}

/** Parses the options. Throws a UsageError if leases could not be renewed in time or Raft rejects the timeouts. */
export function parseSettings(given: SystemOptions): Settings {
  const settings = readSettings(options, bugs, given);
  const { lease, heartbeat, failureTimeout, maxDrift } = settings;
  parseRaftSettings(serviceOptions(given));
  if (heartbeat >= lease)
    throw new UsageError('craq: heartbeat must be shorter than lease, or leases would expire before they are renewed.');
  const maxSilentBeats = Math.ceil(failureTimeout / heartbeat);
  return { ...settings, leaseExpiryWait: withDriftMargin(lease, maxDrift), maxSilentBeats };
}

/** Returns the options for the embedded Raft. All others keep their defaults. */
export function serviceOptions(given: SystemOptions): SystemOptions {
  const shared = ['heartbeat', 'electionMin', 'electionMax'] as const;
  const values = shared.map((name) => [name, given.values[name] ?? options[name].fallback] as const);
  return { bug: null, values: Object.fromEntries(values) };
}

/**
 * Returns the manager's wait: the lease duration plus a margin for the clock drift d. In real time, a slow node trusts
 * its lease for lease / (1 - d), while a fast manager waits for only wait / (1 + d). The lease must end first.
 */
const withDriftMargin = (lease: Duration, drift: number): Duration =>
  nanoseconds(Math.ceil((lease * (1 + drift)) / (1 - drift)));
