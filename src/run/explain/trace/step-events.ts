/**
 * Describes the steps of nodes as story events. A step consists of the lines that a node logged at one instant, the
 * message that it was handling, and any change of its role. Lines are chosen by their form and by a few common verbs, so the
 * story works for any protocol.
 */
import { type Operation, effectsOf, phrase } from 'knossos-ts';
import { groupBy } from '../../../core/group-by.ts';
import { formatSuspicion, isLifecycleLine } from '../../../core/log-lines.ts';
import { formatElapsed } from '../../../core/time-format.ts';
import { clientId } from '../../../protocol/wire.ts';
import { type LogLine, type RoleChange, describeRole, nameRole } from '../../../report/incident.ts';
import type { TracedMessage } from '../../../report/message-trace.ts';
import { joinNames } from '../incidents/circumstances.ts';
import { templateOf, wordsOf } from '../incidents/line-topics.ts';
import { findMissed, findOffending } from '../incidents/summary.ts';
import { valueId } from '../../judge/value-id.ts';
import type { Focus } from './focus.ts';
import { clueFinder, comparesLogs, harmfulClues, namesValue } from './line-clues.ts';
import { describeArrival, findLastMessage, isIrregular, isNeeded, scoreArrivals } from './message-events.ts';
import { messagesOf } from './operation-events.ts';
import { findRoutineLines, repeatsMessage, repeatsRole } from './routine-lines.ts';
import { findAcknowledgedBeyond, findLaterRole } from './stale-messages.ts';
import {
  type Clue,
  type StoryEvent,
  type StorySources,
  clues,
  lineScores,
  logPrecision,
  roleAt,
  scores,
} from './story-event.ts';
import { findUnreachable } from './write-events.ts';
import { styleOf } from './story-style.ts';

interface Step {
  readonly node: string;
  readonly at: number;
  readonly lines: string[];
  message?: TracedMessage;
  /** Set if the node became a leader in this step. */
  role?: RoleChange;
  /** The score of the message's arrival. Set only if the arrival is worth mentioning even without a log line. */
  arrivalScore?: number;
  isRestart: boolean;
}

interface ScoredLine {
  readonly step: Step;
  readonly text: string;
  readonly clue: Clue | undefined;
  score: number;
}

/** A step has a second line only if both fit in this many characters. */
const maxStepLength = 150;

/** A line is omitted if another line of the same step scores this much higher. */
const maxScoreGap = 22;

/** Nodes that log the same lines within this many nanoseconds share an event. */
const mergeWindow = 5e7;

/** Identifies a step by its node and time. The time is rounded to microseconds, the resolution of the logs. */
const stepId = (node: string, at: number): string => `${node} ${(at / 1e9).toFixed(6)}`;

export function stepEvents(sources: StorySources): readonly StoryEvent[] {
  const { focus, messages, log, roles } = sources;
  const startUpEnd = findStartUpEnd(sources);
  const elections = findTakeovers(roles).filter(({ at }) => at >= focus.window.from && at <= focus.window.to);
  const steps = collectSteps(focus, log, elections, messages);
  const missed = findMissed(focus.incident.evidence);
  const takeover = findTakeoverAfter(missed, elections, focus);
  const lines = groupBy(scoreLines(steps, sources, startUpEnd, takeover), ({ step }) => step);
  const lastMessage = findLastMessage(focus, messages);
  const events = steps.flatMap((step) => {
    const { role, message } = step;
    const later = role === undefined || role === takeover ? 0 : elections.length - 1 - elections.indexOf(role);
    const roleScore = role === undefined ? 0 : scores.leader - scores.laterElection * later;
    const event = staleSnapshotEvent(step, sources) ?? toEvent(step, lines.get(step) ?? [], sources, roleScore);
    if (event === null) return [];
    const suspicion =
      role !== undefined && role === takeover && event.result !== undefined
        ? explainTakeover(role, missed, sources)
        : undefined;
    const found = [
      event.clue,
      message?.fate === 'duplicate' && isNeeded(message, focus) && 'duplicate',
      suspicion !== undefined && 'takeover',
      message !== undefined && isDecisiveDelay(message, lastMessage, sources) && 'late-message',
      message !== undefined && message === lastMessage && 'last-message',
    ];
    const clue = clues.find((one) => found.includes(one));
    return { ...event, clue, ...(suspicion === undefined ? {} : { result: `${event.result}, ${suspicion}` }) };
  });
  return styleOf(focus).limitSteps([...mergeAcrossNodes(events), ...forgottenTermEvents(sources)]);
}

/** Whether the failure needs the message to be late, and its recipient was in a later term or went on to crash. */
const isDecisiveDelay = (
  message: TracedMessage,
  lastMessage: TracedMessage | undefined,
  { focus, roles }: StorySources,
): boolean =>
  isNeeded(message, focus) &&
  isIrregular(message, focus) &&
  (message.to === lastMessage?.to || findLaterRole(message, roles) !== undefined);

/** Describes a step in which a node of the incident installed a snapshot that was behind its own log. */
function staleSnapshotEvent({ node, at, message, lines }: Step, { focus, messages }: StorySources): StoryEvent | null {
  const isInstalled = lines.some((text) => /^(?:installed|restored) .*\bsnapshot\b/i.test(text));
  if (message === undefined || !isInstalled || !focus.incident.nodes.includes(node)) return null;
  const index = findAcknowledgedBeyond(message, messages);
  if (index === undefined) return null;
  return {
    at,
    from: message.sentAt,
    score: scores.staleMessage,
    clue: 'stale-snapshot',
    subject: node,
    action: describeArrival(message, messages),
    result: `installed it, although ${node} had already acknowledged entry ${index}`,
    actors: [node],
    messages: [message.id],
  };
}

/**
 * Describes the last restart in a lower term before a leader reused an old term. Without such a leader, the lower term
 * means nothing, because a node need not store a term before it acts in it.
 */
function forgottenTermEvents({ roles, focus }: StorySources): readonly StoryEvent[] {
  if (styleOf(focus).pollsRoles || focus.incident.warning !== undefined) return [];
  const known = roles.filter(({ at, term, role }) => at <= focus.window.to && (term !== null || role === ''));
  const leaders = known.filter(({ leads }) => leads);
  const reuse = leaders.findLast(({ node, term }, index) =>
    leaders.slice(0, index).some((one) => one.term === term && one.node !== node),
  );
  const restarts = [...groupBy(known, ({ node }) => node).values()].flatMap((own) =>
    own.flatMap(({ at, node, term, termName = 'term' }, index): StoryEvent[] => {
      const before = own[index - 1]?.role === '' ? (own[index - 2]?.term ?? 0) : 0;
      if (term === null || term >= before || at < focus.window.from || at > (reuse?.at ?? -1)) return [];
      const action = `went back from ${termName} ${before} to ${termName} ${term}`;
      return [{ at: at + 1, score: scores.leader, clue: 'broken-rule', subject: node, action, actors: [node] }];
    }),
  );
  return restarts.toSorted((one, other) => one.at - other.at).slice(-1);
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

/** Returns the time of the first fault, disturbed message or successful operation. */
function findStartUpEnd({ focus, operations, messages }: StorySources): number {
  const times = [
    ...focus.faults.map(({ begunAt }) => begunAt),
    messages.find((one) => isNeeded(one, focus))?.sentAt ?? Infinity,
    operations.find(({ type }) => type === 'ok')?.completedAt ?? focus.firstInvocation,
  ];
  return Math.min(...times);
}

/** Returns the changes of leader. The first election is routine, and so is a leader that reports its role again. */
function findTakeovers(roles: readonly RoleChange[]): readonly RoleChange[] {
  const latest = new Map<string, RoleChange>();
  let leader: RoleChange | undefined;
  return roles.filter((change) => {
    const [previous, former] = [latest.get(change.node), leader];
    latest.set(change.node, change);
    if (!change.leads || (previous?.leads === true && former?.node === change.node)) return false;
    leader = change;
    return former !== undefined && (former.node !== change.node || former.term !== change.term);
  });
}

function collectSteps(
  focus: Focus,
  log: readonly LogLine[],
  elections: readonly RoleChange[],
  messages: readonly TracedMessage[],
): readonly Step[] {
  const steps = new Map<string, Step>();
  const getStep = (node: string, at: number): Step => {
    const step = steps.get(stepId(node, at)) ?? { node, at, lines: [], isRestart: false };
    steps.set(stepId(node, at), step);
    return step;
  };
  const { parsesLogs } = styleOf(focus);
  const hasMemberChanges = focus.faults.some(({ begin }) => begin.fault.kind === 'membership');
  for (const { node, at, text } of log) {
    if (parsesLogs && (repeatsMessage(text) || repeatsRole(text) || isCrashOutput({ node, at, text }, focus))) continue;
    if (isIncidentSuspicion({ node, at, text }, focus)) continue;
    if (!isLifecycleLine(text))
      getStep(node, at).lines.push(hasMemberChanges ? text : text.replace(/; members are [^;]*$/, ''));
    else if (text === 'ready' && at > 0) getStep(node, at).isRestart = true;
  }
  for (const change of elections) getStep(change.node, change.at).role = change;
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
  (anomaly === 'unexpected exit' || /^(?:a step threw: |\w*Error: |\s*at )/.test(text)) &&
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

function scoreLines(
  steps: readonly Step[],
  sources: StorySources,
  startUpEnd: number,
  takeover: RoleChange | undefined,
): readonly ScoredLine[] {
  const { focus, messages, roles, classify } = sources;
  const { incident, evidence, keys } = focus;
  const values = new Set(
    evidence
      .flatMap((one) => [...effectsOf(one).attempts, ...effectsOf(one).elementsRead.slice(-1)])
      .map(({ value }) => valueId(value)),
  );
  const deciding = findDecidingSteps(focus, steps, messages);
  const missed = focus.isShrunk ? undefined : findMissed(incident.evidence);
  const firstAction = Math.min(
    missed?.invokedAt ?? focus.firstInvocation,
    ...focus.faults.map(({ begunAt }) => begunAt),
  );
  const all = steps.flatMap((step) => {
    const term = roles.findLast(({ node, at }) => node === step.node && at <= step.at + logPrecision)?.term ?? null;
    return step.lines.map((text) => ({ step, at: step.at, text, term, topic: classify(text) }));
  });
  const routine = findRoutineLines(all, startUpEnd);
  const isUnusual = ({ at, isRestart, message }: Step): boolean =>
    isRestart ||
    (message !== undefined && isNeeded(message, focus)) ||
    (incident.evidence.kind === 'progress' && at > (incident.window.from + incident.window.to) / 2);
  // An error such as `cannot overwrite entry 6` names the object whose history matters.
  const objects =
    incident.evidence.kind === 'crash'
      ? (incident.summary?.match(/\b(?:entry|slot|index|version|sequence) \d+\b/g) ?? [])
      : [];
  const namesObject = (text: string): boolean =>
    objects.some((object) => ` ${wordsOf(text).join(' ')} `.includes(` ${object} `));
  const { parsesLogs, scoreLine } = styleOf(focus);
  const findClue = parsesLogs ? clueFinder(focus, sources.log, takeover) : undefined;
  const lines = all.flatMap((line): ScoredLine[] => {
    const { step, text, topic } = line;
    const clue = findClue?.({ ...step, text, topic, isDeciding: deciding.has(step) });
    const isElection = topic !== 'unrelated' && parsesLogs && comparesLogs({ ...step, text }, takeover);
    if (routine.has(line) && !isUnusual(step) && !isElection && clue !== 'repeated-write') return [];
    const isRelated = topic === 'related';
    const score =
      (clue !== undefined && harmfulClues.has(clue) ? lineScores.undoing : 0) +
      (isElection ? lineScores.takeover : 0) +
      lineScores.base +
      (namesObject(text) ? lineScores.key + lineScores.value : 0) +
      (isRelated ? lineScores.key : 0) -
      (topic === 'unrelated' && !deciding.has(step) ? lineScores.otherKey : 0) +
      (isRelated && namesValue(text, keys, values) ? lineScores.value : 0) +
      (incident.nodes.includes(step.node) ? lineScores.node : 0) +
      scoreLine(text, { isRelated, isRestart: step.isRestart }) -
      (step.at < firstAction ? lineScores.early : 0) +
      (deciding.has(step) ? lineScores.response : 0) +
      (isIrregular(step.message, focus) ? lineScores.irregular : 0);
    return [{ step, text, clue, score }];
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
): StoryEvent | null {
  const { node, at, message, role, arrivalScore = 0 } = step;
  const { parsesLogs, pollsRoles, hasSegments, maxLinesPerStep } = styleOf(focus);
  const change = role && `${pollsRoles ? 'reported that it was' : 'became'} ${describeRole(role)}`;
  // Prefer the node's own log line about its new role, which may have more detail, such as who voted for it.
  const account =
    role && parsesLogs ? step.lines.find((text) => text.startsWith(`became ${nameRole(role)} `)) : undefined;
  const showsArrival =
    message !== undefined && (arrivalScore > 0 || (focus.isShrunk && !hasSegments && isIrregular(message, focus)));
  const best = scored
    .filter(({ text, score }) => text !== account && score > lineScores.threshold)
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
  if (lines.length === 0 && change === undefined && arrivalScore === 0) return null;
  const laterRole = showsArrival ? findLaterRole(message, roles) : undefined;
  const state = laterRole === undefined ? '' : `, when ${node} was already ${describeRole(laterRole)}`;
  return {
    at,
    ...(message === undefined ? {} : { from: message.sentAt, messages: [message.id] }),
    score: Math.max(top, roleScore, arrivalScore),
    clue: clues.find((clue) => included.some((line) => line.clue === clue)),
    subject: node,
    ...(showsArrival ? { action: describeArrival(message, messages) + state } : {}),
    lines: parsesLogs ? lines.map((text) => withOwnTerm(text, roleAt(roles, node, at))) : lines,
    isQuoted: !parsesLogs,
    ...(change === undefined || account !== undefined ? {} : { result: change }),
    actors: [node],
  };
}

/** Adds a leader's term to its commit of an entry from another term, which would otherwise look current. */
function withOwnTerm(text: string, role: RoleChange | undefined): string {
  const term = /^committed entry \d+ of term (\d+)/.exec(text)?.[1];
  return role?.leads === true && Number(term) < (role.term ?? 0) ? `${text}; as ${describeRole(role)}` : text;
}

/** Merges the events of nodes that log the same lines at about the same time. */
function mergeAcrossNodes(events: readonly StoryEvent[]): readonly StoryEvent[] {
  const merged: StoryEvent[] = [];
  const latest = new Map<string, number>();
  for (const event of events) {
    const text =
      (event.action ?? event.result) === undefined && event.lines?.[0]?.startsWith('became ') !== true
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
      clue: first.clue ?? event.clue,
    };
  }
  return merged;
}
