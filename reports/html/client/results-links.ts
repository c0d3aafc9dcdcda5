import type { PageWindow } from './dom.ts';

/**
 * Corrects the links to other pages of the results folder if this page was opened through `store/latest`. A browser does
 * not resolve that symbolic link, which is one level higher than the run's folder and than `store/TEST/latest`.
 */
export function correctResultsLinks({ document, location }: PageWindow): void {
  const [parent = '', folder] = location.pathname.split('/').slice(-3, -1);
  if (folder !== 'latest') return;
  for (const link of document.querySelectorAll('[data-in-results]')) {
    const { inResults = '', runName = '' } = link.dataset;
    if (!runName.startsWith(`${decodeURIComponent(parent)}/`)) link.setAttribute('href', `../${inResults}`);
  }
}
