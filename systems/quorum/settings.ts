/** The options and planted bugs of the quorum store. */
import { UsageError } from '../../src/core/errors.ts';
import type { SystemOptions } from '../../src/protocol/protocol.ts';
import { type SettingsOf, readSettings } from '../shared/declarations.ts';

export const options = {
  read: { summary: 'Read quorum size R; 0 means a majority.', fallback: 0, range: [0, 99] },
  write: { summary: 'Write quorum size W; 0 means a majority.', fallback: 0, range: [0, 99] },
  versions: {
    summary: "How versions are ordered: stamp uses ABD's logical timestamps, wall-clock is last-write-wins.",
    fallback: 'stamp',
    choices: ['stamp', 'wall-clock'],
  },
  writeBack: {
    summary: 'Whether a read writes its result back to W replicas before returning it.',
    fallback: 'on',
    choices: ['on', 'off'],
  },
  readRepair: {
    summary: 'Whether a read sends the newest version to replicas that returned an older one.',
    fallback: 'on',
    choices: ['on', 'off'],
  },
  handoff: {
    summary: 'Whether a coordinator keeps hints for unreachable replicas and delivers missed writes later.',
    fallback: 'on',
    choices: ['on', 'off'],
  },
  antiEntropy: {
    summary: 'Whether pairs of replicas periodically compare and exchange their versions.',
    fallback: 'on',
    choices: ['on', 'off'],
  },
  resend: { summary: 'Retransmission interval in milliseconds.', fallback: 100, unit: 'ms', range: [1, 60_000] },
  timeout: {
    summary: 'Milliseconds that a coordinator waits for a quorum.',
    fallback: 1000,
    unit: 'ms',
    range: [1, 600_000],
  },
  repairInterval: {
    summary: 'Interval of hinted handoff and anti-entropy, in milliseconds.',
    fallback: 200,
    unit: 'ms',
    range: [1, 600_000],
  },
  batch: {
    summary: 'Maximum number of keys in a handoff or anti-entropy message.',
    fallback: 100,
    range: [1, 10_000],
    explored: [20],
  },
  compactEvery: {
    summary: 'Number of obsolete records after which a node compacts its log.',
    fallback: 1000,
    range: [1, 1_000_000],
    explored: [5, 50],
  },
} as const;

/**
 * The planted bugs. Search for a bug's name to find it in the protocol. bugs.test.ts shows each bug next to the correct
 * behavior.
 */
export const bugs = {
  // The options disable or delay the repairs that would hide the bug.
  'no-write-back': {
    summary: 'Reads skip the write-back phase, so a later read can return an older value.',
    nemeses: ['partition', 'packets'],
    options: { readRepair: 'off', antiEntropy: 'off', resend: 1000 },
  },
  // A coordinator that is partitioned after issuing the stamp acknowledges a write that no other replica has.
  'ack-before-quorum': {
    summary: 'A write is acknowledged once the coordinator has stored it, without waiting for W replicas.',
    nemeses: ['partition'],
  },
  // The bug needs N - W > 0, so it cannot occur with one or two nodes.
  'stale-quorum': {
    summary: 'Reads wait for only N - W replicas, so read and write quorums may not overlap.',
    nemeses: ['partition'],
    nodeCount: 5,
  },
  // See Kingsbury, "The trouble with timestamps", on last-write-wins in Cassandra and Riak.
  'wall-clock-versions': {
    summary: 'Versions are ordered by wall clock, so writes through a node with a slow clock are lost.',
    nemeses: ['clock:bump', 'clock:strobe'],
  },
  'forget-on-restart': { summary: 'Acknowledged versions are lost on restart.', nemeses: ['kill'] },
  // The options disable all repairs except hinted handoff, so the system claims only eventual consistency, in runs
  // without crashes. The short intervals ensure that a hint is sent during the partition. The workload reads every
  // replica at the end.
  'lost-hint': {
    summary: 'Hints are dropped when sent instead of when acknowledged, so a partitioned replica never catches up.',
    nemeses: ['partition'],
    options: { antiEntropy: 'off', readRepair: 'off', writeBack: 'off', timeout: 300, repairInterval: 100 },
    workload: 'converge',
  },
  // A delayed repair undoes a newer, acknowledged write.
  'repair-with-older': {
    summary: 'Read repair and anti-entropy overwrite the stored version even if it is newer.',
    nemeses: ['partition', 'packets'],
  },
  // Each replica keeps the value that arrived first, so reads alternate between the two values.
  'reused-stamp': {
    summary: 'Stamps use only the node name as their id, so two writes can get the same stamp.',
    nemeses: ['partition', 'kill'],
  },
  'lost-tombstone': {
    summary: 'Tombstones are not persisted, so a deleted key comes back after a restart.',
    nemeses: ['kill'],
    workloadOptions: { delete: 25 },
  },
} as const;

type Switch = 'writeBack' | 'readRepair' | 'handoff' | 'antiEntropy';

/** The parsed options of a run. N, R and W are defined as in Dynamo, section 4.5. */
export type Settings = Omit<SettingsOf<typeof options, typeof bugs>, Switch | 'read' | 'write'> &
  Readonly<Record<Switch, boolean> & Record<'n' | 'r' | 'w', number>>;

/** @throws UsageError if a quorum is larger than the cluster. */
export function parseSettings(given: SystemOptions, n: number): Settings {
  const settings = readSettings(options, bugs, given);
  const quorum = (name: 'read' | 'write'): number => {
    const size = settings[name];
    if (size <= n) return size === 0 ? Math.floor(n / 2) + 1 : size;
    throw new UsageError(
      `quorum: ${name}=${size} exceeds the number of nodes (${n}). Set it to ${n} or less, or raise --node-count.`,
    );
  };
  return {
    ...settings,
    n,
    r: quorum('read'),
    w: quorum('write'),
    writeBack: settings.writeBack === 'on',
    readRepair: settings.readRepair === 'on',
    handoff: settings.handoff === 'on',
    antiEntropy: settings.antiEntropy === 'on',
  };
}

/** Whether every read quorum overlaps every write quorum, and so includes the latest write (Gifford 1979). */
export const quorumsOverlap = ({ n, r, w }: Pick<Settings, 'n' | 'r' | 'w'>): boolean => r > n - w;
