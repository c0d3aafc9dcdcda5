/** Undoes unsynced changes in a real folder, within the limits that `unsynced-changes.ts` describes. */
import {
  chmodSync,
  closeSync,
  constants,
  fstatSync,
  ftruncateSync,
  linkSync,
  lstatSync,
  mkdirSync,
  openSync,
  readSync,
  readdirSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
  writeSync,
} from 'node:fs';
import { assertSimulation } from '../../../core/errors.ts';
import { pluralize } from '../../../core/format.ts';
import type { Random } from '../../../core/random.ts';
import { withOwnerAccess } from '../../os/file-access.ts';
import { type Removal, type Resize, type Write, blockBytes, displayPath, groupByBlock } from './disk-events.ts';
import type { JournalEntry, TrackedFile, UnsyncedChanges } from './unsynced-changes.ts';
import { type DataLoss, describeLostAmounts } from '../../../core/observed/fault-effects.ts';

interface PowerLoss extends Pick<DataLoss, 'bytes' | 'metadataChanges' | 'tornWrites'> {
  /** The affected files, sorted. */
  readonly paths: readonly string[];
}

export type NodePowerLoss = PowerLoss & {
  readonly node: string;
  /** Describes the blocks that were lost because of a failed sync. Null if there were none. */
  readonly dropped: string | null;
};

const sectorBytes = 512;
const maxNamedFiles = 3;

/**
 * Selects the unsynced changes that a power loss undoes.
 *
 * - `all`: every change.
 * - `data`: the journal is committed, and all writes are lost except those that the commit makes durable.
 * - `tear`: the journal is committed, and the last write of each file is torn or lost.
 * - `random`: a random selection.
 */
export type PowerLossStyle = 'all' | 'data' | 'tear' | 'random';

export function losePower(folder: string, changes: UnsyncedChanges, random: Random, wanted: PowerLossStyle): PowerLoss {
  // Usually lose all unsynced changes. That is the most common case in practice, and it exposes the most bugs.
  const style = wanted === 'random' && random.chance(0.5) ? 'all' : wanted;
  const { length } = changes.journal;
  if (style !== 'all') changes.commit(style === 'random' ? random.below(length + 1) : length);
  const unsynced = changes.writtenBytes;
  const uncommitted = changes.journal.length;
  const rollback = new Rollback(folder, changes.files, changes.journal[0]?.position ?? Infinity);
  for (const entry of changes.journal.toReversed()) rollback.undoEntry(entry);
  for (const [inode, path] of listFiles(folder)) {
    const file = changes.files.get(inode);
    if (file !== undefined)
      rollback.undoData(file, path, (writes, unitAt) => drawSurvivors(writes, unitAt, style, random));
  }
  changes.clear();
  const loss = rollback.result();
  assertSimulation(
    loss.bytes <= unsynced,
    () => `a power loss took ${loss.bytes} bytes, but only ${unsynced} were unsynced`,
  );
  assertSimulation(
    loss.metadataChanges <= uncommitted,
    () => `a power loss undid ${loss.metadataChanges} of ${uncommitted} journal entries`,
  );
  return loss;
}

/** Returns the evidence of power losses: `n1 lost 600 unsynced bytes (1 torn write) in wal/0.log`. */
export function describePowerLosses(losses: readonly NodePowerLoss[]): string {
  const texts = losses.flatMap((loss) => [listDataLosses([loss]).map(describe), loss.dropped ?? []].flat());
  return texts.length === 0 ? 'the disk kept all completed writes' : texts.join('; ');
}

export const listDataLosses = (losses: readonly NodePowerLoss[]): readonly DataLoss[] =>
  losses
    .filter(({ paths }) => paths.length > 0)
    .map(({ node, bytes, metadataChanges, tornWrites, paths }) => ({
      kind: 'lost-data',
      node,
      bytes,
      metadataChanges,
      tornWrites,
      paths: paths.slice(0, maxNamedFiles),
      fileCount: paths.length,
    }));

function describe(loss: DataLoss): string {
  const { node, paths, fileCount } = loss;
  const others = fileCount > paths.length ? ` and ${pluralize(fileCount - paths.length, 'other file')}` : '';
  return `${node} lost ${describeLostAmounts(loss)} in ${paths.join(', ')}${others}`;
}

/**
 * Describes which of a file's unsynced writes survive. The first `count` writes survive completely. Of the next write,
 * only the bytes before the offset `end` survive.
 */
interface Survivors {
  readonly count: number;
  readonly end: number;
  /**
   * Models reordered overwrites. Takes the offset of a sector or block, and returns how many of the file's writes
   * reached the disk there. Null if the writes were not reordered.
   */
  readonly reached: ((offset: number) => number) | null;
}

/**
 * Returns the size of the atomic write unit (a sector or a block) that contains an offset. Units are aligned to their
 * size.
 */
type UnitAt = (offset: number) => number;

type DrawSurvivors = (writes: readonly Write[], unitAt: UnitAt) => Survivors;

const roundDown = (offset: number, unit: number): number => offset - (offset % unit);

function drawSurvivors(writes: readonly Write[], unitAt: UnitAt, style: PowerLossStyle, random: Random): Survivors {
  if (style === 'all' || style === 'data') return { count: 0, end: 0, reached: null };
  const count = style === 'tear' ? writes.length - 1 : random.below(writes.length + 1);
  const { offset = 0, length = 0, oldSize = 0 } = writes[count] ?? {};
  const cuts: number[] = [];
  for (let cut = roundDown(offset, sectorBytes) + sectorBytes; cut < offset + length; cut += sectorBytes)
    if (cut % blockBytes === 0 || (cut <= oldSize && unitAt(cut) === sectorBytes)) cuts.push(cut);
  const kept = style === 'tear' && cuts.length > 0 ? 1 + random.below(cuts.length) : random.below(cuts.length + 1);
  const end = cuts[kept - 1] ?? 0;
  if (random.chance(0.5)) return { count, end, reached: null };
  const units = new Map<number, number>();
  const reached = (unit: number): number => {
    const drawn = units.get(unit) ?? random.below(2 * (count + 1));
    units.set(unit, drawn);
    return drawn;
  };
  return { count, end, reached };
}

/**
 * Determines a file's atomic write units from its unsynced writes. A block that already held durable data can be torn
 * between sectors. Any other block is written atomically.
 */
function findUnits(descriptor: number, writes: readonly Write[]): UnitAt {
  const hasData = new Set<number>();
  for (const [start, own] of groupByBlock(writes))
    if (readOldBlock(descriptor, start, own).some((byte) => byte !== 0)) hasData.add(start);
  return (offset) => (hasData.has(roundDown(offset, blockBytes)) ? sectorBytes : blockBytes);
}

/** Returns the contents that a block had before `writes`. The result is cut off at the current end of the file. */
function readOldBlock(descriptor: number, start: number, writes: readonly Write[]): Buffer {
  const block = Buffer.alloc(blockBytes);
  const length = readSync(descriptor, block, 0, blockBytes, start);
  for (const write of writes.toReversed()) {
    const from = Math.max(start, write.offset);
    const to = Math.min(start + blockBytes, write.offset + write.length);
    readDestroyed(write, from, to).copy(block, from - start);
  }
  return block.subarray(0, length);
}

/**
 * Simulates dropping the page cache: blocks that a failed sync left unwritten revert to their old contents. Returns a
 * description of each file's loss.
 */
export function dropCache(folder: string, changes: UnsyncedChanges): readonly string[] {
  return [...listFiles(folder)].flatMap(([inode, path]) => {
    const blocks = changes.files.get(inode)?.failedSync?.blocks;
    if (blocks === undefined || blocks.size === 0) return [];
    withFile(realPath(folder, path), (descriptor) => {
      for (const [start, writes] of blocks)
        writeSync(descriptor, readOldBlock(descriptor, start, writes), 0, undefined, start);
    });
    const evidence = `${pluralize(blocks.size, 'block')} of ${displayPath(path)}`;
    blocks.clear();
    return [evidence];
  });
}

class Rollback {
  readonly #folder: string;
  readonly #files: Map<bigint, TrackedFile>;
  /** The position of the first lost entry of the journal. */
  readonly #limit: number;
  /** The lost size changes of each file, latest first. They are undone together with the file's writes. */
  readonly #resizes = new Map<TrackedFile, { readonly position: number; readonly change: Resize }[]>();
  readonly #paths = new Set<string>();
  #bytes = 0;
  #metadataChanges = 0;
  #tornWrites = 0;

  constructor(folder: string, files: Map<bigint, TrackedFile>, limit: number) {
    this.#folder = folder;
    this.#files = files;
    this.#limit = limit;
  }

  result(): PowerLoss {
    const paths = [...this.#paths].map(displayPath).toSorted();
    return { bytes: this.#bytes, metadataChanges: this.#metadataChanges, tornWrites: this.#tornWrites, paths };
  }

  undoEntry({ change, file, position, oldStatuses }: JournalEntry): void {
    for (const [changed, status] of oldStatuses) changed.status = status;
    if (change.kind === 'close') return;
    if (change.kind !== 'replace') this.#metadataChanges++;
    if (change.kind === 'resize') {
      const resizes = this.#resizes.get(file) ?? [];
      resizes.push({ position, change });
      this.#resizes.set(file, resizes);
      return;
    }
    this.#paths.add(change.path);
    const path = realPath(this.#folder, change.path);
    if (change.kind === 'rename') {
      // The path may be missing, because removed sockets and pipes are not restored.
      if (lstatSync(path, { throwIfNoEntry: false })) renameSync(path, realPath(this.#folder, change.from));
    } else if ('mode' in change) this.#restore(change, file, path);
    else rmSync(path, { force: true, recursive: true });
    if (change.kind !== 'create') return;
    for (const write of file.writes) this.#bytes += write.change.length;
    if (this.#files.get(file.inode) === file) this.#files.delete(file.inode);
  }

  /** Undoes the lost writes of a file. Must be called after the journal has been undone. */
  undoData(file: TrackedFile, path: string, draw: DrawSurvivors): void {
    const resizes = this.#resizes.get(file) ?? [];
    if (resizes.length + file.writes.length === 0) return;
    const limit = this.#limit;
    const later = [...resizes, ...file.writes.filter(({ position }) => position > limit)];
    const earlier = file.writes.filter(({ position }) => position < limit).map(({ change }) => change);
    const before = this.#bytes;
    withFile(realPath(this.#folder, path), (descriptor) => {
      for (const { change } of later.toSorted((one, other) => other.position - one.position)) {
        if (change.kind === 'write') this.#bytes += undoFrom(descriptor, change, 0);
        else restoreContents(descriptor, change);
      }
      if (earlier.length > 0) this.#undoWrites(descriptor, earlier, draw);
    });
    if (this.#bytes > before || resizes.length > 0) this.#paths.add(path);
  }

  #undoWrites(descriptor: number, writes: readonly Write[], draw: DrawSurvivors): void {
    const unitAt = findUnits(descriptor, writes);
    const { count, end, reached } = draw(writes, unitAt);
    const durableSize = writes[0]?.oldSize ?? 0;
    for (const [index, write] of [...writes.entries()].toReversed()) {
      const writeEnd = write.offset + write.length;
      const keptEnd = index < count ? writeEnd : index === count ? Math.max(end, write.offset) : write.offset;
      let lost = keptEnd < writeEnd ? undoFrom(descriptor, write, keptEnd) : 0;
      for (let start = write.offset; start < keptEnd;) {
        const unit = roundDown(start, unitAt(start));
        const unitEnd = unit + unitAt(start);
        if (reached === null || unitEnd > durableSize) break;
        const stop = Math.min(keptEnd, unitEnd);
        if (index >= reached(unit)) {
          restoreRange(descriptor, write, start, stop);
          lost += stop - start;
        }
        start = stop;
      }
      assertSimulation(lost <= write.length, () => `a write of ${write.length} bytes lost ${lost}`);
      this.#bytes += lost;
      if (lost > 0 && lost < write.length) this.#tornWrites++;
    }
    const { size } = fstatSync(descriptor);
    assertSimulation(
      size >= durableSize,
      () => `a power loss cut a file to ${size} bytes, although ${durableSize} were durable`,
    );
  }

  #restore(removal: Removal, file: TrackedFile, path: Buffer): void {
    // Clear the path first. A socket or pipe may occupy it, because their creation is not tracked.
    rmSync(path, { force: true });
    if (removal.hasOtherName) {
      const other = listFiles(this.#folder).get(file.inode);
      if (other !== undefined) linkSync(realPath(this.#folder, other), path);
      return;
    }
    const type = removal.mode & constants.S_IFMT;
    if (type === constants.S_IFLNK) symlinkSync(removal.destroyed[0]?.bytes ?? '', path);
    else if (type === constants.S_IFDIR) mkdirSync(path);
    else if (type === constants.S_IFREG) {
      writeFileSync(path, '', { flag: 'wx' });
      withFile(path, (descriptor) => restoreContents(descriptor, removal));
    } else return;
    if (type !== constants.S_IFLNK) chmodSync(path, removal.mode & ~constants.S_IFMT);
    file.inode = lstatSync(path, { bigint: true }).ino;
    this.#files.set(file.inode, file);
  }
}

export const realPath = (folder: string, path: string): Buffer =>
  Buffer.concat([Buffer.from(`${folder}/`), Buffer.from(path, 'latin1')]);

/** Maps the inode of each file other than a directory to one of its paths. The entries are in path order. */
export function listFiles(
  folder: string,
  directory = '.',
  found: Map<bigint, string> = new Map(),
): ReadonlyMap<bigint, string> {
  for (const name of readdirSync(realPath(folder, directory), 'latin1').toSorted()) {
    const path = `${directory}/${name}`;
    const status = lstatSync(realPath(folder, path), { bigint: true });
    if (status.isDirectory()) listFiles(folder, path, found);
    else if (!found.has(status.ino)) found.set(status.ino, path);
  }
  return found;
}

/**
 * Gives the owner full access to all directories. A server in an image can bypass permissions, so it may have used
 * directories that harness could not otherwise list or change.
 */
export function unlockDirectories(folder: string, path = '.'): void {
  const real = realPath(folder, path);
  const status = lstatSync(real);
  if (!status.isDirectory()) return;
  chmodSync(real, status.mode | constants.S_IRWXU);
  for (const name of readdirSync(real, 'latin1')) unlockDirectories(folder, `${path}/${name}`);
}

/** Opens a file for reading and writing, whatever its permissions. */
function withFile(path: Buffer, use: (descriptor: number) => void): void {
  const descriptor = withOwnerAccess(path, () => openSync(path, constants.O_RDWR | constants.O_NOFOLLOW));
  try {
    use(descriptor);
  } finally {
    closeSync(descriptor);
  }
}

function restoreContents(descriptor: number, { oldSize, destroyed }: Resize | Removal): void {
  ftruncateSync(descriptor, oldSize);
  for (const { offset, bytes } of destroyed) writeSync(descriptor, bytes, 0, bytes.length, offset);
}

/** Undoes a file's last write from the file offset `offset` onward. Returns the number of lost bytes. */
function undoFrom(descriptor: number, write: Write, offset: number): number {
  const start = Math.max(offset, write.offset);
  const end = write.offset + write.length;
  if (start < write.oldSize) restoreRange(descriptor, write, start, Math.min(end, write.oldSize));
  if (end > write.oldSize) ftruncateSync(descriptor, Math.max(write.oldSize, start > write.offset ? start : 0));
  return end - start;
}

function restoreRange(descriptor: number, write: Write, start: number, end: number): void {
  writeSync(descriptor, readDestroyed(write, start, end), 0, end - start, start);
}

/** Returns the bytes that a write overwrote in a range. Holes and bytes past the end of the file read as zeros. */
function readDestroyed({ destroyed }: Write, start: number, end: number): Buffer {
  const old = Buffer.alloc(end - start);
  for (const { offset, bytes } of destroyed)
    if (offset < end && offset + bytes.length > start)
      bytes.copy(old, Math.max(0, offset - start), Math.max(0, start - offset));
  return old;
}
