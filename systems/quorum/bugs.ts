/**
 * The planted bugs of the quorum store. Each is a single `bugs.has(name)` condition in the protocol. The README
 * explains which fault exposes each bug, and how.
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
  {
    name: 'no-write-back',
    summary: 'Reads skip the write-back phase, so a later read can return an older value.',
    nemeses: ['partition', 'packets'],
    options: { readRepair: 'off', antiEntropy: 'off', resend: 1000 },
  },
  {
    name: 'ack-before-quorum',
    summary: 'A write is acknowledged once the coordinator has stored it, without waiting for W replicas.',
    nemeses: ['partition'],
    options: {},
  },
  {
    name: 'stale-quorum',
    summary: 'Reads wait for only N - W replicas, so read and write quorums may not overlap.',
    nemeses: ['partition'],
    options: {},
    nodeCount: 5,
  },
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
  {
    name: 'lost-hint',
    summary: 'Hints are dropped when sent instead of when acknowledged, so a partitioned replica never catches up.',
    nemeses: ['partition'],
    options: { antiEntropy: 'off', readRepair: 'off', writeBack: 'off', timeout: 300, repairInterval: 100 },
    workload: 'converge',
  },
  {
    name: 'repair-with-older',
    summary: 'Read repair and anti-entropy overwrite the stored version even if it is newer.',
    nemeses: ['partition', 'packets'],
    options: {},
  },
  {
    name: 'reused-stamp',
    summary: 'Stamps use only the node name as their id, so two writes can get the same stamp.',
    nemeses: ['partition', 'kill'],
    options: {},
  },
];
