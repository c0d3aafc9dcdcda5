/**
 * Controls the plots of the page. All plots show the shared time range, and clicking a point navigates to its operation.
 */
import { rowHeight, annotationAt, type Annotation, annotationRows } from '../../../plots/annotations.ts';
import type { Plot, View } from '../../../plots/frame.ts';
import { latencyPlot } from '../../../plots/latency-plot.ts';
import type { Appearance } from '../../../plots/appearance.ts';
import type { Outline, PlottedRun, TimeSpan } from '../../../plots/plotted-run.ts';
import { quantilesPlot } from '../../../plots/quantiles-plot.ts';
import { ratePlot } from '../../../plots/rate-plot.ts';
import { sans } from '../../fonts.ts';
import type { PageWindow, PageElement, PageEvent } from '../dom.ts';
import { goTo } from '../go-to.ts';
import { describeOperation } from '../operations/details.ts';
import { currentTheme } from '../theme.ts';
import { type ViewState, debounce } from '../view-state.ts';
import { type PageChart, createChart, type NearestPoint, findNearestPoint } from './charts.ts';
import { Gestures, type Plots, markRange } from './gestures.ts';
import { describeTime, describeView } from './status-line.ts';
import { padRange } from '../time-range.ts';

/** Draws the plots, if the page has any. */
export function showPlots(page: PageWindow, state: ViewState): void {
  const root = page.document.querySelector('[data-plots]');
  const outline = page.document.querySelector('[data-outline]')?.textContent;
  const { run } = state;
  if (root === null || outline == null) return;
  const { summary, ...rest } = JSON.parse(outline) as Outline;
  root.hidden = false;
  const isWhole = run.operations.length === rest.total;
  new PlotsView(page, root, state, { ...run, ...rest, summary: isWhole ? null : summary }).start();
  for (const element of page.document.querySelectorAll('[data-no-plots]')) element.hidden = true;
}

/** The plots from top to bottom. */
const definitions: readonly ((run: PlottedRun, view: View) => Plot)[] = [latencyPlot, quantilesPlot, ratePlot];

class PlotsView implements Plots {
  readonly #page: PageWindow;
  readonly #root: PageElement;
  readonly #run: PlottedRun;
  readonly #state: ViewState;
  readonly #canvases: readonly PageElement[];
  #charts: readonly PageChart[] = [];
  /**
   * The time range that the charts currently show. It lags behind the range in `ViewState` after another view changes
   * that range.
   */
  #shown: TimeSpan;

  constructor(page: PageWindow, root: PageElement, state: ViewState, run: PlottedRun) {
    this.#page = page;
    this.#root = root;
    this.#run = run;
    this.#state = state;
    this.#shown = state.range;
    this.#canvases = [...root.querySelectorAll('canvas')];
  }

  start(): void {
    this.#root.style.setProperty('--rows', `${annotationRows(this.#run).length * rowHeight}px`);
    this.#redraw(currentTheme(this.#page));
    this.#page
      .matchMedia('(prefers-color-scheme: dark)')
      .addEventListener('change', () => this.#redraw(currentTheme(this.#page)));
    this.#page.addEventListener('beforeprint', () => this.#redraw('light'));
    this.#page.addEventListener('afterprint', () => this.#redraw(currentTheme(this.#page)));
    const follow = debounce(this.#page, () => {
      if (this.#shown !== this.#state.range) this.#adoptRange();
    });
    this.#state.subscribe(follow);
    this.#showReset();
    const track = this.#part('track');
    new Gestures(this).listen(track);
    track.addEventListener('pointermove', (event) => this.#updateStatus(event));
    track.addEventListener('pointerleave', () => this.#updateStatus(null));
    this.#part('whole').addEventListener('click', () => this.show(null));
    const menu = this.#part('zoom-to');
    menu.addEventListener('change', () => {
      const { value } = menu;
      const [from = NaN, to = NaN] = value.split(' ').map(Number);
      this.show(value === '' ? null : padRange({ from, to }));
      menu.value = value;
    });
  }

  get shown(): TimeSpan {
    return this.#shown;
  }

  show(span: TimeSpan | null): void {
    this.#state.setRange(span);
    this.#adoptRange();
  }

  #adoptRange(): void {
    this.#shown = this.#state.range;
    this.#part('zoom-to').value = '';
    this.#page.requestAnimationFrame(() => this.#update());
  }

  positionOf({ clientX }: PageEvent): number {
    const { left, right } = this.#area();
    return Math.max(0, Math.min((clientX - left) / (right - left), 1));
  }

  mark(positions: readonly [number, number] | null): void {
    const { left, right, offset } = this.#area();
    markRange(this.#part('selection'), positions, left - offset, right - left);
  }

  click(event: PageEvent): void {
    const { spot, annotation } = this.#hitTest(event);
    if (annotation !== null) this.show(padRange(annotation));
    else if (spot !== null) goTo(this.#page, this.#run.operations.id[spot.operation] as number);
  }

  /** Describes the item under the pointer. `event` is null when the pointer is outside the plots. */
  #updateStatus(event: PageEvent | null): void {
    const cross = this.#part('cross');
    const ring = this.#part('ring');
    const status = this.#part('status');
    const under = event === null ? null : this.#hitTest(event);
    cross.hidden = event === null;
    ring.hidden = under?.spot == null;
    if (event === null || under === null) {
      status.textContent = describeView(this.#run, this.#shown, this.#spots());
      return;
    }
    const { left, right, offset } = this.#area();
    const position = this.positionOf(event);
    cross.style.setProperty('left', `${left - offset + position * (right - left)}px`);
    this.#part('track').classList.toggle('clickable', under.spot !== null || under.annotation !== null);
    const time = this.#shown.from + position * (this.#shown.to - this.#shown.from);
    const { spot, annotation } = under;
    if (spot !== null) {
      ring.style.setProperty('left', `${left - offset + spot.x - (this.#charts[0]?.chartArea.left ?? 0)}px`);
      ring.style.setProperty('top', `${spot.y + under.top}px`);
    }
    status.textContent =
      spot !== null
        ? `${describeOperation(this.#run, spot.operation)} · click to show in the list`
        : (annotation?.names[0] ?? describeTime(this.#run, time));
  }

  #hitTest({ clientX, clientY }: PageEvent): { spot: NearestPoint | null; annotation: Annotation | null; top: number } {
    const [chart] = this.#charts;
    const [canvas] = this.#canvases;
    if (chart === undefined || canvas === undefined) return { spot: null, annotation: null, top: 0 };
    const { left, top } = canvas.getBoundingClientRect();
    const x = clientX - left;
    const y = clientY - top;
    return {
      spot: findNearestPoint(chart, x, y),
      annotation: annotationAt(chart, this.#run, x, y),
      top: top - this.#part('track').getBoundingClientRect().top,
    };
  }

  /** Returns the screen coordinates of the plot edges. `offset` is the left edge of their container. */
  #area(): { readonly left: number; readonly right: number; readonly offset: number } {
    const offset = this.#part('track').getBoundingClientRect().left;
    const { left = 0 } = this.#canvases[0]?.getBoundingClientRect() ?? {};
    const { left: from = 0, right: to = 1 } = this.#charts[0]?.chartArea ?? {};
    return { left: left + from, right: left + to, offset };
  }

  #spots(): number {
    return (this.#charts[0]?.data.datasets ?? []).reduce((sum, { data }) => sum + data.length, 0);
  }

  #plots(theme: Appearance['theme']): readonly Plot[] {
    const look: Appearance = { theme, font: sans };
    const width = this.#part('track').clientWidth;
    return definitions.map((define, index) =>
      define(this.#run, { ...this.#shown, look, width, hasAnnotations: index === 0 }),
    );
  }

  #redraw(theme: Appearance['theme']): void {
    for (const chart of this.#charts) chart.destroy();
    this.#charts = this.#plots(theme).map((plot, index) => createChart(this.#canvases[index] as PageElement, plot));
    this.#updateStatus(null);
  }

  #update(): void {
    for (const [index, plot] of this.#plots(currentTheme(this.#page)).entries()) {
      const chart = this.#charts[index] as PageChart;
      chart.data = plot.data;
      if (plot.options !== undefined) chart.options = plot.options;
      chart.update('none');
    }
    this.#showReset();
    this.#updateStatus(null);
  }

  #showReset(): void {
    this.#part('whole').setAttribute('aria-disabled', String(this.#shown === this.#state.whole));
  }

  #part(name: 'track' | 'cross' | 'ring' | 'selection' | 'status' | 'whole' | 'zoom-to'): PageElement {
    return this.#root.querySelector(`[data-${name}]`) as PageElement;
  }
}
