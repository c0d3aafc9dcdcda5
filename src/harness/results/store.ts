/** The folders of runs: `store/<name>/<time>/`, and links to the latest. */
import { existsSync, mkdirSync, readdirSync, readlinkSync, renameSync, rmSync, rmdirSync, symlinkSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { HarnessError, UsageError, messageOf } from '../../core/errors.ts';
import { MachineError, type Place, deletedFolder, inStore, machineError } from '../../core/machine-error.ts';
import { isLink, runFolders } from './run-folders.ts';
import { type Content, makeFolder, writeWhole } from './whole-file.ts';

export interface RunFolder {
  /** Absolute or relative to the current folder, like the path of the store. */
  readonly path: string;
  /** `raft-register-partition/20261120T134502.123Z` */
  readonly name: string;
  /** Throws a MachineError with the fix if there is no space, no permission, or the folder was deleted. */
  write(path: string, content: Content): void;
}

/** ISO 8601 in its basic form, to the millisecond: `20261120T134502.123Z`. */
export const folderTime = (at: Date): string => at.toISOString().replaceAll(/[-:]/g, '');

/**
 * Creates a new folder with test.json, and links to it. Runs that begin in the same millisecond get different folders.
 * Throws a UsageError and leaves nothing behind if the store cannot be written to.
 */
export function createRunFolder(store: string, name: string, at: Date, plan: string): RunFolder {
  makeStore(join(store, name), store);
  for (let attempt = 0; attempt < 1000; attempt++) {
    const time = folderTime(new Date(at.getTime() + attempt));
    const path = join(store, name, time);
    try {
      if (!makeNew(path)) continue;
      const folder = openRunFolder(path, `${name}/${time}`, inStore(store));
      folder.write('test.json', plan);
      link(join(store, name, 'latest'), time);
      link(join(store, 'latest'), join(name, time));
      return folder;
    } catch (error) {
      rmSync(path, { recursive: true, force: true });
      throw refusal(error, store);
    }
  }
  throw new HarnessError(`No free folder for a run in ${join(store, name)}.`);
}

/**
 * Moves a run that has ended to the folder of another name, and corrects the links. Returns it unchanged if it cannot be
 * moved: a wrong name must not cost the verdict.
 */
export function renameRun(store: string, run: RunFolder, name: string): RunFolder {
  const [old, time] = [dirname(run.name), basename(run.name)];
  const path = join(store, name, time);
  try {
    makeFolder(join(store, name));
    // Another run may have begun in the same millisecond.
    if (existsSync(path)) return run;
    renameSync(run.path, path);
  } catch {
    return run;
  }
  try {
    if (readlinkSync(join(store, 'latest')) === join(old, time)) link(join(store, 'latest'), join(name, time));
    for (const changed of [old, name]) linkToNewest(join(store, changed));
  } catch {
    // Without its links, the run is still complete.
  }
  return openRunFolder(path, `${name}/${time}`, inStore(store));
}

/**
 * After a run was deleted: the links that led to it lead to the newest run that is left. `name`: the folder that the run was
 * in, which goes if it is empty.
 */
export function correctLinks(store: string, name: string): void {
  const left = runFolders(store);
  const own = left.flatMap((run) => (dirname(run.name) === name ? [basename(run.name)] : []));
  relink(join(store, name, 'latest'), own.at(-1));
  relink(join(store, 'latest'), left.at(-1)?.name);
  if (own.length === 0 && readdirSync(join(store, name)).length === 0) rmdirSync(join(store, name));
}

/** Only a link that leads nowhere is changed. */
function relink(path: string, target: string | undefined): void {
  if (!isLink(path) || existsSync(path)) return;
  if (target === undefined) rmSync(path);
  else link(path, target);
}

/** Links to the newest runs, after some were copied in. */
export function linkRuns(store: string): void {
  const runs = runFolders(store);
  for (const name of new Set(runs.map((run) => dirname(run.name)))) linkToNewest(join(store, name));
  const newest = runs.at(-1);
  if (newest !== undefined) link(join(store, 'latest'), newest.name);
}

/** Removes the folder if no run is left in it. */
function linkToNewest(folder: string): void {
  const newest = readdirSync(folder)
    .filter((entry) => /^\d{8}T/.test(entry))
    .toSorted()
    .at(-1);
  if (newest !== undefined) return link(join(folder, 'latest'), newest);
  rmSync(join(folder, 'latest'), { force: true });
  rmdirSync(folder);
}

/** `place`: named in the message when nothing can be written. */
export const openRunFolder = (path: string, name: string, place: Place): RunFolder => ({
  path,
  name,
  write(file, content) {
    if (!existsSync(path)) throw deletedFolder(path);
    try {
      writeWhole(join(path, file), content);
    } catch (error) {
      throw machineError(error, place) ?? error;
    }
  },
});

/** Throws a UsageError if the store cannot be created: a file in its place, missing permissions, a name that is too long. */
function makeStore(path: string, store: string): void {
  if (store === '') throw new UsageError('--store must be a folder, for example ./results; got an empty name.');
  try {
    makeFolder(path);
  } catch (error) {
    throw refusal(error, store);
  }
}

function refusal(error: unknown, store: string): UsageError {
  const known = error instanceof MachineError ? error : machineError(error, inStore(store));
  const text = `Cannot store runs in ${store}: ${messageOf(error)}. Choose another folder with --store.`;
  return new UsageError(known?.message ?? text, { cause: error });
}

function makeNew(path: string): boolean {
  try {
    mkdirSync(path);
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') return false;
    throw error;
  }
}

/**
 * Replaces the link in one step, if it can. Windows needs a privilege for symbolic links, and some file systems have none.
 * A run is complete without them, and `latestRun` still finds it.
 */
function link(path: string, target: string): void {
  const draft = `${path}.${process.pid}`;
  try {
    rmSync(draft, { force: true });
    symlinkSync(target, draft);
    renameSync(draft, path);
  } catch {
    // A link that stayed would lead to an older run.
    for (const stale of [draft, path]) if (isLink(stale)) rmSync(stale, { force: true });
  }
}
