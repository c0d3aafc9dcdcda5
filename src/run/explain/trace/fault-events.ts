/** Describes the faults, clock offsets and false suspicion of a failure as story events. */
import { formatElapsed } from '../../../core/time-format.ts';
import type { ClockSkew, DiskProblem, Fault, PacketInterference } from '../../../environments/faults.ts';
import { type FalseSuspicion, describePresumption } from '../../../report/incident.ts';
import type { LoggedFault } from '../../judge/fault-log.ts';
import { joinNames } from '../incidents/circumstances.ts';
import type { StepSources } from './step-events.ts';
import { type StoryEvent, scores, shorten } from './story-event.ts';

interface Wording {
  readonly subject: string;
  readonly start: string;
  /** The text for the end of the fault. Null if healing it changes nothing. */
  readonly end: string | null;
  /** A shorter form of `end`, for the sentence that contains `start`. */
  readonly shortEnd?: string;
}

/**
 * The score of older faults drops by this much per fault; only the last few keep their full score. This keeps many
 * faults from crowding their own effects out of the story.
 */
const decay = 6;

export function faultEvents(sources: StepSources): readonly StoryEvent[] {
  const { faults, disturbances, incident } = sources.focus;
  const offsets = disturbances
    .filter((one) => one.kind === 'clock-offset')
    .map(({ node, by }) => ({
      at: 0,
      score: scores.disturbance,
      subject: `The clock of ${node}`,
      action: `was ${formatElapsed(Math.abs(by))} ${by < 0 ? 'behind' : 'ahead'}`,
      actors: [node],
    }));
  const isNeeded = incident.faults.some(({ needed }) => needed === true);
  const [top, undecayed] = isNeeded ? [scores.neededFault, 4] : [scores.fault, 2];
  const score = (index: number): number => top - decay * Math.max(0, faults.length - index - undecayed);
  const { falseSuspicion } = incident;
  const described = faults.flatMap((fault, index) =>
    startAndEnd(fault, fault.begin.id === falseSuspicion?.fault ? scores.neededFault : score(index), sources),
  );
  return [...offsets, ...described, ...(falseSuspicion === undefined ? [] : [suspicionEvent(falseSuspicion)])];
}

/**
 * The event is backdated so that it precedes the log lines of the same step, whose times are rounded to microseconds.
 */
const suspicionEvent = (suspicion: FalseSuspicion): StoryEvent => ({
  at: suspicion.at - 501,
  score: scores.falseSuspicion,
  subject: suspicion.node,
  action: describePresumption(suspicion),
  actors: [suspicion.node, suspicion.suspect],
});

function startAndEnd(fault: LoggedFault, score: number, sources: StepSources): readonly StoryEvent[] {
  const { begin, begunAt, proof } = fault;
  const { kind } = begin.fault;
  const {
    subject,
    start,
    end,
    shortEnd = end,
  } = describe(begin.fault, begin.nodes, proof.held, sources.focus.isStore === true);
  const stopsNodes = kind === 'kill' || kind === 'pause';
  const common = { subject, isPlural: stopsNodes && begin.nodes.length > 1, actors: begin.nodes, faults: [begin.id] };
  // Shift the fault slightly later, so that it sorts after the step that may have triggered it. Log times are rounded
  // to microseconds.
  const started = {
    ...common,
    at: Math.min(begunAt + 501, sources.focus.window.to),
    from: begunAt,
    score,
    action: `${start}${kind === 'corrupt' ? ` (${shorten(proof.text, 300)})` : describeLoss(proof.text)}`,
  };
  const endedAt = findEnd(fault, sources);
  if (end === null || endedAt > sources.focus.window.to) return [started];
  const sequel = `${shortEnd} ${stopsNodes ? '' : 'about '}${formatElapsed(endedAt - begunAt)} later`;
  const endScore = stopsNodes ? score - 1 : Math.min(score - 1, scores.healing);
  return [started, { ...common, at: Math.max(endedAt, started.at), score: endScore, action: end, sequel }];
}

/** Returns the clauses of a fault's evidence that describe the unsynced data that a server lost. */
function describeLoss(evidence: string): string {
  const clauses = evidence
    .split('; ')
    .filter((clause) => /^the disk kept all completed writes$|^\S+ lost [\d,]+ (?:unsynced|metadata) /.test(clause));
  return clauses.length === 0 ? '' : ` (${shorten(clauses.join('; '), 300)})`;
}

/**
 * Returns when a fault ceased to have an effect, or Infinity if it never did. This is some time after the request to
 * heal it, because the harness first confirms that the fault is still in effect.
 */
function findEnd({ begin, active, endedAt }: LoggedFault, { log, roles, messages }: StepSources): number {
  const { fault, nodes } = begin;
  const isWhileHealing = (at: number): boolean => at >= active.to - 1e3 && at <= (endedAt ?? Infinity) + 1e3;
  if (fault.kind === 'kill')
    return (
      roles.find(({ node, at, role }) => role !== '' && nodes.includes(node) && isWhileHealing(at))?.at ?? Infinity
    );
  if (fault.kind === 'pause')
    return (
      log.find(({ node, at, text }) => text === 'was resumed' && nodes.includes(node) && isWhileHealing(at))?.at ??
      Infinity
    );
  if (fault.kind !== 'partition') return active.to;
  const lastCut = messages.findLast(
    ({ from, to, sentAt, fate }) =>
      fate === 'cut' && isWhileHealing(sentAt) && fault.cut.some((link) => link[0] === from && link[1] === to),
  );
  return Math.max(active.to, (lastCut?.sentAt ?? 0) + 1);
}

function describe(fault: Fault, nodes: readonly string[], isConfirmed: boolean, isStore: boolean): Wording {
  const names = joinNames(nodes);
  const [was, each] = nodes.length === 1 ? ['was', 'The'] : ['were', 'Each'];
  switch (fault.kind) {
    case 'kill':
      return { subject: names, start: fault.power === true ? 'lost power' : `${was} killed`, end: 'restarted' };
    case 'pause':
      return { subject: names, start: `${was} paused`, end: 'resumed' };
    case 'partition':
      return { subject: 'The network', ...describePartition(fault.cut), shortEnd: 'healed' };
    case 'packets': {
      const [links, verb] = [describeLinks(fault.links), describeInterference(fault.weather)];
      const end = `stopped disturbing ${links}`;
      return { subject: 'The network', start: `${verb} on ${links}`, end, shortEnd: 'stopped' };
    }
    case 'clock':
      return {
        subject: `${each} clock of ${names}`,
        start: describeSkew(fault.skew),
        end: 'was corrected',
      };
    case 'disk':
      return {
        subject: `${each} disk of ${names}`,
        start: describeProblem(fault.trouble, isStore),
        end: 'worked again',
      };
    case 'corrupt':
      return { subject: `The data of ${names}`, start: 'was corrupted', end: null };
    case 'admin':
      return { subject: 'An operator', start: `called ${fault.name} on ${names}`, end: null };
    case 'membership':
      break;
  }
  const subject = 'An operator';
  if (fault.leads === true) return { subject, start: `asked to make ${fault.node} the leader`, end: null };
  if (fault.adds === true) return { subject, start: `asked to add ${fault.node}`, end: null };
  const end = isConfirmed && fault.hasty !== true ? `asked to add ${fault.node} again` : null;
  return { subject, start: `asked to remove ${fault.node}`, end };
}

type Links = readonly (readonly [string, string])[];

/** The maximum number of link groups to list. If there are more, the links are only counted. */
const maxGroups = 2;

function describePartition(cut: Links): Pick<Wording, 'start' | 'end'> {
  const { groups, isSymmetric } = groupLinks(cut);
  if (!isSymmetric || groups.length > maxGroups)
    return { start: `cut ${describeLinks(cut)}`, end: `restored ${describeLinks(cut)}` };
  return {
    start: `cut ${groups.map(({ from, to }) => `${from} off from ${to}`).join(', and ')}`,
    end: `reconnected ${groups.map(({ from, to }) => `${from} to ${to}`).join(', and ')}`,
  };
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

function describeProblem(problem: DiskProblem, isStore: boolean): string {
  if (isStore && problem.type === 'torn') return 'was set to lose power during the next write';
  if (isStore && problem.type === 'sync-error') return 'was set to fail the next sync';
  if (problem.type === 'slow') return `started to take ${formatElapsed(problem.sync)} per sync`;
  return { torn: 'was set to tear the next write', 'sync-error': 'was set to fail the next write', full: 'was full' }[
    problem.type
  ];
}
