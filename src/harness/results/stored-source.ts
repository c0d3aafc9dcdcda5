/**
 * The path of the user's configuration in test.json. It is relative, so that a run can be analyzed in another checkout, for
 * example from a CI artifact.
 */
import { existsSync, realpathSync } from 'node:fs';
import { basename, dirname, join, relative, resolve } from 'node:path';
import type { Source } from '../plan/plan.ts';

export interface StoredSource extends Omit<Source, 'path'> {
  /** Relative to the folder in which harness was started. Older runs have an absolute path. */
  readonly path: string;
  /** That folder, relative to the folder of the run. Older runs lack it. */
  readonly startedIn?: string | undefined;
}

/** `runFolder` need not exist yet. */
export const storedSource = (source: Source, runFolder: string): StoredSource => ({
  ...source,
  path: relative('.', source.path),
  startedIn: relative(realPath(resolve(runFolder)), '.'),
});

/** Looks for the file where it was in relation to the run, and then in relation to the current folder. */
export function locatedSource({ startedIn, ...source }: StoredSource, runFolder: string): Source {
  const besideRun = resolve(realPath(resolve(runFolder)), startedIn ?? '', source.path);
  return { ...source, path: existsSync(besideRun) ? besideRun : resolve(source.path) };
}

/** Resolves the symbolic links in the part of an absolute path that exists. */
const realPath = (path: string): string =>
  existsSync(path) || path === dirname(path) ? realpathSync(path) : join(realPath(dirname(path)), basename(path));
