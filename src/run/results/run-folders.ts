/**
 * The layout of the results folder: one folder per run at `store/<name>/<time>/`, and `latest` links to the newest
 * runs.
 */
import {
  existsSync,
  mkdirSync,
  readdirSync,
  readlinkSync,
  renameSync,
  rmSync,
  rmdirSync,
  symlinkSync,
  type Dirent,
  lstatSync,
} from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { HarnessError, ignoreErrors, UsageError, messageOf } from '../../core/errors.ts';
import {
  MachineError,
  type ErrorLocation,
  deletedFolder,
  inResultsFolder,
  machineError,
} from '../../core/machine-error.ts';
import { type Content, makeFolder, temporaryPath, writeAtomically } from './atomic-write.ts';

export interface RunFolder {
  /** Absolute or relative to the working directory, like the path of the results folder. */
  readonly path: string;
  /** The path within the results folder, such as `raft-register-partition/20261120T134502.123Z`. */
  readonly name: string;
  /**
   * Writes a file atomically. Throws a MachineError if the disk is full, permission is denied or the folder was
   * deleted.
   */
  write(path: string, content: Content): void;
}

/** Formats a time in the ISO 8601 basic format, with milliseconds: `20261120T134502.123Z`. */
export const formatFolderTime = (at: Date): string => at.toISOString().replaceAll(/[-:]/g, '');

/**
 * Creates a run folder with its test.json and points the `latest` links at it. Runs that start in the same millisecond
 * get different folders. If the results folder is not writable, throws a UsageError and leaves nothing behind.
 */
export function createRunFolder(
  resultsFolder: string,
  name: string,
  at: Date,
  plan: string,
  otherFiles: { readonly [name: string]: string } = {},
): RunFolder {
  makeResultsFolder(join(resultsFolder, name), resultsFolder);
  for (let attempt = 0; attempt < 1000; attempt++) {
    const time = formatFolderTime(new Date(at.getTime() + attempt));
    const path = join(resultsFolder, name, time);
    try {
      if (!tryMakeFolder(path)) continue;
      const folder = openRunFolder(path, `${name}/${time}`, inResultsFolder(resultsFolder));
      // Write the plan last, because it may refer to the other files.
      for (const [file, content] of Object.entries(otherFiles)) folder.write(file, content);
      folder.write('test.json', plan);
      link(join(resultsFolder, name, 'latest'), time);
      link(join(resultsFolder, 'latest'), join(name, time));
      return folder;
    } catch (error) {
      rmSync(path, { recursive: true, force: true });
      throw toUsageError(error, resultsFolder);
    }
  }
  throw new HarnessError(`Could not find an unused name for the run in ${join(resultsFolder, name)}.`);
}

/**
 * Renames a finished run and updates the links. Returns the run unchanged if it cannot be moved, because a failed
 * rename must not prevent the verdict.
 */
export function renameRun(resultsFolder: string, run: RunFolder, name: string): RunFolder {
  const old = dirname(run.name);
  const time = basename(run.name);
  const path = join(resultsFolder, name, time);
  try {
    makeFolder(join(resultsFolder, name));
    // Another run may have started in the same millisecond.
    if (existsSync(path)) return run;
    renameSync(run.path, path);
  } catch {
    return run;
  }
  try {
    if (readlinkSync(join(resultsFolder, 'latest')) === join(old, time))
      link(join(resultsFolder, 'latest'), join(name, time));
    for (const changed of [old, name]) linkToNewest(join(resultsFolder, changed));
  } catch {
    // Ignore the error. The run is complete even without its links.
  }
  return openRunFolder(path, `${name}/${time}`, inResultsFolder(resultsFolder));
}

/**
 * Points dangling `latest` links at the newest remaining run, after a run was deleted. `name` is the folder that
 * contained the run; it is removed if it is empty.
 */
export function repairLinks(resultsFolder: string, name: string): void {
  const left = runFolders(resultsFolder);
  const own = left.flatMap((run) => (dirname(run.name) === name ? [basename(run.name)] : []));
  relink(join(resultsFolder, name, 'latest'), own.at(-1));
  relink(join(resultsFolder, 'latest'), left.at(-1)?.name);
  if (own.length === 0 && readdirSync(join(resultsFolder, name)).length === 0) rmdirSync(join(resultsFolder, name));
}

/** Repoints a dangling link, or removes it if there is no target. Valid links are left alone. */
function relink(path: string, target: string | undefined): void {
  if (!isLink(path) || existsSync(path)) return;
  if (target === undefined) rmSync(path);
  else link(path, target);
}

/** Points all `latest` links at the newest runs. Call it after copying runs in. */
export function linkRuns(resultsFolder: string): void {
  const runs = runFolders(resultsFolder);
  for (const name of new Set(runs.map((run) => dirname(run.name)))) linkToNewest(join(resultsFolder, name));
  const newest = runs.at(-1);
  if (newest !== undefined) link(join(resultsFolder, 'latest'), newest.name);
}

/** Points the folder's `latest` link at its newest run, or removes the folder if it has no runs. */
function linkToNewest(folder: string): void {
  const newest = readdirSync(folder)
    .filter((entry) => /^\d{8}T/.test(entry))
    .toSorted()
    .at(-1);
  if (newest !== undefined) return link(join(folder, 'latest'), newest);
  rmSync(join(folder, 'latest'), { force: true });
  rmdirSync(folder);
}

/** Opens an existing run folder. `location` is used in the error message if a write fails. */
export const openRunFolder = (path: string, name: string, location: ErrorLocation): RunFolder => ({
  path,
  name,
  write(file, content) {
    if (!existsSync(path)) throw deletedFolder(path);
    try {
      writeAtomically(join(path, file), content);
    } catch (error) {
      throw machineError(error, location) ?? error;
    }
  },
});

/**
 * Creates `path` in the results folder. Throws a UsageError if a file is in the way, permission is denied or the name
 * is too long.
 */
function makeResultsFolder(path: string, resultsFolder: string): void {
  if (resultsFolder === '') throw new UsageError('--store must be a folder, for example ./results; got an empty name.');
  try {
    makeFolder(path);
  } catch (error) {
    throw toUsageError(error, resultsFolder);
  }
}

function toUsageError(error: unknown, resultsFolder: string): UsageError {
  const known = error instanceof MachineError ? error : machineError(error, inResultsFolder(resultsFolder));
  const text = `Cannot store runs in ${resultsFolder}: ${messageOf(error)}. Choose another folder with --store.`;
  return new UsageError(known?.message ?? text, { cause: error });
}

function tryMakeFolder(path: string): boolean {
  try {
    mkdirSync(path);
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') return false;
    throw error;
  }
}

/**
 * Replaces a symlink atomically. Failures are ignored, because Windows requires a privilege for symlinks and some file
 * systems do not support them. A run is complete without its links, and `latestRun` still finds it.
 */
function link(path: string, target: string): void {
  const temporary = temporaryPath(path);
  try {
    rmSync(temporary, { force: true });
    symlinkSync(target, temporary);
    renameSync(temporary, path);
  } catch {
    // Remove the old link, which would point at an older run.
    for (const stale of [temporary, path]) if (isLink(stale)) rmSync(stale, { force: true });
  }
}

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
  const latest = join(resultsFolder, 'latest');
  return existsSync(latest) && isLink(latest)
    ? latest
    : join(resultsFolder, runFolders(resultsFolder).at(-1)?.name ?? 'latest');
}

const isLink = (path: string): boolean => lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() === true;

function listFolders(path: string): readonly string[] {
  return listEntries(path).flatMap((entry) => (entry.isDirectory() ? [entry.name] : []));
}

export const listEntries = (path: string): readonly Dirent[] =>
  ignoreErrors(() => readdirSync(path, { withFileTypes: true })) ?? [];

/** Parses a folder name such as `20261120T134502.123Z`. Returns null for any other name. */
function parseFolderTime(name: string): number | null {
  const parts = /^(\d{4})(\d{2})(\d{2}T\d{2})(\d{2})(\d{2}\.\d{3}Z)$/.exec(name);
  if (parts === null) return null;
  const [, year, month, hour, minute, second] = parts;
  const time = Date.parse(`${year}-${month}-${hour}:${minute}:${second}`);
  return Number.isNaN(time) ? null : time;
}
