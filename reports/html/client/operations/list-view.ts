import type { PageElement, PageEvent } from '../dom.ts';
import type { Row, Rows } from './rows.ts';
import type { RowView } from './row-view.ts';

/** The row height in pixels. It must match the stylesheet. */
const rowHeight = 28;

/** The number of extra rows rendered above and below the viewport, so that slow scrolling shows no gaps. */
const margin = 8;

/**
 * A virtualized list: only the visible rows exist in the DOM. Because rows are removed when they scroll out of view,
 * the list itself keeps the focus and sets aria-activedescendant.
 */
export class ListView {
  readonly #list: PageElement;
  readonly #body: PageElement;
  readonly #view: RowView;
  readonly #onCurrent: (row: Row | null) => void;
  readonly #drawn = new Map<number, PageElement>();
  #rows: Rows;
  #current: number | null = null;

  /** `onCurrent` is called with the newly selected row, or with null if the selection is cleared. */
  constructor(list: PageElement, rows: Rows, view: RowView, onCurrent: (row: Row | null) => void) {
    this.#list = list;
    this.#body = list.querySelector('[data-rows]') as PageElement;
    this.#rows = rows;
    this.#view = view;
    this.#onCurrent = onCurrent;
    list.addEventListener('scroll', () => this.draw());
    list.addEventListener('keydown', (event) => this.#move(event));
    this.show(rows);
  }

  /** Replaces the rows. The selection is kept if its operation is still listed. */
  show(rows: Rows): void {
    const current = this.#current === null ? null : this.#rows.at(this.#current);
    for (const element of this.#drawn.values()) element.remove();
    this.#drawn.clear();
    this.#rows = rows;
    this.#body.style.setProperty('height', `${rows.length * rowHeight}px`);
    this.#list.setAttribute('aria-rowcount', String(rows.length + 1));
    this.#list.scrollTop = 0;
    this.select(current?.kind === 'operation' ? rows.rowOf(current.operation) : null, true);
  }

  /** Selects a row and scrolls it into view. If `isJump` is set and the row was not visible, it is centered. */
  select(row: number | null, isJump = false): void {
    if (row !== null) this.#reveal(row, isJump);
    this.#mark(false);
    this.#current = row;
    this.draw();
    this.#mark(true);
    if (row === null) this.#list.removeAttribute('aria-activedescendant');
    else this.#list.setAttribute('aria-activedescendant', rowId(row));
    this.#onCurrent(row === null ? null : this.#rows.at(row));
  }

  draw(): void {
    const { scrollTop, clientHeight } = this.#list;
    const first = Math.max(0, Math.floor(scrollTop / rowHeight) - margin);
    const end = Math.min(this.#rows.length, Math.ceil((scrollTop + clientHeight) / rowHeight) + margin);
    for (const [row, element] of this.#drawn) {
      if (row >= first && row < end) continue;
      element.remove();
      this.#drawn.delete(row);
    }
    for (let row = first; row < end; row++) if (!this.#drawn.has(row)) this.#add(row);
  }

  #add(row: number): void {
    const element = this.#view.render(this.#rows.at(row), this.#rows.timeAt(row + 1));
    element.setAttribute('id', rowId(row));
    // ARIA row indexes start at 1, and the header is row 1.
    element.setAttribute('aria-rowindex', String(row + 2));
    element.style.setProperty('top', `${row * rowHeight}px`);
    this.#drawn.set(row, element);
    this.#body.append(element);
    if (row === this.#current) this.#mark(true);
  }

  #mark(isCurrent: boolean): void {
    if (this.#current !== null) this.#drawn.get(this.#current)?.setAttribute('aria-selected', String(isCurrent));
  }

  #reveal(row: number, isJump: boolean): void {
    const list = this.#list;
    // The header covers the upper part of the list.
    const height = list.clientHeight - (list.querySelector('[data-head]')?.clientHeight ?? 0);
    const top = row * rowHeight;
    const lowest = top + rowHeight - height;
    if (top >= list.scrollTop && lowest <= list.scrollTop) return;
    if (isJump) list.scrollTop = top - rowHeight * Math.floor(height / rowHeight / 2);
    else list.scrollTop = top < list.scrollTop ? top : lowest;
  }

  #move(event: PageEvent): void {
    const page = Math.max(1, Math.floor(this.#list.clientHeight / rowHeight) - 2);
    const steps = { ArrowUp: -1, ArrowDown: 1, PageUp: -page, PageDown: page, Home: -Infinity, End: Infinity };
    const by = steps[event.key as keyof typeof steps] as number | undefined;
    if (by === undefined || this.#rows.length === 0) return;
    event.preventDefault();
    this.select(Math.max(0, Math.min(this.#rows.length - 1, (this.#current ?? -1) + by)));
  }
}

const rowId = (row: number): string => `row-${row}`;
