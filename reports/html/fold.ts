/** A row of a card that expands on request, which keeps the page short. */
import { type Content, type Markup, html } from './markup.ts';

/** `summary` is shown next to the title, also while the row is collapsed. */
export const fold = (title: string, summary: string, content: Content, isOpen: boolean = false): Markup =>
  html`<details class="fold" data-fold="${title}" ${isOpen && html`open`}>
    <summary><b>${title}</b> ${summary !== '' && html`<span>${summary}</span>`}</summary>
    ${content}
  </details>`;
