/**
 * Describes the steps of nodes as story events. A step consists of the lines that a node logged at one instant, the
 * message that it was handling, and any change of its role or of the failure's value. Lines are chosen by the step that
 * logged them, by their keys and by their frequency, so the story works for any protocol.
 */
import { type Operation, phrase } from 'knossos-ts';
import { groupBy } from '../../../core/group-by.ts';
import { formatSuspicion, isLifecycleLine, findLastException, lifecycleTexts } from '../../../core/logs/log-lines.ts';
import type { NodeWarning } from '../../../core/observed/node-warnings.ts';
import { formatElapsed } from '../../../core/time-format.ts';
import { clientId } from '../../../protocol/wire.ts';
import { type LogLine, type RoleChange, describeRole, nameRole } from '../../../report/incident.ts';
import type { TracedMessage } from '../../../report/message-trace.ts';
import { joinNames } from '../../../core/format.ts';
import { templateOf, wordsOf } from '../../facts/log-words.ts';
import { findMissed, findOffending } from '../incidents/summary.ts';
import { type Focus, hasOneCause } from './focus.ts';
import {
  describeArrival,
  findLastMessage,
  findLaterRole,
  isIrregular,
  isNeeded,
  scoreArrivals,
} from './message-events.ts';
import { messagesOf } from './operation-events.ts';
import { type Reversion, findReversions } from './value-changes.ts';
import {
  type EvidenceKind,
  type StoryEvent,
  type StorySources,
  lineScores,
  logPrecision,
  scores,
} from './story-event.ts';
import { findUnreachable } from './write-events.ts';
import { styleOf } from './story-style.ts';
import { afterVerb } from './line-prose.ts';
import { unexpectedExit } from '../incidents/symptoms.ts';

interface Step {
  readonly node: string;
  readonly at: number;
  readonly lines: string[];
  message?: TracedMessage;
  /** Set if the node became a leader in this step. */
  role?: RoleChange;
  /** The score of the message's arrival. Set only if the arrival is worth mentioning even without a log line. */
  arrivalScore?: number;
  reversion?: Reversion;
  /** The rule that the step broke, as a verb phrase. */
  warning?: string;
  isRestart: boolean;
}

interface ScoredLine {
  readonly step: Step;
  readonly text: string;
  score: number;
}

/** A step has a second line only if both fit in this many characters. */
const maxStepLength = 150;

/** A line is omitted if another line of the same step scores this much higher. */
const maxScoreGap = 22;

/** Nodes that log the same lines within this many nanoseconds share an event. */
const mergeWindow = 5e7;

const stepWarnings: ReadonlySet<NodeWarning['kind']> = new Set([
  'double-vote',
  'minority-election',
  'outdated-candidate',
  'minority-commit',
  'early-decision',
  'discarded-commit',
  'outdated-leader',
  'conflicting-decision',
]);

/** Identifies a step by its node and time. The time is rounded to microseconds, the resolution of the logs. */
const stepId = (node: string, at: number): string => `${node} ${(at / 1e9).toFixed(6)}`;

export function stepEvents(sources: StorySources): readonly StoryEvent[] {
  const { focus, messages, roles } = sources;
  const elections = findTakeovers(roles).filter(({ at }) => at >= focus.window.from && at <= focus.window.to);
  const steps = collectSteps(sources, elections);
  const missed = findMissed(focus.incident.evidence);
  const takeover = findTakeoverAfter(missed, elections, focus);
  const lines = groupBy(scoreLines(steps, sources), ({ step }) => step);
  const lastMessage = findLastMessage(focus, messages);
  const events = steps.flatMap((step) => {
    const { role } = step;
    const later = role === undefined || role === takeover ? 0 : elections.length - 1 - elections.indexOf(role);
    const roleScore = role === undefined ? 0 : scores.leader - scores.laterElection * later;
    const evidence = findEvidence(step, lastMessage, sources);
    const event = toEvent(step, lines.get(step) ?? [], sources, roleScore, evidence !== undefined);
    if (event === null) return [];
    const suspicion =
      role !== undefined && role === takeover && event.result !== undefined
        ? explainTakeover(role, missed, sources)
        : undefined;
    return { ...event, evidence, ...(suspicion === undefined ? {} : { result: `${event.result}, ${suspicion}` }) };
  });
  return styleOf(focus).limitSteps(mergeAcrossNodes(events));
}

/** `lastMessage` is the message that a node received just before it crashed. */
function findEvidence(
  { message, reversion, warning, isRestart }: Step,
  lastMessage: TracedMessage | undefined,
  { focus, roles }: StorySources,
): EvidenceKind | undefined {
  if (warning !== undefined) return 'warning';
  // A node that replays its log also starts with older values, so a restart counts only as a needed fault.
  if (reversion !== undefined && !isRestart) return 'reverted-value';
  if (message === undefined) return undefined;
  const isCause = isNeeded(message, focus);
  if (isCause && message.fate === 'duplicate') return 'duplicate';
  const isStale = message.to === lastMessage?.to || findLaterRole(message, roles) !== undefined;
  if (isCause && isStale && isIrregular(message, focus)) return 'late-message';
  if (message === lastMessage) return 'crash';
  return isCause && hasOneCause(focus) ? 'only-fault' : undefined;
}

/** Returns the election that may have lost the missed write: the next one, or the last one before a crash. */
function findTakeoverAfter(
  missed: Operation | undefined,
  elections: readonly RoleChange[],
  { incident }: Focus,
): RoleChange | undefined {
  if (incident.evidence.kind === 'crash') return elections.at(-1);
  return missed && elections.find(({ at }) => at > missed.completedAt);
}

/**
 * Returns a clause that says why a new leader may lack the missed write, or undefined if nothing suggests that. A store
 * shows too little of its logs, so it is enough that the new leader gave the wrong answer.
 */
function explainTakeover(
  { node, at }: RoleChange,
  missed: Operation | undefined,
  sources: StorySources,
): string | undefined {
  if (missed?.node === undefined) return undefined;
  const { focus } = sources;
  const completed = `completed the ${phrase(missed, 'noun')}`;
  if (findUnreachable(missed, sources).includes(node))
    return `after being unreachable when ${missed.node} ${completed}`;
  return !styleOf(focus).parsesLogs && findOffending(focus.incident.evidence)?.node === node && node !== missed.node
    ? `${formatElapsed(at - missed.completedAt)} after ${missed.node} had ${completed}`
    : undefined;
}

/** Returns the changes of leader. The first election is routine, and so is a leader that reports its role again. */
function findTakeovers(roles: readonly RoleChange[]): readonly RoleChange[] {
  const latest = new Map<string, RoleChange>();
  let leader: RoleChange | undefined;
  return roles.filter((change) => {
    const previous = latest.get(change.node);
    const former = leader;
    latest.set(change.node, change);
    if (!change.leads || (previous?.leads === true && former?.node === change.node)) return false;
    leader = change;
    return former !== undefined && (former.node !== change.node || former.term !== change.term);
  });
}

function collectSteps(sources: StorySources, elections: readonly RoleChange[]): readonly Step[] {
  const { focus, log, messages } = sources;
  const steps = new Map<string, Step>();
  const getStep = (node: string, at: number): Step => {
    const step = steps.get(stepId(node, at)) ?? { node, at, lines: [], isRestart: false };
    steps.set(stepId(node, at), step);
    return step;
  };
  const { parsesLogs, isEcho } = styleOf(focus);
  for (const { node, at, text } of log) {
    if (isEcho(text) || (parsesLogs && isCrashOutput({ node, at, text }, focus))) continue;
    if (isIncidentSuspicion({ node, at, text }, focus)) continue;
    if (!isLifecycleLine(text)) getStep(node, at).lines.push(text);
    else if (text === lifecycleTexts.ready && at > 0) getStep(node, at).isRestart = true;
  }
  for (const change of elections) getStep(change.node, change.at).role = change;
  for (const change of findReversions(sources)) getStep(change.node, change.at).reversion = change;
  const { warning } = focus.incident;
  const offender = warning?.nodes[0];
  // Other warnings are dated by a poll, or by a later step than the one that broke the rule.
  if (warning !== undefined && offender !== undefined && parsesLogs && stepWarnings.has(warning.kind))
    getStep(offender, warning.at).warning = warning.text.slice(offender.length + 1, -1);
  const notable = scoreArrivals(focus, messages);
  // A resumed node handles many messages at one instant, so its log lines cannot always be attributed to a single
  // message.
  const arrivals = groupBy(messages, ({ to, receivedAt }) => (receivedAt === null ? '' : stepId(to, receivedAt)));
  for (const [id, arrived] of arrivals) {
    const message = arrived.length === 1 ? arrived[0] : arrived.find((one) => notable.has(one));
    if (message === undefined || message.receivedAt === null) continue;
    const arrivalScore = notable.get(message);
    if (arrivalScore !== undefined) getStep(message.to, message.receivedAt).arrivalScore = arrivalScore;
    if (steps.has(id)) getStep(message.to, message.receivedAt).message = message;
  }
  return [...steps.values()]
    .filter(({ node, at, isRestart }) => !isRestart || isUnderFault(node, at, focus))
    .toSorted((one, other) => one.at - other.at);
}

/** Whether the line is part of the error with which a node crashed. The last sentence quotes that error. */
const isCrashOutput = ({ node, at, text }: LogLine, { incident: { anomaly, nodes, window } }: Focus): boolean =>
  (anomaly === unexpectedExit || findLastException(text) !== null || /^(?:\w*Error: |\s*at\s)/.test(text)) &&
  node === nodes[0] &&
  at > window.to - 1e7;

/** Whether the line reports the incident's false suspicion, which already has its own story event. */
const isIncidentSuspicion = ({ node, at, text }: LogLine, { incident: { falseSuspicion: own } }: Focus): boolean =>
  own !== undefined && stepId(node, at) === stepId(own.node, own.at) && text === formatSuspicion(own.suspect, own.life);

/**
 * Whether one of the story's faults affected the node at time `at`, and so explains a restart. Other restarts are left
 * out of the story, as are the faults that caused them.
 */
const isUnderFault = (node: string, at: number, { faults }: Focus): boolean =>
  faults.some(
    ({ begin, begunAt, endedAt }) =>
      begin.nodes.includes(node) && at >= begunAt && at <= (endedAt ?? Infinity) + logPrecision,
  );

/** Whether both texts name the same entry, slot or similar object. */
function sharesObject(text: string, other: string): boolean {
  const words = ` ${wordsOf(text).join(' ')} `;
  const objects = other.match(/\b(?:entry|slot|index|version|sequence|batch) \d+\b|\b\w+(?:\.\d+)+/g) ?? [];
  return objects.some((object) => words.includes(` ${wordsOf(object).join(' ')} `));
}

function scoreLines(steps: readonly Step[], sources: StorySources): readonly ScoredLine[] {
  const { focus, messages, changes, classify } = sources;
  const { incident } = focus;
  const deciding = findDecidingSteps(focus, steps, messages);
  const missed = focus.isShrunk ? undefined : findMissed(incident.evidence);
  const firstAction = Math.min(
    missed?.invokedAt ?? focus.firstInvocation,
    ...focus.faults.map(({ begunAt }) => begunAt),
  );
  // Lines like those of the startup, such as the lines of an ordinary election, are routine.
  const routine = new Set(sources.startUpLog.map(({ text }) => templateOf(text)));
  const isUnusual = ({ at, isRestart, message }: Step): boolean =>
    isRestart ||
    (message !== undefined && isNeeded(message, focus)) ||
    (incident.evidence.kind === 'progress' && at > (incident.window.from + incident.window.to) / 2);
  // An error such as `cannot overwrite entry 6` names the object whose history matters.
  const error = incident.evidence.kind === 'crash' ? (incident.summary ?? '') : '';
  const effects = new Set(changes.map(({ node, at }) => stepId(node, at)));
  const lines = steps.flatMap((step) =>
    step.lines.flatMap((text): ScoredLine[] => {
      const topic = classify(text);
      if (topic === 'general' && routine.has(templateOf(text)) && !isUnusual(step) && step.warning === undefined)
        return [];
      const isRelated = topic === 'related';
      const score =
        lineScores.base +
        (effects.has(stepId(step.node, step.at)) ? lineScores.effect : 0) +
        (sharesObject(text, error) ? 2 * lineScores.key : 0) +
        (isRelated ? lineScores.key : 0) -
        (topic === 'unrelated' && !deciding.has(step) ? lineScores.otherKey : 0) +
        (incident.nodes.includes(step.node) ? lineScores.node : 0) +
        styleOf(focus).scoreLine(text, { isRelated, isRestart: step.isRestart }) -
        (step.at < firstAction ? lineScores.early : 0) +
        (deciding.has(step) ? lineScores.response : 0) +
        (isIrregular(step.message, focus) ? lineScores.irregular : 0);
      return [{ step, text, score }];
    }),
  );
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

/**
 * Finds the step that decided each response to an operation in the evidence: the last step that the responding node
 * logged during the operation.
 */
function findDecidingSteps(
  { evidence }: Focus,
  steps: readonly Step[],
  messages: readonly TracedMessage[],
): ReadonlySet<Step> {
  const found = evidence.slice(-10).flatMap((operation) =>
    messagesOf(operation, messages)
      .filter(({ to, type }) => to === clientId(operation.process) && type !== 'error')
      .flatMap(
        ({ from, sentAt }) =>
          steps.findLast(
            ({ node, at }) => node === from && at >= operation.invokedAt - logPrecision && at <= sentAt + logPrecision,
          ) ?? [],
      ),
  );
  return new Set(found);
}

function toEvent(
  step: Step,
  scored: readonly ScoredLine[],
  { focus, messages, roles }: StorySources,
  roleScore: number,
  hasEvidence: boolean,
): StoryEvent | null {
  const { node, at, message, role, reversion, warning, arrivalScore = 0 } = step;
  const { parsesLogs, pollsRoles, hasSegments, maxLinesPerStep } = styleOf(focus);
  const change = role && `${pollsRoles ? 'reported that it was' : 'became'} ${describeRole(role)}`;
  // Prefer the node's own log line about its new role, which may have more detail, such as who voted for it.
  const account =
    role && parsesLogs
      ? step.lines.find((text) => afterVerb('became', text)?.startsWith(`${nameRole(role)} `) === true)
      : undefined;
  const showsArrival =
    message !== undefined &&
    (arrivalScore > 0 || hasEvidence || (focus.isShrunk && !hasSegments && isIrregular(message, focus)));
  const best = scored
    .filter(({ text, score }) => text !== account && (hasEvidence || score > lineScores.threshold))
    // A step may apply several entries, of which only one broke the rule.
    .filter(({ text }) => warning === undefined || step.lines.length === 1 || sharesObject(text, warning))
    .toSorted((one, other) => other.score - one.score)
    .slice(0, showsArrival || role !== undefined ? 1 : maxLinesPerStep);
  const top = best[0]?.score ?? 0;
  const included = best.filter(
    ({ score }, index) =>
      index === 0 || (score >= top - maxScoreGap && best.map(({ text }) => text).join().length <= maxStepLength),
  );
  const lines = [...new Set(step.lines)].filter(
    (text) => text === account || included.some((one) => one.text === text),
  );
  const reverted = reversion && `went back from ${reversion.key} = ${reversion.lost} to ${reversion.value}`;
  const result = warning ?? reverted ?? (account === undefined ? change : undefined);
  if (lines.length === 0 && result === undefined && arrivalScore === 0) return null;
  const laterRole = showsArrival ? findLaterRole(message, roles) : undefined;
  const state = laterRole === undefined ? '' : `, when ${node} was already ${describeRole(laterRole)}`;
  return {
    at,
    ...(message === undefined ? {} : { from: message.sentAt, messages: [message.id] }),
    score: Math.max(top, roleScore, arrivalScore, reversion === undefined ? 0 : scores.evidence),
    subject: node,
    ...(showsArrival ? { action: describeArrival(message, messages) + state } : {}),
    lines,
    isQuoted: !parsesLogs,
    ...(result === undefined ? {} : { result }),
    actors: [node],
  };
}

/** Merges the events of nodes that log the same lines at about the same time. */
function mergeAcrossNodes(events: readonly StoryEvent[]): readonly StoryEvent[] {
  const merged: StoryEvent[] = [];
  const latest = new Map<string, number>();
  for (const event of events) {
    const text =
      (event.action ?? event.result) === undefined && afterVerb('became', event.lines?.[0]) === undefined
        ? JSON.stringify(event.lines)
        : null;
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
    merged[index] = {
      ...first,
      subject: joinNames(actors),
      isPlural: true,
      actors,
      messages,
      score,
    };
  }
  return merged;
}
