/**
 * Builds the message trace of a simulation. The messages are saved in the run's folder, so that `harness check` can use
 * them later.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Operation, operationsIn } from 'knossos-ts';
import * as v from 'valibot';
import { traitsOf } from '../../../core/environment-traits.ts';
import { type LogLine, type RoleChange, rolesInGroup } from '../../../report/incident.ts';
import type { MessageTrace } from '../../../report/message-trace.ts';
import type { RunReport } from '../../../report/run-report.ts';
import { faultLog } from '../../facts/fault-log.ts';
import { lineClassifier } from '../incidents/line-topics.ts';
import { readExcerpts } from '../incidents/run-logs.ts';
import { withoutTeardown } from '../../facts/teardown.ts';
import { withNodeNames } from '../names.ts';
import type { Recording } from '../../facts/recording.ts';
import { marksOf } from '../../history/marks.ts';
import type { ReadLogs } from '../../history/node-logs.ts';
import { loadOf } from '../../plan/load.ts';
import { findFaultEnds } from './fault-events.ts';
import { findFocus, fitFocus } from './focus.ts';
import { logMessage } from '../../../core/logs/log-message.ts';
import { ignoreErrors, messageOf } from '../../../core/errors.ts';
import type { Capture } from './capture.ts';
import type { CapturedMessages, Scope } from './message-sample.ts';
import { findCandidates, tellPass } from './pass-story.ts';
import { drawStates, keysOf, pictureSchema } from './state-pictures.ts';
import { tellStory } from './story.ts';
import { styleOf } from './story-style.ts';

export const messagesFile = 'messages.json';

/** Provides the messages of a run, or null if they are not available. */
export type MessageSource = (scope: Scope, roles: readonly RoleChange[]) => Promise<Capture | null>;

/** The number of log lines from which the story is chosen. */
const maxLines = 1_500;

/** The number of messages beside its story that the diagram of a pass can show. */
const maxOtherMessages = 300;

/** Returns null unless the run is a conclusive simulation whose messages are available. */
export async function buildMessageTrace(
  report: RunReport,
  recording: Pick<Recording, 'test' | 'events'>,
  readLogs: ReadLogs,
  source: MessageSource,
  warn: (text: string) => void,
): Promise<MessageTrace | null> {
  const { plan, outcome, roles } = report;
  if (!traitsOf(plan.environment).isDeterministic || outcome.exitCode === 2) return null;
  if (outcome.exitCode === 1 && !loadOf(recording.test).tracesFailures) return null;
  const operations = operationsIn(recording.events);
  const built = await (outcome.exitCode === 0 ? tracePass : traceFailure)(
    report,
    recording,
    operations,
    readLogs,
    source,
  );
  if (built === null) return null;
  const { states, ...trace } = built;
  const { system } = recording.test;
  if (states === undefined || system.kind !== 'protocol') return trace;
  try {
    return { ...trace, pictures: drawStates(system, states, trace, operations, roles) };
  } catch (error) {
    warn(`The report has no picture of the state: ${messageOf(error)}`);
    return trace;
  }
}

async function tracePass(
  { roles }: RunReport,
  { test: { system } }: Pick<Recording, 'test'>,
  operations: readonly Operation[],
  readLogs: ReadLogs,
  source: MessageSource,
): Promise<(MessageTrace & Capture) | null> {
  const candidates = findCandidates(operations);
  if (candidates.length === 0) return null;
  const style = styleOf(system);
  const to = Math.max(...candidates.map(({ completedAt }) => completedAt));
  const keys = [...new Set(candidates.flatMap(keysOf))];
  const captured = await source(
    { window: { from: 0, to }, keys, kind: system.kind, evidence: candidates, faults: [], disturbances: [] },
    roles,
  );
  if (captured === null) return null;
  const log: LogLine[] = [];
  if (style.quotesLogsOfPass) await readLogs((line) => void (line.at <= to && log.push(line)));
  const story = tellPass({ candidates, messages: captured.messages, roles, log, style });
  const end = story.at(-1)?.at;
  if (end === undefined) return null;
  const from = Math.min(...story.map(({ during }) => during.from));
  const ids = new Set(story.flatMap((step) => step.messages));
  const all = captured.messages.filter(({ id, sentAt }) => ids.has(id) || (sentAt >= from && sentAt <= end));
  const messages = all.filter(({ id }, index) => ids.has(id) || index >= all.length - maxOtherMessages);
  const leftOut = captured.leftOut + all.length - messages.length;
  const trace = { ...captured, window: { from, to: end }, messages, leftOut, story };
  return style.hasSegments ? { ...trace, isStore: true } : trace;
}

async function traceFailure(
  report: RunReport,
  { test, events }: Pick<Recording, 'test' | 'events'>,
  operations: readonly Operation[],
  readLogs: ReadLogs,
  source: MessageSource,
): Promise<(MessageTrace & Capture) | null> {
  const { plan, incidents, roles } = report;
  const [incident] = incidents;
  if (incident === undefined) return null;
  // Do not rerun a simulation that was stopped as a runaway. The rerun would stop at a different step, and the messages
  // themselves may have exhausted the memory.
  if (report.findings.some(({ kind, node }) => kind === 'runaway' && node === '')) return null;
  const marks = marksOf(events);
  const faults = faultLog(marks);
  const wanted = { ...findFocus(incident, report, operations, faults), kind: test.system.kind };
  const captured = await source(wanted, roles);
  const focus = captured && fitFocus(wanted, captured.window);
  if (captured === null || focus === null) return null;
  const { window, isShrunk, keys } = focus;
  const classifierFor = lineClassifier(operations);
  const request = { window, classify: classifierFor(keys), keepsUnrelated: isShrunk };
  const startUpEnd = Math.min(
    faults[0]?.begunAt ?? Infinity,
    operations.find(({ type }) => type === 'ok')?.completedAt ?? focus.firstInvocation,
    ...focus.disturbances.flatMap((one) => ('at' in one ? one.at : [])),
  );
  const requests = [request, { ...request, window: { from: 0, to: startUpEnd }, classify: classifierFor([]) }];
  const excerpts = await readExcerpts(withNodeNames(withoutTeardown(readLogs, marks), marks), requests, maxLines);
  const [log = [], startUpLog = []] = excerpts.map(({ lines }) =>
    lines.map((line) => ({ ...line, text: logMessage(line.text) })),
  );
  const messages = captured.messages.filter(({ sentAt }) => sentAt <= window.to);
  const sources = {
    focus,
    nodes: plan.nodes,
    operations,
    messages,
    isComplete: captured.leftOut === 0,
    changes: captured.changes ?? [],
    log,
    startUpLog,
    classify: classifierFor(keys),
    faults,
    roles: rolesInGroup(roles, incident.group),
    disruptions: report.disruptions,
  };
  return {
    ...captured,
    story: tellStory(sources),
    faultEnds: findFaultEnds(sources),
    ...(styleOf(focus).hasSegments ? { isStore: true, log } : {}),
  };
}

/** Formats the content of `messagesFile`, with one message per line. */
export const formatMessages = ({ window, leftOut, messages, pictures = [], changes = [] }: CapturedMessages): string =>
  `{"window":${JSON.stringify(window)},"leftOut":${leftOut},"messages":[\n${messages.map((one) => JSON.stringify(one)).join(',\n')}\n],"changes":${JSON.stringify(changes)},"pictures":${JSON.stringify(pictures)}}\n`;

const text = v.string();
const number = v.pipe(v.number(), v.finite());
const fileSchema = v.object({
  window: v.object({ from: number, to: number }),
  leftOut: number,
  pictures: v.exactOptional(v.array(v.object({ at: number, picture: pictureSchema }))),
  changes: v.exactOptional(v.array(v.object({ at: number, node: text, key: text, value: text }))),
  messages: v.array(
    v.object({
      id: number,
      from: text,
      to: text,
      type: text,
      body: text,
      segment: v.exactOptional(
        v.object({
          connection: number,
          port: number,
          bytes: number,
          isBinary: v.boolean(),
          text,
          key: v.exactOptional(text),
        }),
      ),
      sentAt: number,
      stepAt: v.exactOptional(number),
      receivedAt: v.nullable(number),
      fate: v.picklist(['delivered', 'late', 'stalled', 'duplicate', 'cut', 'lost', 'down', 'pending']),
    }),
  ),
});

/** Reads the messages that a run saved. Returns null if the file is missing or damaged; the verdict does not need it. */
export function readMessages(folder: string): CapturedMessages | null {
  return ignoreErrors(() => v.parse(fileSchema, JSON.parse(readFileSync(join(folder, messagesFile), 'utf8'))));
}
