import { type Dirent, existsSync, lstatSync, readdirSync } from 'node:fs';
import { join } from 'node:path';

export interface StoredRun {
  /** The path within the results folder, such as `raft-register-partition/20261120T134502.123Z`. */
  readonly name: string;
  /** Milliseconds since the Unix epoch. */
  readonly startedAt: number;
}

/**
 * Lists the runs, oldest first. Does not follow symlinks, so nothing outside the results folder is mistaken for a run.
 */
export const runFolders = (resultsFolder: string): readonly StoredRun[] =>
  listFolders(resultsFolder)
    .flatMap((name) =>
      listFolders(join(resultsFolder, name)).flatMap((time) => {
        const startedAt = parseFolderTime(time);
        return startedAt === null ? [] : [{ name: `${name}/${time}`, startedAt }];
      }),
    )
    .toSorted((one, other) => one.startedAt - other.startedAt || (one.name < other.name ? -1 : 1));

/**
 * Returns the path of the latest run: the `latest` link if it is valid, or else the newest folder. Returns the path of
 * the link if there is no run.
 */
export function latestRun(resultsFolder: string): string {
  const link = join(resultsFolder, 'latest');
  return existsSync(link) && isLink(link)
    ? link
    : join(resultsFolder, runFolders(resultsFolder).at(-1)?.name ?? 'latest');
}

export const isLink = (path: string): boolean => lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() === true;

function listFolders(path: string): readonly string[] {
  return listEntries(path).flatMap((entry) => (entry.isDirectory() ? [entry.name] : []));
}

function listEntries(path: string): readonly Dirent[] {
  try {
    return readdirSync(path, { withFileTypes: true });
  } catch {
    return [];
  }
}

/** Parses a folder name such as `20261120T134502.123Z`. Returns null for any other name. */
function parseFolderTime(name: string): number | null {
  const parts = /^(\d{4})(\d{2})(\d{2}T\d{2})(\d{2})(\d{2}\.\d{3}Z)$/.exec(name);
  if (parts === null) return null;
  const [, year, month, hour, minute, second] = parts;
  const time = Date.parse(`${year}-${month}-${hour}:${minute}:${second}`);
  return Number.isNaN(time) ? null : time;
}
