/**
 * The planted bugs of two-phase commit. Each is a `bugs.has(name)` condition in the protocol. The README explains which
 * fault exposes each bug, and how.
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
  {
    name: 'accept-old-prepare',
    summary:
      'A participant treats a late PREPARE as new, so it commits the transaction twice or locks its keys forever.',
    nemeses: ['packets', 'partition'],
    options: {},
  },
  {
    name: 'unlocked-reads',
    summary: 'A transaction locks only the keys it writes, so the keys it reads can change before it commits.',
    nemeses: ['packets', 'partition'],
    options: {},
    workload: 'append',
  },
  {
    name: 'audit-ignores-locks',
    summary: 'Read-only transactions ignore the locks of in-doubt transactions, so they can read stale values.',
    nemeses: ['packets', 'partition'],
    options: {},
    workload: 'append',
  },
  {
    name: 'redo-first-write',
    summary: 'Recovery redoes only the first write of each logged transaction.',
    nemeses: ['kill'],
    options: {},
    workload: 'append',
  },
];
