/**
 * Finds the last change in the cluster before the end of an incident, which is often its cause: lost records, a new
 * leader, or a restarted node. If nothing changed and no cause is known, it falls back to the last log line of an
 * offending node.
 */
import { printable } from 'knossos-ts';
import type { Incident, LogLine, RoleChange } from '../../../src/report/incident.ts';
import { clip, moment } from '../../wording.ts';

export function describeLastChange(incident: Incident, roles: readonly RoleChange[]): string | null {
  const { window, nodes, log, deposed, likelyCause } = incident;
  if (deposed !== undefined) {
    const [node, successor] = [deposed.node, deposed.successor].map((name) => clip(printable(name), 40));
    return `${node} still served as leader after ${successor} had taken over at ${moment(deposed.since)}`;
  }
  const loss = log.findLast(({ node, text }) => nodes.includes(node) && reportsLostRecords(text));
  if (loss !== undefined) return formatLogLine(loss);
  // The role `up` only means that the store did not respond to an inspection. It counts as a change only if the node
  // was down before.
  const isChange = ({ node, role }: RoleChange, index: number): boolean =>
    role !== 'up' || roles.slice(0, index).findLast((change) => change.node === node)?.role === '';
  const inWindow = roles.filter((one, index) => one.at >= window.from && one.at < window.to && isChange(one, index));
  const change =
    inWindow.findLast(({ leads }) => leads) ?? inWindow.findLast(({ node }) => nodes.includes(node)) ?? inWindow.at(-1);
  if (change !== undefined)
    return `${clip(printable(change.node), 40)}: ${formatRole(change)}, since ${moment(change.at)}`;
  if (likelyCause !== undefined) return null;
  const line = log.findLast(({ node, at }) => at <= window.to && nodes.includes(node)) ?? log.at(-1);
  return line === undefined ? null : formatLogLine(line);
}

const formatLogLine = ({ node, at, text }: LogLine): string =>
  `${clip(printable(node), 40)} at ${moment(at)}: ${clip(text, 100)}`;

/** Whether a log line reports that a node restarted with fewer records than it had written. */
export function reportsLostRecords(text: string): boolean {
  const [, survived, written] = /^(\d+) of (\d+) records survived/.exec(text) ?? [];
  return survived !== undefined && Number(survived) < Number(written);
}

/** Formats a role: `leader, term 3` or `down`. */
export function formatRole({ role, term }: Pick<RoleChange, 'role' | 'term'>): string {
  if (role === '') return 'down';
  return `${clip(printable(role), 30)}${term === null ? '' : `, term ${term}`}`;
}
