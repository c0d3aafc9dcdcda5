/** Writes the page of a store, which lists all of its results. */
import { existsSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { buildListing } from '../../reports/site/listing.ts';
import { indexPage } from '../../reports/site/page.ts';
import { writeAtomically } from '../harness/results/whole-file.ts';
import { type KnownIn, knownRecords, newestRecords } from './known-records.ts';
import { harnessVersion } from './version.ts';

/** What a browser shows without delay. */
const mostResults = 2_000;

export function writeStorePage(known: KnownIn): void {
  writeAtomically(join(known.store, 'index.html'), storePageOf(known));
}

/** `isServed`: whether it comes from `harness serve`, which also tells what is running. */
export function storePageOf(known: KnownIn, isServed: boolean = false): string {
  const { store } = known;
  const hasPage = (folder: string): boolean => existsSync(join(store, folder, 'index.html'));
  return indexPage({
    listing: buildListing(knownRecords(known, newestRecords), hasPage, mostResults),
    store: basename(resolve(store)),
    version: harnessVersion(),
    isServed,
  });
}
