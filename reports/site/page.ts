/** The page of a store: how its plans stand, how they went over time, and all results. */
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
  /** The name of its folder. */
  readonly store: string;
  readonly version: string;
  /** Whether it comes from a server that also tells what is running. */
  readonly isServed?: boolean;
}

export function storePage({ listing, store, version, isServed = false }: StorePage): string {
  const latest = latestOf(listing);
  const history = trends(listing, [...new Set([...notableOf(latest), ...latest])]);
  return documentText({
    title: 'Runs',
    kind: 'store',
    stylesheet,
    script: pageScript,
    isServed,
    skip: 'Skip to the results',
    crumb: store,
    parts: [...(history === null ? [] : [['trends', 'Trends'] as const]), ['results', 'Results']],
    main: html`${isServed && running} ${standing(listing)} ${history} ${listing.commands.length > 0 && results(listing)}`,
    footer: html`Times are in UTC.${!isServed && ' This page is one file and needs no network.'}
      <span>harness ${version}</span>`,
  });
}
