/**
 * Orders the visible items of the message diagram into rows. The vertical axis is the order of events and not their
 * time, because a run alternates between bursts of a millisecond and waits of seconds.
 */
import { formatDuration } from '../../../../src/core/time-format.ts';
import { pluralize } from '../../../../src/core/format.ts';
import { groupBy } from '../../../../src/core/group-by.ts';
import { lowerBound } from '../../../operations/lower-bound.ts';
import {
  type Detail,
  type Diagram,
  type DiagramEvent,
  type DiagramMessage,
  type Period,
  logTime,
} from '../../messages/diagram.ts';

export interface Filter {
  readonly detail: Detail;
  readonly hiddenTypes: ReadonlySet<string>;
  readonly showsLogs: boolean;
}

export type Row = { readonly at: number; readonly sentences: readonly number[] } &
  /** The copies of one message that a sender sent at one instant, such as a broadcast. */
  (
    | { readonly kind: 'send'; readonly messages: readonly [DiagramMessage, ...DiagramMessage[]] }
    | { readonly kind: 'receive'; readonly message: DiagramMessage }
    | { readonly kind: 'event'; readonly event: DiagramEvent }
    | { readonly kind: 'gap'; readonly text: string }
  );

/** The rows of the diagram, with the arrows and bars that span them. All positions are indexes into `rows`. */
export interface Rows {
  readonly rows: readonly Row[];
  /** `end` is null for a message that never arrived. */
  readonly arrows: readonly { readonly message: DiagramMessage; readonly start: number; readonly end: number | null }[];
  /** `start` and `end` are null where the period extends beyond the diagram. */
  readonly bars: readonly { readonly period: Period; readonly start: number | null; readonly end: number | null }[];
  /** For each sentence of the story, the row at which its number is drawn. */
  readonly sentenceRows: readonly number[];
}

/** If two consecutive rows are at least this many nanoseconds apart, a gap row is inserted between them. */
const minGap = 50e6;

/** The order of rows at one instant: causes come before their effects. */
const ranks = {
  fault: 0,
  heal: 0,
  first: 1,
  receive: 2,
  log: 3,
  result: 4,
  return: 5,
  failure: 5,
  role: 6,
  invoke: 7,
  send: 8,
  gap: 9,
  last: 10,
} as const;

function rankOf(row: Row): number {
  if (row.kind === 'gap') return ranks.gap;
  const item = row.kind === 'event' ? row.event : row.kind === 'send' ? row.messages[0] : row.message;
  if (item.position !== undefined) return ranks[item.position];
  // The result of a client library call has no latency and completes the operation, so it is ranked separately from
  // other messages.
  if ('call' in item && item.call === 'result') return ranks.result;
  // If a message arrives at the instant it is sent, its receive row must still follow its send row.
  if (row.kind === 'receive' && logTime(row.at) === logTime(row.message.sentAt)) return ranks.gap;
  return ranks[row.kind === 'event' ? row.event.kind : row.kind];
}

export function arrangeRows(diagram: Diagram, filter: Filter): Rows {
  const isShown = ({ detail, type }: DiagramMessage): boolean =>
    detail <= filter.detail && !filter.hiddenTypes.has(type);
  const messages = diagram.messages.filter(isShown);
  const events = diagram.events.filter(
    ({ detail, kind }) => detail <= filter.detail && (filter.showsLogs || kind !== 'log'),
  );
  const sorted = [
    ...groupSends(messages),
    ...messages.flatMap((message): readonly Row[] =>
      message.receivedAt === null
        ? []
        : [{ kind: 'receive', at: message.receivedAt, sentences: message.sentences, message }],
    ),
    ...events.map((event): Row => ({ kind: 'event', at: event.at, sentences: event.sentences, event })),
  ].toSorted((one, other) => logTime(one.at) - logTime(other.at) || rankOf(one) - rankOf(other));
  const hiddenTimes = diagram.messages.filter((message) => !isShown(message)).map(({ sentAt }) => sentAt);
  const rows: Row[] = [];
  const positions = new Map<DiagramMessage | DiagramEvent | undefined, number>();
  for (const [index, row] of sorted.entries()) {
    const gap = gapBetween(sorted[index - 1]?.at ?? row.at, row.at, hiddenTimes);
    if (gap !== null) rows.push(gap);
    if (row.kind === 'receive') positions.set(row.message, rows.length);
    if (row.kind === 'event') positions.set(row.event, rows.length);
    if (!endsAt(row, sorted[index + 1])) rows.push(row);
  }
  const rowOf = (event: number | null): number | null => positions.get(diagram.events[event ?? -1]) ?? null;
  return {
    rows,
    arrows: rows.flatMap((row, start) =>
      row.kind === 'send'
        ? row.messages.map((message) => ({ message, start, end: positions.get(message) ?? null }))
        : [],
    ),
    bars: diagram.periods
      .filter(({ detail }) => detail <= filter.detail)
      .map((period) => ({ period, start: rowOf(period.start), end: rowOf(period.end) })),
    sentenceRows: anchorSentences(rows, diagram.sentenceTimes),
  };
}

function groupSends(messages: readonly DiagramMessage[]): readonly Row[] {
  const groups = groupBy(messages, ({ sentAt, from, body }) => `${sentAt} ${from} ${body}`);
  return [...groups.values()].map((group) => ({
    kind: 'send',
    at: group[0].sentAt,
    sentences: [...new Set(group.flatMap(({ sentences }) => sentences))],
    messages: group,
  }));
}

/**
 * Whether `row` is a normal message arrival and `next` is the recipient's log line at the same instant. The arrow can
 * then end at that log line.
 */
function endsAt(row: Row, next: Row | undefined): boolean {
  if (row.kind !== 'receive' || row.message.fate !== 'delivered' || next?.kind !== 'event') return false;
  return next.event.kind === 'log' && next.event.lane === row.message.lanes[1] && logTime(next.at) === logTime(row.at);
}

function gapBetween(from: number, to: number, hiddenTimes: readonly number[]): Row | null {
  if (to - from < minGap) return null;
  const hidden = lowerBound(hiddenTimes, to) - lowerBound(hiddenTimes, from);
  const text = `${formatDuration(to - from)} later${hidden === 0 ? '' : ` · ${pluralize(hidden, 'message')} hidden`}`;
  return { kind: 'gap', at: from, sentences: [], text };
}

/** Log times are rounded, so a row this many nanoseconds from a sentence counts as simultaneous. */
const timeTolerance = 1.5e3;

/**
 * Anchors each sentence at the row closest to its time, but never above the previous sentence. Among simultaneous rows,
 * prefers the first row that the sentence refers to.
 */
function anchorSentences(rows: readonly Row[], times: readonly number[]): readonly number[] {
  let previous = 0;
  return times.map((time, sentence) => {
    const distances = rows.map(({ at, kind }, index) =>
      index < previous || kind === 'gap' ? Infinity : Math.max(timeTolerance, Math.abs(at - time)),
    );
    const least = distances.reduce((min, distance) => Math.min(min, distance), Infinity);
    const own = rows.findIndex(({ sentences }, index) => distances[index] === least && sentences.includes(sentence));
    previous = own === -1 ? distances.indexOf(least) : own;
    return previous;
  });
}
