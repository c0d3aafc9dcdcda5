/**
 * The files of one simulated container: the folder that the supervisor's `root.c` describes. Every mount is a copy, which
 * several containers may share, so a run changes neither the image nor the user's files.
 */
import {
  chmodSync,
  constants,
  lstatSync,
  mkdirSync,
  readFileSync,
  readdirSync,
  readlinkSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { dirname, join, posix, relative } from 'node:path';
import { withOwnerAccess } from '../../../os/file-access.ts';
import { type RequestEvent, eventKinds, mountKinds } from '../../../supervisor/supervisor-channel.ts';
import { findStatus } from '../../disk/copied-files.ts';
import { MountCopy } from './mount-copy.ts';

export type MountKind = keyof typeof mountKinds;

/** The limit of Linux on the symbolic links in one path. */
const maxLinks = 40;

interface Mount {
  readonly target: string;
  readonly kind: MountKind;
  /** The real path of the mounted file or folder. */
  readonly source: string;
}

export class ContainerRoot {
  readonly folder: string;
  /** The folder of the simulated disk. It has each volume under the volume's path in the container. */
  readonly disk: string;
  readonly #image: string;
  /** Each mount follows those that contain it. */
  readonly #mounts: Mount[] = [];
  readonly #copies: MountCopy[] = [];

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
   * Outer mounts must be added first. `inner` has the targets of all mounts, whose folders need not be copied.
   */
  mountCopy(path: string, kind: MountKind, source: string | null, inner: readonly string[] = []): MountCopy | null {
    const real = this.#addMount(path, kind);
    rmSync(real, { recursive: true, force: true });
    const covered = inner.map((target) => posix.relative(path, target)).filter((rest) => !/^(?:\.\.|$)/.test(rest));
    return this.#fill(
      real,
      source,
      covered.map((rest) => `/${rest}`),
    );
  }

  /**
   * Copies `source` to a volume in the run's folder that several containers use. As in Docker, this happens only if the
   * volume is still empty.
   */
  fillVolume(volume: string, source: string | null): MountCopy | null {
    const status = findStatus(volume);
    if (status === undefined) return this.#fill(volume, source, []);
    const isEmpty = status.isDirectory() && readdirSync(volume).length === 0;
    return isEmpty && source !== null && findStatus(source)?.isDirectory() ? this.#fill(volume, source, []) : null;
  }

  /** Moves a real path in the run's folder to this container, and leaves a link in its place. */
  mountMoved(path: string, kind: MountKind, source: string): void {
    const real = this.#addMount(path, kind);
    rmSync(real, { recursive: true, force: true });
    // Moving a folder needs write access to it and to its parent, which their last user may have taken away.
    const { mode } = lstatSync(source);
    chmodSync(source, mode | constants.S_IWUSR);
    withOwnerAccess(dirname(source), () => {
      renameSync(source, real);
      symlinkSync(real, source);
    });
    chmodSync(real, mode);
  }

  /** Mounts a real path in the run's folder, which other containers may mount too. */
  mountShared(path: string, kind: 'shared' | 'sharedReadOnly', source: string): void {
    const link = join(this.folder, `shared-${this.#mounts.length}`);
    this.#mounts.push({ target: this.#resolveTarget(path), kind, source });
    symlinkSync(relative(this.folder, source), link);
  }

  /** Whether a path without symbolic links is in a volume that other containers mount too. */
  isShared(path: string): boolean {
    return this.#findMount(path)?.kind === 'shared';
  }

  /** Must be called at the end of the run, so that later runs can reuse the large copies. */
  releaseCopies(): void {
    // Inner mounts come first, because their copies are inside those of the outer mounts.
    for (const copy of this.#copies.splice(0).toReversed()) copy.release();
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
    return this.#mounts.filter(({ kind }) => kind === 'disk').map(({ target }) => target);
  }

  mountEvents(): readonly RequestEvent[] {
    return this.#mounts.map(({ target, kind }) => ({ kind: eventKinds.mount, number: mountKinds[kind], data: target }));
  }

  /** Returns the path for the source of a private mount, after creating its parent. */
  #addMount(path: string, kind: MountKind): string {
    const target = this.#resolveTarget(path);
    const source = join(kind === 'disk' ? this.disk : join(this.folder, 'files'), target);
    this.#mounts.push({ target, kind, source });
    this.#createParents(source);
    return source;
  }

  #resolveTarget(path: string): string {
    const target = this.resolve(path);
    if (/^\/(?:$|dev$|proc(?:\/|$))/.test(target)) throw new Error(`nothing can be mounted at ${target}`);
    return target;
  }

  /** Replaces any link on the way. A mount of another kind may have hidden such a link from `resolve`. */
  #createParents(real: string): void {
    const parent = dirname(real);
    if (parent === this.folder) return;
    this.#createParents(parent);
    if (findStatus(parent)?.isSymbolicLink() === true) rmSync(parent);
    createFolder(parent);
  }

  #findMount(resolved: string): Mount | undefined {
    return this.#mounts.findLast(({ target }) => `${resolved}/`.startsWith(`${target}/`));
  }

  #realPath(resolved: string): string {
    const mount = this.#findMount(resolved);
    return mount === undefined ? join(this.#image, resolved) : join(mount.source, resolved.slice(mount.target.length));
  }

  #fill(path: string, source: string | null, covered: readonly string[]): MountCopy | null {
    const copy = source === null ? null : new MountCopy({ source, path, runFolder: dirname(this.folder), covered });
    if (copy !== null) this.#copies.push(copy);
    createFolder(path);
    return copy;
  }
}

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
