/** The options and planted bugs of Spanner. To find a bug in the protocol, search for its name. */
import { type Duration, inMilliseconds, nanoseconds } from '../../src/core/time.ts';
import type { SystemOptions } from '../../src/protocol/protocol.ts';
import { type SettingsOf, readSettings } from '../shared/declarations.ts';

export const options = {
  epsilon: {
    summary: 'Maximum clock error in milliseconds. TrueTime is the wall clock plus or minus this bound.',
    fallback: 10,
    unit: 'ms',
    range: [1, 1000],
  },
  commitWait: {
    summary: 'Whether a coordinator waits until the commit timestamp has passed before it commits.',
    fallback: 'on',
    choices: ['on', 'off'],
  },
  heartbeat: {
    summary: "Interval of Raft's heartbeats and of retransmissions, in milliseconds.",
    fallback: 150,
    unit: 'ms',
    range: [1, 60_000],
  },
  electionMin: { summary: 'Minimum election timeout in milliseconds.', fallback: 600, unit: 'ms', range: [2, 600_000] },
  electionMax: {
    summary: 'Maximum election timeout in milliseconds.',
    fallback: 1000,
    unit: 'ms',
    range: [3, 600_000],
  },
  timeout: {
    summary: 'Milliseconds after which a node rejects a read, or a transaction that has no locks yet.',
    fallback: 800,
    unit: 'ms',
    range: [1, 600_000],
  },
  oldVersions: {
    summary: 'Number of overwritten versions that a shard retains for reads at earlier timestamps.',
    fallback: 64,
    range: [8, 100_000],
    explored: [8],
  },
  snapshotEvery: {
    summary: 'Number of applied entries between snapshots of a shard.',
    fallback: 1000,
    range: [1, 1_000_000],
    explored: [20, 100],
  },
} as const;

export const bugs = {
  'visible-before-wait': {
    summary:
      'The commit wait delays only the reply, so a node with a fast clock reads a write that a later read on a slow clock misses.',
    nemeses: ['clock'],
    options: { epsilon: 50 },
    workload: 'register',
  },
  'read-at-earliest': {
    summary: "A read takes its timestamp from the start of TrueTime's interval, so it misses acknowledged writes.",
    nemeses: ['clock'],
    options: { epsilon: 50 },
    workload: 'register',
  },
  'read-ignores-prepared': {
    summary: 'A read does not wait for prepared transactions, so it sees a transaction on only some of its shards.',
    nemeses: ['packets', 'partition'],
    workload: 'append',
  },
  'read-mark-skipped': {
    summary:
      "A read does not raise the shard's high-water mark, so a later transaction can commit below the read's timestamp.",
    nemeses: ['packets', 'clock'],
    workload: 'append',
  },
  'read-locks-skipped': {
    summary: 'A read-write transaction locks only the keys that it writes, which allows write skew.',
    nemeses: ['packets'],
    workload: 'append',
  },
  'locks-lost-on-failover': {
    summary: 'A new shard leader does not restore the locks of prepared transactions, which causes lost updates.',
    nemeses: ['kill', 'partition'],
    workload: 'append',
  },
} as const;

export interface Settings extends SettingsOf<typeof options, typeof bugs> {
  /**
   * The maximum duration of a commit wait, on the monotonic clock. If all clocks are within their error bound, a wait
   * takes at most 4 epsilon. Without a limit, one timestamp from a clock that is an hour ahead would block a shard for
   * an hour.
   */
  readonly maxCommitWait: Duration;
  /** The options of each shard's Raft group. */
  readonly raftOptions: SystemOptions;
}

export function parseSettings(given: SystemOptions): Settings {
  const settings = readSettings(options, bugs, given);
  const values = {
    heartbeat: inMilliseconds(settings.heartbeat),
    electionMin: inMilliseconds(settings.electionMin),
    electionMax: inMilliseconds(settings.electionMax),
    snapshotEvery: settings.snapshotEvery,
  };
  return { ...settings, maxCommitWait: nanoseconds(5 * settings.epsilon), raftOptions: { bug: null, values } };
}
