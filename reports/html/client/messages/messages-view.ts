/**
 * Controls the message diagram: its filters, its keyboard shortcuts, the details of the selected row, and the links to
 * the story of the failure.
 */
import type { Detail, Diagram } from '../../messages/diagram.ts';
import type { PageElement, PageEvent, PageWindow } from '../dom.ts';
import { describeRow } from './row-text.ts';
import { type Filter, arrangeRows } from './rows.ts';
import { Viewport } from './viewport.ts';
import { listenForGestures } from './zoom-gestures.ts';

/** Draws the diagram, if the page has one, as soon as it is visible. */
export function showMessages(page: PageWindow): void {
  const root = page.document.querySelector('[data-messages]');
  if (root === null) return;
  let view: MessagesView | null = null;
  let width = 0;
  const draw = (): void => {
    if (root.clientWidth === 0 || root.clientWidth === width) return;
    width = root.clientWidth;
    if (view === null) view = new MessagesView(page, root);
    else view.resize();
  };
  draw();
  new page.ResizeObserver(() => page.requestAnimationFrame(draw)).observe(root);
}

const zoomStep = 1.5;

class MessagesView {
  readonly #page: PageWindow;
  readonly #root: PageElement;
  readonly #diagram: Diagram;
  readonly #viewport: Viewport;
  #filter: Filter;
  #selected: number | null = null;
  /** The row that was last clicked or reached with the keyboard. */
  #cursor: number | null = null;

  constructor(page: PageWindow, root: PageElement) {
    this.#page = page;
    this.#root = root;
    this.#diagram = JSON.parse(this.#find('[data-diagram-content]').textContent ?? '') as Diagram;
    this.#filter = { detail: this.#diagram.detail, hiddenTypes: new Set(), showsLogs: true };
    this.#find('[data-diagram]').hidden = false;
    const rows = arrangeRows(this.#diagram, this.#filter);
    this.#viewport = new Viewport(page.document, this.#find('[data-viewport]'), this.#diagram, rows);
    this.#viewport.startAt(this.#diagram.firstSentence);
    this.#listenToButtons();
    this.#listenToViewport();
    this.#showButtons();
  }

  resize(): void {
    this.#viewport.show();
  }

  #find(selector: string): PageElement {
    return this.#root.querySelector(selector) as PageElement;
  }

  #listenToButtons(): void {
    const onClick = (name: string, then: (value: string, button: PageElement) => void): void => {
      for (const button of this.#root.querySelectorAll(`[data-${name}]`)) {
        button.addEventListener('click', (event) => {
          event.preventDefault();
          then(button.dataset[name] ?? '', button);
        });
      }
    };
    onClick('detail', (level) => this.#setFilter({ detail: Number(level) as Detail }));
    onClick('logs', () => this.#setFilter({ showsLogs: !this.#filter.showsLogs }));
    onClick('type', (type) => {
      const hiddenTypes = new Set(this.#filter.hiddenTypes);
      if (!hiddenTypes.delete(type)) hiddenTypes.add(type);
      this.#setFilter({ hiddenTypes });
    });
    onClick('show-types', (_, button) => {
      const types = this.#find('[data-types]');
      types.hidden = !types.hidden;
      button.setAttribute('aria-expanded', String(!types.hidden));
    });
    onClick('scale', (key) => this.#press(key));
    onClick('sentence', (index) => {
      this.#select(Number(index) === this.#selected ? null : Number(index), true);
      if (this.#selected === null) return;
      this.#inspectSentence(this.#selected);
      this.#find('[data-diagram]').scrollIntoView({ block: 'nearest' });
    });
  }

  #listenToViewport(): void {
    const { element } = this.#viewport;
    element.addEventListener('pointermove', (event) => {
      const row = indexAt(event, 'row');
      if (row !== null && event.pointerType !== 'touch') this.#inspect(row);
    });
    element.addEventListener('pointerleave', () => this.#inspect(this.#cursor));
    element.addEventListener('focus', () => {
      if (this.#cursor === null) this.#inspect(this.#nextRow(this.#viewport.firstVisible - 1, 1));
    });
    element.addEventListener('keydown', (event) => {
      if (!event.ctrlKey && !event.metaKey && this.#press(event.key ?? '')) event.preventDefault();
    });
    listenForGestures(this.#viewport, (event) => {
      this.#cursor = indexAt(event, 'row');
      this.#select(indexAt(event, 'badge') ?? this.#sentenceAtCursor(), false);
      this.#inspect(this.#cursor);
    });
  }

  /** Performs the action bound to a key. Returns false if the key has no action. */
  #press(key: string): boolean {
    const viewport = this.#viewport;
    const action = new Map([
      ['+', () => viewport.zoomBy(zoomStep)],
      ['=', () => viewport.zoomBy(zoomStep)],
      ['-', () => viewport.zoomBy(1 / zoomStep)],
      ['f', () => viewport.zoomBy(0)],
      ['0', () => viewport.resetZoom()],
      ['ArrowDown', () => this.#moveCursor(1)],
      ['ArrowUp', () => this.#moveCursor(-1)],
      ['Enter', () => this.#select(this.#sentenceAtCursor(), false)],
      ['Escape', () => this.#select(null, false)],
    ]).get(key);
    action?.();
    return action !== undefined;
  }

  #sentenceAtCursor(): number | null {
    return this.#viewport.rows[this.#cursor ?? -1]?.row.sentences[0] ?? null;
  }

  /** Returns the nearest row with a caption in a direction, or null. */
  #nextRow(from: number, by: 1 | -1): number | null {
    const { rows } = this.#viewport;
    for (let index = from + by; index >= 0 && index < rows.length; index += by) {
      const { row, caption } = rows[index] as (typeof rows)[number];
      if (row.kind !== 'gap' && caption.lead + caption.rest !== '') return index;
    }
    return null;
  }

  #moveCursor(by: 1 | -1): void {
    const from = this.#cursor ?? this.#nextRow(this.#viewport.firstVisible - 1, 1) ?? 0;
    this.#cursor = this.#nextRow(from, by) ?? from;
    this.#viewport.reveal(this.#cursor);
    this.#inspect(this.#cursor);
  }

  /**
   * Outlines a row, highlights the story sentences that refer to it, and shows the row's details. Null clears the
   * outline, but leaves the details in place.
   */
  #inspect(index: number | null): void {
    const row = this.#viewport.rows[index ?? -1]?.row;
    this.#viewport.mark(index);
    for (const button of this.#root.querySelectorAll('[data-sentence]')) {
      button.classList.toggle('pointed', row?.sentences.includes(Number(button.dataset['sentence'])) ?? false);
    }
    if (row === undefined) return;
    const parts = describeRow(row).map((text, part) => {
      const element = this.#page.document.createElement(part === 0 ? 'b' : 'code');
      element.textContent = text;
      return element;
    });
    this.#find('[data-content]').replaceChildren(...parts);
  }

  #select(sentence: number | null, shouldMove: boolean): void {
    this.#selected = sentence;
    if (sentence !== null && shouldMove) {
      const own = new Set(
        this.#diagram.messages.filter(({ sentences }) => sentences.includes(sentence)).map(({ type }) => type),
      );
      this.#setFilter({ hiddenTypes: new Set([...this.#filter.hiddenTypes].filter((type) => !own.has(type))) });
    }
    this.#viewport.select(sentence, shouldMove);
    if (sentence !== null) {
      this.#showState(sentence);
      // Scroll only the story's pane. On a narrow screen it does not scroll, and the page stays put.
      const story = this.#find('.story');
      const outer = story.getBoundingClientRect();
      const inner = this.#find(`[data-sentence="${sentence}"]`).getBoundingClientRect();
      story.scrollTop += Math.min(inner.top - outer.top, Math.max(0, inner.bottom - outer.bottom));
    }
    this.#showButtons();
  }

  /** Shows the parts of the page that belong to one sentence, such as a picture of the system's state. */
  #showState(sentence: number): void {
    for (const element of this.#root.querySelectorAll('[data-for-step]'))
      element.hidden = !(element.dataset['forStep'] ?? '').split(' ').includes(String(sentence));
  }

  /** Moves the cursor to the first message of a sentence, or else to its first row. */
  #inspectSentence(sentence: number): void {
    const own = [...this.#viewport.rows.entries()].filter(([, { row }]) => row.sentences.includes(sentence));
    this.#cursor = (own.find(([, { row }]) => row.kind === 'send') ?? own[0])?.[0] ?? null;
    this.#inspect(this.#cursor);
  }

  #setFilter(change: Partial<Filter>): void {
    this.#filter = { ...this.#filter, ...change };
    this.#cursor = null;
    this.#viewport.show(arrangeRows(this.#diagram, this.#filter));
    this.#showButtons();
  }

  #showButtons(): void {
    const { detail, hiddenTypes, showsLogs } = this.#filter;
    const press = (name: string, isPressed: (value: string) => boolean): void => {
      for (const button of this.#root.querySelectorAll(`[data-${name}]`)) {
        button.setAttribute('aria-pressed', String(isPressed(button.dataset[name] ?? '')));
      }
    };
    press('detail', (level) => Number(level) === detail);
    press('type', (type) => !hiddenTypes.has(type));
    press('logs', () => showsLogs);
    for (const link of this.#root.querySelectorAll('[data-sentence]')) {
      link.setAttribute('aria-current', String(Number(link.dataset['sentence']) === this.#selected));
    }
    this.#find('[data-show-types]').textContent =
      hiddenTypes.size === 0 ? 'Types' : `Types (${hiddenTypes.size} hidden)`;
  }
}

/** Returns the index of the row or the sentence number under the pointer. */
function indexAt(event: PageEvent, name: 'row' | 'badge'): number | null {
  const index = event.target?.closest(`[data-${name}]`)?.dataset[name];
  return index === undefined ? null : Number(index);
}
