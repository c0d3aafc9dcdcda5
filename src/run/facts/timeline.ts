/**
 * Builds the timeline of a run's nodes from what was recorded. The best source is a node's log, in which the
 * environment notes each start, exit and change of role. Some nodes have no such log, for example on Kubernetes or in a
 * run that was not saved. For these nodes, roles come from the history, and downtime is inferred from the faults. If
 * the environment can restart a node by itself, the node may be back before its fault ends, so any answer from it ends
 * the inferred downtime.
 */
import type { Operation } from 'knossos-ts';
import { findFirstIndex } from '../../core/binary-search.ts';
import { traitsOf } from '../../core/environment-traits.ts';
import { groupBy } from '../../core/group-by.ts';
import { lifecycleTexts } from '../../core/logs/log-lines.ts';
import { haltsNodes } from '../../environments/faults.ts';
import type { RoleChange } from '../../report/incident.ts';
import { type Disruption, type Timeline, releaseTimes, withoutRole } from '../../report/timeline.ts';
import { logResolution, withoutTeardown } from './teardown.ts';
import type { MarkEvent } from '../history/marks.ts';
import type { ReadLogs } from '../history/node-logs.ts';
import type { LoggedFault } from './fault-log.ts';
import { partitionSides } from './fault-reports.ts';
import { GroupHistory } from './group-history.ts';
import { Spans } from './spans.ts';

export interface TimelineInput {
  readonly nodes: readonly string[];
  readonly environment: string;
  readonly operations: readonly Operation[];
  readonly marks: readonly MarkEvent[];
  readonly faults: readonly LoggedFault[];
  readonly readLogs: ReadLogs;
}

export interface RunTimeline extends Timeline {
  /**
   * Whether only the changes of leader were recorded. It is then unknown how long a replaced leader kept claiming its
   * role.
   */
  readonly hasOnlyTakeovers: boolean;
}

/** Returns when a node first answered a request made after `time`. The result is capped at `limit`. */
type NextAnswer = (time: number, limit: number | null) => number | null;

type Period = Pick<Disruption, 'from' | 'to'>;

export async function buildTimeline(input: TimelineInput): Promise<RunTimeline> {
  const { nodes, marks, faults } = input;
  const { logged, resumes } = await readStates(withoutTeardown(input.readLogs, marks));
  const polled = marks.flatMap(({ at, mark }): RoleChange[] =>
    mark.mark === 'role' ? [{ at, node: mark.node, role: mark.role, term: mark.term, leads: mark.leads }] : [],
  );
  const hasOnlyTakeovers =
    ![...logged, ...polled].some(({ role }) => !unknownRoles.has(role)) &&
    !marks.some(({ mark }) => mark.mark === 'groups' && mark.groups.length > 0);
  const reported = [...polled, ...(hasOnlyTakeovers ? listTakeovers(input) : [])];
  const [loggedBy, reportedBy] = [logged, reported].map((all) => groupBy(all, ({ node }) => node));
  const signs = groupBy([...polled.filter(({ role }) => role !== 'up'), ...resumes], ({ node }) => node);
  const perNode = nodes.map((node) => {
    const log = loggedBy?.get(node);
    const own = faults.filter((fault) => hits(fault, node));
    const downtime = log && listDowntime(log);
    const answers = findAnswers(node, input.operations, signs.get(node) ?? []);
    const disruptions = own.flatMap((fault): Disruption[] => {
      const state = fault.begin.fault.kind === 'kill' ? 'down' : 'paused';
      const period =
        downtime && state === 'down' ? findLogged(fault, downtime) : measure(fault, answers, input.environment);
      return period === undefined ? [] : [{ node, state, ...period, fault: fault.begin.id }];
    });
    const down = downtime ?? [
      ...disruptions.filter(({ state }) => state === 'down'),
      ...listExits(node, marks, own, answers),
    ];
    const changes = [...(log ?? []), ...(reportedBy?.get(node) ?? [])];
    return { disruptions, roles: mergeRoles(node, changes, down, log !== undefined) };
  });
  const disruptions = [
    ...perNode.flatMap((one) => one.disruptions),
    ...faults.flatMap((one) => listCutOff(one, nodes)),
  ];
  return {
    roles: new GroupHistory(marks).withGroups(byTime(perNode.flatMap(({ roles }) => roles))),
    disruptions: disruptions.toSorted((one, other) => one.fault - other.fault),
    hasOnlyTakeovers,
  };
}

/**
 * Returns the faults with `endedAt` set to the time at which each stopped affecting its last node. If that time is
 * unknown, `endedAt` remains the time at which harness confirmed the healing.
 */
export function withReleases(faults: readonly LoggedFault[], { disruptions }: Timeline): readonly LoggedFault[] {
  const releasedAt = releaseTimes(disruptions);
  return faults.map((fault) => ({ ...fault, endedAt: releasedAt(fault.begin.id) ?? fault.endedAt }));
}

/** Reads from the logs when each node changed its role, and when it resumed after a pause. */
async function readStates(read: ReadLogs) {
  const logged: RoleChange[] = [];
  const resumes: Pick<RoleChange, 'at' | 'node'>[] = [];
  await read(({ at, node, role, text }) => {
    if (text === lifecycleTexts.resumed) resumes.push({ at, node });
    if (role !== undefined)
      logged.push({
        at,
        node,
        role: role.role === 'down' ? '' : role.role,
        term: role.term ?? null,
        leads: role.leads,
      });
  });
  return { logged, resumes };
}

/** Sorts by time. The sort is stable, so simultaneous changes of a node keep their order. */
const byTime = (changes: readonly RoleChange[]): readonly RoleChange[] =>
  changes.toSorted((one, other) => one.at - other.at);

/**
 * Returns the leader changes. A replaced leader's role becomes unknown. The run may end with a series of failed calls
 * to the last leader. That leader's role then becomes unknown at the start of the series.
 */
function listTakeovers({ marks, operations }: TimelineInput): readonly RoleChange[] {
  let leader: RoleChange | undefined;
  const changes = marks.flatMap(({ at, mark }) => {
    if (mark.mark !== 'leader') return [];
    const replaced = leader === undefined || leader.node === mark.node ? [] : [withoutRole(at, leader.node, 'up')];
    leader = { at, node: mark.node, role: 'leader', term: mark.term, leads: true };
    return [...replaced, leader];
  });
  if (leader === undefined) return changes;
  const { at, node } = leader;
  const calls = operations.filter((one) => one.node === node && one.invokedAt > at);
  const failed = calls[calls.findLastIndex(({ type }) => type === 'ok') + 1];
  return failed === undefined ? changes : [...changes, withoutRole(failed.invokedAt, node, 'up')];
}

/**
 * Builds the node's `NextAnswer` lookup. An answer is a successful operation on the node, or an entry of `signs`, such
 * as a response to an inspection.
 */
const findAnswers =
  (node: string, operations: readonly Operation[], signs: readonly { readonly at: number }[]): NextAnswer =>
  (time, limit) => {
    let next = signs.reduce((first, { at }) => (at >= time ? Math.min(first, at) : first), limit ?? Infinity);
    let index = findFirstIndex(operations.length, (at) => (operations[at] as Operation).invokedAt >= time);
    for (let one = operations[index]; one !== undefined && one.invokedAt < next; one = operations[++index])
      if (one.type === 'ok' && one.node === node) next = Math.min(next, one.completedAt);
    return next === Infinity ? null : next;
  };

/** Whether the fault took effect, or the run ended before that could be confirmed. */
const tookEffect = ({ proof, confirmed }: LoggedFault): boolean => proof.held || confirmed === Infinity;

/** Whether the fault killed or paused the node. */
const hits = (fault: LoggedFault, node: string): boolean =>
  haltsNodes(fault.begin.fault) && tookEffect(fault) && fault.begin.nodes.includes(node);

/**
 * Returns the period in which a kill or a pause kept the node from running.
 *
 * The period normally starts when the fault is requested. It starts at the fault's confirmation instead if the node
 * answered in between, or if the stop was graceful.
 *
 * A successful call during the fault normally does not end the period, because another node may have served the call.
 * The exception is a kill in a cluster that harness did not start, where the node can restart by itself.
 */
function measure(logged: LoggedFault, nextAnswer: NextAnswer, environment: string): Period | undefined {
  const {
    begin: { fault },
    begunAt,
    endedAt,
    active,
    healed,
  } = logged;
  const confirmedAt = active.from === Infinity ? begunAt : active.from;
  const servedEarly = (nextAnswer(begunAt, active.to) ?? Infinity) <= confirmedAt;
  const from = servedEarly || (fault.kind === 'kill' && fault.graceful === true) ? confirmedAt : begunAt;
  const mayRestart = fault.kind === 'kill' && !traitsOf(environment).startsCluster;
  const to = nextAnswer(mayRestart ? confirmedAt : active.to, healed.held ? endedAt : null);
  return to === from ? undefined : { from, to };
}

const listDowntime = (log: readonly RoleChange[]): readonly Period[] =>
  log
    .filter(({ role }, index) => (role === '') !== (log[index - 1]?.role === ''))
    .flatMap(({ at, role }, index, edges) => (role === '' ? { from: at, to: edges[index + 1]?.at ?? null } : []));

/** Returns the first logged downtime during a kill, limited to the time of that kill. */
function findLogged({ begunAt, endedAt }: LoggedFault, downtime: readonly Period[]): Period | undefined {
  const period = downtime.find(({ to }) => (to ?? Infinity) > begunAt + logResolution);
  if (period === undefined || period.from > (endedAt ?? Infinity)) return undefined;
  const to = Math.min(period.to ?? Infinity, (endedAt ?? Infinity) + logResolution);
  return { from: Math.max(period.from, begunAt - logResolution), to: to === Infinity ? null : to };
}

/**
 * Returns the downtime after each exit or crash of a node. The downtime ends when the node answers again, or when the
 * healing of a kill restarts the node.
 */
const listExits = (
  node: string,
  marks: readonly MarkEvent[],
  own: readonly LoggedFault[],
  nextAnswer: NextAnswer,
): readonly Period[] =>
  marks.flatMap(({ mark }) => {
    if (mark.mark !== 'finding' || mark.node !== node || !['exit', 'crash'].includes(mark.kind)) return [];
    const restart = own.find(({ begin, active }) => begin.fault.kind === 'kill' && active.to > mark.at);
    return { from: mark.at, to: nextAnswer(mark.at, restart?.healed.held === true ? restart.endedAt : null) };
  });

/**
 * Combines a node's role changes with its downtime. The node loses its role when it goes down, and comes back with an
 * unknown role. Set `isLogged` if `changes` already has the start and the end of each downtime.
 */
function mergeRoles(
  node: string,
  changes: readonly RoleChange[],
  downtime: readonly Period[],
  isLogged: boolean,
): readonly RoleChange[] {
  const spans = new Spans(downtime.map(({ from, to }) => ({ from, to: to ?? Infinity })));
  const edges = (isLogged ? [] : downtime).flatMap(({ from, to }) => [
    withoutRole(from, node, ''),
    ...(to === null ? [] : [withoutRole(to, node, 'up')]),
  ]);
  const all = byTime([...edges, ...changes]).filter(({ at, role }) => role === '' || !spans.has(at, at));
  return all.filter((change, index) => !isRepeat(change, all[index - 1]));
}

const isRepeat = ({ role, term, leads }: RoleChange, last: RoleChange | undefined): boolean =>
  role === last?.role && term === last.term && leads === last.leads;

/** Returns the nodes that a partition separates from the largest group. */
function listCutOff(logged: LoggedFault, nodes: readonly string[]): readonly Disruption[] {
  const { begin, begunAt: from, endedAt: to } = logged;
  if (begin.fault.kind !== 'partition' || !tookEffect(logged)) return [];
  const [, ...smaller] = partitionSides(begin.fault.cut, nodes).toSorted((one, other) => other.length - one.length);
  return smaller.flat().map((node) => ({ node, state: 'cut off', from, to, fault: begin.id }));
}

/**
 * The placeholder roles that are recorded when the real role of a store's node is unknown. Such a node may still be the
 * leader.
 */
export const unknownRoles: ReadonlySet<string> = new Set(['', 'up']);
