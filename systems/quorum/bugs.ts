/**
 * The planted bugs of the quorum store. To find a bug in the protocol, search for its name. bugs.test.ts shows each bug
 * step by step, next to the correct behavior.
 */
import type { Bug } from '../../src/protocol/system.ts';

export type BugName =
  | 'no-write-back'
  | 'ack-before-quorum'
  | 'stale-quorum'
  | 'wall-clock-versions'
  | 'forget-on-restart'
  | 'lost-hint'
  | 'repair-with-older'
  | 'reused-stamp';

/** The nemeses that expose the bugs. The catalog checks that they exist. */
type NemesisName = 'clock' | 'kill' | 'packets' | 'partition';

export const bugs: readonly (Bug<NemesisName> & { readonly name: BugName })[] = [
  // The options disable or delay the repairs that would hide the bug.
  {
    name: 'no-write-back',
    summary: 'Reads skip the write-back phase, so a later read can return an older value.',
    nemeses: ['partition', 'packets'],
    options: { readRepair: 'off', antiEntropy: 'off', resend: 1000 },
  },
  // A coordinator that is partitioned after issuing the stamp acknowledges a write that no other replica has.
  {
    name: 'ack-before-quorum',
    summary: 'A write is acknowledged once the coordinator has stored it, without waiting for W replicas.',
    nemeses: ['partition'],
    options: {},
  },
  // The bug needs N - W > 0, so it cannot show with one or two nodes.
  {
    name: 'stale-quorum',
    summary: 'Reads wait for only N - W replicas, so read and write quorums may not overlap.',
    nemeses: ['partition'],
    options: {},
    nodeCount: 5,
  },
  // See "Jepsen: Cassandra" and "Jepsen: Riak", 2013.
  {
    name: 'wall-clock-versions',
    summary: 'Versions are ordered by wall clock, so writes through a node with a slow clock are lost.',
    nemeses: ['clock:bump', 'clock:strobe'],
    options: {},
  },
  {
    name: 'forget-on-restart',
    summary: 'Acknowledged versions are lost on restart.',
    nemeses: ['kill'],
    options: {},
  },
  // The options disable all other repairs, so the claim is eventual consistency without crashes. The short intervals
  // make sure that a hint is sent during the partition. The workload reads every replica at the end.
  {
    name: 'lost-hint',
    summary: 'Hints are dropped when sent instead of when acknowledged, so a partitioned replica never catches up.',
    nemeses: ['partition'],
    options: { antiEntropy: 'off', readRepair: 'off', writeBack: 'off', timeout: 300, repairInterval: 100 },
    workload: 'converge',
  },
  // A delayed repair undoes a newer, acknowledged write.
  {
    name: 'repair-with-older',
    summary: 'Read repair and anti-entropy overwrite the stored version even if it is newer.',
    nemeses: ['partition', 'packets'],
    options: {},
  },
  // Each replica keeps the value that arrived first, so reads alternate between the two values.
  {
    name: 'reused-stamp',
    summary: 'Stamps use only the node name as their id, so two writes can get the same stamp.',
    nemeses: ['partition', 'kill'],
    options: {},
  },
];
