/** Words the steps of a `RequestTrace` for the console, the page and the bug report. */
import { type Operation, type Value, printable } from 'knossos-ts';
import { pluralize } from '../src/core/format.ts';
import { hideCredentials } from '../src/core/hide-credentials.ts';
import { type MessageEffect, type SeenSite, nameMessage } from '../src/core/observed/messages.ts';
import { formatExactTime } from '../src/core/time-format.ts';
import type { CallStep, MessageStep, RequestStep, RequestTrace } from '../src/report/request-trace.ts';
import { alignColumns } from './align-columns.ts';
import { clip } from './wording.ts';

export const requestCaveat =
  'In order of time. A message may belong to another call, a background task or a health check.';

export interface RequestLine {
  readonly time: string;
  readonly actor: string;
  readonly text: string;
  /** The fault at this step, or the remark that it shows the failure. Empty for other steps. */
  readonly remark: string;
}

const effects: { readonly [effect in MessageEffect]: (receiver: string) => string } = {
  reset: () => 'lost in a connection reset',
  hold: () => 'delayed',
  kill: (receiver) => `${receiver} is killed before it arrives`,
  gateway: () => "replaced by a gateway's error 504",
};

const faultEvents = {
  release: 'the delayed message is delivered',
  restart: 'the killed node is restarted',
  reset: 'all connections between the services are reset',
};

const replies = { plain: 'reply', empty: 'empty reply', error: 'error', push: 'message' };

/** Hides credentials before it shortens the text, because they are recognized by their surroundings. */
const quote = (text: string, limit: number): string =>
  printable(clip(hideCredentials(text).trim().replaceAll(/\s+/g, ' '), limit));

const formatValue = (value: Value): string =>
  quote(
    JSON.stringify(value, (_, part: unknown) => (typeof part === 'bigint' ? String(part) : part)),
    59,
  );

const formatCall = ({ f, key, input }: Operation): string =>
  `${printable(f)}(${[key, input].flatMap((value) => (value === null ? [] : formatValue(value))).join(', ')})`;

function describeCall(step: CallStep): string {
  const call = formatCall(step.operation);
  if (step.kind === 'call') return `calls ${call}`;
  if (step.kind === 'repeat') return `repeats ${call} with the same id, ${step.when} (attempt ${step.attempt})`;
  const subject = step.attempt === undefined ? call : `attempt ${step.attempt}`;
  if (step.error !== undefined) return `${subject} fails: ${quote(step.error, 200)}`;
  const isEcho = step.result === null || JSON.stringify(step.result) === JSON.stringify(step.operation.input);
  return `${subject} ${isEcho && !step.isOffending ? 'succeeds' : `returns ${formatValue(step.result)}`}`;
}

/** Names a host by its service, and adds the node, because a service may have several replicas. */
const nameHost = (host: string, service: string): string =>
  printable(/^n\d+$/.test(host) ? `${host} (${service})` : host);

function describeMessage({ from, to, sites, reply, effect }: MessageStep): Omit<RequestLine, 'time'> {
  const first = sites[0] as SeenSite;
  const requests = [...new Set(sites.map(({ request }) => request))].join('; ');
  const name = (first.reply ?? first.unread) === undefined ? requests : nameMessage({ ...first, request: requests });
  return {
    actor: `${nameHost(from, first.from)} → ${nameHost(to, first.to)}`,
    text: `${printable(clip(name, 200))}${reply?.reply === undefined ? '' : `  ← ${replies[reply.reply]}`}`,
    remark: effect === undefined ? '' : `FAULT: ${effects[effect](to)}`,
  };
}

export function describeStep(step: RequestStep): RequestLine {
  const time = formatExactTime(step.at);
  if (step.kind === 'message') return { time, ...describeMessage(step) };
  if (!('operation' in step)) return { time, actor: 'harness', text: faultEvents[step.kind], remark: '' };
  const remark = step.kind === 'result' && step.isOffending ? 'VIOLATION' : '';
  return { time, actor: `process ${step.operation.process}`, text: describeCall(step), remark };
}

/** Consecutive steps that are either all shown or all folded. */
export interface Stretch {
  readonly steps: readonly RequestStep[];
  readonly isFolded: boolean;
}

/** Folds each stretch without a key step, unless it has messages and fewer than `minLength` steps. */
export function foldSteps(trace: RequestTrace, minLength: number): readonly Stretch[] {
  const starts = trace.flatMap(({ isKey }, index) => (index === 0 || isKey !== trace[index - 1]?.isKey ? index : []));
  return starts.map((start, index) => {
    const steps = trace.slice(start, starts[index + 1]);
    const isMinor = steps.length >= minLength || steps.every(({ kind }) => kind !== 'message');
    return { steps, isFolded: steps[0]?.isKey !== true && isMinor };
  });
}

/** Returns a phrase such as `2 handshakes, 14 reads, 1 other message`. A request counts once with its reply. */
export function summarizeSteps(steps: readonly RequestStep[]): string {
  const messages = steps.filter((step) => step.kind === 'message');
  const count = (role: string): number =>
    messages.filter(({ sites }) => sites.every((one) => one.role === role)).length;
  const handshakes = count('handshake');
  const reads = count('read');
  const calls = new Set(steps.flatMap((step) => ('operation' in step ? step.operation.id : [])));
  const parts = [
    [calls.size, 'other call'],
    [handshakes, 'handshake'],
    [reads, 'read'],
    [messages.length - handshakes - reads, handshakes + reads === 0 ? 'message' : 'other message'],
  ] as const;
  return parts.flatMap(([number, noun]) => (number === 0 ? [] : pluralize(number, noun))).join(', ');
}

/** Formats the trace in aligned columns. */
export function formatRequest(trace: RequestTrace, minFolded: number): readonly string[] {
  const lines = foldSteps(trace, minFolded).flatMap(({ steps, isFolded }) =>
    isFolded ? [{ time: '', actor: '…', text: summarizeSteps(steps), remark: '' }] : steps.map(describeStep),
  );
  const rows = lines.map(({ time, actor, text, remark }) => [time, actor, `${text}${remark && `  <-- ${remark}`}`]);
  return alignColumns(rows, ['right']);
}
