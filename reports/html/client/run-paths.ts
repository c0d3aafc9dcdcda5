import { quoteLiteral } from '../../../src/core/shell-quote.ts';
import type { PageWindow } from './dom.ts';

/**
 * Makes the commands on a page that was opened from disk name the folders beside it, and not those of the machine that
 * made the runs. A served page does not know where its files are, and keeps the recorded paths.
 */
export function correctRunPaths({ document, location }: PageWindow): void {
  if (location.protocol !== 'file:') return;
  for (const word of document.querySelectorAll('[data-run-path]')) {
    const folder = location.pathname.replace(/\/[^/]*$/, '');
    // A file URL may have a `%` that escapes nothing, so decode only what is valid.
    const decoded = new URLSearchParams(`path=${folder.replaceAll(/[+&]/g, encodeURIComponent)}`).get('path');
    word.textContent = quoteLiteral([decoded, word.dataset['runPath']].filter(Boolean).join('/'));
  }
}
