import { existsSync, realpathSync } from 'node:fs';
import { basename, dirname, join, relative, resolve } from 'node:path';
import type { Source } from '../plan/plan.ts';

/**
 * The user's configuration file as stored in test.json. Its path is relative, so that a run can be analyzed in another
 * checkout, for example from a CI artifact.
 */
export interface StoredSource extends Omit<Source, 'path'> {
  /** Relative to the directory in which harness was started. Older runs have an absolute path. */
  readonly path: string;
  /** The directory in which harness was started, relative to the run folder. Missing in older runs. */
  readonly startedIn?: string | undefined;
}

/** Makes the path of a source relative. `runFolder` need not exist yet. */
export const toStoredSource = (source: Source, runFolder: string): StoredSource => ({
  ...source,
  path: relative('.', source.path),
  startedIn: relative(realPath(resolve(runFolder)), '.'),
});

/** Looks for the file at its original position relative to the run, and then relative to the working directory. */
export function locateSource({ startedIn, ...source }: StoredSource, runFolder: string): Source {
  const besideRun = resolve(realPath(resolve(runFolder)), startedIn ?? '', source.path);
  return { ...source, path: existsSync(besideRun) ? besideRun : resolve(source.path) };
}

/** Resolves the symbolic links in the part of an absolute path that exists. */
const realPath = (path: string): string =>
  existsSync(path) || path === dirname(path) ? realpathSync(path) : join(realPath(dirname(path)), basename(path));
