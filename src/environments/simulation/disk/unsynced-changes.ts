/**
 * The changes to a server's folder that a power loss can undo. The model is ext4 with its default options (see Pillai
 * et al., "All File Systems Are Not Created Equal", OSDI 2014, section 2.2, and `mpage_map_and_submit_extent` in
 * Linux). Where the real behavior is unclear, the model keeps the data.
 *
 * - Changes to names, explicit changes to sizes, and new holes go through a journal. A prefix of the journal survives.
 *   An entry is committed by any later sync, or after 5 s. If an entry is lost, all later writes and timestamp changes
 *   are lost too.
 * - A write becomes durable when a later sync of its file completes, or after 30 s. Files are independent of each
 *   other.
 * - Three kinds of journal entry make a file's earlier writes durable when they are committed: a change of the file's
 *   size, a rename of the file over another file, and closing the file after truncating it to zero (`auto_da_alloc`).
 * - Of the appended data that is not yet durable, a prefix survives. The prefix ends at the boundary of a write or of a
 *   4,096-byte block, because a new block becomes part of the file only after it has been written.
 * - For the same reason, a block that is written into a hole or into preallocated space is never torn. Every block of
 *   zeros is treated as a hole, because real file systems differ in where they keep holes.
 * - Each overwritten sector of 512 bytes survives in any state that it has had since it was last durable.
 * - Writes through a shared mapping are treated like other writes. The exception is a mapped file that is too large for
 *   the supervisor to track. Such a file loses no writes, and its name and size are durable at once.
 * - Changes to permissions are never lost.
 * - A failed sync marks the file's dirty blocks as clean without writing them (Rebello et al., "Can Applications
 *   Recover from fsync Failures?", ATC 2020). Unless these blocks are written again, they get their old contents back
 *   once the page cache is dropped. The file keeps its size.
 * - The blocks stay dirty instead if the file is mapped, if the failed sync covered all files, or if it used AIO.
 * - A write with O_DIRECT leaves no dirty block (see open(2)), so it just stays unsynced after a failed sync.
 *
 * With `--file-system posix`, a change to a name is committed only by a sync of its directory, by the commit of a
 * later change to a name, or by a sync of all files. The other entries are committed by a sync of their own file, or after 5 s.
 */
import { assertSimulation } from '../../../core/errors.ts';
import { type Instant, instant, seconds } from '../../../core/time.ts';
import {
  type FileEvent,
  type InodeUpdate,
  type NameChange,
  type Resize,
  type Write,
  groupByBlock,
} from './disk-events.ts';
import { findLastChangeIn } from './directory-syncs.ts';

interface Stamp {
  /** The sequence number of the change. It increases with each change. */
  readonly position: number;
  readonly at: Instant;
}

export interface TrackedFile {
  /** The real inode, which changes when a power loss restores the file. */
  inode: bigint;
  writes: (Stamp & { readonly change: Write })[];
  /** Whether the file has a mapping whose writes are not reported. */
  isUntracked: boolean;
  /** Whether the file has ever had a writable mapping. A mapping can dirty a block without any reported change. */
  wasMapped: boolean;
  /**
   * The descriptor on which a sync failed, and the blocks left unwritten. Each block's offset maps to the writes that
   * are lost when the page cache is dropped.
   */
  failedSync: { readonly descriptor: number; readonly blocks: Map<number, Write[]> } | null;
  /** Whether the file has been truncated to length 0 since it was last closed. */
  wasEmptied: boolean;
  /** The file's virtual inode number and timestamps. Null if the supervisor has not reported them. */
  status: Buffer | null;
}

export interface JournalEntry extends Stamp {
  readonly change: NameChange | Resize | { readonly kind: 'close' };
  readonly file: TrackedFile;
  /** Whether committing this journal entry also makes the file's earlier writes durable. */
  readonly followsWrites: boolean;
  /**
   * The file statuses to restore if a power loss undoes this entry. When a status changes, the newest entry saves the
   * old value, once per file.
   */
  readonly oldStatuses: Map<TrackedFile, Buffer | null>;
}

const commitInterval = seconds(5);
const writebackAge = seconds(30);
/**
 * If the unsynced changes take more memory than this, they are all made durable, as a kernel does when too many pages
 * are dirty.
 */
const maxBytes = 64 * 2 ** 20;
/** The estimated memory that one change takes, not counting the saved bytes that it overwrote or removed. */
const changeBytes = 256;

export class UnsyncedChanges {
  /** The files that have a name, by inode. */
  readonly files: Map<bigint, TrackedFile> = new Map();
  readonly journal: JournalEntry[] = [];
  #position = 0;
  #bytes = 0;
  /** The position up to which ext4 would have committed the journal. */
  #syncedUpTo = 0;
  readonly #posixFolder: string | undefined;

  /** If `posixFolder` is given, names follow the rules of POSIX. It is the real path of the server's folder. */
  constructor(posixFolder?: string) {
    this.#posixFolder = posixFolder;
  }

  /** Records an event. Returns true if it is a write that a power loss can undo. */
  record(event: FileEvent, at: Instant): boolean {
    // Do not flush just before a rename, which may be the second half of an atomic replacement.
    if (event.kind === 'flush' || (this.#bytes > maxBytes && event.kind !== 'rename')) this.flush();
    if (event.kind === 'flush' || event.inode === 0n) return false;
    if (event.kind === 'map') this.#find(event.inode).wasMapped = true;
    this.#redirty(event);
    if (event.kind === 'map' && event.isTracked) return false;
    const stamp = { position: ++this.#position, at };
    if (event.kind === 'close') {
      const file = this.files.get(event.inode);
      if (file?.wasEmptied !== true) return false;
      file.wasEmptied = false;
      this.#append({ ...stamp, change: event, file, followsWrites: true });
      return false;
    }
    if (event.kind === 'create') this.files.delete(event.inode);
    const file = this.#find(event.inode);
    if (event.kind === 'map') {
      file.isUntracked = true;
      this.#writeBack(file, Infinity);
    } else if (event.kind !== 'write') {
      const isGone = 'hasOtherName' in event && !event.hasOtherName;
      const replaces = event.kind === 'rename' && this.journal.at(-1)?.change.kind === 'replace';
      if (isGone) this.files.delete(event.inode);
      if (event.kind === 'resize' && event.size === 0) file.wasEmptied = true;
      this.#append({ ...stamp, change: event, file, followsWrites: isGone || replaces || event.kind === 'resize' });
    } else if (!file.isUntracked) {
      assertSimulation(
        event.offset >= 0 && event.length >= 0,
        () => `a write has ${event.length} bytes at offset ${event.offset}`,
      );
      file.writes.push({ ...stamp, at: instant(at - (event.age ?? 0)), change: event });
      this.#bytes += memoryOf(event);
      return true;
    }
    if (file.isUntracked && (event.kind === 'map' || event.kind === 'resize')) this.commit(this.journal.length);
    return false;
  }

  updateStatus({ inode, status }: Pick<InodeUpdate, 'inode' | 'status'>): void {
    const file = this.#find(inode);
    const oldStatuses = this.journal.at(-1)?.oldStatuses;
    if (oldStatuses?.has(file) === false) oldStatuses.set(file, file.status);
    file.status = status;
  }

  /** The number of bytes in all unsynced writes, including those to removed files. */
  get writtenBytes(): number {
    const files = new Set([...this.files.values(), ...this.journal.map(({ file }) => file)]);
    return [...files].flatMap(({ writes }) => writes).reduce((sum, { change }) => sum + change.length, 0);
  }

  /** Whether a sync of this file is known to have nothing to write. */
  isClean(inode: bigint): boolean {
    const file = this.files.get(inode);
    if (inode === 0n || (this.journal.at(-1)?.position ?? 0) > this.#syncedUpTo) return false;
    return file === undefined || (!file.isUntracked && file.writes.length === 0);
  }

  /** Starts a sync of a file, or of all files if the inode is 0. Returns the function that completes it. */
  startSync(inode: bigint, descriptor: number): (hasFailed: boolean) => void {
    const position = this.#position;
    const files = inode === 0n ? [...this.files.values()] : [this.files.get(inode)];
    return (hasFailed) => {
      if (hasFailed && (inode === 0n || descriptor === 0 || !canDropBlocks(files[0]))) return;
      this.#commitSynced(inode, position);
      for (const file of files.filter((one) => one !== undefined)) {
        // Forget an earlier failed sync if this sync uses a different descriptor. On Linux, this sync would report the
        // earlier error too. A server may therefore assume that the blocks were written if this sync succeeds.
        if (file.failedSync?.descriptor !== descriptor) file.failedSync = null;
        if (hasFailed) this.#markClean(file, position, descriptor);
        else this.#writeBack(file, position);
        const [oldest] = file.writes;
        assertSimulation(
          hasFailed || (oldest?.position ?? Infinity) > position,
          () => `change ${oldest?.position} is unsynced after a sync up to ${position}`,
        );
      }
      assertSimulation(this.#bytes >= 0, () => `the unsynced changes take ${this.#bytes} bytes`);
    };
  }

  flush(): void {
    this.startSync(0n, 0)(false);
  }

  /** Makes durable what the kernel would write back by itself in time. On ext4, that is everything. */
  settle(): void {
    if (this.#posixFolder === undefined) this.flush();
    else this.age(instant(Number.MAX_SAFE_INTEGER));
  }

  /** Makes changes durable once they are old enough for the kernel to have written them back. */
  age(now: Instant): void {
    const isOld = ({ at }: JournalEntry): boolean => now - at >= commitInterval;
    if (this.#posixFolder === undefined) this.#commitWhile(isOld);
    else this.#commitSizes(isOld);
    for (const file of new Set([...this.files.values(), ...this.journal.map((entry) => entry.file)]))
      this.#writeBack(file, file.writes.findLast(({ at }) => now - at >= writebackAge)?.position ?? 0);
  }

  /**
   * Commits the first `count` entries of the journal. If the last of them is a `replace`, the rename that follows it is
   * committed too, because the two are atomic.
   */
  commit(count: number): void {
    const end = this.journal[count - 1]?.change.kind === 'replace' ? count + 1 : count;
    for (const { change, file, position, followsWrites } of this.journal.splice(0, end)) {
      this.#bytes -= memoryOf(change);
      if (followsWrites) this.#writeBack(file, position);
    }
  }

  /** Forgets all changes. No process may be using the folder. */
  clear(): void {
    for (const [inode, { status }] of this.files) this.files.set(inode, { ...unchangedFile(inode), status });
    this.journal.length = 0;
    this.#bytes = 0;
  }

  #find(inode: bigint): TrackedFile {
    const file = this.files.get(inode) ?? unchangedFile(inode);
    this.files.set(inode, file);
    return file;
  }

  #append(entry: Omit<JournalEntry, 'oldStatuses'>): void {
    // Committing by age takes a prefix of the journal, so the entries must be sorted by time.
    const last = this.journal.at(-1)?.at ?? entry.at;
    assertSimulation(last <= entry.at, () => `a journal entry at ${entry.at} follows one at ${last}`);
    this.journal.push({ ...entry, oldStatuses: new Map() });
    this.#bytes += memoryOf(entry.change);
  }

  #commitWhile(isDurable: (entry: JournalEntry) => boolean): void {
    this.commit(this.journal.findLastIndex(isDurable) + 1);
  }

  /** Commits what a sync of this inode covers, among the entries up to `end`. */
  #commitSynced(inode: bigint, end: number): void {
    this.#syncedUpTo = Math.max(this.#syncedUpTo, end);
    if (this.#posixFolder === undefined || inode === 0n) return this.#commitWhile(({ position }) => position <= end);
    this.commit(findLastChangeIn(this.#posixFolder, inode, this.journal, end) + 1);
    this.#commitSizes(({ file, position }) => file.inode === inode && position <= end);
  }

  /** Commits the selected entries that change no name, ahead of the changes to names that precede them. */
  #commitSizes(isSelected: (entry: JournalEntry) => boolean): void {
    for (const entry of this.journal.splice(0)) {
      if ('path' in entry.change || !isSelected(entry)) {
        this.journal.push(entry);
        continue;
      }
      this.#bytes -= memoryOf(entry.change);
      this.#writeBack(entry.file, entry.position);
      const earlier = this.journal.at(-1)?.oldStatuses;
      for (const [file, status] of entry.oldStatuses) if (earlier?.has(file) === false) earlier.set(file, status);
    }
  }

  #markClean(file: TrackedFile, position: number, descriptor: number): void {
    const isDropped = (write: TrackedFile['writes'][number]): boolean =>
      write.position <= position && !write.change.isDirect;
    const writes = file.writes.filter(isDropped).map(({ change }) => change);
    file.writes = file.writes.filter((write) => !isDropped(write));
    for (const write of writes) this.#bytes -= memoryOf(write);
    const blocks = new Map([...(file.failedSync?.blocks ?? []), ...groupByBlock(writes)]);
    file.failedSync = { descriptor, blocks };
    // Some blocks of the failed sync may be dirty again, so replay the changes that are still pending. Two kinds are
    // pending: changes that arrived during the sync, and O_DIRECT writes. An O_DIRECT write matters here because it
    // first writes back the cached blocks in its range.
    for (const { change } of [...file.writes, ...this.journal.filter((entry) => entry.file === file)])
      this.#redirty({ ...change, inode: file.inode });
  }

  /** Removes the blocks that the event may have dirtied from `failedSync`, because the next sync will write them. */
  #redirty(event: FileEvent): void {
    const blocks = this.files.get(event.inode)?.failedSync?.blocks;
    if (blocks === undefined) return;
    if (event.kind === 'resize' || event.kind === 'map') blocks.clear();
    if (event.kind === 'write') for (const start of groupByBlock([event]).keys()) blocks.delete(start);
  }

  #writeBack({ writes }: TrackedFile, position: number): void {
    const count = writes.findLastIndex((write) => write.position <= position) + 1;
    for (const { change } of writes.splice(0, count)) this.#bytes -= memoryOf(change);
  }
}

const unchangedFile = (inode: bigint): TrackedFile => ({
  inode,
  writes: [],
  isUntracked: false,
  wasMapped: false,
  failedSync: null,
  wasEmptied: false,
  status: null,
});

const canDropBlocks = (file: TrackedFile | undefined): boolean =>
  file?.wasMapped === false && file.writes.some(({ change }) => !change.isDirect);

const memoryOf = (change: JournalEntry['change'] | Write): number =>
  'destroyed' in change ? change.destroyed.reduce((sum, { bytes }) => sum + bytes.length, changeBytes) : changeBytes;
