/** Deletes runs that nobody needs any more. Their records stay. */
import { type Dirent, lstatSync, readFileSync, readdirSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { type StoredRun, runFolders } from './run-folders.ts';
import { correctLinks } from './store.ts';

export interface OldRuns {
  readonly store: string;
  /** Milliseconds since 1970: runs that began later stay. */
  readonly before: number;
  /** Whether the newest run of a plan may go, too. */
  readonly includeNewest: boolean;
  readonly isRunning: (run: StoredRun) => boolean;
  /** The names of more runs that stay with the newest, because the list of the store shows them. */
  readonly shown: ReadonlySet<string | null>;
}

/** The runs to delete, the oldest first. What has no plan of a run is none, whatever its name is. */
export function oldRuns({ store, before, includeNewest, isRunning, shown }: OldRuns): readonly StoredRun[] {
  const plans = runFolders(store).flatMap((run) => {
    const plan = planIn(join(store, run.name, 'test.json'));
    return plan === null ? [] : [{ run, plan }];
  });
  const newest = new Map(plans.map(({ run, plan }) => [plan, run]));
  return plans.flatMap(({ run, plan }) => {
    const isNewest = newest.get(plan) === run || shown.has(run.name);
    const isKept = (!includeNewest && isNewest) || isRunning(run);
    return run.startedAt < before && !isKept ? [run] : [];
  });
}

/** The plan without its seed, as text; null if the file is not the plan of a run. */
function planIn(path: string): string | null {
  try {
    if (!lstatSync(path).isFile()) return null;
    const { schema, plan } = JSON.parse(readFileSync(path, 'utf8')) as {
      readonly schema?: unknown;
      readonly plan?: unknown;
    };
    if (schema !== 1 || typeof plan !== 'object' || plan === null || !('system' in plan)) return null;
    return JSON.stringify({ ...plan, seed: null, environmentReason: null });
  } catch {
    return null;
  }
}

/** Bytes that deleting the run frees. */
export const sizeOf = (store: string, run: StoredRun): number => sizeBelow(join(store, run.name));

function sizeBelow(folder: string): number {
  let size = 0;
  for (const entry of readdirSync(folder, { withFileTypes: true })) {
    const path = join(folder, entry.name);
    size += isFolder(entry) ? sizeBelow(path) : (lstatSync(path, { throwIfNoEntry: false })?.size ?? 0);
  }
  return size;
}

/** A link to a folder is none. */
const isFolder = (entry: Dirent): boolean => entry.isDirectory();

/** Deletes a run and corrects the links to the latest. Links inside are deleted, and what they lead to stays. */
export function removeRun(store: string, run: Pick<StoredRun, 'name'>): void {
  const folder = join(store, run.name);
  // The plan goes last: without it, the rest of an interrupted deletion would no longer be known as a run.
  for (const name of readdirSync(folder)) if (name !== 'test.json') rmSync(join(folder, name), { recursive: true });
  rmSync(folder, { recursive: true });
  correctLinks(store, dirname(run.name));
}
