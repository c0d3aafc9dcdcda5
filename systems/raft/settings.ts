import { UsageError } from '../../src/core/errors.ts';
import { milliseconds, nanoseconds, type Duration } from '../../src/core/time.ts';
import type { SystemOptions } from '../../src/protocol/protocol.ts';
import { numberOptions, type PlantedBugs, plantedBugs } from '../../src/protocol/system-options.ts';
import type { OptionDefinition } from '../../src/protocol/system.ts';
import type { BugName } from './bugs.ts';

export const options: readonly OptionDefinition[] = [
  {
    name: 'heartbeat',
    summary: 'Heartbeat interval in milliseconds.',
    fallback: 100,
    unit: 'ms',
    range: [1, 60_000],
  },
  {
    name: 'electionMin',
    summary: 'Minimum election timeout in milliseconds.',
    fallback: 500,
    unit: 'ms',
    range: [2, 600_000],
  },
  {
    name: 'electionMax',
    summary: 'Maximum election timeout in milliseconds.',
    fallback: 1000,
    unit: 'ms',
    range: [3, 600_000],
  },
  {
    name: 'maxEntriesPerAppend',
    summary: 'Maximum number of log entries in one append message.',
    fallback: 64,
    range: [1, 10_000],
    explored: [1, 3],
  },
  {
    name: 'maxInFlight',
    summary: 'Maximum number of unacknowledged append messages per follower, excluding heartbeats.',
    fallback: 4,
    range: [1, 1_000],
    explored: [1],
  },
  {
    name: 'maxSessions',
    summary: 'Maximum number of client sessions; the least recently used session is evicted first.',
    fallback: 1024,
    range: [1, 1_000_000],
    explored: [24, 60],
  },
  {
    name: 'snapshotEvery',
    summary: 'Number of applied entries between snapshots.',
    fallback: 1000,
    range: [1, 1_000_000],
    explored: [5, 30, 150],
  },
  {
    name: 'snapshotChunk',
    summary: 'Maximum number of values and sessions in one snapshot message.',
    fallback: 1000,
    range: [1, 1_000_000],
    explored: [1, 4],
  },
  {
    name: 'reads',
    summary:
      'Read mode: index confirms the leader with a majority (ReadIndex); lease relies on clocks instead; local reads from any node and is only sequentially consistent.',
    fallback: 'index',
    choices: ['index', 'lease', 'local'],
    explored: ['lease'],
  },
  {
    name: 'maxDrift',
    summary: 'Maximum clock drift, as a fraction. Only reads=lease relies on it.',
    fallback: 0.05,
    range: [0, 0.5],
    fractions: true,
    explored: [0.01, 0.2],
  },
];

export type ReadMode = 'index' | 'lease' | 'local';

/** The parsed and validated options of a run. */
export interface Settings {
  readonly heartbeat: Duration;
  readonly electionMin: Duration;
  readonly electionMax: Duration;
  readonly maxEntriesPerAppend: number;
  readonly maxInFlight: number;
  readonly maxSessions: number;
  readonly snapshotEvery: number;
  readonly snapshotChunk: number;
  readonly reads: ReadMode;
  readonly maxDrift: number;
  /** The lease duration on the leader's clock, counted from the send time of a confirmed round. */
  readonly lease: Duration;
  readonly bugs: PlantedBugs<BugName>;
}

/** Parses the options. Throws a UsageError if the timeouts would prevent a stable leader. */
export function parseSettings(given: SystemOptions): Settings {
  const number = numberOptions(options, given);
  const electionMin = milliseconds(number('electionMin'));
  const maxDrift = number('maxDrift');
  const bugs = plantedBugs(given);
  const settings: Settings = {
    heartbeat: milliseconds(number('heartbeat')),
    electionMin,
    electionMax: milliseconds(number('electionMax')),
    maxEntriesPerAppend: number('maxEntriesPerAppend'),
    maxInFlight: number('maxInFlight'),
    maxSessions: number('maxSessions'),
    snapshotEvery: number('snapshotEvery'),
    snapshotChunk: number('snapshotChunk'),
    reads: (given.values['reads'] ?? 'index') as ReadMode,
    maxDrift,
    lease: bugs.has('lease-ignores-drift') ? electionMin : leaseDuration(electionMin, maxDrift),
    bugs,
  };
  if (settings.heartbeat >= settings.electionMin)
    throw new UsageError(
      'raft: heartbeat must be shorter than electionMin, or followers would start elections between heartbeats.',
    );
  if (settings.electionMin >= settings.electionMax)
    throw new UsageError('raft: electionMin must be below electionMax, or all nodes would campaign at once.');
  return settings;
}

/**
 * Shortens the election timeout by the clock drift d. In real time, a fast follower rejects candidates for only timeout
 * / (1 + d), while a slow leader trusts its lease for lease / (1 - d). The lease must end first.
 */
const leaseDuration = (electionTimeout: Duration, drift: number): Duration =>
  nanoseconds(Math.floor((electionTimeout * (1 - drift)) / (1 + drift)));
