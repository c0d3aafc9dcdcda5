/**
 * CRAQ's planted bugs. To find a bug in the protocol, search for its name. bugs.test.ts shows each bug step by step,
 * next to the correct behavior.
 */
import type { Bug } from '../../src/protocol/system.ts';

export type BugName =
  | 'serve-dirty'
  | 'version-query-to-neighbour'
  | 'ack-at-head'
  | 'skip-resend-after-repair'
  | 'removed-node-serves'
  | 'forget-dirty-on-restart'
  | 'apply-out-of-order'
  | 'cas-on-dirty';

/** The nemeses that expose these bugs. The catalog checks that they exist. */
type NemesisName = 'kill' | 'packets' | 'partition' | 'pause';

export const bugs: readonly (Bug<NemesisName> & { readonly name: BugName })[] = [
  // A later read closer to the tail returns the previous version, or the head fails and the version is lost.
  {
    name: 'serve-dirty',
    summary: 'A node serves its newest version even if it is dirty, that is, not yet committed by the tail.',
    nemeses: ['partition', 'packets'],
    options: {},
  },
  // The successor's commit point lags behind the tail's when acknowledgments are delayed or lost.
  {
    name: 'version-query-to-neighbour',
    summary: 'Version queries go to the successor instead of the tail, so reads can miss a committed version.',
    nemeses: ['partition', 'packets'],
    options: {},
  },
  // A later read at the tail misses the write, and the write is lost if the head fails.
  {
    name: 'ack-at-head',
    summary: 'The head acknowledges a write before it reaches the tail.',
    nemeses: ['partition', 'kill'],
    options: {},
  },
  // The successor rejects every entry after the gap, so the chain stalls and the liveness phase fails.
  {
    name: 'skip-resend-after-repair',
    summary: 'After a chain repair, unacknowledged writes are not resent to the new successor.',
    nemeses: ['partition', 'kill'],
    options: {},
  },
  {
    name: 'removed-node-serves',
    summary: 'Nodes ignore their lease, so a removed node serves stale reads.',
    nemeses: ['partition', 'pause'],
    options: {},
  },
  // The tail may have committed those versions. They are lost if all nodes restart before recording the commit.
  {
    name: 'forget-dirty-on-restart',
    summary: 'Uncommitted versions are lost on restart.',
    nemeses: ['kill:all', 'kill:majority'],
    options: {},
  },
  // The sender never retransmits the missing update, so the nodes after the gap serve stale reads.
  {
    name: 'apply-out-of-order',
    summary: 'A node accepts an update although the previous one is missing, and acknowledges both.',
    nemeses: ['packets', 'partition'],
    options: {},
  },
  // The rejection reveals a dirty value, and a later read at the tail returns the previous one.
  {
    name: 'cas-on-dirty',
    summary: 'The head rejects a cas based on a version that is not committed yet.',
    nemeses: ['partition', 'packets'],
    options: {},
  },
];
