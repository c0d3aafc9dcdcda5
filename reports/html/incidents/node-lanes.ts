/**
 * Builds the node lanes of a drawing: the roles, downtime and faults of each node, and the final values of replicas.
 */
import {
  printable,
  type HistoryEvent,
  type Operation,
  type Value,
  keyedOperations,
  operationsIn,
  effectsOf,
} from 'knossos-ts';
import { formatTime } from '../../../src/core/time-format.ts';
import type { Incident, RoleChange, Interval, Evidence } from '../../../src/report/incident.ts';
import type { FaultReport, RunReport } from '../../../src/report/run-report.ts';
import { visibleRoles } from '../../../src/report/timeline.ts';
import { getAffectedNodes, getIncidentFaults } from '../../incidents.ts';
import { clip, faultName, formatValue, formatKey, serviceNamer } from '../../wording.ts';
import { faultClass } from '../marks.ts';
import { formatRole } from './context.ts';
import type { FaultBand, Item, Lane } from './scene.ts';

const nodeLimits = { lanes: 7, faults: 4 } as const;

export const laneName = (node: string): string => clip(printable(node), 16);

/**
 * Returns all nodes of a small cluster. In a large cluster, prefers the incident's nodes, then leaders, then faulty
 * nodes. If the incident is in one replication group, the nodes of other groups are omitted.
 */
function drawnNodes(incident: Incident, run: RunReport, drawn: Interval): readonly string[] {
  const all = run.plan.nodes.filter((node) => {
    const groups = namesWith(node, run.groups);
    return incident.group === undefined || groups.length === 0 || groups.includes(incident.group);
  });
  if (all.length <= nodeLimits.lanes) return all;
  const leaders = rolesIn(visibleRoles(run), drawn).flatMap(({ leads, node }) => (leads ? [node] : []));
  const faulty = getIncidentFaults(incident, run).flatMap((fault) => fault.nodes);
  const chosen = [...new Set([...incident.nodes, ...leaders, ...faulty])]
    .filter((node) => all.includes(node))
    .slice(0, nodeLimits.lanes);
  return all.filter((node) => chosen.includes(node));
}

/** Returns the names of the groups or roles that include the node. */
const namesWith = (node: string, sets: RunReport['fixedRoles'] = []): readonly string[] =>
  sets.flatMap(({ name, nodes }) => (nodes.includes(node) ? [name] : []));

/** Returns a lane for each drawn node, in cluster order. */
export const nodeLanes = (incident: Incident, run: RunReport, drawn: Interval): readonly Lane[] =>
  drawnNodes(incident, run, drawn).map((node) => ({
    kind: 'node',
    name: laneName(node),
    ...(run.services === undefined ? {} : { title: serviceNamer(run)(laneName(node)) }),
    offending:
      incident.nodes.length < run.plan.nodes.length && incident.nodes.includes(node) && isShown(incident, node),
    subtitle: '',
    items: roleItems(node, run, drawn),
  }));

/**
 * Whether a node is involved in the operations of this drawing. An incident may also list nodes that failed only on its
 * other keys.
 */
const isShown = ({ evidence }: Incident, node: string): boolean =>
  !('operations' in evidence) || evidence.operations.some((operation) => (operation.node ?? node) === node);

/** Returns the roles that were held at any time during an interval. */
const rolesIn = (roles: readonly RoleChange[], { from, to }: Interval): readonly RoleChange[] =>
  roles.filter(({ node, at }, index) => {
    const next = roles.slice(index + 1).find((later) => later.node === node);
    return at < to && (next?.at ?? Infinity) > from;
  });

/** The longest expected delay, in nanoseconds, between a node becoming leader and a poll showing its new role. */
const maxPollDelay = 2e9;

function roleItems(node: string, run: RunReport, drawn: Interval): readonly Item[] {
  const roles = visibleRoles(run);
  const { fixedRoles, byzantine = [] } = run;
  const [fixedRole] = namesWith(node, fixedRoles);
  const own = rolesIn(
    roles.filter((change) => change.node === node),
    drawn,
  );
  return own.map((change, index) => {
    const { at, role, leads } = change;
    // A store's roles are polled, so a node may already be leader before a poll shows it. If the node's role is
    // unknown, and a poll shortly after the drawn interval shows it as leader, use a label such as "leader by 5 s".
    const later = roles.find((one) => one.node === node && one.at > at);
    const isPromoted =
      role === 'up' && later?.leads === true && later.at >= drawn.to && later.at - drawn.to < maxPollDelay;
    const label = isPromoted
      ? `${formatRole(later)} by ${formatTime(later.at)}`
      : (role !== '' && byzantine.includes(node) ? 'Byzantine ' : '') +
        formatRole(role === 'node' ? { ...change, role: fixedRole ?? role } : change);
    const next = own[index + 1]?.at;
    return {
      from: Math.max(at, drawn.from) / 1e9,
      to: (next ?? drawn.to) / 1e9,
      look: role === '' ? 'down' : leads ? 'leads' : 'role',
      operation: null,
      open: next === undefined,
      colour: '',
      label,
      note: '',
      lines: [`${laneName(node)}: ${label}`, `since ${formatTime(at)}`],
    };
  });
}

/** Returns the fault bands of an incident and the number of faults omitted. The story's faults come first. */
export function faultBands(
  incident: Incident,
  run: RunReport,
  drawn: Interval,
): { readonly bands: readonly FaultBand[]; readonly leftOut: number } {
  const story = incident === run.incidents[0] ? (run.messageTrace?.story ?? []) : [];
  const mentioned = new Set(story.flatMap(({ faults }) => faults));
  const decisive = new Set(story.find(({ isDecisive }) => isDecisive)?.faults);
  const rank = ({ id }: FaultReport): number => Number(mentioned.has(id)) + Number(decisive.has(id));
  const own = getIncidentFaults(incident, run).toSorted((one, other) => rank(other) - rank(one));
  return {
    bands: own.slice(0, nodeLimits.faults).map((fault) => faultBand(fault, run, drawn)),
    leftOut: Math.max(0, own.length - nodeLimits.faults),
  };
}

function faultBand(fault: FaultReport, run: RunReport, drawn: Interval): FaultBand {
  const { kind, endedAt } = fault;
  // Roles have the rounded times of the logs, and the axis would draw even that difference as a gap.
  const down = run.roles.find(({ at, role }) => role === '' && Math.abs(at - fault.begunAt) < 1e3);
  const begunAt = down?.at ?? fault.begunAt;
  const starts = begunAt >= drawn.from;
  const ends = endedAt !== null && endedAt <= drawn.to;
  // The lanes show the roles.
  const name = faultName({ ...fault, label: fault.targets.replaceAll(/(?<=\bn\d+) \([^()]+\)/g, '') });
  return {
    from: Math.max(begunAt, drawn.from) / 1e9,
    to: (ends ? Math.max(endedAt, begunAt, drawn.from) : drawn.to) / 1e9,
    colour: faultClass(kind),
    label: clip(printable(name), 59),
    starts,
    ends,
    nodes: getAffectedNodes(fault, run).map(({ node, from, to }) => ({
      name: laneName(node),
      from: from / 1e9,
      to: (to ?? drawn.to) / 1e9,
    })),
  };
}

export type Replicas = Extract<Evidence, { kind: 'replicas' }>;

export const valueId = (value: Value): string => formatValue(value, 10_000);

/** Returns the last write of each final value that a replica held, plus the lost write if there is one. */
export function findWrites({ key, held, lost }: Replicas, history: readonly HistoryEvent[]): readonly Operation[] {
  const last = new Map<string, Operation>();
  const values = new Set(held.map(({ value }) => valueId(value)));
  for (const operation of keyedOperations(operationsIn(history))(key)) {
    for (const { value } of effectsOf(operation).writes)
      if (values.has(valueId(value))) last.set(valueId(value), operation);
  }
  const writes = [...last.values()].filter(({ id }) => id !== lost?.id);
  return [...writes, ...(lost === null ? [] : [lost])].toSorted((one, other) => one.invokedAt - other.invokedAt);
}

/**
 * Adds each node's final value to its lane, and marks the wrong values. If the values differ, those of the offending
 * nodes are marked. If they agree, all are marked, unless the drawing already marks a lost write.
 */
export function addFinalValues(
  lanes: readonly Lane[],
  { key, held, lost }: Replicas,
  offending: readonly string[],
): readonly Lane[] {
  const end = Math.max(0, ...held.map(({ at }) => at));
  const differ = new Set(held.map(({ value }) => valueId(value))).size > 1;
  return lanes.map((lane) => {
    const own = held.filter(({ node }) => laneName(node) === lane.name);
    const items = own.map(({ node, value, at }): Item => {
      const wrong = differ ? offending.includes(node) : lost === null;
      return {
        from: end / 1e9,
        to: end / 1e9,
        look: wrong ? 'impossible' : 'operation',
        operation: null,
        open: false,
        colour: 't-read',
        label: `holds ${formatValue(value, 18)}`,
        note: '',
        lines: [`${lane.name} holds ${formatValue(value, 200)} for key ${formatKey(key)}`, `at ${formatTime(at)}`],
      };
    });
    return { ...lane, items: [...lane.items, ...items] };
  });
}
