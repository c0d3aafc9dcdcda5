/**
 * Records which processes each harness process owns. Every cluster writes an owner file, which lists its harness
 * process and all processes that it started. When the harness next starts, it kills the processes and removes the
 * folders of dead owners, and nothing else. It skips the owner files of a running harness. It also skips files from
 * another machine, boot or PID namespace, because their PIDs refer to different processes.
 */
import { randomUUID } from 'node:crypto';
import { lstatSync, mkdirSync, readFileSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join, resolve } from 'node:path';
import * as v from 'valibot';
import { HarnessError, ignoreErrors } from '../../core/errors.ts';
import {
  type PidScope,
  type ProcessIdentity,
  compareScopes,
  isDead,
  killProcess,
  ownIdentity,
  pidScope,
} from '../real/process-table.ts';
import { temporaryError } from '../os/temporary-folder.ts';
import { removeIoGroups } from './io-group.ts';

export interface Ownership {
  readonly harness: ProcessIdentity;
  readonly scope: PidScope;
  /** The cluster's temporary folder, which holds its sockets. */
  readonly folder: string;
  readonly processes: readonly ProcessIdentity[];
}

/** The prefix of the harness's temporary folders. Other folders are never removed. */
export const folderPrefix = 'harness-run-';

const identity = v.strictObject({
  pid: v.pipe(v.number(), v.safeInteger(), v.minValue(2)),
  startedAt: v.pipe(v.string(), v.minLength(1)),
});
const schema = v.strictObject({
  harness: identity,
  scope: v.strictObject({ machine: v.string(), boot: v.string(), namespace: v.string() }),
  folder: v.string(),
  processes: v.array(identity),
});

/** Returns the current user's folder for owner files, inside the system's temporary folder. */
export const ownersFolder = (): string => join(resolve(tmpdir()), `harness-owners-${process.getuid?.()}`);

/** Reports whether the path is a real folder (not a symbolic link) owned by this user. Throws if it does not exist. */
function isOwn(owners: string): boolean {
  const stat = lstatSync(owners);
  return stat.isDirectory() && stat.uid === process.getuid?.();
}

export class OwnerFile {
  readonly path: string;
  readonly #ownership: Omit<Ownership, 'processes'>;
  readonly #processes = new Map<number, ProcessIdentity>();

  /**
   * Records this process as the owner of `folder`. Throws if the `owners` folder belongs to another user. Throws a
   * MachineError if `owners` is not writable.
   */
  constructor(folder: string, owners: string = ownersFolder()) {
    this.path = join(owners, `${process.pid}-${randomUUID()}.json`);
    this.#ownership = { harness: ownIdentity(), scope: pidScope(), folder };
    try {
      mkdirSync(owners, { recursive: true, mode: 0o700 });
      if (!isOwn(owners))
        throw new HarnessError(`${owners} belongs to another user. Remove it, or set TMPDIR to a folder that you own.`);
      this.#write();
    } catch (error) {
      throw temporaryError(error, dirname(owners));
    }
  }

  add(started: ProcessIdentity): void {
    this.#processes.set(started.pid, started);
    this.#update();
  }

  delete(gone: ProcessIdentity): void {
    if (this.#processes.delete(gone.pid)) this.#update();
  }

  remove(): void {
    rmSync(this.path, { force: true });
  }

  /** Rewrites the file. Errors such as a full disk are ignored, because the janitor tracks the processes too. */
  #update(): void {
    try {
      this.#write();
    } catch {
      rmSync(`${this.path}.next`, { force: true });
    }
  }

  #write(): void {
    const ownership: Ownership = { ...this.#ownership, processes: [...this.#processes.values()] };
    // Recreate the folder, because the system's temporary folder may have been cleaned up in the meantime.
    mkdirSync(dirname(this.path), { recursive: true, mode: 0o700 });
    writeFileSync(`${this.path}.next`, JSON.stringify(ownership), { mode: 0o600 });
    renameSync(`${this.path}.next`, this.path);
  }
}

/** The number of processes that were killed, and the folders that were removed. */
export interface Reaped {
  readonly processes: number;
  readonly folders: readonly string[];
}

/** Kills the processes and removes the folders and cgroups whose owner is dead. The call is cheap if there are none. */
export function reapDeadOwners(owners: string = ownersFolder(), scope: PidScope = pidScope()): Reaped {
  let processes = 0;
  const folders: string[] = [];
  for (const name of listOwnerFiles(owners)) {
    const path = join(owners, name);
    // The file may be gone, or have an unknown format.
    const ownership = ignoreErrors(() => v.parse(schema, JSON.parse(readFileSync(path, 'utf8'))));
    if (ownership === null || compareScopes(ownership.scope, scope) !== 'same' || !isDead(ownership.harness)) continue;
    for (const left of ownership.processes) if (killProcess(left)) processes++;
    if (basename(ownership.folder).startsWith(folderPrefix) && dirname(ownership.folder) === dirname(owners)) {
      // The process of a confined run keeps its own owner files in this folder.
      processes += reapDeadOwners(join(ownership.folder, 'tmp', basename(owners)), scope).processes;
      rmSync(ownership.folder, { recursive: true, force: true });
      removeIoGroups(`${basename(ownership.folder)}-`);
      folders.push(ownership.folder);
    }
    rmSync(path, { force: true });
  }
  return { processes, folders };
}

/**
 * Lists the owner files. Returns none if the folder belongs to another user, because that user could otherwise choose
 * which processes are killed and which folders are removed.
 */
function listOwnerFiles(owners: string): string[] {
  const names = ignoreErrors(() => (isOwn(owners) ? readdirSync(owners) : [])) ?? [];
  return names.filter((name) => name.endsWith('.json'));
}
