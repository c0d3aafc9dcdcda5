/** Arranges the incidents, faults and leaders of a run in rows, and draws them above and behind a plot. */
import type { Chart, Plugin } from 'chart.js';
import { compareGroups } from '../../src/core/inspection.ts';
import { lowerBound } from '../operations/lower-bound.ts';
import { type Appearance, colour, faultColour, smallFont } from './appearance.ts';
import type { PlottedRun } from './plotted-run.ts';

export interface Annotation {
  readonly kind: 'incident' | 'fault' | 'leader';
  readonly from: number;
  readonly to: number;
  /** The candidate labels, longest first. */
  readonly names: readonly string[];
  /** The kind of fault, or '' for other annotations. */
  readonly fault: string;
}

export interface Row {
  /** The label to the left of the row. */
  readonly title: string;
  readonly items: readonly Annotation[];
}

/** The maximum number of rows for overlapping items. */
const maxRows = { fault: 3, leader: 2 } as const;

export function annotationRows({
  incidents,
  faults,
  leaders,
  end,
}: Pick<PlottedRun, 'incidents' | 'faults' | 'leaders' | 'end'>): readonly Row[] {
  const ofIncidents = incidents.map(({ from, to, name }): Annotation => ({
    kind: 'incident',
    from,
    to,
    names: [name],
    fault: '',
  }));
  const ofFaults = faults.map(({ from, to, kind, name }): Annotation => {
    const [first = ''] = name.split(' ');
    return { kind: 'fault', from, to: to ?? end, names: [name, first], fault: kind };
  });
  return [
    ...(ofIncidents.length === 0 ? [] : [{ title: 'incidents', items: ofIncidents }]),
    ...stackInRows(ofFaults, maxRows.fault).map((items, index) => ({ title: index === 0 ? 'faults' : '', items })),
    ...leaderRows(leaders, end),
  ];
}

/** The maximum number of groups whose leaders are shown. More would leave no room for the plot. */
const maxGroups = 4;

/** Gives each replication group its own rows. */
function leaderRows(leaders: PlottedRun['leaders'], end: number): readonly Row[] {
  const groups = [...new Set(leaders.map(({ group = '' }) => group))].toSorted(compareGroups).slice(0, maxGroups);
  const rows = groups.flatMap((name) => {
    const own = leaders
      .filter(({ group = '' }) => group === name)
      .map(({ from, to, node }): Annotation => {
        const names = name === '' ? [node] : [`${node} (${name})`, node];
        return { kind: 'leader', from, to: to ?? end, names, fault: '' };
      });
    return stackInRows(own, maxRows.leader);
  });
  const title = groups[0] === '' ? (leaders[0]?.role ?? '') : 'leaders';
  return rows.map((items, index) => ({ title: index === 0 ? title : '', items }));
}

/**
 * Puts each item into the first free row, or into the last row if none is free. `items` must be sorted by start time.
 */
function stackInRows(items: readonly Annotation[], limit: number): readonly (readonly Annotation[])[] {
  const rows: Annotation[][] = [];
  for (const item of items) {
    const free = rows.find((row) => (row.at(-1)?.to ?? 0) <= item.from);
    if (free !== undefined) free.push(item);
    else if (rows.length < limit) rows.push([item]);
    else rows.at(-1)?.push(item);
  }
  return rows;
}

/** Returns the maximum number of concurrent faults. `faults` must be sorted by start time. */
export function maxConcurrent(faults: PlottedRun['faults']): number {
  const ends = Float64Array.from(faults, ({ to }) => to ?? Infinity).toSorted();
  return Math.max(0, ...faults.map(({ from }, index) => index + 1 - lowerBound(ends, from)));
}

export const rowHeight = 17;

/** The id of the invisible axis that reserves space for the rows. */
export const rowsAxis = 'rows';

/**
 * The maximum number of vertical lines for leader changes. If more changes are in view, no lines are drawn, because
 * they would hide the plot.
 */
const maxLeaderLines = 40;

export function annotationsPlugin(run: PlottedRun, look: Appearance): Plugin {
  const rows = annotationRows(run);
  const all = rows.flatMap(({ items }) => items);
  // Lighten the shading if faults overlap, because their shades add up and could hide the plot.
  const strength = (look.theme === 'light' ? 0.18 : 0.26) / Math.max(2, maxConcurrent(run.faults));
  return {
    id: 'surroundings',
    beforeDatasetsDraw: (chart) => {
      const { min = 0, max = 0 } = chart.scales['x'] ?? {};
      const changes = all.filter(({ kind, from }) => kind === 'leader' && from >= min && from <= max);
      for (const item of all) if (item.kind === 'fault') drawFault(chart, item, look, strength);
      if (changes.length > maxLeaderLines) return;
      for (const { from } of changes) drawLine(chart, from, colour(look, 'ink-3', 0.6), [1, 3]);
    },
    afterDatasetsDraw: (chart) => {
      for (const item of all) if (item.kind === 'incident') drawLine(chart, item.to, colour(look, 'bad'), []);
      const above = chart.scales[rowsAxis];
      if (above === undefined) return;
      const { ctx } = chart;
      ctx.save();
      ctx.font = smallFont(look);
      ctx.textBaseline = 'middle';
      for (const [index, { title, items }] of rows.entries()) {
        const middle = above.top + (index + 0.5) * rowHeight;
        ctx.textAlign = 'right';
        ctx.fillStyle = colour(look, 'ink-3');
        ctx.fillText(title, chart.chartArea.left - 8, middle);
        ctx.textAlign = 'left';
        drawRow(chart, items, middle, look);
      }
      ctx.restore();
    },
  };
}

function drawFault(chart: Chart, { from, to, fault }: Annotation, look: Appearance, strength: number): void {
  const [left, right] = extent(chart, from, to);
  const { top, bottom } = chart.chartArea;
  chart.ctx.fillStyle = colour(look, faultColour(fault), strength);
  chart.ctx.fillRect(left, top, right - left, bottom - top);
}

function drawLine(chart: Chart, time: number, style: string, dashes: number[]): void {
  const { ctx, chartArea, scales } = chart;
  const x = scales['x']?.getPixelForValue(time) ?? 0;
  if (x < chartArea.left || x > chartArea.right) return;
  ctx.save();
  ctx.strokeStyle = style;
  ctx.lineWidth = 1;
  ctx.setLineDash(dashes);
  ctx.beginPath();
  ctx.moveTo(x, chartArea.top);
  ctx.lineTo(x, chartArea.bottom);
  ctx.stroke();
  ctx.restore();
}

/** Returns the visible part of a time interval, in pixels. */
function extent({ scales, chartArea }: Chart, from: number, to: number): readonly [left: number, right: number] {
  const toPixel = (time: number): number =>
    Math.max(chartArea.left, Math.min(scales['x']?.getPixelForValue(time) ?? 0, chartArea.right));
  return [toPixel(from), toPixel(to)];
}

/** Draws a bar for each item, and its label if it fits before the next item. */
function drawRow(chart: Chart, items: readonly Annotation[], middle: number, look: Appearance): void {
  const { ctx, chartArea } = chart;
  const extents = items.map(({ from, to }) => extent(chart, from, to));
  for (const [index, item] of items.entries()) {
    const [left = 0, right = 0] = extents[index] ?? [];
    if (right <= chartArea.left || left >= chartArea.right) continue;
    const next = extents[index + 1]?.[0] ?? chartArea.right;
    ctx.fillStyle = colour(look, barColour(item));
    ctx.fillRect(left, middle + rowHeight / 2 - 4, Math.max(1.5, right - left - 1), 2.5);
    const name = item.names.map((text) => truncate(ctx, text, next - left - 6)).find((text) => text !== '') ?? '';
    ctx.fillText(name, left + 1, middle - 1.5);
  }
}

export function barColour({ kind, fault }: Annotation): Parameters<typeof colour>[1] {
  if (kind === 'incident') return 'bad';
  return kind === 'fault' ? faultColour(fault) : 'ink-2';
}

/** Truncates a text to `width`. Returns '' if less than half of it would remain. */
export function truncate(
  ctx: { measureText(text: string): { readonly width: number } },
  text: string,
  width: number,
): string {
  if (ctx.measureText(text).width <= width) return text;
  let length = text.length - 1;
  while (length > 0 && ctx.measureText(`${text.slice(0, length)}…`).width > width) length--;
  return length < text.length / 2 ? '' : `${text.slice(0, length)}…`;
}

/** Returns the annotation at a point above the plot, or null. */
export function annotationAt(chart: Chart<'line'>, run: PlottedRun, x: number, y: number): Annotation | null {
  const above = chart.scales[rowsAxis];
  const row = annotationRows(run)[Math.floor((y - (above?.top ?? Infinity)) / rowHeight)];
  return row?.items.findLast(({ from }) => (chart.scales['x']?.getPixelForValue(from) ?? Infinity) <= x + 3) ?? null;
}
