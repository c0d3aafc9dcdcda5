/** Renders the index page of the results folder, which lists its results. */
import { existsSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { buildListing, indexPage } from '../../../reports/index.ts';
import { quote } from '../../run/plan/command.ts';
import { writeAtomically } from '../../run/results/atomic-write.ts';
import { type RecordSources, loadRecords, maxRecentRecords } from './load-records.ts';
import { harnessVersion, programName } from '../../campaigns/installation.ts';

/** The number of results that a browser can show without a noticeable delay. */
const maxResults = 2_000;

export function writeIndexPage(sources: RecordSources): void {
  writeAtomically(join(sources.store, 'index.html'), renderIndexPage(sources));
}

/** `isServed` is true for `harness serve`, whose page also shows the running tests. */
export function renderIndexPage(sources: RecordSources, isServed: boolean = false): string {
  const { store } = sources;
  const hasPage = (folder: string): boolean => existsSync(join(store, folder, 'index.html'));
  const replayCommand = (folder: string): string => `${programName()} replay ${quote(join(store, folder))}`;
  return indexPage({
    listing: buildListing(loadRecords(sources, maxRecentRecords), hasPage, maxResults, replayCommand),
    store: basename(resolve(store)),
    version: harnessVersion(),
    isServed,
  });
}
