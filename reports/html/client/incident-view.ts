import type { Scene } from '../incidents/scene.ts';
import type { PageElement, PageWindow } from './dom.ts';
import { type Tooltip, Drawing } from './drawing/drawing.ts';
import { enableLogFilter } from './log-filter.ts';

/** Controls one incident: shows the selected case, and scrolls the log to the failure. */
export class IncidentView {
  readonly #root: PageElement;
  readonly #cases: readonly { readonly element: PageElement; readonly view: CaseView }[];

  constructor(page: PageWindow, root: PageElement, tooltip: Tooltip) {
    this.#root = root;
    this.#cases = [...root.querySelectorAll('[data-case]')].map((element) => ({
      element,
      view: new CaseView(page, element, tooltip),
    }));
    const select = root.querySelector('[data-choose]');
    select?.addEventListener('change', () => {
      this.#show(select.value);
      this.#scrollToFailure();
    });
    // Show the selected case now. The browser may have restored the selection of an earlier visit, which fires no
    // change event.
    if (select !== null) this.#show(select.value);
    root.closest('details')?.addEventListener('toggle', () => this.draw());
    for (const log of root.querySelectorAll('.node-log')) {
      enableLogFilter(page.document, log);
      log.closest('details')?.addEventListener('toggle', () => this.#scrollToFailure());
    }
  }

  /** Draws the incident, unless it is collapsed. */
  draw(): void {
    if (this.#root.closest('details')?.open === false) return;
    for (const { view } of this.#cases) view.draw();
  }

  #scrollToFailure(): void {
    const log = this.#root.querySelector(this.#cases.length > 0 ? '[data-case]:not([hidden]) .scroll' : '.scroll');
    const failure = log?.querySelector('[data-failure]');
    if (log === null || failure === null || failure === undefined) return;
    const below = failure.getBoundingClientRect().bottom - log.getBoundingClientRect().bottom;
    log.scrollTop += Math.max(0, below + 24);
  }

  #show(index: string): void {
    for (const [caseIndex, { element }] of this.#cases.entries()) element.hidden = String(caseIndex) !== index;
  }
}

interface CaseData {
  readonly scene: Scene;
  /**
   * The steps of the legal order, one per card on the page, ending with the rejected operation. Empty if there is no
   * order to step through.
   */
  readonly steps: readonly { readonly operations: readonly number[]; readonly description: string }[];
}

/**
 * Controls one case of an incident. It steps through the legal order and highlights related parts of the text and the
 * drawing.
 */
class CaseView {
  readonly #page: PageWindow;
  readonly #root: PageElement;
  readonly #host: PageElement;
  readonly #data: CaseData;
  readonly #drawing: Drawing;
  #step: number;
  #isWaiting = false;

  constructor(page: PageWindow, root: PageElement, tooltip: Tooltip) {
    this.#page = page;
    this.#root = root;
    this.#data = JSON.parse(root.querySelector('[data-scene]')?.textContent ?? 'null') as CaseData;
    this.#host = root.querySelector('[data-drawing]') as PageElement;
    this.#drawing = new Drawing(page.document, this.#host, this.#data.scene, (element, lines) => {
      tooltip(element, lines);
      this.#linkHighlight(element);
    });
    this.#step = this.#data.steps.length;
    for (const controls of root.querySelectorAll('[data-scripted]')) controls.hidden = false;
    for (const linked of root.querySelectorAll('[data-operation], [data-before]')) this.#linkHighlight(linked);
    for (const token of root.querySelectorAll('.token')) this.#addTooltip(token, tooltip);
    this.#listen();
    this.#showStep();
  }

  /**
   * Draws the case now, or as soon as it becomes visible. A case is not visible while another case is selected or the
   * page is hidden.
   */
  draw(): void {
    if (this.#host.clientWidth === 0) {
      this.#drawWhenVisible();
      return;
    }
    this.#drawing.draw();
    this.#fade();
  }

  #drawWhenVisible(): void {
    if (this.#isWaiting) return;
    this.#isWaiting = true;
    const observer = new this.#page.ResizeObserver(() => {
      if (this.#host.clientWidth === 0) return;
      observer.disconnect();
      this.#isWaiting = false;
      this.draw();
    });
    observer.observe(this.#host);
  }

  #addTooltip(token: PageElement, tooltip: Tooltip): void {
    const items = this.#data.scene.lanes.flatMap((lane) => lane.items);
    const item = items.find(({ operation }) => String(operation) === token.dataset['operation']);
    if (item !== undefined) tooltip(token, item.lines);
  }

  #listen(): void {
    for (const button of this.#root.querySelectorAll('[data-move]')) {
      const by = button.dataset['move'];
      button.addEventListener('click', () => this.#goToStep(by === 'end' ? Infinity : this.#step + Number(by)));
    }
    this.#root.querySelector('[data-stepper]')?.addEventListener('keydown', (event) => {
      const by = { ArrowLeft: -1, ArrowRight: 1, Home: -Infinity, End: Infinity }[event.key ?? ''];
      if (by === undefined) return;
      event.preventDefault();
      this.#goToStep(this.#step + by);
    });
  }

  #goToStep(step: number): void {
    this.#step = Math.max(0, Math.min(this.#data.steps.length, step));
    this.#showStep();
    this.#fade();
  }

  /** Fades the operations that have not taken effect at this step. */
  #fade(): void {
    const waiting = new Set(this.#data.steps.slice(this.#step).flatMap(({ operations }) => operations.map(String)));
    for (const item of this.#root.querySelectorAll('.item[data-operation]')) {
      item.classList.toggle('pending', waiting.has(item.dataset['operation'] ?? ''));
    }
  }

  #showStep(): void {
    const { steps } = this.#data;
    let index = 0;
    for (const card of this.#root.querySelectorAll('[data-step]')) {
      card.classList.toggle('done', index < this.#step);
      card.classList.toggle('now', index === this.#step - 1);
      index++;
    }
    for (const button of this.#root.querySelectorAll('[data-move]')) {
      // Use `aria-disabled`, because a `disabled` button would lose the focus and the arrow keys would stop working.
      const end = button.dataset['move'] === '-1' ? 0 : steps.length;
      button.setAttribute('aria-disabled', String(this.#step === end));
    }
    const description = this.#root.querySelector('[data-description]');
    if (description !== null)
      description.textContent = steps[this.#step - 1]?.description ?? 'Nothing has taken effect yet.';
  }

  /** Highlights the elements related to `element` while it is hovered or focused. */
  #linkHighlight(element: PageElement): void {
    const { operation, before, after } = element.dataset;
    const highlight = (on: boolean): void => {
      for (const other of this.#root.querySelectorAll('[data-operation], [data-before]')) {
        const data = other.dataset;
        const same =
          operation === undefined
            ? data['before'] === before && data['after'] === after && before !== undefined
            : data['operation'] === operation;
        other.classList.toggle('highlighted', on && same);
      }
    };
    for (const type of ['pointerenter', 'focus']) element.addEventListener(type, () => highlight(true));
    for (const type of ['pointerleave', 'blur']) element.addEventListener(type, () => highlight(false));
  }
}
