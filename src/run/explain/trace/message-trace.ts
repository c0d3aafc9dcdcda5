/** Builds the message trace of a failed simulation, and keeps its messages in the run's folder for `analyze`. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { operationsIn } from 'knossos-ts';
import * as v from 'valibot';
import { type RoleChange, rolesInGroup } from '../../../report/incident.ts';
import type { MessageTrace } from '../../../report/message-trace.ts';
import type { RunReport } from '../../../report/run-report.ts';
import { faultLog } from '../../judge/fault-log.ts';
import { lineClassifier } from '../incidents/line-topics.ts';
import { readExcerpts } from '../incidents/run-logs.ts';
import { withoutTeardown } from '../incidents/teardown.ts';
import { withNodeNames } from '../names.ts';
import type { Recording } from '../../judge/run-analysis.ts';
import { marksOf } from '../../results/marks.ts';
import type { ReadLogs } from '../../results/node-logs.ts';
import { type Focus, findFocus, fitFocus } from './focus.ts';
import { logMessage } from '../../../core/log-message.ts';
import type { CapturedMessages } from './message-sample.ts';
import { tellStory } from './story.ts';

export const messagesFile = 'messages.json';

/** Provides the messages of a run, or null if they are not available. */
export type MessageSource = (focus: Focus, roles: readonly RoleChange[]) => Promise<CapturedMessages | null>;

/** The number of log lines from which the story is chosen. */
const maxLines = 1_500;

/** Returns null unless the run is a failed simulation whose messages are available. */
export async function buildMessageTrace(
  report: RunReport,
  { test, events }: Pick<Recording, 'test' | 'events'>,
  readLogs: ReadLogs,
  source: MessageSource,
): Promise<MessageTrace | null> {
  const { plan, outcome, incidents = [], roles = [] } = report;
  const [incident] = incidents;
  if (plan.environment !== 'sim' || outcome.exitCode !== 1 || incident === undefined) return null;
  // Do not rerun a simulation that was stopped as a runaway. The rerun would stop at a different step, and the messages
  // themselves may have exhausted the memory.
  if (report.findings.some(({ kind, node }) => kind === 'runaway' && node === '')) return null;
  const operations = operationsIn(events);
  const marks = marksOf(events);
  const isStore = test.system.kind === 'service';
  const faults = faultLog(marks);
  const wanted = { ...findFocus(incident, report, operations, faults), isStore };
  const captured = await source(wanted, roles);
  const focus = captured && fitFocus(wanted, captured.window);
  if (captured === null || focus === null) return null;
  const { window, isShrunk, keys } = focus;
  const classifierFor = lineClassifier(operations);
  const request = { window, classify: classifierFor(keys), keepsUnrelated: isShrunk };
  const [excerpt] = await readExcerpts(withNodeNames(withoutTeardown(readLogs, marks), marks), [request], maxLines);
  const lines = excerpt?.lines ?? [];
  const log = lines.map((line) => ({ ...line, text: logMessage(line.text) }));
  const messages = captured.messages.filter(({ sentAt }) => sentAt <= window.to);
  const story = tellStory({
    focus,
    nodes: plan.nodes,
    operations,
    messages,
    log,
    classify: classifierFor(keys),
    faults,
    roles: rolesInGroup(roles, incident.group),
  });
  return { ...captured, story, ...(isStore ? { isStore, log } : {}) };
}

/** Formats the content of `messagesFile`, with one message per line. */
export const formatMessages = ({ window, leftOut, messages }: CapturedMessages): string =>
  `{"window":${JSON.stringify(window)},"leftOut":${leftOut},"messages":[\n${messages.map((one) => JSON.stringify(one)).join(',\n')}\n]}\n`;

const [text, number] = [v.string(), v.pipe(v.number(), v.finite())];
const fileSchema = v.object({
  window: v.object({ from: number, to: number }),
  leftOut: number,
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
      receivedAt: v.nullable(number),
      fate: v.picklist(['delivered', 'late', 'stalled', 'duplicate', 'cut', 'lost', 'down', 'pending']),
    }),
  ),
});

/** Reads the messages that a run saved. Returns null if the file is missing or damaged; the verdict does not need it. */
export function readMessages(folder: string): CapturedMessages | null {
  try {
    return v.parse(fileSchema, JSON.parse(readFileSync(join(folder, messagesFile), 'utf8')));
  } catch {
    return null;
  }
}
