/**
 * Records in the history each change in the role that a store's node reports. The node logs are not enough: some
 * environments do not log roles, and no log shows when a fault keeps a node from answering.
 */
import type { NodeId } from '../../../core/ids.ts';
import { type Inspection, isLeading } from '../../../core/inspection.ts';
import type { Mark } from '../../history/marks.ts';

/** Returns a function to call after every inspection, with null if the node did not respond. */
export function watchRoles(record: (mark: Mark) => void): (node: NodeId, inspection: Inspection | null) => void {
  const known = new Map<NodeId, string>();
  return (node, inspection) => {
    const role = inspection === null || inspection.role === 'node' ? 'up' : inspection.role;
    const term = inspection?.term ?? null;
    const leads = inspection !== null && isLeading(inspection);
    const id = `${role} ${term} ${leads}`;
    if (id !== (known.get(node) ?? 'up null false')) record({ mark: 'role', node, role, term, leads });
    known.set(node, id);
  };
}
