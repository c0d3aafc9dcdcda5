/** Renders the index page of a results folder: the current status of each plan, its trends, and all results. */
import { documentText } from '../html/document.ts';
import { html } from '../html/markup.ts';
import { type Listing } from './listing.ts';
import { pageScript } from './page-script.ts';
import { results } from './results.ts';
import { running } from './running.ts';
import { latestOf, notableOf, standing } from './standing.ts';
import { stylesheet } from './style.ts';
import { trends } from './trends.ts';

export interface StorePage {
  readonly listing: Listing;
  /** The name of the results folder. */
  readonly store: string;
  readonly version: string;
  /** Whether the page comes from `harness serve`, which also reports running tests. */
  readonly isServed?: boolean;
}

export function storePage({ listing, store, version, isServed = false }: StorePage): string {
  const latest = latestOf(listing);
  const history = trends(listing, [...new Set([...notableOf(latest), ...latest])]);
  return documentText({
    title: 'Runs',
    kind: 'site',
    stylesheet,
    script: pageScript,
    isServed,
    skip: 'Skip to the results',
    crumb: store,
    parts: [...(history === null ? [] : [['trends', 'Trends'] as const]), ['results', 'Results']],
    main: html`${isServed && running} ${standing(listing)} ${history} ${listing.commands.length > 0 && results(listing)}`,
    footer: html`Times are in UTC.${!isServed && ' This page is self-contained and works offline.'}
      <span>harness ${version}</span>`,
  });
}
