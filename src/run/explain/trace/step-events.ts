/**
 * Describes the steps of nodes as story events. A step consists of the lines that a node logged at one instant, the
 * message that it was handling, and any change of its role. Lines are chosen by their form and never interpreted, so the
 * story works for any protocol.
 */
import { type Operation, effectsOf } from 'knossos-ts';
import { groupBy } from '../../../core/group-by.ts';
import { formatSuspicion, isLifecycleLine } from '../../../core/log-lines.ts';
import { clientId } from '../../../protocol/wire.ts';
import type { LogLine, RoleChange } from '../../../report/incident.ts';
import type { TracedMessage } from '../../../report/message-trace.ts';
import { joinNames } from '../incidents/circumstances.ts';
import { type Classify, templateOf, wordsOf } from '../incidents/line-topics.ts';
import { valueId } from '../../judge/value-id.ts';
import type { Focus } from './focus.ts';
import { describeArrival, isIrregular, isNeeded, scoreArrivals } from './message-events.ts';
import { findRoutineLines, repeatsMessage } from './routine-lines.ts';
import { limitQuotations, scoreServerLine } from './server-lines.ts';
import { type StoryEvent, lineScores, scores } from './story-event.ts';

interface Step {
  readonly node: string;
  readonly at: number;
  readonly lines: string[];
  message?: TracedMessage;
  /** Set if the node became a leader in this step, or ceased to be one. */
  role?: RoleChange;
  /** The score of the message's arrival. Set only if the arrival is worth mentioning even without a log line. */
  arrivalScore?: number;
  isRestart: boolean;
}

interface ScoredLine {
  readonly step: Step;
  readonly text: string;
  score: number;
}

const maxLinesPerStep = 2;

/** A line is omitted if another line of the same step scores this much higher. */
const maxScoreGap = 22;

/** Nodes that log the same lines within this many nanoseconds share an event. */
const mergeWindow = 5e7;

/** Identifies a step by its node and time. The time is rounded to microseconds, the resolution of the logs. */
const stepId = (node: string, at: number): string => `${node} ${(at / 1e9).toFixed(6)}`;

export interface StepSources {
  readonly focus: Focus;
  readonly operations: readonly Operation[];
  readonly messages: readonly TracedMessage[];
  /** The log lines in the window, sorted by time. */
  readonly log: readonly LogLine[];
  readonly classify: Classify;
  readonly roles: readonly RoleChange[];
}

export function stepEvents(sources: StepSources): readonly StoryEvent[] {
  const { focus, messages, log, roles } = sources;
  const steps = collectSteps(focus, log, roles, messages);
  const startUpEnd = findStartUpEnd(sources);
  const lines = groupBy(scoreLines(steps, sources, startUpEnd), ({ step }) => step);
  const events = steps.flatMap((step) => toEvent(step, lines.get(step) ?? [], focus, step.at < startUpEnd) ?? []);
  const merged = mergeAcrossNodes(events);
  return [...initialLeaders(roles, focus), ...(focus.isStore === true ? limitQuotations(merged) : merged)];
}

/** Returns the time of the first fault, disturbed message or successful operation. */
function findStartUpEnd({ focus, operations, messages }: StepSources): number {
  const times = [
    ...focus.faults.map(({ begunAt }) => begunAt),
    messages.find((one) => isNeeded(one, focus))?.sentAt ?? Infinity,
    operations.find(({ type }) => type === 'ok')?.completedAt ?? focus.firstInvocation,
  ];
  return Math.min(...times);
}

/**
 * Returns the role changes in which a node starts or stops leading. Omits those in which the current leader merely
 * reports the same role again.
 */
function leaderChanges(roles: readonly RoleChange[]): readonly RoleChange[] {
  const latest = new Map<string, RoleChange>();
  let leader: string | undefined;
  return roles.filter((change) => {
    const { node, role, leads } = change;
    const previous = latest.get(node);
    const keepsRole = previous?.role === role && (!leads || leader === node);
    latest.set(node, change);
    if (leads) leader = node;
    else if (leader === node && !keepsRole) leader = undefined;
    return role !== '' && leads !== (previous?.leads ?? false) && !keepsRole;
  });
}

function collectSteps(
  focus: Focus,
  log: readonly LogLine[],
  roles: readonly RoleChange[],
  messages: readonly TracedMessage[],
): readonly Step[] {
  const steps = new Map<string, Step>();
  const getStep = (node: string, at: number): Step => {
    const step = steps.get(stepId(node, at)) ?? { node, at, lines: [], isRestart: false };
    steps.set(stepId(node, at), step);
    return step;
  };
  for (const { node, at, text } of log) {
    if (focus.isStore !== true && repeatsMessage(text)) continue;
    if (isIncidentSuspicion({ node, at, text }, focus)) continue;
    if (!isLifecycleLine(text)) getStep(node, at).lines.push(text);
    else if (text === 'ready' && at > 0) getStep(node, at).isRestart = true;
  }
  for (const change of leaderChanges(roles))
    if (change.at >= focus.window.from && change.at <= focus.window.to) getStep(change.node, change.at).role = change;
  const notable = scoreArrivals(focus, messages);
  // A resumed node handles many messages at one instant, so its log lines cannot always be attributed to a single
  // message.
  const arrivals = groupBy(messages, ({ to, receivedAt }) => (receivedAt === null ? '' : stepId(to, receivedAt)));
  for (const [id, arrived] of arrivals) {
    const message = arrived.length === 1 ? arrived[0] : arrived.find((one) => isNeeded(one, focus));
    if (message === undefined || message.receivedAt === null) continue;
    const arrivalScore = notable.get(message);
    if (arrivalScore !== undefined) getStep(message.to, message.receivedAt).arrivalScore = arrivalScore;
    if (steps.has(id)) getStep(message.to, message.receivedAt).message = message;
  }
  return [...steps.values()]
    .filter(({ node, at, isRestart }) => !isRestart || isUnderFault(node, at, focus))
    .toSorted((one, other) => one.at - other.at);
}

/** Whether the line reports the incident's false suspicion, which already has its own story event. */
const isIncidentSuspicion = ({ node, at, text }: LogLine, { incident: { falseSuspicion: own } }: Focus): boolean =>
  own !== undefined && stepId(node, at) === stepId(own.node, own.at) && text === formatSuspicion(own.suspect, own.life);

/**
 * Whether one of the story's faults affected the node at time `at`, and so explains a restart. Other restarts are left
 * out of the story, as are the faults that caused them.
 */
const isUnderFault = (node: string, at: number, { faults }: Focus): boolean =>
  faults.some(
    ({ begin, begunAt, endedAt }) => begin.nodes.includes(node) && at >= begunAt && at <= (endedAt ?? Infinity) + 1e3,
  );

function scoreLines(steps: readonly Step[], sources: StepSources, startUpEnd: number): readonly ScoredLine[] {
  const { focus, messages, roles, classify } = sources;
  const { incident, evidence, keys } = focus;
  const values = new Set(
    evidence
      .flatMap((one) => [...effectsOf(one).attempts, ...effectsOf(one).elementsRead.slice(-1)])
      .map(({ value }) => valueId(value)),
  );
  const deciding = findDecidingSteps(focus, steps, messages);
  const firstAction = Math.min(focus.firstInvocation, ...focus.faults.map(({ begunAt }) => begunAt));
  const all = steps.flatMap((step) => {
    const term = roles.findLast(({ node, at }) => node === step.node && at <= step.at + 1e3)?.term ?? null;
    return step.lines.map((text) => ({ step, at: step.at, text, term, topic: classify(text) }));
  });
  const routine = findRoutineLines(all, startUpEnd);
  const isUnusual = ({ at, isRestart, message }: Step): boolean =>
    isRestart ||
    (message !== undefined && isNeeded(message, focus)) ||
    (incident.evidence.kind === 'progress' && at > (incident.window.from + incident.window.to) / 2);
  const lines = all
    .filter((line) => !routine.has(line) || isUnusual(line.step))
    .map(({ step, text, topic }): ScoredLine => {
      const isRelated = topic === 'related';
      const score =
        lineScores.base +
        (isRelated ? lineScores.key : 0) -
        (topic === 'unrelated' && !deciding.has(step) ? lineScores.otherKey : 0) +
        (isRelated && namesValue(text, keys, values) ? lineScores.value : 0) +
        (incident.nodes.includes(step.node) ? lineScores.node : 0) +
        (focus.isStore === true ? scoreServerLine(text) : step.isRestart ? lineScores.restart : 0) -
        (step.at < firstAction ? lineScores.early : 0) +
        (deciding.has(step) ? lineScores.response : 0) +
        (isIrregular(step.message, focus) ? lineScores.irregular : 0);
      return { step, text, score };
    });
  // Prefer the earliest lines for a stall, and the latest lines for any other failure.
  const ordered = incident.evidence.kind === 'progress' ? lines : lines.toReversed();
  const { from, to } = incident.window;
  for (const similar of groupBy(ordered, ({ text }) => templateOf(text)).values()) {
    const last = similar.at(-1) ?? similar[0];
    if (incident.evidence.kind === 'progress' && last.step.at > from)
      last.score += last.step.at > (from + to) / 2 ? lineScores.persistent : lineScores.lastOfStall;
    adjustForFrequency(similar);
  }
  return lines;
}

/** Raises the scores of rare lines and lowers those of repetitions. `similar` are the lines of one template. */
function adjustForFrequency(similar: readonly ScoredLine[]): void {
  // If several nodes log the same text at about the same time, count it once, because their lines are merged into one
  // event.
  const occurrences = groupBy(
    similar.toSorted((one, other) => other.score - one.score),
    ({ text, step }) => `${Math.floor(step.at / mergeWindow)} ${text}`,
  );
  const rarity = lineScores.rare / Math.max(1, occurrences.size / 3);
  const seen = new Set<string>();
  for (const [rank, lines] of [...occurrences.values()].entries())
    for (const line of lines) {
      const own = `${line.step.node} ${line.text}`;
      line.score += rarity - lineScores.repetition * rank - (seen.has(own) ? lineScores.duplicate : 0);
      seen.add(own);
    }
}

/** Whether the text has one of `values` next to one of `keys`. */
function namesValue(text: string, keys: readonly string[], values: ReadonlySet<string>): boolean {
  const words = wordsOf(text);
  return words.some(
    (word, index) =>
      keys.includes(word) && words.slice(Math.max(0, index - 2), index + 2).some((near) => values.has(near)),
  );
}

/**
 * Finds the step that decided each response to an operation in the evidence: the last step that the responding node
 * logged during the operation.
 */
function findDecidingSteps(
  { evidence }: Focus,
  steps: readonly Step[],
  messages: readonly TracedMessage[],
): ReadonlySet<Step> {
  const found = evidence
    .slice(-10)
    .flatMap(({ process, invokedAt, completedAt }) =>
      messages
        .filter(
          ({ to, type, sentAt }) =>
            to === clientId(process) && type !== 'error' && sentAt >= invokedAt && sentAt < completedAt,
        )
        .flatMap(
          ({ from, sentAt }) =>
            steps.findLast(({ node, at }) => node === from && at >= invokedAt && at <= sentAt + 1e3) ?? [],
        ),
    );
  return new Set(found);
}

function toEvent(step: Step, scored: readonly ScoredLine[], focus: Focus, isStartUp: boolean): StoryEvent | null {
  const { node, at, message, role, arrivalScore = 0 } = step;
  const change = role && describeChange(role, focus);
  // Prefer the node's own log line about its new role, which may have more detail, such as who voted for it.
  const account = isStartUp || change === undefined ? undefined : step.lines.find((text) => text.startsWith(change));
  const best = scored
    .filter(({ text, score }) => text !== account && score > lineScores.threshold)
    .toSorted((one, other) => other.score - one.score)
    .slice(0, maxLinesPerStep);
  const top = best[0]?.score ?? 0;
  const included = best.filter(({ score }) => score >= top - maxScoreGap).map(({ text }) => text);
  const lines = [...new Set(step.lines)].filter((text) => text === account || included.includes(text));
  if (lines.length === 0 && change === undefined && arrivalScore === 0) return null;
  const showsArrival = message !== undefined && (arrivalScore > 0 || isIrregular(message, focus));
  const roleScore = role === undefined ? 0 : role.leads ? scores.leader : scores.formerLeader;
  return {
    at,
    ...(message === undefined ? {} : { from: message.sentAt, messages: [message.id] }),
    score: Math.max(top, roleScore, arrivalScore),
    subject: node,
    ...(showsArrival ? { action: describeArrival(message) } : {}),
    lines,
    isQuoted: focus.isStore === true,
    ...(change === undefined || account !== undefined ? {} : { result: change }),
    actors: [node],
  };
}

const describeRole = ({ role, term }: RoleChange, verb: string): string =>
  `${verb} ${role}${term === null ? '' : ` in term ${term}`}`;

/**
 * Describes a role change. A server's role is polled, so only the time of the report is known, not that of the change.
 */
function describeChange(change: RoleChange, { isStore }: Focus): string {
  if (isStore === true)
    return change.leads ? describeRole(change, 'reported that it was') : 'no longer reported that it was leader';
  return change.leads ? describeRole(change, 'became') : 'stopped leading';
}

/** Describes the nodes that consider themselves leader when the window starts. */
function initialLeaders(roles: readonly RoleChange[], { window, isStore }: Focus): readonly StoryEvent[] {
  const latest = new Map(roles.filter(({ at }) => at < window.from).map((change) => [change.node, change]));
  return [...latest.values()]
    .filter(({ leads }) => leads)
    .map((change) => ({
      at: window.from,
      score: scores.leader,
      subject: change.node,
      action: describeRole(change, isStore === true ? 'had last reported that it was' : 'was'),
      actors: [change.node],
    }));
}

/** Merges the events of nodes that log the same lines at about the same time. */
function mergeAcrossNodes(events: readonly StoryEvent[]): readonly StoryEvent[] {
  const merged: StoryEvent[] = [];
  const latest = new Map<string, number>();
  for (const event of events) {
    const text = (event.action ?? event.result) === undefined ? JSON.stringify(event.lines) : null;
    const index = (text === null ? undefined : latest.get(text)) ?? merged.length;
    const first = merged[index];
    if (first === undefined || event.at - first.at > mergeWindow || first.actors?.includes(event.subject) === true) {
      if (text !== null) latest.set(text, merged.length);
      merged.push(event);
      continue;
    }
    const actors = [...(first.actors ?? []), event.subject].toSorted();
    const messages = [...(first.messages ?? []), ...(event.messages ?? [])];
    const score = Math.max(first.score, event.score);
    merged[index] = { ...first, subject: joinNames(actors), isPlural: true, actors, messages, score };
  }
  return merged;
}
