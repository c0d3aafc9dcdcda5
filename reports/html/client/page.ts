import { enableCopyButtons } from './copy-buttons.ts';
import type { PageElement, PageWindow } from './dom.ts';
import type { Tooltip } from './drawing/drawing.ts';
import { followLinks } from './go-to.ts';
import { showHistory } from './history.ts';
import { IncidentView } from './incident-view.ts';
import { showMessages } from './messages/messages-view.ts';
import { correctResultsLinks } from './results-links.ts';
import { correctRunPaths } from './run-paths.ts';
import { applyTheme } from './theme.ts';

/** Initializes the page: theme, tooltips, Copy buttons, incidents, operations and plots. */
export class Page {
  readonly #page: PageWindow;
  readonly #tooltip: PageElement | null;

  constructor(page: PageWindow) {
    this.#page = page;
    this.#tooltip = page.document.querySelector('#tooltip');
  }

  start(): void {
    const page = this.#page;
    applyTheme(page);
    enableCopyButtons(page);
    correctResultsLinks(page);
    correctRunPaths(page);
    const tooltip: Tooltip = (element, lines) => this.#addTooltip(element, lines);
    const roots = [...page.document.querySelectorAll('[data-incident]')];
    const views = roots.map((root) => new IncidentView(page, root, tooltip));
    const drawAll = (): void => views.forEach((view) => view.draw());
    drawAll();
    let width = page.innerWidth;
    page.addEventListener('resize', () => {
      if (page.innerWidth === width) return;
      width = page.innerWidth;
      drawAll();
    });
    showMessages(page);
    followLinks(page);
    void showHistory(page);
  }

  #addTooltip(element: PageElement, lines: readonly string[]): void {
    for (const type of ['pointerenter', 'focus']) {
      element.addEventListener(type, () => this.#show(element.getBoundingClientRect(), lines));
    }
    for (const type of ['pointerleave', 'blur']) {
      element.addEventListener(type, () => {
        if (this.#tooltip !== null) this.#tooltip.hidden = true;
      });
    }
  }

  #show(at: ReturnType<PageElement['getBoundingClientRect']>, lines: readonly string[]): void {
    const tooltip = this.#tooltip;
    if (tooltip === null) return;
    tooltip.replaceChildren(
      ...lines.map((line, index) => {
        const element = this.#page.document.createElement(index === 0 ? 'b' : 'span');
        element.textContent = line;
        return element;
      }),
    );
    tooltip.hidden = false;
    const { width, height } = tooltip.getBoundingClientRect();
    const left = Math.max(8, Math.min(at.left + at.width / 2 - width / 2, this.#page.innerWidth - width - 8));
    const below = at.bottom + 8 + height < this.#page.innerHeight;
    tooltip.style.setProperty('left', `${left}px`);
    tooltip.style.setProperty('top', `${below ? at.bottom + 8 : Math.max(8, at.top - height - 8)}px`);
  }
}
