/**
 * CRAQ's planted bugs. Each is a single condition in the protocol that checks for the bug by name. The README explains
 * which fault exposes each bug.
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
  {
    name: 'serve-dirty',
    summary: 'A node serves its newest version even if it is dirty, that is, not yet committed by the tail.',
    nemeses: ['partition', 'packets'],
    options: {},
  },
  {
    name: 'version-query-to-neighbour',
    summary: 'Version queries go to the successor instead of the tail, so reads can miss a committed version.',
    nemeses: ['partition', 'packets'],
    options: {},
  },
  {
    name: 'ack-at-head',
    summary: 'The head acknowledges a write before it reaches the tail.',
    nemeses: ['partition', 'kill'],
    options: {},
  },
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
  {
    name: 'forget-dirty-on-restart',
    summary: 'Uncommitted versions are lost on restart.',
    nemeses: ['kill:all', 'kill:majority'],
    options: {},
  },
  {
    name: 'apply-out-of-order',
    summary: 'A node accepts an update although the previous one is missing, and acknowledges both.',
    nemeses: ['packets', 'partition'],
    options: {},
  },
  {
    name: 'cas-on-dirty',
    summary: 'The head rejects a cas before the version that it was compared with is committed.',
    nemeses: ['partition', 'packets'],
    options: {},
  },
];
