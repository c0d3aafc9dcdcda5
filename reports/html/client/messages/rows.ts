/**
 * Orders the visible items of the message diagram into rows. The vertical axis is the order of events and not their
 * time, because a run alternates between bursts of a millisecond and waits of seconds.
 */
import { pluralize } from '../../../../src/core/format.ts';
import { lowerBound } from '../../../operations/lower-bound.ts';
import { formatDuration } from '../../../wording.ts';
import type { Detail, Diagram, DiagramEvent, DiagramMessage, Period } from '../../messages/diagram.ts';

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

/** All positions are indexes into `rows`. */
export interface Rows {
  readonly rows: readonly Row[];
  /** `end` is null for a message that never arrived. */
  readonly arrows: readonly { readonly message: DiagramMessage; readonly start: number; readonly end: number | null }[];
  /** `start` and `end` are null where the period extends beyond the diagram. */
  readonly bars: readonly { readonly period: Period; readonly start: number | null; readonly end: number | null }[];
  /** The first row of each sentence of the story. */
  readonly sentenceRows: readonly number[];
}

/** A longer time between two rows gets a row of its own, in nanoseconds. */
const minGap = 50e6;

/** The order of rows at one instant: causes come before their effects. */
const ranks = {
  heal: 0,
  fault: 1,
  receive: 2,
  role: 3,
  log: 4,
  return: 5,
  failure: 5,
  invoke: 6,
  send: 7,
  gap: 8,
} as const;

const rankOf = (row: Row): number => ranks[row.kind === 'event' ? row.event.kind : row.kind];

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
  ].toSorted((one, other) => one.at - other.at || rankOf(one) - rankOf(other));
  const hiddenTimes = diagram.messages.filter((message) => !isShown(message)).map(({ sentAt }) => sentAt);
  const rows = insertGaps(sorted, hiddenTimes);

  const positions = new Map<DiagramMessage | DiagramEvent | undefined, number>();
  for (const [index, row] of rows.entries()) {
    if (row.kind === 'receive') positions.set(row.message, index);
    if (row.kind === 'event') positions.set(row.event, index);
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
    sentenceRows: diagram.sentenceTimes.map((time, sentence) => firstRow(rows, sentence, time)),
  };
}

function groupSends(messages: readonly DiagramMessage[]): readonly Row[] {
  const groups = new Map<string, [DiagramMessage, ...DiagramMessage[]]>();
  for (const message of messages) {
    const key = `${message.sentAt} ${message.from} ${message.body}`;
    const group = groups.get(key);
    if (group === undefined) groups.set(key, [message]);
    else group.push(message);
  }
  return [...groups.values()].map((group) => ({
    kind: 'send',
    at: group[0].sentAt,
    sentences: [...new Set(group.flatMap(({ sentences }) => sentences))],
    messages: group,
  }));
}

function insertGaps(rows: readonly Row[], hiddenTimes: readonly number[]): readonly Row[] {
  return rows.flatMap((row, index): readonly Row[] => {
    const previous = rows[index - 1]?.at ?? row.at;
    if (row.at - previous < minGap) return [row];
    const hidden = lowerBound(hiddenTimes, row.at) - lowerBound(hiddenTimes, previous);
    const text = `${formatDuration(row.at - previous)} later${hidden === 0 ? '' : ` · ${pluralize(hidden, 'message')} hidden`}`;
    return [{ kind: 'gap', at: previous, sentences: [], text }, row];
  });
}

/** Returns the first row that a sentence refers to from its start on, or else the first row after its start. */
function firstRow(rows: readonly Row[], sentence: number, time: number): number {
  const own = rows.findIndex(({ at, sentences }) => at >= time && sentences.includes(sentence));
  const index = own === -1 ? rows.findIndex(({ at, kind }) => at >= time && kind !== 'gap') : own;
  return index === -1 ? rows.length - 1 : index;
}
