/** Finds the runs in a store. */
import { type Dirent, existsSync, lstatSync, readdirSync } from 'node:fs';
import { join } from 'node:path';

export interface StoredRun {
  /** `raft-register-partition/20261120T134502.123Z` */
  readonly name: string;
  /** Milliseconds since 1970. */
  readonly startedAt: number;
}

/** By time. Follows no links, so that nothing outside of the store is ever taken for a run. */
export const runFolders = (store: string): readonly StoredRun[] =>
  foldersIn(store)
    .flatMap((name) =>
      foldersIn(join(store, name)).flatMap((time) => {
        const startedAt = timeOf(time);
        return startedAt === null ? [] : [{ name: `${name}/${time}`, startedAt }];
      }),
    )
    .toSorted((one, other) => one.startedAt - other.startedAt || (one.name < other.name ? -1 : 1));

/** The path of the latest run: the link `latest`, or without it the newest folder. The former if there is no run. */
export function latestRun(store: string): string {
  const link = join(store, 'latest');
  return existsSync(link) && isLink(link) ? link : join(store, runFolders(store).at(-1)?.name ?? 'latest');
}

export const isLink = (path: string): boolean => lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() === true;

function foldersIn(path: string): readonly string[] {
  return entriesIn(path).flatMap((entry) => (entry.isDirectory() ? [entry.name] : []));
}

function entriesIn(path: string): readonly Dirent[] {
  try {
    return readdirSync(path, { withFileTypes: true });
  } catch {
    return [];
  }
}

/** Of the name of a folder, `20261120T134502.123Z`; null for any other name. */
function timeOf(name: string): number | null {
  const parts = /^(\d{4})(\d{2})(\d{2}T\d{2})(\d{2})(\d{2}\.\d{3}Z)$/.exec(name);
  if (parts === null) return null;
  const [, year, month, hour, minute, second] = parts;
  const time = Date.parse(`${year}-${month}-${hour}:${minute}:${second}`);
  return Number.isNaN(time) ? null : time;
}
