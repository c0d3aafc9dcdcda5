/**
 * The planted bugs of two-phase commit. To find a bug in the protocol, search for its name. bugs.test.ts shows each bug
 * step by step, next to the correct behavior.
 */
import type { Bug } from '../../src/protocol/system.ts';

export type BugName =
  | 'vote-not-logged'
  | 'decision-not-logged'
  | 'unilateral-abort'
  | 'presume-commit-on-timeout'
  | 'read-ignores-lock'
  | 'release-lock-on-prepare'
  | 'ack-before-decision'
  | 'accept-old-prepare'
  | 'unlocked-reads'
  | 'audit-ignores-locks'
  | 'redo-first-write';

/** The nemeses that expose the bugs. The catalog checks that they exist. */
type NemesisName = 'kill' | 'packets' | 'partition' | 'pause';

export const bugs: readonly (Bug<NemesisName> & { readonly name: BugName })[] = [
  // After the restart, the participant acknowledges the commit without applying its writes.
  {
    name: 'vote-not-logged',
    summary: 'A participant does not log its commit vote until the decision arrives, so a crash in between loses it.',
    nemeses: ['kill'],
    options: {},
  },
  {
    name: 'decision-not-logged',
    summary:
      'The coordinator logs its decision only after all ACKs, so after a crash it aborts committed transactions.',
    nemeses: ['kill'],
    options: {},
  },
  {
    name: 'unilateral-abort',
    summary: 'A prepared participant aborts on a timeout, although the others may have committed.',
    nemeses: ['partition', 'kill'],
    options: {},
  },
  {
    name: 'presume-commit-on-timeout',
    summary: 'After a timeout, the coordinator counts missing votes as votes to commit.',
    nemeses: ['partition', 'pause'],
    options: {},
  },
  {
    name: 'read-ignores-lock',
    summary: 'Reads ignore the locks of in-doubt transactions, so they can be stale.',
    nemeses: ['packets', 'partition'],
    options: {},
  },
  // Two transactions can then commit on one key concurrently, and participants apply them in different orders.
  {
    name: 'release-lock-on-prepare',
    summary: 'A participant releases its locks when it votes instead of holding them until the decision.',
    nemeses: ['packets', 'partition'],
    options: {},
  },
  {
    name: 'ack-before-decision',
    summary: 'A write is acknowledged when PREPARE is sent, although the transaction may still abort.',
    nemeses: ['partition', 'pause'],
    options: {},
  },
  // If the coordinator still remembers the commit, the old write overwrites newer ones. Otherwise no decision arrives,
  // and the liveness phase fails.
  {
    name: 'accept-old-prepare',
    summary:
      'A participant treats a late PREPARE as new, so it commits the transaction twice or locks its keys forever.',
    nemeses: ['packets', 'partition'],
    options: {},
  },
  // This causes write skew (G2-item). Snapshot isolation still holds.
  {
    name: 'unlocked-reads',
    summary: 'A transaction locks only the keys it writes, so the keys it reads can change before it commits.',
    nemeses: ['packets', 'partition'],
    options: {},
    workload: 'append',
  },
  // Missing an acknowledged write (G-single-realtime) violates strict serializability. Readers on two nodes can also
  // see two writes in opposite orders, a long fork (G-nonadjacent) that violates snapshot isolation.
  {
    name: 'audit-ignores-locks',
    summary: 'Read-only transactions ignore the locks of in-doubt transactions, so they can read stale values.',
    nemeses: ['packets', 'partition'],
    options: {},
    workload: 'append',
  },
  // This causes read skew (G-single). The write is lost on all replicas once that node coordinates another transaction
  // on the key.
  {
    name: 'redo-first-write',
    summary: 'Recovery redoes only the first write of each logged transaction.',
    nemeses: ['kill'],
    options: {},
    workload: 'append',
  },
];
