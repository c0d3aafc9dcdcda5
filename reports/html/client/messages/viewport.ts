/**
 * The scrolling and zooming view of the message diagram. The browser scrolls it, and only the rows near the visible
 * range are in the DOM.
 */
import { lowerBound } from '../../../operations/lower-bound.ts';
import type { Diagram } from '../../messages/diagram.ts';
import type { PageDocument, PageElement } from '../dom.ts';
import { paintLaneHeads } from './lane-heads.ts';
import {
  type Columns,
  type MeasuredRow,
  type PlacedRow,
  layOutColumns,
  margin,
  measureRows,
  placeRows,
} from './layout.ts';
import { Painter, type Picture } from './painter.ts';
import type { Rows } from './rows.ts';

const maxZoom = 4;
/** Below this zoom, some rows have no room for their text. */
const minReadableZoom = 0.7;

export class Viewport {
  readonly element: PageElement;
  readonly #document: PageDocument;
  readonly #diagram: Diagram;
  readonly #heads: PageElement;
  readonly #canvas: PageElement;
  #layout: { readonly rows: Rows; readonly columns: Columns; readonly measured: readonly MeasuredRow[] };
  #picture: Picture;
  #paintedAt = 0;
  #marked: number | null = null;

  constructor(document: PageDocument, element: PageElement, diagram: Diagram, rows: Rows) {
    this.element = element;
    this.#document = document;
    this.#diagram = diagram;
    this.#heads = element.querySelector('[data-heads]') as PageElement;
    this.#canvas = element.querySelector('[data-canvas]') as PageElement;
    this.#layout = this.#layOut(rows);
    this.#picture = this.#place(1, null);
    this.#paint(0);
    element.addEventListener('scroll', () => {
      if (Math.abs(element.scrollTop - this.#paintedAt) > this.#height / 2) this.#paint(element.scrollTop);
      else this.#paintHeads();
    });
  }

  get rows(): readonly PlacedRow[] {
    return this.#picture.rows;
  }

  /** The index of the first row that is entirely visible. */
  get firstVisible(): number {
    return this.#rowAt(this.element.scrollTop);
  }

  /** Lays out `rows` for the current width. The time that is at the center of the view stays there. */
  show(rows: Rows = this.#layout.rows): void {
    const time = this.rows[this.#rowAt(this.element.scrollTop + this.#height / 2)]?.row.at ?? 0;
    this.#layout = this.#layOut(rows);
    this.#picture = this.#place(this.#picture.zoom, this.#picture.selected);
    this.#marked = null;
    const row = this.rows.find((one) => one.row.at >= time) ?? this.rows.at(-1);
    this.#scrollTo((row?.top ?? 0) - this.#height / 2);
  }

  /** Multiplies the zoom by `factor`. The point at `clientY` stays in place; the default is the center of the view. */
  zoomBy(factor: number, clientY?: number): void {
    const { zoom, selected } = this.#picture;
    const offset = clientY === undefined ? this.#height / 2 : clientY - this.#heads.getBoundingClientRect().bottom;
    const position = (this.element.scrollTop + offset - margin) / zoom;
    const fit = ((this.#height - 2 * margin) / (this.#picture.height - 2 * margin)) * zoom;
    const next = Math.max(Math.min(1, fit), Math.min(maxZoom, zoom * factor));
    this.#picture = this.#place(next, selected);
    this.#scrollTo(position * next + margin - offset);
  }

  resetZoom(): void {
    this.zoomBy(1 / this.#picture.zoom);
  }

  /** Highlights a sentence, and scrolls and zooms to its rows. Null clears the highlight. */
  select(sentence: number | null, shouldMove: boolean): void {
    if (sentence === null || !shouldMove) {
      this.#picture = this.#place(this.#picture.zoom, sentence);
      this.#paint(this.element.scrollTop);
      return;
    }
    const { measured, rows } = this.#layout;
    const own = measured.flatMap(({ row }, index) => (row.sentences.includes(sentence) ? [index] : []));
    const anchor = rows.sentenceRows[sentence] ?? 0;
    const first = own[0] ?? anchor;
    const last = own.at(-1) ?? anchor;
    const room = this.#height - 4 * margin;
    const fit = room / measured.slice(first, last + 1).reduce((sum, { height }) => sum + height, 0);
    this.#picture = this.#place(fit < minReadableZoom ? 1 : Math.min(1, fit), sentence);
    const top = this.rows[first]?.top ?? 0;
    const bottom = this.rows[last]?.bottom ?? 0;
    this.#scrollTo(
      fit < minReadableZoom ? (this.rows[anchor]?.top ?? 0) - 3 * margin : (top + bottom - this.#height) / 2,
    );
  }

  /** Scrolls the first row of a sentence to the top. */
  startAt(sentence: number): void {
    const anchor = this.rows[this.#layout.rows.sentenceRows[sentence] ?? 0]?.top ?? 0;
    const first = this.rows.find(({ row }) => row.sentences.includes(sentence))?.top ?? anchor;
    this.#scrollTo(Math.max(Math.min(first, anchor), anchor - this.#height / 2) - margin / 3);
  }

  /** Scrolls a row into view, if it is not visible. */
  reveal(index: number): void {
    const row = this.rows[index];
    if (row === undefined) return;
    const { scrollTop } = this.element;
    const top = Math.min(row.top - margin, Math.max(scrollTop, row.bottom + margin - this.#height));
    if (top !== scrollTop) this.#scrollTo(top);
  }

  /** Outlines a row and its arrows. */
  mark(index: number | null): void {
    this.#marked = index;
    for (const element of this.#canvas.querySelectorAll('.pointed')) element.classList.toggle('pointed', false);
    for (const element of this.#canvas.querySelectorAll(`[data-row="${index}"]`))
      element.classList.toggle('pointed', true);
  }

  get #height(): number {
    return this.element.clientHeight - this.#heads.clientHeight;
  }

  #rowAt(y: number): number {
    return Math.min(
      this.rows.length - 1,
      lowerBound(
        this.rows.map(({ top }) => top),
        y,
      ),
    );
  }

  #layOut(rows: Rows): { readonly rows: Rows; readonly columns: Columns; readonly measured: readonly MeasuredRow[] } {
    const columns = layOutColumns(this.#diagram, rows, this.element.clientWidth);
    return { rows, columns, measured: measureRows(rows, columns) };
  }

  #place(zoom: number, selected: number | null): Picture {
    const { rows, columns, measured } = this.#layout;
    const placed = placeRows(measured, zoom, selected);
    return {
      ...rows,
      columns,
      rows: placed,
      height: Math.floor(placed.at(-1)?.bottom ?? margin) + margin,
      zoom,
      selected,
      keySentence: this.#diagram.keySentence,
    };
  }

  #scrollTo(position: number): void {
    const top = Math.max(0, Math.min(position, this.#picture.height - this.#height));
    this.#paint(top);
    this.element.scrollTop = top;
    this.#paintHeads();
  }

  #paint(top: number): void {
    const reach = Math.max(400, this.#height);
    this.#paintedAt = top;
    this.#canvas.replaceChildren(new Painter(this.#document, this.#picture).paint(top - reach, top + 2 * reach));
    this.mark(this.#marked);
    this.#paintHeads();
  }

  #paintHeads(): void {
    this.#heads.replaceChildren(
      paintLaneHeads(this.#document, this.#diagram.lanes, this.#picture, this.element.scrollTop),
    );
  }
}
