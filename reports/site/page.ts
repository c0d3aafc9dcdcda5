/** Renders the index page of a results folder: the current status of each plan, its trends, and all results. */
import { readBundle } from '../html/read-bundle.ts';
import { renderDocument } from '../html/document.ts';
import { html } from '../html/markup.ts';
import type { Listing } from './listing.ts';
import { results } from './results.ts';
import { running } from './running.ts';
import { featuredFailures, recentPlans, needingAttention, statusSection } from './status.ts';
import { stylesheet } from './style.ts';
import { trends } from './trends.ts';

/** The bundled page script. */
export const pageScript: string = readBundle(new URL('./client-bundle.js', import.meta.url));

export interface IndexPage {
  readonly listing: Listing;
  /** The name of the results folder. */
  readonly store: string;
  readonly version: string;
  /** Whether the page comes from `harness serve`, which also reports running tests. */
  readonly isServed?: boolean;
}

export function indexPage({ listing, store, version, isServed = false }: IndexPage): string {
  const latest = recentPlans(listing);
  const history = trends(listing, [...new Set([...needingAttention(latest), ...latest])]);
  return renderDocument({
    title: 'Runs',
    bodyClass: 'site',
    stylesheet,
    script: pageScript,
    isServed,
    skipLink: 'Skip to the results',
    breadcrumb: store,
    main: html`${isServed && running} ${statusSection(listing)} ${history} ${results(listing, featuredFailures(latest))}`,
    footer: html`Times are in UTC.${!isServed && ' This page is self-contained and works offline.'}
      <span>harness ${version}</span>`,
  });
}
