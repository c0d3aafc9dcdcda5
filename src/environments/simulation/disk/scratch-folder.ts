/** A temporary folder for the files of supervised programs. It is removed even if harness is killed. */
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { accessSync, constants, copyFileSync, linkSync, mkdirSync, realpathSync, rmSync, statfsSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { inTemporary, noSpace } from '../../../core/machine-error.ts';
import { copyData } from '../../os/copy-data.ts';
import { makeTemporary } from '../../os/temporary-folder.ts';
import { countSteps } from '../../supervisor/supervised-process.ts';

/** If less space than this is free, a program's write may have failed. */
const minFreeBytes = 2 ** 16;

export class ScratchFolder {
  readonly #path = realpathSync(makeTemporary(tmpdir(), 'harness-programs-'));
  readonly #remover = startRemover(this.#path);
  /** The value of `countSteps` at the last check for free space. */
  #checkedAt = -1;
  readonly #lastTasks: (() => void)[] = [];

  /** Returns the path of a subfolder, which is created if necessary. */
  subfolder(name: string): string {
    const path = join(this.#path, name);
    mkdirSync(path, { recursive: true });
    return path;
  }

  /**
   * Throws a MachineError if the disk is full. Call it after every step: a program may react to a failed write in any
   * way, and must not be blamed for it.
   */
  requireSpace(): void {
    if (this.#checkedAt === countSteps()) return;
    this.#checkedAt = countSteps();
    const { blocks, bfree, bavail, bsize, files, ffree } = statfsSync(this.#path);
    const free = (process.getuid?.() === 0 ? bfree : bavail) * bsize;
    // A file system without a limit reports a total of 0 blocks or files, and is never full.
    if ((blocks > 0 && free < minFreeBytes) || (files > 0 && ffree === 0)) throw noSpace(inTemporary(tmpdir()));
  }

  /** Adds a task that may take files out of the folder. It runs after the files of the nodes have been saved. */
  beforeRemoval(task: () => void): void {
    this.#lastTasks.push(task);
  }

  /**
   * Removes the folder. If `directory` is given, first copies the nodes' files there, except those that `isSkipped`
   * matches.
   */
  remove(
    directory: string | null = null,
    nodes: readonly (readonly [node: string, folder: string])[] = [],
    isSkipped?: (path: string) => boolean,
  ): void {
    try {
      if (directory !== null)
        for (const [node, folder] of nodes)
          this.#withAccess(() => copyData(folder, join(directory, node, 'data'), isSkipped, linkOrCopy));
      for (const task of this.#lastTasks) task();
    } finally {
      this.#withAccess(() => rmSync(this.#path, { recursive: true, force: true, maxRetries: 3 }));
      this.#remover.stdin?.end();
    }
  }

  /** Runs the task. If it fails, grants access to all files and retries, because a server may have restricted them. */
  #withAccess(task: () => void): void {
    try {
      task();
    } catch {
      spawnSync('chmod', ['-R', 'u+rwX', this.#path]);
      task();
    }
  }
}

/**
 * Hard-links the file, to avoid copying large preallocated files such as write-ahead logs. Copies it if linking fails,
 * as it does across file systems.
 */
function linkOrCopy(from: string, to: string): void {
  try {
    accessSync(from, constants.R_OK);
    linkSync(from, to);
  } catch {
    copyFileSync(from, to);
  }
}

/** Starts a shell that waits for its stdin to close, and then removes the folder. Killing harness closes stdin too. */
function startRemover(folder: string): ChildProcess {
  // Retry, because a program may still create files until its supervisor notices that the harness is gone.
  const script =
    'read line; for attempt in 1 2 3 4 5; do rm -rf -- "$0" && break; chmod -R u+rwX -- "$0"; sleep 1; done';
  const shell = spawn('/bin/sh', ['-c', script, folder], { detached: true, stdio: ['pipe', 'ignore', 'ignore'] });
  // Ignore errors of the shell. Even without it, the folder is removed at the end of the run.
  for (const emitter of [shell, shell.stdin]) emitter?.on('error', () => {});
  return shell;
}
