import type { PageWindow } from './dom.ts';

/**
 * Fixes the relative links to other pages if this page was opened through the symbolic link `store/latest`. The browser
 * sees only the link's path, which is one level shallower than the run's real folder and than `store/TEST/latest`.
 */
export function correctResultsLinks({ document, location }: PageWindow): void {
  const [parent = '', folder] = location.pathname.split('/').slice(-3, -1);
  if (folder !== 'latest') return;
  for (const link of document.querySelectorAll('[data-in-results]')) {
    const { inResults = '', runName = '' } = link.dataset;
    if (!runName.startsWith(`${decodeURIComponent(parent)}/`)) link.setAttribute('href', `../${inResults}`);
  }
}
