/**
 * The files of one simulated container: the folder that the supervisor's `root.c` describes. Every mount is a copy, so
 * a run changes neither the image nor the user's files.
 */
import type { Hash } from 'node:crypto';
import {
  type Stats,
  chmodSync,
  constants,
  copyFileSync,
  lstatSync,
  mkdirSync,
  readFileSync,
  readdirSync,
  readlinkSync,
  rmSync,
  symlinkSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join, posix } from 'node:path';
import { withOwnerAccess } from '../../../os/file-access.ts';
import { type RequestEvent, eventKinds, mountKinds } from '../../../supervisor/supervisor-channel.ts';

export type MountKind = keyof typeof mountKinds;

/** The limit of Linux on the symbolic links in one path. */
const maxLinks = 40;
/** The limits of the simulated disk. */
const maxCopied = { bytes: 2 ** 30, files: 100_000 };
/** Only the size of a larger file is hashed, because every run hashes its mounted folders again. */
const maxHashedBytes = 2 ** 20;

/** The modification time of copied files: the start of the simulated clock. */
const copyTime = new Date('2025-01-01');

export class ContainerRoot {
  readonly folder: string;
  /** The folder of the simulated disk. It has each volume under the volume's path in the container. */
  readonly disk: string;
  readonly #image: string;
  /** Each mount follows those that contain it. */
  readonly #mounts: { readonly target: string; readonly kind: MountKind }[] = [];
  readonly #copied = { bytes: 0, files: 0 };

  /** `folder` must be empty. `image` is the folder of the unpacked image. */
  constructor(folder: string, image: string) {
    this.folder = folder;
    this.disk = join(folder, 'disk');
    this.#image = image;
    for (const name of ['changes/dev', 'changes/proc', 'work', 'root', 'disk']) createFolder(join(folder, name));
    symlinkSync(image, join(folder, 'image'));
  }

  /** Follows the symbolic links in a path as the container would. The path need not exist. */
  resolve(path: string): string {
    return this.#resolve(path, (resolved) => this.#realPath(resolved));
  }

  /** Like `locate`, but ignores the mounts. */
  locateInImage(path: string): string {
    const toReal = (resolved: string): string => join(this.#image, resolved);
    return toReal(this.#resolve(path, toReal));
  }

  #resolve(path: string, toReal: (resolved: string) => string): string {
    const names = path.split('/');
    let resolved = '/';
    for (let links = 0; names.length > 0;) {
      const next = posix.join(resolved, names.shift() as string);
      if (findStatus(toReal(next))?.isSymbolicLink() !== true) resolved = next;
      else {
        if (++links > maxLinks) throw new Error(`${path} has too many levels of symbolic links`);
        const target = readlinkSync(toReal(next));
        if (target.startsWith('/')) resolved = '/';
        names.unshift(...target.split('/'));
      }
    }
    return resolved;
  }

  /** Returns where a path of the image or of a mount is on this machine. */
  locate(path: string): string {
    return this.#realPath(this.resolve(path));
  }

  /** Returns an empty string if the path is not a file. */
  read(path: string): string {
    const real = this.locate(path);
    return findStatus(real)?.isFile() === true ? readFileSync(real, 'utf8') : '';
  }

  /**
   * Mounts a copy of `source`, a real path on this machine. Mounts an empty folder if the source is null or missing.
   * Outer mounts must be added first. Adds the copied names and contents to `hash`.
   */
  mountCopy(path: string, kind: MountKind, source: string | null, hash?: Hash): void {
    const real = this.#addMount(path, kind);
    rmSync(real, { recursive: true, force: true });
    if (source !== null) this.#copy(source, real, hash);
    if (findStatus(real) === undefined) createFolder(real);
  }

  mountText(path: string, text: string, mode: number): void {
    writeText(this.#addMount(path, 'writable'), text, mode);
  }

  /** Writes a file to the disk. */
  write(path: string, text: string): void {
    const real = this.locate(path);
    if (!real.startsWith(`${this.disk}/`)) throw new Error(`${path} leads outside the node's volumes`);
    createFolder(dirname(real));
    writeText(real, text, 0o644);
  }

  /** Returns the targets of the mounts that are on the simulated disk. */
  volumes(): readonly string[] {
    return this.#mounts.filter(({ kind }) => isDisk(kind)).map(({ target }) => target);
  }

  mountEvents(): readonly RequestEvent[] {
    return this.#mounts.map(({ target, kind }) => ({ kind: eventKinds.mount, number: mountKinds[kind], data: target }));
  }

  /** Returns the path for the mount's source, after creating its parent. */
  #addMount(path: string, kind: MountKind): string {
    const target = this.resolve(path);
    if (/^\/(?:$|dev$|proc(?:\/|$))/.test(target)) throw new Error(`nothing can be mounted at ${target}`);
    this.#mounts.push({ target, kind });
    const real = this.#realPath(target);
    this.#createParents(real);
    return real;
  }

  /** Replaces any link on the way. A mount of another kind may have hidden such a link from `resolve`. */
  #createParents(real: string): void {
    const parent = dirname(real);
    if (parent === this.folder) return;
    this.#createParents(parent);
    if (findStatus(parent)?.isSymbolicLink() === true) rmSync(parent);
    createFolder(parent);
  }

  #realPath(resolved: string): string {
    const mount = this.#mounts.findLast(({ target }) => `${resolved}/`.startsWith(`${target}/`));
    if (mount === undefined) return join(this.#image, resolved);
    return join(isDisk(mount.kind) ? this.disk : join(this.folder, 'files'), resolved);
  }

  /** Copies links as links, and skips sockets, pipes and devices. */
  #copy(from: string, to: string, hash: Hash | undefined): void {
    const status = findStatus(from);
    // Skip the folders of this run, which a bind mount may contain.
    if (status === undefined || from === dirname(this.folder)) return;
    this.#copied.bytes += status.size;
    if (++this.#copied.files > maxCopied.files || this.#copied.bytes > maxCopied.bytes)
      throw new Error(`its mounts hold more than 1 GiB or 100,000 files, such as ${from}`);
    // Another container of this run may have made its files unreadable, so grant access to them during the copy. Do
    // this only inside the run's folder, because the modes of the user's own files must never change.
    if (from.startsWith(`${dirname(this.folder)}/`))
      withOwnerAccess(from, () => this.#copyEntry(from, to, status, hash));
    else this.#copyEntry(from, to, status, hash);
  }

  #copyEntry(from: string, to: string, status: Stats, hash: Hash | undefined): void {
    if (status.isSymbolicLink()) {
      symlinkSync(readlinkSync(from), to);
      hash?.update(readlinkSync(to));
    } else if (status.isFile()) {
      copyFileSync(from, to, constants.COPYFILE_FICLONE);
      hash?.update(status.size > maxHashedBytes ? `${status.size}` : readFileSync(from));
      chmodSync(to, status.mode & 0o777);
      markAsCopy(to);
    } else if (status.isDirectory()) {
      mkdirSync(to);
      chmodSync(to, (status.mode & 0o1777) | 0o700);
      for (const name of readdirSync(from).toSorted())
        this.#copy(join(from, name), join(to, name), hash?.update(`\0${name}\0`));
    }
  }
}

/** Whether a file of the disk is a copy that the server has not changed. */
export const isUnchangedCopy = (path: string | Buffer): boolean => lstatSync(path).mtimeMs === copyTime.getTime();

export const markAsCopy = (path: string | Buffer): void => utimesSync(path, copyTime, copyTime);

const isDisk = (kind: MountKind): boolean => kind === 'disk' || kind === 'sharedDisk';

const findStatus = (path: string): Stats | undefined => lstatSync(path, { throwIfNoEntry: false });

/** Like `writeText`, sets the mode explicitly, so that the run does not depend on the umask. */
function createFolder(path: string): void {
  if (findStatus(path) !== undefined) return;
  createFolder(dirname(path));
  mkdirSync(path);
  chmodSync(path, 0o755);
}

function writeText(path: string, text: string, mode: number): void {
  rmSync(path, { force: true });
  writeFileSync(path, text, { flag: 'wx' });
  chmodSync(path, mode);
}
