/** Collapsible content, which keeps the page of a long run short. */
import { type Content, html } from './markup.ts';

/** The screens on which content starts collapsed. The page script detects narrow screens (client/folds.ts). */
export type FoldOn = 'none' | 'narrow' | 'all';

export const fold = (screens: FoldOn, summary: string, content: Content): Content =>
  screens === 'none'
    ? content
    : html`<details class="fold" data-fold="${screens}" ${screens === 'narrow' && 'open'}>
        <summary>${summary}</summary>
        ${content}
      </details>`;
