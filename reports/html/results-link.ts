import { type Markup, html } from './markup.ts';

/**
 * Returns the attributes of a link from a run's page to `path` in the results folder. client/results-links.ts corrects
 * the link if the page was opened through `store/latest`.
 */
export const linkInResults = (runName: string, path: string): Markup =>
  html`href="${'../'.repeat(runName.split('/').length)}${path}" data-in-results="${path}" data-run-name="${runName}"`;
