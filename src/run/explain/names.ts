/** Gives each thing one name in a report: the system's own words for roles and terms, and node names for member ids. */
import type { Vocabulary } from '../../core/inspection.ts';
import { renamePrimary } from '../../nemesis/target-label.ts';
import type { RoleChange } from '../../report/incident.ts';
import type { FaultReport } from '../../report/run-report.ts';
import type { LoggedFault } from '../facts/fault-log.ts';
import type { MarkEvent } from '../history/marks.ts';
import type { ReadLogs } from '../history/node-logs.ts';

export const nameRoles = (roles: readonly RoleChange[], words: Vocabulary = {}): readonly RoleChange[] =>
  roles.map((change) => {
    const roleName = change.role === 'leader' || change.role === 'follower' ? words[change.role] : undefined;
    return {
      ...change,
      ...(roleName === undefined ? {} : { roleName }),
      ...(words.term === undefined ? {} : { termName: words.term }),
    };
  });

/** Prepares faults for sentences. The labels of the result no longer work with `readPrimary`. */
export const nameTargets = (faults: readonly LoggedFault[], words: Vocabulary | undefined): readonly LoggedFault[] =>
  faults.map((fault) => ({ ...fault, begin: { ...fault.begin, targets: renamePrimary(fault.begin.targets, words) } }));

export const labelFaults = (faults: readonly FaultReport[], words: Vocabulary | undefined): readonly FaultReport[] =>
  faults.map((fault) => {
    const label = renamePrimary(fault.targets, words);
    return label === fault.targets ? fault : { ...fault, label };
  });

/** A shorter id, such as 2, would also match unrelated words. */
const memberId = /\w[\w-]{6,}\w/g;

/** Replaces the member ids in log lines with the names of their nodes. An id that several nodes reported stays. */
export function withNodeNames(read: ReadLogs, marks: readonly MarkEvent[]): ReadLogs {
  const names = new Map<string, string>();
  for (const { mark } of marks)
    if (mark.mark === 'member') names.set(mark.id, names.has(mark.id) ? mark.id : mark.node);
  if (names.size === 0) return read;
  return (visit) =>
    read((line) => visit({ ...line, text: line.text.replaceAll(memberId, (id) => names.get(id) ?? id) }));
}
