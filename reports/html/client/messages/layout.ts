/** Computes the positions of the lanes and rows of the message diagram, in pixels. */
import { lowerBound } from '../../../operations/lower-bound.ts';
import { type Diagram, details } from '../../messages/diagram.ts';
import { type Caption, captionOf } from './row-text.ts';
import type { Row, Rows } from './rows.ts';

/** Labels and captions use a monospace font, so they need no measuring. style/messages.ts uses the same size. */
export const font = { size: 11, charWidth: 6.63, lineHeight: 14 } as const;

export interface Columns {
  /** The center of each lane, or null for a client lane with nothing to show. */
  readonly lanes: readonly (number | null)[];
  readonly laneWidth: number;
  /**
   * The left and right edges of the area that holds the lanes. Times are drawn to the left of it, and captions to the
   * right.
   */
  readonly left: number;
  readonly right: number;
  readonly width: number;
  /** The number of characters in a line of a caption. 0 if there is no room for captions. */
  readonly captionLength: number;
}

const laneWidths = { min: 28, preferred: 48, max: 104 } as const;
const minCaptionWidth = 230;
const captionMargin = 24;

export function layOutColumns({ lanes }: Diagram, { arrows, bars }: Rows, available: number): Columns {
  const used = new Set([
    ...arrows.flatMap(({ message }) => message.lanes),
    ...bars.flatMap(({ period }) => period.lanes),
  ]);
  const shown = lanes.flatMap(({ isNode }, index) => (isNode || used.has(index) ? [index] : []));
  const count = Math.max(1, shown.length);
  const left = available < 500 ? 26 : 82;
  const room = available - left;
  const hasCaptions = room - count * laneWidths.preferred >= minCaptionWidth;
  const laneWidth = hasCaptions
    ? Math.max(laneWidths.preferred, Math.min(laneWidths.max, (room * 0.52) / count))
    : Math.max(laneWidths.min, room / count);
  const right = left + count * laneWidth;
  return {
    lanes: lanes.map((_, index) =>
      shown.includes(index) ? Math.round(left + (shown.indexOf(index) + 0.5) * laneWidth) : null,
    ),
    laneWidth,
    left,
    right,
    width: Math.max(available, Math.floor(right)),
    captionLength: hasCaptions ? Math.floor((available - right - captionMargin) / font.charWidth) : 0,
  };
}

export interface MeasuredRow {
  readonly row: Row;
  readonly caption: Caption;
  /** The height at zoom 1. */
  readonly height: number;
}

const rowHeights = { blank: 7, line: 21, gap: 28 } as const;
/** The maximum number of lines of a caption at zoom 1. Zooming in makes room for more. */
const maxLines = { story: 4, other: 2 } as const;

export function measureRows({ rows }: Rows, { captionLength }: Columns): readonly MeasuredRow[] {
  return rows.map((row) => {
    const caption = captionOf(row);
    const text = caption.lead + caption.rest;
    if (text === '' || row.kind === 'gap')
      return { row, caption, height: text === '' ? rowHeights.blank : rowHeights.gap };
    const isInStory =
      row.kind === 'event' ||
      (row.kind === 'send' ? row.messages : [row.message]).some(({ detail }) => detail === details.story);
    const lines =
      captionLength === 0 ? 1 : wrap(text, captionLength, isInStory ? maxLines.story : maxLines.other).length;
    return { row, caption, height: rowHeights.line + (lines - 1) * font.lineHeight };
  });
}

/** Breaks a text into at most `count` lines, after a space where possible. An ellipsis marks omitted text. */
export function wrap(text: string, length: number, count: number): readonly string[] {
  const lines: string[] = [];
  let rest = text;
  while (rest.length > length && lines.length < count - 1) {
    const space = rest.lastIndexOf(' ', length);
    const end = space > length / 2 ? space + 1 : length;
    lines.push(rest.slice(0, end));
    rest = rest.slice(end);
  }
  return [...lines, rest.length > length ? `${rest.slice(0, length - 1)}…` : rest];
}

export interface PlacedRow extends MeasuredRow {
  readonly top: number;
  readonly bottom: number;
  /** The y coordinate of the row's instant, where arrows start and end. */
  readonly y: number;
  /** The number of caption lines that fit. 0 if the row has no room for text. */
  readonly lines: number;
}

export const margin = 12;

/**
 * Places the rows at a zoom factor. If the rows are too close together for all of them to show text, they get room in
 * this order: the failure, the rows of the `selected` sentence, faults, and the rest of the story.
 */
export function placeRows(
  measured: readonly MeasuredRow[],
  zoom: number,
  selected: number | null,
): readonly PlacedRow[] {
  let bottom = margin;
  const placed = measured.map((one) => {
    const top = bottom;
    bottom += one.height * zoom;
    const first =
      one.row.kind === 'gap' ? one.height * zoom : Math.min(one.height * zoom, rowHeights.line * Math.min(1, zoom));
    return { ...one, top, bottom, y: top + first / 2, lines: 0 };
  });
  const taken: number[] = [];
  const withText = placed.filter(({ height }) => height > rowHeights.blank);
  for (const one of withText.toSorted((a, b) => priority(a.row, selected) - priority(b.row, selected))) {
    const next = lowerBound(taken, one.y);
    const distance = Math.min((taken[next] ?? Infinity) - one.y, one.y - (taken[next - 1] ?? -Infinity));
    if (distance < font.lineHeight) continue;
    taken.splice(next, 0, one.y);
    one.lines = one.row.kind === 'gap' ? 1 : Math.max(1, Math.floor((one.bottom - one.top) / font.lineHeight));
  }
  return placed;
}

function priority(row: Row, selected: number | null): number {
  const kind = row.kind === 'event' ? row.event.kind : row.kind;
  if (kind === 'failure') return 0;
  if (selected !== null && row.sentences.includes(selected)) return 1;
  if (kind === 'fault' || kind === 'heal') return 2;
  if (row.sentences.length > 0) return kind === 'log' ? 5 : kind === 'send' ? 4 : 3;
  return kind === 'role' || kind === 'invoke' ? 6 : 7;
}
