import { CaseView } from './case-view.ts';
import type { PageElement, PageWindow } from './dom.ts';
import type { Tooltip } from './drawing/drawing.ts';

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
    select?.addEventListener('change', () => this.#show(select.value));
    // A browser that restores the selection of an earlier visit fires no change event.
    if (select !== null) this.#show(select.value);
    root.addEventListener('toggle', () => this.draw());
  }

  /** Draws the incident, unless it is collapsed. */
  draw(): void {
    if (this.#root.open === false) return;
    for (const { view } of this.#cases) view.draw();
    const log = this.#root.querySelector('.scroll');
    const failure = log?.querySelector('[data-failure]');
    if (log === null || failure === null || failure === undefined) return;
    const below = failure.getBoundingClientRect().bottom - log.getBoundingClientRect().bottom;
    log.scrollTop += Math.max(0, below + 24);
  }

  #show(index: string): void {
    for (const [caseIndex, { element }] of this.#cases.entries()) element.hidden = String(caseIndex) !== index;
  }
}
