import { UsageError } from '../../src/core/errors.ts';
import { milliseconds, nanoseconds, type Duration } from '../../src/core/time.ts';
import type { SystemOptions } from '../../src/protocol/protocol.ts';
import { numberOptions, type PlantedBugs, plantedBugs } from '../../src/protocol/system-options.ts';
import type { OptionDefinition } from '../../src/protocol/system.ts';
import { options as raftOptions, parseSettings as serviceSettingsOf } from '../raft/settings.ts';
import type { BugName } from './bugs.ts';

/** Options passed through to the embedded Raft, which also shares `heartbeat`. */
const serviceOptionNames = ['electionMin', 'electionMax'];

export const options: readonly OptionDefinition[] = [
  {
    name: 'reads',
    summary:
      "Read mode: apportioned reads from any node and queries the tail for dirty keys; tail is plain chain replication; eventual returns any node's newest version, even if uncommitted.",
    fallback: 'apportioned',
    choices: ['apportioned', 'tail', 'eventual'],
  },
  {
    name: 'lease',
    summary: 'Lease duration in milliseconds, counted from when the node requests the lease.',
    fallback: 1000,
    unit: 'ms',
    range: [2, 600_000],
    explored: [400, 600],
  },
  {
    name: 'heartbeat',
    summary: 'Heartbeat and lease renewal interval in milliseconds.',
    fallback: 100,
    unit: 'ms',
    range: [1, 60_000],
  },
  {
    name: 'failureTimeout',
    summary: 'Milliseconds without a heartbeat before a node is removed from the chain.',
    fallback: 1000,
    unit: 'ms',
    range: [2, 600_000],
    explored: [400, 600],
  },
  {
    name: 'maxDrift',
    summary: 'Maximum clock drift, as a fraction. Leases rely on it.',
    fallback: 0.05,
    range: [0, 0.5],
    fractions: true,
    explored: [0.01, 0.2],
  },
  {
    name: 'maxBatch',
    summary: 'Maximum number of entries in one update message.',
    fallback: 64,
    range: [1, 10_000],
    explored: [1, 3],
  },
  {
    name: 'snapshotChunk',
    summary: 'Maximum number of values and sessions in one snapshot message.',
    fallback: 500,
    range: [1, 1_000_000],
    explored: [2, 10],
  },
  ...raftOptions.filter(({ name }) => name === 'maxSessions'),
  {
    name: 'compactEvery',
    summary: 'Number of committed entries between log compactions.',
    fallback: 1000,
    range: [1, 1_000_000],
    explored: [5, 30],
  },
  // The election timeouts of the configuration service.
  ...raftOptions.filter(({ name }) => serviceOptionNames.includes(name)),
];

export type ReadMode = 'apportioned' | 'tail' | 'eventual';

/** The parsed and validated options of a run. */
export interface Settings {
  readonly reads: ReadMode;
  readonly lease: Duration;
  /** How long the manager waits, on its own clock, until all leases of earlier epochs must have expired. */
  readonly leaseExpiryWait: Duration;
  readonly heartbeat: Duration;
  /** A node that is silent for more than this many heartbeats is considered failed. */
  readonly maxSilentBeats: number;
  readonly maxDrift: number;
  readonly maxBatch: number;
  readonly chunk: number;
  readonly maxSessions: number;
  readonly compactEvery: number;
  /** The maximum election timeout of the configuration service. */
  readonly electionMax: Duration;
  readonly bugs: PlantedBugs<BugName>;
}

/** Parses the options. Throws a UsageError if leases could not be renewed in time or Raft rejects the timeouts. */
export function parseSettings(given: SystemOptions): Settings {
  const number = numberOptions(options, given);
  const lease = milliseconds(number('lease'));
  const maxDrift = number('maxDrift');
  const settings: Settings = {
    reads: (given.values['reads'] ?? 'apportioned') as ReadMode,
    lease,
    leaseExpiryWait: withDriftMargin(lease, maxDrift),
    heartbeat: milliseconds(number('heartbeat')),
    maxSilentBeats: Math.ceil(number('failureTimeout') / number('heartbeat')),
    maxDrift,
    maxBatch: number('maxBatch'),
    chunk: number('snapshotChunk'),
    maxSessions: number('maxSessions'),
    compactEvery: number('compactEvery'),
    electionMax: serviceSettingsOf(serviceOptions(given)).electionMax,
    bugs: plantedBugs(given),
  };
  if (settings.heartbeat >= settings.lease)
    throw new UsageError('craq: heartbeat must be shorter than lease, or leases would expire before they are renewed.');
  return settings;
}

/** Returns the options for the embedded Raft. All others keep their defaults. */
export function serviceOptions(given: SystemOptions): SystemOptions {
  const forwarded = Object.entries(given.values).filter(([name]) => serviceOptionNames.includes(name));
  return { bug: null, values: { ...Object.fromEntries(forwarded), heartbeat: given.values['heartbeat'] ?? 100 } };
}

/**
 * Extends the lease duration by the clock drift d. In real time, a slow node trusts its lease for lease / (1 - d),
 * while a fast manager waits for only wait / (1 + d). The lease must end first.
 */
const withDriftMargin = (lease: Duration, drift: number): Duration =>
  nanoseconds(Math.ceil((lease * (1 + drift)) / (1 - drift)));
