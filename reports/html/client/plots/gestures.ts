/**
 * Translates mouse, touch and keyboard input into a time range. chartjs-plugin-zoom covers part of this, but it blocks
 * scrolling past a plot on phones and has no keyboard support.
 */
import type { TimeSpan } from '../../../plots/plotted-run.ts';
import type { PageElement, PageEvent } from '../dom.ts';
import { type Grip, drag, pan, zoom } from '../time-range.ts';

export interface Plots {
  readonly shown: TimeSpan;
  /** Shows a time range, or the whole run if `span` is null. */
  show(span: TimeSpan | null): void;
  /** Returns the horizontal position of an event, from 0 at the left edge of the plots to 1 at the right. */
  positionOf(event: PageEvent): number;
  /** Highlights the range between two positions during a drag. Null clears the highlight. */
  mark(positions: readonly [number, number] | null): void;
  click(event: PageEvent): void;
}

/** Implements `Plots.mark` with an element, for a time axis that starts at `left` and is `width` pixels wide. */
export function markRange(
  element: PageElement,
  positions: readonly [number, number] | null,
  left: number,
  width: number,
): void {
  element.hidden = positions === null;
  if (positions === null) return;
  const [from = 0, to = 0] = positions.toSorted((one, other) => one - other);
  element.style.setProperty('left', `${left + from * width}px`);
  element.style.setProperty('width', `${(to - from) * width}px`);
}

/** A movement of fewer pixels than this is a click, not a drag. */
const dragThreshold = 5;

interface Pointer {
  readonly x: number;
  readonly hold: Grip;
  readonly selects: boolean;
  readonly isDragged: boolean;
}

export class Gestures {
  readonly #plots: Plots;
  readonly #pointers = new Map<number, Pointer>();

  constructor(plots: Plots) {
    this.#plots = plots;
  }

  listen(element: PageElement): void {
    element.addEventListener('pointerdown', (event) => this.#start(element, event));
    element.addEventListener('pointermove', (event) => this.#move(event));
    element.addEventListener('pointerup', (event) => this.#end(event));
    element.addEventListener('pointercancel', (event) => this.#forget(event));
    element.addEventListener('wheel', (event) => this.#wheel(event));
    element.addEventListener('keydown', (event) => this.#key(event));
  }

  #timeAt(event: PageEvent): number {
    const { from, to } = this.#plots.shown;
    return from + this.#plots.positionOf(event) * (to - from);
  }

  #start(element: PageElement, event: PageEvent): void {
    if (event.button !== 0) return;
    element.setPointerCapture(event.pointerId);
    const hold = { time: this.#timeAt(event), position: this.#plots.positionOf(event) };
    const selects = event.pointerType !== 'touch' && !event.shiftKey;
    this.#pointers.set(event.pointerId, { x: event.clientX, hold, selects, isDragged: false });
  }

  #move(event: PageEvent): void {
    const pointer = this.#pointers.get(event.pointerId);
    if (pointer === undefined) return;
    if (!pointer.isDragged && Math.abs(event.clientX - pointer.x) < dragThreshold) return;
    const position = this.#plots.positionOf(event);
    if (pointer.selects) this.#plots.mark([pointer.hold.position, position]);
    const hold = pointer.selects ? pointer.hold : { ...pointer.hold, position };
    this.#pointers.set(event.pointerId, { ...pointer, hold, isDragged: true });
    const holds = [...this.#pointers.values()].filter(({ selects }) => !selects).map((one) => one.hold);
    if (holds.length > 0) this.#plots.show(drag(this.#plots.shown, holds));
  }

  #end(event: PageEvent): void {
    const pointer = this.#pointers.get(event.pointerId);
    this.#forget(event);
    if (pointer === undefined) return;
    if (!pointer.isDragged) this.#plots.click(event);
    else if (pointer.selects) {
      const [from = 0, to = 0] = [pointer.hold.time, this.#timeAt(event)].toSorted((one, other) => one - other);
      this.#plots.show({ from, to });
    }
  }

  #forget(event: PageEvent): void {
    this.#pointers.delete(event.pointerId);
    this.#plots.mark(null);
  }

  /** Touchpads report a pinch as a wheel event with the control key. A plain vertical wheel event scrolls the page. */
  #wheel(event: PageEvent): void {
    const { shown } = this.#plots;
    const isSideways = event.shiftKey || Math.abs(event.deltaX) > Math.abs(event.deltaY);
    if (event.ctrlKey || event.metaKey) {
      this.#plots.show(zoom(shown, Math.exp(Math.max(-1, Math.min(event.deltaY / 200, 1))), this.#timeAt(event)));
    } else if (isSideways) this.#plots.show(pan(shown, (event.deltaX || event.deltaY) / 1000));
    else return;
    event.preventDefault();
  }

  #key(event: PageEvent): void {
    const { shown } = this.#plots;
    const spans: { readonly [key: string]: TimeSpan | null | undefined } = {
      ArrowLeft: pan(shown, -0.2),
      ArrowRight: pan(shown, 0.2),
      '+': zoom(shown, 0.5),
      '=': zoom(shown, 0.5),
      '-': zoom(shown, 2),
      Escape: null,
      '0': null,
    };
    const span = spans[event.key ?? ''];
    if (span === undefined || event.ctrlKey || event.metaKey) return;
    event.preventDefault();
    this.#plots.show(span);
  }
}
