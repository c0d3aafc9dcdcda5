/** Controls the history view: every operation as a bar on the lane of its process, with linearization points. */
import type { Color } from '../../../colors.ts';
import { lowerBound } from '../../../operations/lower-bound.ts';
import type { Orders } from '../../../operations/orders.ts';
import { type Row, annotationRows } from '../../../plots/annotations.ts';
import { type Appearance, plottedFunctions } from '../../../plots/appearance.ts';
import type { TimeSpan } from '../../../plots/plotted-run.ts';
import { sans } from '../../fonts.ts';
import type { PageElement, PageEvent, PageWindow } from '../dom.ts';
import { describeOperation } from '../operations/details.ts';
import { noFilter } from '../operation-filter.ts';
import { Gestures, type Plots, markRange } from '../plots/gestures.ts';
import { describeTime } from '../plots/status-line.ts';
import { zoom } from '../time-range.ts';
import { currentTheme } from '../theme.ts';
import type { ViewState } from '../view-state.ts';
import { Brush } from './brush.ts';
import { type Lanes, type Layers, assignLanes, fillLanes, findOperation } from './lanes.ts';
import { legendEntries, renderLegend } from './legend.ts';
import { OrderChoice, describeStep } from './order-choice.ts';
import { paint } from './paint.ts';
import { indexOfId } from './points.ts';
import { type Geometry, type HistoryOutline, layOut } from './timeline.ts';

/** The maximum distance in pixels at which a mouse or a finger still points at a bar. */
const reach = { mouse: 6, touch: 16 } as const;

const hint = 'Drag to zoom, and shift-drag to pan. Select an operation for its details; up and down step from there.';

export class TimelineView implements Plots {
  readonly #page: PageWindow;
  readonly #root: PageElement;
  readonly #state: ViewState;
  readonly #choice: OrderChoice;
  readonly #hasOrders: boolean;
  readonly #lanes: Lanes;
  readonly #annotations: readonly Row[];
  readonly #colours: Color[] = [];
  /** The indexes of the operations in each counterexample. */
  readonly #counterexamples: readonly (readonly number[])[];
  #layers: readonly Layers[] | undefined;
  /** The operation and the time under the mouse. */
  #pointed: { readonly operation: number | null; readonly time: number } | null = null;
  #isScheduled = false;

  constructor(page: PageWindow, root: PageElement, state: ViewState, outline: HistoryOutline, orders: Orders) {
    const { operations, concurrency, faults, leaders } = state.run;
    this.#page = page;
    this.#root = root;
    this.#state = state;
    this.#choice = new OrderChoice(state, orders);
    this.#hasOrders = orders.orders.some(({ length }) => length > 0);
    this.#lanes = assignLanes(operations, concurrency);
    this.#annotations = annotationRows({ incidents: [], faults, leaders, end: state.whole.to });
    for (const { index, colour } of plottedFunctions(operations.f)) this.#colours[index] = colour;
    this.#counterexamples = outline.counterexamples
      .map((ids) => ids.flatMap((id) => indexOfId(operations, Math.floor(id)) ?? []))
      .filter(({ length }) => length > 0);
  }

  start(): void {
    const lanes = this.#part('lanes');
    new Gestures(this).listen(lanes);
    lanes.addEventListener('pointermove', (event) => this.#point(event.pointerType === 'touch' ? null : event));
    lanes.addEventListener('pointerleave', () => this.#point(null));
    lanes.addEventListener('keydown', (event) => this.#step(event));
    for (const button of this.#root.querySelectorAll('[data-action]')) {
      button.hidden = button.dataset['action'] === 'violation' && this.#counterexamples.length === 0;
      button.addEventListener('click', () => this.#act(button.dataset['action']));
    }
    this.#state.subscribe((change) => {
      if (change === 'filter') this.#layers = undefined;
      this.#schedule();
    });
    new this.#page.ResizeObserver(() => this.#schedule()).observe(lanes);
    this.#page.matchMedia('(prefers-color-scheme: dark)').addEventListener('change', () => this.#redraw());
    this.#redraw();
  }

  get shown(): TimeSpan {
    return this.#state.range;
  }

  show(span: TimeSpan | null): void {
    this.#pointed = null;
    this.#state.setRange(span);
  }

  positionOf({ clientX }: PageEvent): number {
    const { left, right } = this.#geometry();
    const x = clientX - this.#part('lanes').getBoundingClientRect().left;
    return Math.max(0, Math.min((x - left) / (right - left), 1));
  }

  mark(positions: readonly [number, number] | null): void {
    const { left, right } = this.#geometry();
    markRange(this.#part('range'), positions, left, right - left);
  }

  click(event: PageEvent): void {
    const { operation } = this.#hitTest(event);
    if (operation !== null) this.#state.select(operation);
  }

  #act(action: string | undefined): void {
    const state = this.#state;
    const { range, selected, run } = state;
    const start = run.operations.invoked[selected ?? -1] ?? NaN;
    const around = start >= range.from && start <= range.to ? start : undefined;
    if (action === 'in' || action === 'out') this.show(zoom(range, action === 'in' ? 1 / 3 : 3, around));
    else if (action === 'fit')
      this.show(state.matching.length === run.operations.length ? null : this.#spanOf(state.matching));
    else this.#showViolation();
  }

  /** Zooms to the end of the displayed legal prefix. If there is none, zooms to the first counterexample. */
  #showViolation(): void {
    const state = this.#state;
    const { placed } = this.#choice.current;
    const last = placed?.end?.operation;
    const own = this.#counterexamples.find((indexes) => last === undefined || indexes.includes(last));
    const indexes = own ?? [...(placed?.operations.subarray(-5) ?? []), last as number];
    const { names, index } = state.run.operations.key;
    const keys = new Set(indexes.map((operation) => index[operation] as number));
    state.setFilter({ ...noFilter, key: keys.size === 1 && names.length > 1 ? ([...keys][0] ?? null) : null });
    this.show(this.#spanOf(indexes));
    state.select(last ?? (indexes.at(-1) as number));
  }

  /** Returns the interval of some operations with a margin, or null if there are none. */
  #spanOf(indexes: Iterable<number>): TimeSpan | null {
    const { invoked, latency } = this.#state.run.operations;
    let from = Infinity;
    let to = -Infinity;
    for (const index of indexes) {
      const start = invoked[index] as number;
      const length = latency[index] as number;
      from = Math.min(from, start);
      to = Math.max(to, length === Infinity ? start : start + length);
    }
    return from > to ? null : zoom({ from, to }, 1.25);
  }

  /**
   * Selects the previous or next operation. Follows the linearization if the selected operation is part of it, and
   * invocation order otherwise.
   */
  #step(event: PageEvent): void {
    const by = { ArrowUp: -1, ArrowDown: 1 }[event.key ?? ''];
    if (by === undefined) return;
    event.preventDefault();
    const { selected, matching, range, run } = this.#state;
    const { placed } = this.#choice.current;
    const steps = [...(placed?.operations ?? []), ...(placed?.end == null ? [] : [placed.end.operation])];
    // An operation may have several steps.
    const step = by > 0 ? steps.lastIndexOf(selected ?? -1) : steps.indexOf(selected ?? -1);
    const from = selected === null ? lowerBound(run.operations.invoked, range.from) : selected + Number(by > 0);
    const next = step === -1 ? matching[lowerBound(matching, from) - Number(by < 0)] : steps[step + by];
    if (next === undefined) return;
    this.#pointed = null;
    this.#state.reveal(next);
    this.#state.select(next);
  }

  #point(event: PageEvent | null): void {
    this.#pointed = event === null ? null : this.#hitTest(event);
    this.#part('lanes').classList.toggle('clickable', this.#pointed?.operation != null);
    this.#schedule();
  }

  #hitTest({ clientX, clientY, pointerType }: PageEvent): { readonly operation: number | null; readonly time: number } {
    const geometry = this.#geometry();
    const { left, top } = this.#part('lanes').getBoundingClientRect();
    const time = Math.max(geometry.from, Math.min(geometry.time(clientX - left), geometry.to));
    const layers = this.#currentLayers()[Math.floor((clientY - top - geometry.lanesTop) / geometry.laneHeight)];
    const tolerance = geometry.time(pointerType === 'touch' ? reach.touch : reach.mouse) - geometry.time(0);
    const { latency } = this.#state.run.operations;
    return { time, operation: layers === undefined ? null : findOperation(layers, latency, time, tolerance) };
  }

  #currentLayers(): readonly Layers[] {
    return (this.#layers ??= fillLanes(this.#state.run.operations, this.#lanes, this.#state.matching));
  }

  #geometry(): Geometry {
    return layOut(this.#state.range, this.#part('lanes').clientWidth, this.#lanes.count, this.#annotations);
  }

  #look(): Appearance {
    return { theme: currentTheme(this.#page), font: sans };
  }

  #redraw(): void {
    const entries = legendEntries(this.#state.run.operations, this.#counterexamples.length > 0, this.#hasOrders);
    this.#part('legend').replaceChildren(...renderLegend(this.#page, entries, this.#look()));
    this.#draw();
  }

  #schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    this.#page.requestAnimationFrame(() => this.#draw());
  }

  #draw(): void {
    this.#isScheduled = false;
    const { run, selected, filter } = this.#state;
    const geometry = this.#geometry();
    const { placed, text } = this.#choice.current;
    const canvas = this.#part('lanes').querySelector('canvas') as PageElement;
    paint(new Brush(canvas, geometry, this.#page.devicePixelRatio, this.#look()), {
      run,
      geometry,
      annotations: this.#annotations,
      lanes: this.#lanes,
      layers: this.#currentLayers(),
      colours: this.#colours,
      placed,
      hasKeys: filter.key === null && run.operations.key.names.length > 1,
      cited: this.#counterexamples.flat(),
      highlighted: [selected, this.#pointed?.operation ?? null].filter((index) => index !== null),
    });
    this.#write('order', text);
    this.#write('pointed', this.#describePointed());
  }

  #describePointed(): string {
    const { run, selected } = this.#state;
    const index = this.#pointed?.operation ?? selected;
    if (index === null) return this.#pointed === null ? hint : describeTime(run, this.#pointed.time);
    const { placed } = this.#choice.current;
    const step = placed === null ? null : describeStep(placed, index);
    return `${describeOperation(run, index)}${step === null ? '' : ` · ${step}`}`;
  }

  /** Sets a text only if it has changed, so that screen readers do not announce it again. */
  #write(name: 'order' | 'pointed', text: string): void {
    const element = this.#part(name);
    if (element.textContent !== text) element.textContent = text;
  }

  #part(name: 'lanes' | 'range' | 'legend' | 'order' | 'pointed'): PageElement {
    return this.#root.querySelector(`[data-${name}]`) as PageElement;
  }
}
