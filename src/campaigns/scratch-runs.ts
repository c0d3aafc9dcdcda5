/**
 * A temporary folder for runs that may not be kept. It lies in the results folder, so that a run is saved by moving it.
 */
import { randomUUID } from 'node:crypto';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { ignoreErrors } from '../core/errors.ts';
import { identify } from '../environments/real/process-table.ts';
import { listEntries } from '../run/results/run-folders.ts';

export class ScratchRuns implements Disposable {
  readonly path: string;

  /** Also removes the folders of processes that were killed. */
  constructor(store: string) {
    for (const { name } of listEntries(store)) {
      const pid = /^\.(?:shrink|scratch)-(\d+)(?:-|$)/.exec(name)?.[1];
      if (pid !== undefined && identify(Number(pid)) === null) removeFolder(join(store, name));
    }
    this.path = join(store, `.scratch-${process.pid}-${randomUUID().slice(0, 8)}`);
    // Also clean up on exit, because a second Ctrl-C exits without unwinding the stack.
    process.once('exit', this.#remove);
  }

  [Symbol.dispose](): void {
    process.off('exit', this.#remove);
    this.#remove();
  }

  readonly #remove = (): void => removeFolder(this.path);
}

/** Ignores errors, because a folder that cannot be removed must not lose the result. */
export function removeFolder(path: string | null): void {
  if (path !== null) ignoreErrors(() => rmSync(path, { recursive: true, force: true }));
}
