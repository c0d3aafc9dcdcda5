/** Describes the faults, clock offsets and false suspicion of a failure as story events. */
import { nameMessage } from '../../../core/observed/messages.ts';
import { type Operation, effectsOf } from 'knossos-ts';
import { groupBy } from '../../../core/group-by.ts';
import { formatElapsed } from '../../../core/time-format.ts';
import { describeStallSite } from '../../../core/observed/thread-stalls.ts';
import {
  type ClockSkew,
  type DiskProblem,
  type Fault,
  type PacketInterference,
  haltsNodes,
  isThreadStall,
} from '../../../environments/faults.ts';
import { type FalseSuspicion, describePresumption, nameRole } from '../../../report/incident.ts';
import type { MessageTrace } from '../../../report/message-trace.ts';
import { releaseTimes } from '../../../report/timeline.ts';
import { type LoggedFault, affectsCall } from '../../facts/fault-log.ts';
import { findOffending } from '../incidents/summary.ts';
import { findDataLoss, hasOneCause, isRestartInBetween, listHarmedNodes, listLosses } from './focus.ts';
import {
  type EvidenceKind,
  type StoryEvent,
  type StorySources,
  afterLines,
  logPrecision,
  roleAt,
  scores,
  shorten,
} from './story-event.ts';
import { type StoryStyle, styleOf } from './story-style.ts';
import { type Reversion, findReversions } from './value-changes.ts';
import { describeCallProblem } from '../../../core/observed/disk-calls.ts';
import { formatCount, joinNames } from '../../../core/format.ts';
import { describeLostAmounts } from '../../../core/observed/fault-effects.ts';

interface Wording {
  readonly subject: string;
  readonly start: string;
}

/**
 * The score of older faults drops by this much per fault. This keeps many
 * faults from crowding their own effects out of the story.
 */
const decay = 9;

export function faultEvents(sources: StorySources): readonly StoryEvent[] {
  const { disturbances, incident, isShrunk } = sources.focus;
  // Of equal faults that start together, only the longest has a visible end.
  const faults = [
    ...groupBy(sources.focus.faults, ({ begin, begunAt }) => `${begunAt} ${JSON.stringify(begin.fault)}`).values(),
  ].map((equal) => equal.reduce((one, other) => (other.active.to > one.active.to ? other : one)));
  const offsets = disturbances
    .filter((one) => one.kind === 'clock-offset')
    .map(({ node, by }) => ({
      at: 0,
      score: scores.neededFault,
      evidence: 'needed-node-fault' as const,
      subject: `The clock of ${node}`,
      action: `was ${formatElapsed(Math.abs(by))} ${by < 0 ? 'behind' : 'ahead'}`,
      actors: [node],
    }));
  // Count back from the broken rule if there is one, because later faults merely exposed it.
  const pivot = incident.warning?.at ?? Infinity;
  const isMinor = ({ begin, begunAt }: LoggedFault): number =>
    Number(begunAt > pivot || begin.fault.kind === 'packets');
  const ranked = faults.toReversed().toSorted((one, other) => isMinor(one) - isMinor(other));
  const score = (fault: LoggedFault): number =>
    (isShrunk ? scores.neededFault : scores.fault) -
    (isRestartInBetween(incident, fault) ? 0 : decay * (ranked.indexOf(fault) + 2 * isMinor(fault)));
  const { falseSuspicion } = incident;
  const described = faults.flatMap(
    (fault) =>
      affectedCall(fault, sources) ??
      stalledThread(fault, score(fault), sources) ??
      startAndEnd(fault, fault.begin.id === falseSuspicion?.fault ? scores.neededFault : score(fault), sources),
  );
  return [...offsets, ...described, ...(falseSuspicion === undefined ? [] : [suspicionEvent(falseSuspicion)])];
}

/**
 * The event is backdated so that it precedes the log lines of the same step, whose times are rounded to microseconds.
 */
const suspicionEvent = (suspicion: FalseSuspicion): StoryEvent => ({
  at: suspicion.at - logPrecision / 2 - 1,
  score: scores.falseSuspicion,
  evidence: 'warning',
  subject: suspicion.node,
  action: describePresumption(suspicion),
  actors: [suspicion.node, suspicion.suspect],
});

/**
 * Describes a fault that hit a single disk call or message. The description quotes the fault's confirmation, because
 * the confirmation names that call or message. Returns null for other faults.
 */
function affectedCall(fault: LoggedFault, sources: StorySources): readonly StoryEvent[] | null {
  if (!affectsCall(fault)) return null;
  const { begin, active, proof } = fault;
  const [subject = '', ...rest] = proof.text.split(' ');
  const at = Math.min(afterLines(active.from), sources.focus.window.to);
  const evidence = findEvidence(fault, sources);
  return [
    {
      at,
      score: scores.neededFault,
      evidence,
      subject,
      action: rest.join(' '),
      actors: begin.nodes,
      faults: [begin.id],
    },
  ];
}

/** Says which thread waited where, and for how long. Returns null for other faults. */
function stalledThread(fault: LoggedFault, score: number, { focus }: StorySources): readonly StoryEvent[] | null {
  const { begin, active, effects } = fault;
  if (!isThreadStall(begin.fault)) return null;
  const length = active.to > focus.window.to ? '' : ` for ${formatElapsed(active.to - active.from)}`;
  return effects
    .filter((effect) => effect.kind === 'stalled-thread')
    .map(({ node, name, visit }) => ({
      at: Math.min(afterLines(active.from) + 1, focus.window.to),
      score,
      evidence: focus.neededFaults.includes(begin.id) ? 'needed-node-fault' : undefined,
      subject: `The thread “${name}” of ${node}`,
      action: `was paused${length} ${describeStallSite(visit)}`,
      actors: [node],
      faults: [begin.id],
    }));
}

function startAndEnd(fault: LoggedFault, score: number, sources: StorySources): readonly StoryEvent[] {
  const { begin, begunAt, proof } = fault;
  const { focus, roles } = sources;
  const { kind } = begin.fault;
  const { subject, start } = describe(begin.fault, begin.nodes, styleOf(focus));
  const endedAt = findEnd(fault, sources);
  const length = endedAt > focus.window.to ? null : formatElapsed(endedAt - begunAt);
  const lasts = length !== null && (kind === 'partition' || kind === 'pause' || kind === 'packets');
  const newest = roles.findLast(({ at, leads }) => leads && at <= begunAt + logPrecision);
  const leader = newest && roleAt(roles, newest.node, begunAt - logPrecision)?.leads === true ? newest : undefined;
  const withRole = (node: string): string => (node === leader?.node ? `${node} (${nameRole(leader)})` : node);
  const role = subject === leader?.node ? ` as ${nameRole(leader)}` : '';
  const isPlural = (kind === 'kill' || kind === 'pause') && begin.nodes.length > 1;
  const common = { subject, isPlural, actors: begin.nodes, faults: [begin.id] };
  const detail =
    kind === 'corrupt' ? ` (${shorten(proof.text, 140)})` : describeLoss(fault, listHarmedNodes(focus.incident));
  const owner = findUnreachableOwner(fault, sources);
  // Shift the fault slightly later, so that it sorts after the step that may have triggered it. Log times are rounded
  // to microseconds.
  const started: StoryEvent = {
    ...common,
    at: Math.min(afterLines(begunAt) + 1, focus.window.to),
    from: begunAt,
    score,
    evidence: findEvidence(fault, sources, owner !== undefined),
    action: `${kind === 'partition' ? start.replaceAll(/\bn\d+\b/g, withRole) : start}${role}${lasts ? ` for ${length}` : ''}${detail}${owner === undefined ? '' : `, while process ${owner.process} held the lock that it had acquired through ${owner.node}`}`,
  };
  if (kind !== 'kill' || length === null) return [started];
  const at = Math.max(endedAt, started.at);
  return [
    started,
    {
      ...common,
      at,
      score: Math.min(score - 1, scores.restart),
      action: 'restarted',
      sequel: `restarted ${length} later`,
    },
  ];
}

const networkFaults: ReadonlySet<Fault['kind']> = new Set(['partition', 'packets', 'pause']);

/** `endsLease` is set if the fault kept the owner of a lock from renewing its lease. */
function findEvidence(fault: LoggedFault, sources: StorySources, endsLease = false): EvidenceKind | undefined {
  const { focus } = sources;
  const { id, nodes, fault: injected } = fault.begin;
  if (fault === findDataLoss(focus.incident, focus.faults)) return 'lost-data';
  if (!focus.neededFaults.includes(id)) return undefined;
  const isLostAtRestart = ({ node, at }: Reversion): boolean =>
    nodes.includes(node) && at >= fault.begunAt && at <= (fault.endedAt ?? Infinity);
  if (injected.kind === 'kill' && findReversions(sources).some(isLostAtRestart)) return 'lost-data';
  // A node that stays down has lost nothing that matters. It is only unreachable, as behind a partition.
  const isOutage = networkFaults.has(injected.kind) || (injected.kind === 'kill' && fault.active.to > focus.window.to);
  if (endsLease || !isOutage) return 'needed-node-fault';
  // A partition does not count as evidence even if it is the only cause, because the reader already knows of it.
  return hasOneCause(focus) && injected.kind !== 'partition' ? 'only-fault' : undefined;
}

/**
 * If a lock had two owners, and `fault` was the longest outage of the first owner's node in between, returns that
 * owner's acquire. A lease cannot be renewed during such an outage.
 */
function findUnreachableOwner(fault: LoggedFault, { focus, operations }: StorySources): Operation | undefined {
  const { incident, evidence, faults } = focus;
  const second = findOffending(incident.evidence);
  if (second?.f !== 'acquire') return undefined;
  const first = evidence.findLast(
    ({ f, type, returned }) => f === second.f && type === 'ok' && returned < second.called,
  );
  if (first?.node === undefined) return undefined;
  const { node, key, input, completedAt } = first;
  const isRelease = (one: Operation): boolean =>
    one.f === 'release' &&
    one.type !== 'fail' &&
    one.key === key &&
    one.input === input &&
    one.called > first.called &&
    one.called < second.returned;
  if (effectsOf(first).refused || effectsOf(second).refused || operations.some(isRelease)) return undefined;
  const overlap = ({ active }: LoggedFault): number =>
    Math.min(active.to, second.completedAt) - Math.max(active.from, completedAt);
  const isOutage = ({ begin: { fault: one, nodes } }: LoggedFault): boolean =>
    one.kind === 'partition'
      ? 2 * one.cut.filter((link) => link.some((end) => end === node)).length > one.cut.length
      : (one.kind === 'kill' || one.kind === 'pause') && nodes.includes(node);
  const [longest] = faults.filter(isOutage).toSorted((one, other) => overlap(other) - overlap(one));
  return fault === longest && overlap(fault) > 0 ? first : undefined;
}

/** Describes the unsynced data that one server lost, preferably one of `harmed`, with the names of at most two files. */
function describeLoss(fault: LoggedFault, harmed: readonly string[]): string {
  const all = listLosses(fault);
  const [first, ...others] = [...harmed.flatMap((node) => all.filter((one) => one.node === node)), ...all];
  if (first === undefined) return '';
  const files = first.paths
    .slice(0, 2)
    .join(', ')
    .replace(/^\S+\/(?=[^\s/]+\/)/, '…/');
  const loss = `${describeLostAmounts(first)} in ${files}${first.fileCount > 2 ? ' and other files' : ''}`;
  if (fault.begin.nodes.length === 1 && fault.begin.fault.kind === 'kill') return ` and, with it, ${loss}`;
  const rest = [...new Set(others.map(({ node }) => node))].filter((node) => node !== first.node);
  return ` (${first.node} lost ${loss}${rest.length === 0 ? '' : `; ${joinNames(rest)} also lost data`})`;
}

export const findFaultEnds = (sources: StorySources): NonNullable<MessageTrace['faultEnds']> =>
  sources.focus.faults
    .filter(({ begin: { fault } }) => networkFaults.has(fault.kind) && !haltsNodes(fault))
    .map((fault) => ({ id: fault.begin.id, at: findEnd(fault, sources) }))
    .filter(({ at }) => at <= sources.focus.window.to);

/**
 * Returns when a fault ceased to have an effect, or Infinity if it never did. This is some time after the request to
 * heal it, because the harness first confirms that the fault is still in effect.
 */
function findEnd(
  { begin: { id, fault }, active, endedAt }: LoggedFault,
  { disruptions, messages }: StorySources,
): number {
  if (haltsNodes(fault)) return releaseTimes(disruptions)(id) ?? Infinity;
  const isWhileHealing = (at: number): boolean =>
    at >= active.to - logPrecision && at <= (endedAt ?? Infinity) + logPrecision;
  if (fault.kind !== 'partition') return active.to;
  const lastCut = messages.findLast(
    ({ from, to, sentAt, fate }) =>
      fate === 'cut' && isWhileHealing(sentAt) && fault.cut.some((link) => link[0] === from && link[1] === to),
  );
  return Math.max(active.to, (lastCut?.sentAt ?? 0) + 1);
}

function describe(fault: Fault, nodes: readonly string[], style: StoryStyle): Wording {
  const names = joinNames(nodes);
  const [was, each] = nodes.length === 1 ? ['was', 'The'] : ['were', 'Each'];
  switch (fault.kind) {
    case 'kill':
      if (fault.graceful === true)
        return { subject: names, start: `${was} stopped${fault.upgrade === true ? ' for an upgrade' : ''}` };
      return { subject: names, start: fault.power === true ? 'lost power' : `${was} killed` };
    case 'pause':
      return { subject: names, start: `${was} paused` };
    case 'partition':
      return { subject: 'The network', start: describePartition(fault.cut) };
    case 'packets':
      return {
        subject: 'The network',
        start: `${describeInterference(fault.weather)} on ${describeLinks(fault.links)}`,
      };
    case 'clock':
      return { subject: `${each} clock of ${names}`, start: describeSkew(fault.skew) };
    case 'disk':
      return { subject: `${each} disk of ${names}`, start: describeProblem(fault.trouble, style) };
    case 'corrupt':
      return { subject: `The data of ${names}`, start: 'was corrupted' };
    case 'admin':
      return { subject: 'An operator', start: `called ${fault.name} on ${names}` };
    case 'membership':
      break;
  }
  const request = fault.leads === true ? 'transfer leadership to' : fault.adds === true ? 'add' : 'remove';
  return { subject: 'An operator', start: `asked to ${request} ${fault.node}` };
}

type Links = readonly (readonly [string, string])[];

/** The maximum number of link groups to list. If there are more, the links are only counted. */
const maxGroups = 2;

function describePartition(cut: Links): string {
  const { groups, isSymmetric } = groupLinks(cut);
  if (!isSymmetric || groups.length > maxGroups) return `cut ${describeLinks(cut)}`;
  return `cut ${groups.map(({ from, to }) => `${from} off from ${to}`).join(', and ')}`;
}

/** Describes directed links as `the links from n1 to n2 and n3` or `the link from n1 to n2 (both ways)`. */
function describeLinks(links: Links): string {
  const { groups, isSymmetric, count } = groupLinks(links);
  if (groups.length > maxGroups) return `${count} links`;
  const parts = groups.map(({ from, to }) => `from ${from} to ${to}`);
  return `the ${count === 1 ? 'link' : 'links'} ${parts.join(', and ')}${isSymmetric ? ' (both ways)' : ''}`;
}

interface LinkGroups {
  /** Each group links all of its sources to all of its targets. Symmetric links appear in one direction only. */
  readonly groups: readonly { readonly from: string; readonly to: string }[];
  readonly isSymmetric: boolean;
  readonly count: number;
}

function groupLinks(links: Links): LinkGroups {
  const all = new Set(links.map(([from, to]) => `${from} ${to}`));
  const isSymmetric = links.every(([from, to]) => all.has(`${to} ${from}`));
  const targetsOf = (node: string): readonly string[] => links.flatMap(([from, to]) => (from === node ? [to] : []));
  const sources = [...new Set(links.map(([from]) => from))].toSorted(
    (one, other) => targetsOf(other).length - targetsOf(one).length,
  );
  const groups = new Map<string, string[]>();
  const described = new Set<string>();
  for (const source of sources) {
    const targets = targetsOf(source).filter((to) => !isSymmetric || !described.has(to));
    described.add(source);
    const name = formatGroup(targets);
    if (targets.length > 0) groups.set(name, [...(groups.get(name) ?? []), source]);
  }
  return {
    groups: Array.from(groups, ([to, from]) => ({ from: formatGroup(from), to })),
    isSymmetric,
    count: isSymmetric ? all.size / 2 : all.size,
  };
}

const formatGroup = (nodes: readonly string[]): string => joinNames(nodes.toSorted());

function describeInterference(interference: PacketInterference): string {
  const messages = 'only' in interference && interference.only !== undefined ? 'some messages' : 'messages';
  switch (interference.type) {
    case 'delay':
      return `delayed ${messages} by about ${formatElapsed(interference.delay)}`;
    case 'hold':
      return `held back ${messages}`;
    case 'loss':
      return `lost ${Math.round(100 * interference.share)}% of the messages`;
    case 'duplicate':
      return 'duplicated messages';
    case 'reorder':
      return 'reordered messages';
    case 'message':
      return `waited for the ${nameMessage(interference.site)}`;
    case 'rate':
      break;
  }
  return 'limited the bandwidth';
}

function describeSkew(skew: ClockSkew): string {
  if (skew.type === 'drift')
    return `started to run ${Number(Math.abs(100 * skew.rate).toPrecision(3))}% ${skew.rate < 0 ? 'slow' : 'fast'}`;
  const by = formatElapsed(Math.abs(skew.by));
  if (skew.type === 'bump') return `jumped ${skew.by < 0 ? 'back' : 'ahead'} by ${by}`;
  return `started to jump ${skew.type === 'strobe' ? 'back and forth' : 'back repeatedly'} by ${by}`;
}

function describeProblem(problem: DiskProblem, style: StoryStyle): string {
  if (problem.type === 'slow') return `started to take ${formatElapsed(problem.sync)} per sync`;
  if (problem.type === 'nearly-full') return `had only ${formatCount(problem.bytes)} bytes left`;
  if (problem.type === 'call') return `was set for a fault (${describeCallProblem(problem)})`;
  return problem.type === 'full' ? 'was full' : `was set to ${style.diskProblems[problem.type]}`;
}
