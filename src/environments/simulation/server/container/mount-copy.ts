/**
 * Copies the source of a mount for one run.
 *
 * A large folder, such as one with `node_modules`, takes seconds to copy and to delete. Its copy is therefore moved to
 * the cache after the run. A later run takes it from there, and replaces only the files that have changed in the source
 * or in the copy. A rename takes a copy out of the cache, so no two runs ever use the same one.
 */
import { createHash, randomUUID } from 'node:crypto';
import * as fs from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { ignoreErrors } from '../../../../core/errors.ts';
import { listCaches } from '../../../unpacked-images/image-cache.ts';
import { findStatus, markAsCopy, removeEntry } from '../../disk/copied-files.ts';
import { unlockDirectories } from '../../disk/power-loss.ts';

export interface CopyOptions {
  /** A real path on this machine. It is never changed. */
  readonly source: string;
  /** The path of the copy, which is missing or an empty folder. */
  readonly path: string;
  /** The run's temporary folder, which contains `path`. */
  readonly runFolder: string;
  /** The subfolders that other mounts cover, such as `/node_modules`. Their contents are not copied. */
  readonly covered: readonly string[];
}

interface Entry {
  /** The path within the source, such as `/lib/a.js`, or an empty string for the source itself. */
  readonly name: string;
  readonly status: fs.Stats;
}

/** The record that is cached with a copy. */
interface Manifest {
  /** For each copied file, the stamps of the original and of the copy, as they were right after the copying. */
  readonly stamps: Record<string, string>;
  /** The hash of the source's contents, and the hash of the stamps that the source had then. */
  contents?: { readonly hash: string; readonly version: string };
}

/** The limits of the simulated disk. */
const maxCopied = { bytes: 2 ** 30, files: 100_000 };
/** Only the size of a larger file is hashed. */
const maxHashedBytes = 2 ** 20;
const minCachedFiles = 1_000;
/** The modification time of copied folders, in seconds. `root-inodes.c` hides a time that is no whole millisecond. */
const folderTime = 0.0005;

export class MountCopy {
  readonly #options: CopyOptions;
  /** Each folder comes before its entries, which are sorted. */
  readonly #entries: Entry[] = [];
  readonly #manifest: Manifest;
  /** The start of the copy's name in the cache. Null if the copy is not cached. */
  readonly #key: string | null;
  #bytes = 0;

  /** Copies links as links, and skips sockets, pipes and devices. */
  constructor(options: CopyOptions) {
    const { source, path, covered } = (this.#options = options);
    this.#list('');
    const entries = this.#entries.filter(({ name }) => !covered.some((folder) => name.startsWith(`${folder}/`)));
    // An existing folder may be mounted in another container, so it must be neither replaced nor taken away.
    const isCached = entries.length >= minCachedFiles && findStatus(path) === undefined;
    this.#key = isCached ? `mount-${hashText(JSON.stringify([source, covered])).slice(0, 16)}-` : null;
    this.#manifest = this.#takeFromCache() ?? { stamps: {} };
    const names = new Set(entries.map(({ name }) => name));
    for (const entry of entries)
      if (entry.status.isDirectory()) this.#updateFolder(entry, names);
      else this.#updateFile(entry);
    for (const { name, status } of entries)
      if (status.isDirectory()) fs.utimesSync(path + name, folderTime, folderTime);
  }

  /** Returns the SHA-256 of the names and contents in the source. */
  hash(): string {
    const version = hashText(this.#entries.map(({ name, status }) => `${name}\0${stampOf(status)}`).join('\0'));
    if (this.#manifest.contents?.version === version) return this.#manifest.contents.hash;
    const hash = createHash('sha256');
    for (const { name, status } of this.#entries) {
      const from = this.#options.source + name;
      if (name !== '') hash.update(`\0${basename(name)}\0`);
      if (status.isSymbolicLink()) hash.update(fs.readlinkSync(from));
      else if (status.isFile()) hash.update(status.size > maxHashedBytes ? `${status.size}` : fs.readFileSync(from));
    }
    return (this.#manifest.contents = { hash: hash.digest('hex'), version }).hash;
  }

  /** Moves a large copy to the cache, if that is possible. No server may use the copy any longer. */
  release(): void {
    if (this.#key === null) return;
    ignoreErrors(() => {
      // A copy that was handed over has left a link. A link that a server has made may lead anywhere.
      const path = fs.realpathSync(this.#options.path);
      const { runFolder } = this.#options;
      if (!path.startsWith(`${runFolder}/`)) return;
      const parcel = fs.mkdtempSync(join(runFolder, 'copy-'));
      fs.writeFileSync(join(parcel, 'manifest.json'), JSON.stringify(this.#manifest));
      unlockDirectories(path);
      fs.renameSync(path, join(parcel, 'files'));
      // A rename fails if the cache is on another file system.
      for (const cache of this.#listCaches()) if (move(parcel, join(cache, `${this.#key}${randomUUID()}`))) break;
    });
  }

  #listCaches(): readonly string[] {
    return listCaches().filter((cache) => !cache.startsWith(`${this.#options.source}/`));
  }

  #takeFromCache(): Manifest | undefined {
    const key = this.#key;
    const { path, runFolder } = this.#options;
    if (key === null) return undefined;
    const parcel = join(runFolder, `copy-${randomUUID()}`);
    const cached = this.#listCaches().flatMap((cache) => fs.readdirSync(cache).map((name) => join(cache, name)));
    if (!cached.some((one) => basename(one).startsWith(key) && move(one, parcel))) return undefined;
    return (
      ignoreErrors(() => {
        fs.renameSync(join(parcel, 'files'), path);
        return JSON.parse(fs.readFileSync(join(parcel, 'manifest.json'), 'utf8')) as Manifest;
      }) ?? undefined
    );
  }

  #list(name: string): void {
    const from = this.#options.source + name;
    const status = findStatus(from);
    // Skip the folders of this run, which a bind mount may contain.
    if (status === undefined || from === this.#options.runFolder) return;
    this.#bytes += status.size;
    if (this.#entries.push({ name, status }) > maxCopied.files || this.#bytes > maxCopied.bytes)
      throw new Error(`a mount holds more than 1 GiB or 100,000 files, such as ${from}`);
    if (status.isDirectory()) for (const child of fs.readdirSync(from).toSorted()) this.#list(`${name}/${child}`);
  }

  #updateFolder({ name, status }: Entry, names: ReadonlySet<string>): void {
    const to = this.#options.path + name;
    const isReused = findStatus(to)?.isDirectory() === true;
    if (!isReused) {
      remove(to);
      fs.mkdirSync(to);
    }
    fs.chmodSync(to, (status.mode & 0o1777) | 0o700);
    // A server may have left a name that is not valid UTF-8.
    for (const child of isReused ? fs.readdirSync(to, 'latin1') : [])
      if (!names.has(`${name}/${Buffer.from(child, 'latin1').toString()}`)) removeEntry(to, child);
  }

  #updateFile({ name, status }: Entry): void {
    const from = this.#options.source + name;
    const to = this.#options.path + name;
    const { stamps } = this.#manifest;
    const stamp = (): string => `${stampOf(status)} ${stampOf(findStatus(to))}`;
    if (stamps[name] !== undefined && stamps[name] === stamp()) return;
    remove(to);
    if (status.isSymbolicLink()) fs.symlinkSync(fs.readlinkSync(from), to);
    else if (status.isFile()) {
      fs.copyFileSync(from, to, fs.constants.COPYFILE_FICLONE);
      fs.chmodSync(to, status.mode & 0o777);
      markAsCopy(to);
    }
    if (this.#key !== null) stamps[name] = stamp();
  }
}

/** Identifies a version of a file. Every change sets the status change time, and no program can set that time back. */
const stampOf = (status: fs.Stats | undefined): string =>
  status === undefined ? '' : `${status.ino} ${status.ctimeMs} ${status.mtimeMs} ${status.size}`;

const hashText = (text: string): string => createHash('sha256').update(text).digest('hex');

const move = (from: string, to: string): boolean => ignoreErrors(() => (fs.renameSync(from, to), true)) === true;

const remove = (path: string): void => removeEntry(dirname(path), Buffer.from(basename(path)).toString('latin1'));
