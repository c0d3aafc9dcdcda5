/**
 * What changed last in the cluster before an incident was over, which is often its cause: records that were lost, a new
 * leader, or a node that came back. Where nothing changed and no cause is known, the last line that an accused node logged.
 */
import { printable } from 'knossos-ts';
import type { Incident, LogLine, RoleChange } from '../../../src/report/incident.ts';
import { clip, moment } from '../../wording.ts';

export function lastChange(incident: Incident, roles: readonly RoleChange[]): string | null {
  const { window, nodes, log, deposed, likelyCause } = incident;
  if (deposed !== undefined) {
    const [node, successor] = [deposed.node, deposed.successor].map((name) => clip(printable(name), 40));
    return `${node} still served as leader after ${successor} had taken over at ${moment(deposed.since)}`;
  }
  const loss = log.findLast(({ node, text }) => nodes.includes(node) && hasLost(text));
  if (loss !== undefined) return lineOf(loss);
  // A store that is merely `up` has not answered an inspection, unless it was down.
  const isNews = ({ node, role }: RoleChange, place: number): boolean =>
    role !== 'up' || roles.slice(0, place).findLast((change) => change.node === node)?.role === '';
  const meanwhile = roles.filter((one, place) => one.at >= window.from && one.at < window.to && isNews(one, place));
  const change =
    meanwhile.findLast(({ leads }) => leads) ??
    meanwhile.findLast(({ node }) => nodes.includes(node)) ??
    meanwhile.at(-1);
  if (change !== undefined)
    return `${clip(printable(change.node), 40)}: ${roleName(change)}, since ${moment(change.at)}`;
  if (likelyCause !== undefined) return null;
  const line = log.findLast(({ node, at }) => at <= window.to && nodes.includes(node)) ?? log.at(-1);
  return line === undefined ? null : lineOf(line);
}

const lineOf = ({ node, at, text }: LogLine): string =>
  `${clip(printable(node), 40)} at ${moment(at)}: ${clip(text, 100)}`;

/** Whether a node says that it has begun again with fewer records than it had written. */
export function hasLost(text: string): boolean {
  const [, survived, written] = /^(\d+) of (\d+) records survived/.exec(text) ?? [];
  return survived !== undefined && Number(survived) < Number(written);
}

/** `leader, term 3`, `down`. */
export function roleName({ role, term }: Pick<RoleChange, 'role' | 'term'>): string {
  if (role === '') return 'down';
  return `${clip(printable(role), 30)}${term === null ? '' : `, term ${term}`}`;
}
