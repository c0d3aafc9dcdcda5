/** Builds the message diagram of a run: chooses the lanes, and assigns each item its level of detail. */
import { type HistoryEvent, type Operation, operationsIn, printable } from 'knossos-ts';
import { groupBy } from '../../../src/core/group-by.ts';
import { isLifecycleLine } from '../../../src/core/logs/log-lines.ts';
import type { Incident } from '../../../src/report/incident.ts';
import {
  type MessageTrace,
  type StorySentence,
  type TracedMessage,
  isDisturbed,
} from '../../../src/report/message-trace.ts';
import type { RunReport } from '../../../src/report/run-report.ts';
import { visibleRoles } from '../../../src/report/timeline.ts';
import { formatOffset } from '../../clock-error.ts';
import { getAffectedNodes, withObservedEnds } from '../../incidents.ts';
import { clip, serviceNamer } from '../../wording.ts';
import { laneName } from '../incidents/node-lanes.ts';
import { type Detail, type Diagram, type DiagramLane, type DiagramMessage, details, logTime } from './diagram.ts';
import { findRepeatedSegments, findRepeats } from './repeats.ts';
import { withContext } from './story-context.ts';
import { Timeline, clientOf, findSentences } from './timeline.ts';

/**
 * The maximum number of clients with their own lane. `withOperation` applies if more than `any` clients have an
 * operation in the story. The other clients share one lane.
 */
const maxClientLanes = { any: 4, withOperation: 12 };
/** In a pass with more nodes than this, the nodes outside the story join the shared lane. */
const maxNodeLanes = 9;
/**
 * The log lines that a node writes while sending or receiving a story message are shown with the story, unless there
 * are more than this many.
 */
const maxLinesPerStep = 3;

/**
 * A TCP segment that contains the failure's key is shown with the story if it is sent within this many nanoseconds
 * after one of the story's operations starts.
 */
const maxKeyDelay = 5e7;

export function buildDiagram(run: RunReport, trace: MessageTrace, history: readonly HistoryEvent[]): Diagram {
  // The story of a pass is not about its violations of unclaimed models.
  const [incident] = run.outcome.exitCode === 0 ? [] : run.incidents;
  const offending = offendingOperation(incident);
  const { from, to } = trace.window;
  const operations = operationsIn(history).filter(
    ({ invokedAt, completedAt }) => invokedAt <= to && completedAt >= from,
  );
  const storyIds = new Set([offending, ...trace.story.flatMap((sentence) => sentence.operations)]);
  const inStory = operations.filter(({ id }) => storyIds.has(id));
  const served = matchOperations(trace.messages, operations);
  const drawn = new Set([...inStory, ...served.values()]);
  const { lanes, laneOf } = chooseLanes(run, trace, inStory, incident);
  const detailOf = rateMessages(run, trace, inStory, served);
  const messages = trace.messages.map((message): DiagramMessage => {
    const { id, segment, ...traced } = message;
    return {
      ...traced,
      ...(trace.isStore === true && segment === undefined ? asCall(message, run.plan.nodes, served.get(id)) : {}),
      from: actorName(traced.from, run.plan.nodes),
      to: actorName(traced.to, run.plan.nodes),
      type: clip(printable(traced.type), 40),
      body: printable(clip(traced.body, 2000)),
      lanes: [laneOf(traced.from), laneOf(traced.to)],
      detail: detailOf(message),
      sentences: findSentences(trace, (sentence) => sentence.messages.includes(id)),
      color: offending !== undefined && served.get(id)?.id === offending ? 'bad' : '',
    };
  });

  const timeline = new Timeline(trace, laneOf);
  for (const fault of withObservedEnds(run.faults, run))
    timeline.addFault(
      fault,
      getAffectedNodes(fault, run).map(({ node }) => node),
    );
  for (const node of run.plan.nodes.filter((one) => laneOf(one) > 0))
    timeline.addRoles(visibleRoles(run).filter((change) => change.node === node));
  for (const operation of drawn) {
    timeline.addOperation(
      operation,
      storyIds.has(operation.id) ? details.story : details.changes,
      operation.id === offending,
    );
  }
  const storyMessages = messages.filter(({ detail }) => detail === details.story);
  const storySteps = new Set(
    storyMessages.flatMap((one) => [
      `${one.from} ${logTime(one.sentAt)}`,
      `${one.to} ${logTime(one.receivedAt ?? -1e3)}`,
    ]),
  );
  // Skip lifecycle lines, because the lanes already show roles, restarts and pauses.
  const lines = (trace.log ?? incident?.log ?? []).filter(({ text }) => !isLifecycleLine(text));
  for (const [step, own] of groupBy(lines, ({ node, at }) => `${node} ${logTime(at)}`)) {
    for (const line of own) timeline.addLogLine(line, storySteps.has(step) && own.length <= maxLinesPerStep);
  }
  if (incident?.falseSuspicion !== undefined) timeline.addFalseSuspicion(incident.falseSuspicion);
  if (incident !== undefined) timeline.addFailure(incident, run.findings);

  return {
    lanes,
    messages,
    events: timeline.events,
    periods: timeline.periods,
    firstSentence: Math.max(0, incident === undefined ? 0 : trace.story.findIndex(matters)),
    keySentence: trace.story.findIndex(({ isDecisive }) => isDecisive === true),
    sentenceTimes: trace.story.map(({ at }) => at),
    detail: storyMessages.length === 0 ? details.changes : details.story,
  };
}

/** The steps before the first such step only set the scene, for example with the first election. */
const matters = ({ faults, operations, isDecisive }: StorySentence): boolean =>
  isDecisive === true || faults.length + operations.length > 0;

/** A trace calls the client of process 2 `c2`. The page calls it `process 2` everywhere. */
export const actorName = (actor: string, nodes: readonly string[]): string =>
  laneName(nodes.includes(actor) ? actor : actor.replace(/^c(?=\d+$)/, 'process '));

/**
 * Classifies a message as a call to a store's client library or as the result of such a call. A result at the same
 * instant as its call is ordered last.
 */
function asCall(
  { from, sentAt }: TracedMessage,
  nodes: readonly string[],
  operation: Operation | undefined,
): Pick<DiagramMessage, 'call' | 'position'> {
  if (!nodes.includes(from)) return { call: 'request' };
  const isImmediate = operation !== undefined && logTime(operation.invokedAt) === logTime(sentAt);
  return isImmediate ? { call: 'result', position: 'last' } : { call: 'result' };
}

/** Returns a function that maps a message to its level of detail. */
function rateMessages(
  { shrunk }: RunReport,
  { messages, story, isStore }: MessageTrace,
  inStory: readonly Operation[],
  served: ReadonlyMap<number, Operation>,
): (message: TracedMessage) => Detail {
  const during = inStory.map((one) => ({ from: one.invokedAt, to: one.completedAt }));
  const repeats = isStore === true ? findRepeatedSegments(messages) : findRepeats(messages, during);
  const referred = new Set(story.flatMap((sentence) => sentence.messages));
  const chosen = messages.filter((message) => {
    const operation = served.get(message.id);
    return (
      referred.has(message.id) ||
      (message.segment?.key !== undefined &&
        during.some(({ from, to }) => from <= message.sentAt && message.sentAt <= Math.min(to, from + maxKeyDelay))) ||
      shrunk?.neededDisturbances.some((disturbance) => isDisturbed(message, disturbance)) === true ||
      (operation !== undefined && inStory.includes(operation) && !repeats.has(message.id))
    );
  });
  // A store's TCP segments cannot be paired as requests and replies, so no related messages are added for a store.
  const shown = isStore === true ? new Set(chosen.map(({ id }) => id)) : withContext(chosen, messages);
  return ({ id, fate }) => {
    if (shown.has(id)) return details.story;
    const isRoutine = (repeats.has(id) || fate === 'pending') && !served.has(id);
    return isRoutine ? details.all : details.changes;
  };
}

function offendingOperation(incident: Incident | undefined): number | undefined {
  const evidence = incident?.evidence;
  if (evidence?.kind === 'replicas') return evidence.lost?.id;
  return evidence !== undefined && 'impossible' in evidence ? evidence.impossible : undefined;
}

/**
 * For each message that a client sent or received, maps the message id to the operation that the client had in
 * progress.
 */
function matchOperations(
  messages: readonly TracedMessage[],
  operations: readonly Operation[],
): ReadonlyMap<number, Operation> {
  const byClient = groupBy(operations, clientOf);
  return new Map(
    messages.flatMap(({ id, from, to, sentAt }) => {
      const operation = (byClient.get(from) ?? byClient.get(to))?.findLast(({ invokedAt }) => invokedAt <= sentAt);
      return operation === undefined || operation.completedAt < sentAt ? [] : [[id, operation] as const];
    }),
  );
}

/** Gives each node a lane. Clients get their own lanes while there is room, starting with the clients in the story. */
function chooseLanes(
  { plan, shrunk, byzantine = [], services = {} }: RunReport,
  { messages, story }: MessageTrace,
  inStory: readonly Operation[],
  incident: Incident | undefined,
): { readonly lanes: readonly DiagramLane[]; readonly laneOf: (actor: string) => number } {
  const clientsIn = (actors: readonly string[]): readonly string[] =>
    [...new Set(actors)].filter((actor) => !plan.nodes.includes(actor));
  const ids = new Set(story.flatMap((sentence) => sentence.messages));
  const mentioned = messages.filter(({ id }) => ids.has(id)).flatMap(({ from, to }) => [from, to]);
  const named = clientsIn([
    ...inStory.map(clientOf).toReversed(),
    ...story.flatMap(({ actors }) => actors),
    ...mentioned,
  ]);
  const all = clientsIn([...named, ...messages.flatMap(({ from, to }) => [from, to])]);
  const room = Math.min(
    Math.max(maxClientLanes.any, new Set(inStory.map(clientOf)).size),
    maxClientLanes.withOperation,
  );
  const own = (all.length <= room ? all : named.slice(0, room)).toSorted(
    (one, other) => one.length - other.length || (one < other ? -1 : 1),
  );
  // The first lane is shared by all clients without a lane of their own. Like any client lane, it is drawn only if it
  // has something to show.
  const isCrowded = incident === undefined && plan.nodes.length > maxNodeLanes;
  const nodes = plan.nodes.filter((node) => !isCrowded || story.some(({ actors }) => actors.includes(node)));
  const actors = ['others', ...own, ...nodes];
  const offenders = incident === undefined || incident.nodes.length === plan.nodes.length ? [] : incident.nodes;
  const offsets = incident?.clockOffsets ?? shrunk?.neededDisturbances.filter((one) => one.kind === 'clock-offset');
  const lanes = actors.map((actor): DiagramLane => {
    const offset = offsets?.find(({ node, by }) => node === actor && by !== 0);
    return {
      name: serviceNamer({ services })(actorName(actor, plan.nodes)),
      isNode: plan.nodes.includes(actor),
      isOffending: offenders.includes(actor),
      ...(byzantine.includes(actor) ? { isByzantine: true } : {}),
      clock: offset === undefined ? '' : formatOffset(offset.by),
    };
  });
  return { lanes, laneOf: (actor) => Math.max(0, actors.indexOf(actor)) };
}
