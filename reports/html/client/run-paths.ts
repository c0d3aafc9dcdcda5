import { quoteLiteral } from '../../../src/core/shell-quote.ts';
import type { PageWindow } from './dom.ts';

/**
 * If the page was opened from disk, replaces the recorded run folders in its commands with their current paths. A
 * served page does not know where its files are, and keeps the recorded paths.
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
