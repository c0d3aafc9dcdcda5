/** The options and planted bugs of two-phase commit. */
import type { SystemOptions } from '../../src/protocol/protocol.ts';
import { type SettingsOf, readSettings } from '../shared/declarations.ts';

export const options = {
  resend: {
    summary: 'Interval in milliseconds for retransmitting messages and requesting missing decisions.',
    fallback: 100,
    unit: 'ms',
    range: [1, 60_000],
  },
  timeout: {
    summary: 'Milliseconds that a coordinator waits for votes and that a read waits for a lock.',
    fallback: 600,
    unit: 'ms',
    range: [1, 600_000],
  },
  batch: {
    summary: 'Maximum number of transactions in one message.',
    fallback: 100,
    range: [1, 10_000],
    explored: [3],
  },
  maxOpen: {
    summary: 'Maximum number of unfinished transactions per coordinator; further ones are rejected.',
    fallback: 1000,
    range: [1, 1_000_000],
    explored: [100],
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
  // After the restart, the participant acknowledges the commit without applying its writes.
  'vote-not-logged': {
    summary: 'A participant does not log its commit vote until the decision arrives, so a crash in between loses it.',
    nemeses: ['kill'],
  },
  'decision-not-logged': {
    summary:
      'The coordinator logs its decision only after all ACKs, so after a crash it aborts committed transactions.',
    nemeses: ['kill'],
  },
  'unilateral-abort': {
    summary: 'A prepared participant aborts on a timeout, although the others may have committed.',
    nemeses: ['partition', 'kill'],
  },
  'presume-commit-on-timeout': {
    summary: 'After a timeout, the coordinator counts missing votes as votes to commit.',
    nemeses: ['partition', 'pause'],
  },
  'read-ignores-lock': {
    summary: 'Reads ignore the locks of in-doubt transactions, so they can be stale.',
    nemeses: ['packets', 'partition'],
  },
  // Two transactions can then commit on one key concurrently, and participants apply them in different orders.
  'release-lock-on-prepare': {
    summary: 'A participant releases its locks when it votes instead of holding them until the decision.',
    nemeses: ['packets', 'partition'],
  },
  'ack-before-decision': {
    summary: 'A write is acknowledged when PREPARE is sent, although the transaction may still abort.',
    nemeses: ['partition', 'pause'],
  },
  // If the coordinator still remembers the commit, the participant applies the old write again, over newer writes.
  // Otherwise no decision ever arrives, and the liveness phase fails.
  'accept-old-prepare': {
    summary:
      'A participant treats a late PREPARE as new, so it commits the transaction twice or locks its keys forever.',
    nemeses: ['packets', 'partition'],
  },
  // This causes write skew (G2-item). Snapshot isolation still holds.
  'unlocked-reads': {
    summary: 'A transaction locks only the keys it writes, so the keys it reads can change before it commits.',
    nemeses: ['packets', 'partition'],
    workload: 'append',
  },
  // A reader can miss an acknowledged write (G-single-realtime), which violates strict serializability. Readers on two
  // nodes can also see two writes in opposite orders. That is a long fork (G-nonadjacent), which violates snapshot
  // isolation.
  'audit-ignores-locks': {
    summary: 'Read-only transactions ignore the locks of in-doubt transactions, so they can read stale values.',
    nemeses: ['packets', 'partition'],
    workload: 'append',
  },
  // This causes read skew (G-single). The write is lost on all replicas once the restarted node coordinates another
  // transaction on the key.
  'redo-first-write': {
    summary: 'Recovery redoes only the first write of each logged transaction.',
    nemeses: ['kill'],
    workload: 'append',
  },
} as const;

/** The parsed options of a run. */
export type Settings = SettingsOf<typeof options, typeof bugs>;

export const parseSettings = (given: SystemOptions): Settings => readSettings(options, bugs, given);
