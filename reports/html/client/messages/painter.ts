/** Draws a vertical range of the message diagram as SVG. All text is set through textContent. */
import { type DiagramEvent, details } from '../../messages/diagram.ts';
import { fates } from '../../messages/fates.ts';
import type { PageDocument, PageElement } from '../dom.ts';
import { type Attributes, svgElement } from '../drawing/svg.ts';
import { type Columns, type PlacedRow, font, wrap } from './layout.ts';
import type { Rows } from './rows.ts';

export interface Picture extends Omit<Rows, 'rows'> {
  readonly columns: Columns;
  readonly rows: readonly PlacedRow[];
  readonly height: number;
  readonly zoom: number;
  /** The index of the selected sentence. */
  readonly selected: number | null;
  readonly keySentence: number;
}

/** The start and end coordinates of an arrow. */
interface Course {
  readonly x1: number;
  readonly y1: number;
  readonly x2: number;
  readonly y2: number;
}

const degrees = (x: number, y: number): number => (Math.atan2(y, x) * 180) / Math.PI;

const slope = ({ x1, y1, x2, y2 }: Course): number => degrees(Math.abs(x2 - x1), y2 - y1);

/** Below this zoom level, messages that are not part of the story are drawn as faint lines without arrowheads. */
const minArrowZoom = 0.1;
const maxLabelAngle = 32;
const barWidth = 8;
const badgeSpacing = 18;
const labelCharWidth = 6.03;

export class Painter {
  readonly #document: PageDocument;
  readonly #picture: Picture;

  constructor(document: PageDocument, picture: Picture) {
    this.#document = document;
    this.#picture = picture;
  }

  /** Returns an SVG that is as tall as the whole diagram, but contains only the items between `top` and `bottom`. */
  paint(top: number, bottom: number): PageElement {
    const { columns, rows, arrows, bars, height } = this.#picture;
    const isVisible = (from: number, to: number): boolean => from <= bottom && to >= top;
    const shownRows = [...rows.entries()].filter(([, row]) => row.lines > 0 && isVisible(row.top, row.bottom));
    const shownBars = bars.filter(({ start, end }) => isVisible(this.#y(start, 0), this.#y(end, height)));
    const shownArrows = arrows.filter(({ start, end }) =>
      isVisible(rows[start]?.top ?? 0, rows[end ?? start]?.bottom ?? 0),
    );
    const lifelines = columns.lanes.flatMap((x) => (x === null ? [] : [`M${x} 0V${height}`])).join('');
    const svg = this.#element('svg', { width: columns.width, height, 'aria-hidden': 'true' });
    const layers = [
      this.#faults(shownBars.filter(({ period }) => period.kind === 'fault')),
      shownRows.map(([index, row]) => this.#row(row, index)),
      [this.#element('path', { class: 'lifeline', d: lifelines })],
      shownBars.filter(({ period }) => period.kind !== 'fault').map((bar) => this.#bar(bar)),
      shownArrows.map((arrow) => this.#arrow(arrow)),
      shownRows.flatMap(([index, row]) =>
        row.row.kind === 'send'
          ? this.#typeLabel(shownArrows.filter(({ start }) => start === index))
          : this.#label(row),
      ),
      this.#badges(),
    ];
    for (const element of layers.flat()) svg.append(element);
    return svg;
  }

  #element(name: string, attributes: Attributes, ...children: readonly (PageElement | string)[]): PageElement {
    return svgElement(this.#document, name, attributes, ...children);
  }

  #x(lane: number | null | undefined): number {
    const { lanes, left, right } = this.#picture.columns;
    return lanes[lane ?? -1] ?? (left + right) / 2;
  }

  #y(row: number | null, fallback: number): number {
    return this.#picture.rows[row ?? -1]?.y ?? fallback;
  }

  /** Returns the CSS class that highlights the items of the selected sentence and fades the others. */
  #emphasis({ sentences }: { readonly sentences: readonly number[] }): string {
    const { selected } = this.#picture;
    return selected === null ? '' : sentences.includes(selected) ? 'chosen' : 'faded';
  }

  /**
   * Shades the duration of each fault, with a stronger shade on the affected nodes. The shades are opaque, so overlaps
   * do not darken.
   */
  #faults(bars: Rows['bars']): readonly PageElement[] {
    const { left, right, laneWidth } = this.#picture.columns;
    const parts = bars.map(({ period, start, end }) => {
      const y = this.#y(start, 0);
      const bottom = this.#y(end, this.#picture.height);
      const look = `outage ${period.color} ${this.#emphasis(period)}`;
      const shade = (kind: string, x: number, width: number): PageElement =>
        this.#element('rect', { class: `${look} ${kind}`, x, y, width, height: bottom - y });
      const edge = (kind: string, at: number): PageElement =>
        this.#element('path', { class: `${look} ${kind}`, d: `M${left} ${at}H${right}` });
      return {
        band: shade('band', left, right - left),
        targets: period.lanes.map((lane) => shade('target', this.#x(lane) - laneWidth / 2, laneWidth)),
        edges: [...(start === null ? [] : [edge('injected', y)]), ...(end === null ? [] : [edge('healed', bottom)])],
      };
    });
    return [
      ...parts.map(({ band }) => band),
      ...parts.flatMap(({ targets }) => targets),
      ...parts.flatMap(({ edges }) => edges),
    ];
  }

  #bar({ period, start, end }: Rows['bars'][number]): PageElement {
    const y = this.#y(start, 0);
    const width = period.kind === 'role' ? 3 : barWidth;
    return this.#element('rect', {
      class: `period is-${period.kind} ${period.color} ${this.#emphasis(period)}`,
      x: this.#x(period.lanes[0]) - width / 2,
      y,
      width,
      height: Math.max(2, this.#y(end, this.#picture.height) - y),
      rx: 2,
    });
  }

  /** Draws the background, the time and the caption of a row. */
  #row({ row, caption, top, bottom, y, lines }: PlacedRow, index: number): PageElement {
    const { left, right, width, captionLength } = this.#picture.columns;
    const look = row.kind === 'event' ? `${row.event.kind} ${row.event.color}` : row.kind;
    const height = Math.max(font.lineHeight, bottom - top);
    const group = this.#element(
      'g',
      { class: `entry is-${look} ${this.#emphasis(row)}`, 'data-row': index },
      this.#element('rect', { x: 0, y: Math.min(top, y - font.lineHeight / 2), width, height }),
    );
    if (row.kind === 'gap') group.append(this.#element('path', { d: `M${left} ${y}H${right}` }));
    else if (left > 60)
      group.append(this.#element('text', { class: 'time', x: left - 6, y: y + 4 }, (row.at / 1e9).toFixed(4)));
    if (captionLength === 0) return group;
    let lead = caption.lead.length;
    for (const [number, line] of wrap(caption.lead + caption.rest, captionLength, lines).entries()) {
      const position = { class: 'caption', x: right + 14, y: y + 4 + number * font.lineHeight };
      group.append(this.#element('text', position, this.#element('tspan', {}, line.slice(0, lead)), line.slice(lead)));
      lead = Math.max(0, lead - line.length);
    }
    return group;
  }

  #course({ message, start, end }: Rows['arrows'][number]): Course {
    const x1 = this.#x(message.lanes[0]);
    const to = this.#x(message.lanes[1]);
    const y1 = this.#y(start, 0);
    const y2 = this.#y(end, y1 + Math.min(12, 5 + Math.abs(to - x1) / 40) * Math.min(1, this.#picture.zoom));
    // The arrow of a message that the network dropped ends before it reaches the recipient's lane.
    const arrives = end !== null || message.fate === 'down';
    const shortfall = arrives ? barWidth / 2 + 1 : Math.min(22, this.#picture.columns.laneWidth * 0.3);
    const x2 = to + (to > x1 ? -shortfall : shortfall);
    return { x1, y1, x2, y2 };
  }

  #arrow(arrow: Rows['arrows'][number]): PageElement {
    const { message, start } = arrow;
    const { fate, color, detail } = message;
    const { x1, y1, x2, y2 } = this.#course(arrow);
    const isLoop = message.lanes[0] === message.lanes[1];
    const d = isLoop ? `M${x1} ${y1}C${x1 + 28} ${y1} ${x1 + 28} ${y2} ${x2} ${y2}` : `M${x1} ${y1}L${x2} ${y2}`;
    if (detail !== details.story && this.#picture.zoom < minArrowZoom) {
      return this.#element('path', { class: `hairline message fate-${fate}`, d });
    }
    const angle = isLoop ? 180 : degrees(x2 - x1, y2 - y1);
    return this.#element(
      'g',
      {
        class: `message fate-${fate} ${color} ${detail === details.story ? '' : 'minor'} ${this.#emphasis(message)}`,
        'data-row': start,
      },
      this.#element('path', { class: 'reach', d }),
      this.#element('path', { class: 'shaft', d }),
      this.#element('circle', { cx: x1, cy: y1, r: 2.25 }),
      this.#element('path', { class: 'tip', d: fates[fate].tip, transform: `translate(${x2} ${y2}) rotate(${angle})` }),
    );
  }

  #label({ row, y }: PlacedRow): readonly PageElement[] {
    const hasCaptions = this.#picture.columns.captionLength > 0;
    if (row.kind === 'gap') return hasCaptions ? [] : [this.#pill(row.text, 'is-gap', this.#x(null), y)];
    if (row.kind !== 'event') return [];
    const { event } = row;
    const x = this.#x(event.lane);
    if (event.kind === 'log')
      return [this.#element('rect', { class: 'log-mark', x: x - 3, y: y - 3, width: 6, height: 6 })];
    const text = pillText(event, hasCaptions);
    return text === '' ? [] : [this.#pill(text, `is-${event.kind} ${event.color}`, x, y)];
  }

  /**
   * Writes the message type along the flattest arrow of a row. The label is horizontal if all arrows are steep or too
   * near an edge.
   */
  #typeLabel(arrows: Rows['arrows']): readonly PageElement[] {
    const { left, right } = this.#picture.columns;
    const [course] = arrows.map((arrow) => this.#course(arrow)).toSorted((one, other) => slope(one) - slope(other));
    const type = arrows[0]?.message.type;
    if (course === undefined || type === undefined) return [];
    const { x1, y1, x2 } = course;
    const direction = x2 > x1 ? 1 : -1;
    const reach = x1 + direction * (type.length * labelCharWidth + 9);
    const fits = left - 4 <= reach && reach <= right + 10;
    const side = fits ? direction : -direction;
    const angle = fits && slope(course) <= maxLabelAngle ? side * slope(course) : 0;
    const position = { x: x1 + side * 9, y: fits ? y1 - 3 : y1 + 3.5, transform: `rotate(${angle} ${x1} ${y1})` };
    return [this.#element('text', { class: 'type', 'text-anchor': side === 1 ? 'start' : 'end', ...position }, type)];
  }

  /** Draws a label in a rounded box around `center`, moved as far as needed to stay within the lanes. */
  #pill(whole: string, look: string, center: number, y: number): PageElement {
    const { left, right } = this.#picture.columns;
    const [text = ''] = wrap(whole, Math.floor((right - left - 12) / labelCharWidth), 1);
    const width = text.length * labelCharWidth + 12;
    const x = Math.max(left, Math.min(center - width / 2, right - width));
    const height = Math.max(font.lineHeight, 17 * Math.min(1, this.#picture.zoom));
    return this.#element(
      'g',
      { class: `tag ${look}` },
      this.#element('rect', { x, y: y - height / 2, width, height, rx: 4 }),
      this.#element('text', { x: x + width / 2, y: y + 3.5 }, text),
    );
  }

  /** Draws the number of each sentence in the left margin. Numbers move apart where they would overlap. */
  #badges(): readonly PageElement[] {
    let y = -Infinity;
    return [...this.#picture.sentenceRows.entries()]
      .toSorted(([, one], [, other]) => one - other)
      .map(([sentence, row], index, all) => {
        const lowest = this.#picture.height - (all.length - index - 0.5) * badgeSpacing;
        y = Math.max(Math.min(this.#y(row, 0), lowest), y + badgeSpacing);
        return this.#element(
          'g',
          {
            class: `step ${sentence === this.#picture.keySentence ? 'key-step' : ''} ${this.#emphasis({ sentences: [sentence] })}`,
            'data-badge': sentence,
          },
          this.#element('circle', { cx: 14, cy: y, r: 8.5 }),
          this.#element('text', { x: 14, y: y + 3.5 }, String(sentence + 1)),
        );
      });
  }
}

function pillText({ kind, label, text }: DiagramEvent, hasCaptions: boolean): string {
  if (kind === 'failure') return `✕ ${label}`;
  return (kind === 'fault' || kind === 'heal') && !hasCaptions ? text : label;
}
