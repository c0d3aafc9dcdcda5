/**
 * Damages one file in the data of a stopped node, as in Ganesan et al., "Redundancy Does Not Imply Fault Tolerance"
 * (FAST 2017). The damage starts at a nonzero byte, because most of a preallocated log is unused.
 */
import { closeSync, fsyncSync, ftruncateSync, openSync, readFileSync, readdirSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import { formatCount } from '../core/format.ts';
import { logName, startsWithText } from '../core/logs/log-files.ts';
import { type Random, seeded } from '../core/random.ts';
import type { Corruption } from './faults.ts';
import { withOwnerAccess } from './os/file-access.ts';

export interface Damage {
  /** The path of the file, relative to the folder. */
  readonly path: string;
  readonly evidence: string;
}

interface DataFile {
  readonly path: string;
  readonly isTextLog: boolean;
  /** The offsets of the sectors that are not all zeros. */
  readonly sectors: readonly number[];
}

const pidOrLockName = /(?:^|[./])(?:pid|lock)$/i;
const sectorSize = 512;
const emptySector = Buffer.alloc(sectorSize);

/** `isData` receives paths relative to the folder. Throws if there is no data, or if the file is unchanged afterward. */
export function corruptFolder(folder: string, { damage, draw }: Corruption, isData: (path: string) => boolean): Damage {
  const random = seeded(draw);
  const files = listFiles(folder, '')
    .filter((path) => isData(path) && !pidOrLockName.test(path))
    .toSorted()
    .map((path) => scan(folder, path));
  const { path, sectors } = chooseFile(
    files.filter((file) => file.sectors.length > 0),
    random,
  );
  const real = join(folder, path);
  const before = readContent(real);
  const start = random.pick(sectors);
  const offset =
    start +
    random.pick([...before.subarray(start, start + sectorSize)].flatMap((byte, index) => (byte === 0 ? [] : index)));
  const bit = random.below(8);
  modify(real, (file) =>
    damage === 'truncate'
      ? ftruncateSync(file, offset)
      : writeSync(file, Buffer.of(before.readUInt8(offset) ^ (1 << bit)), 0, 1, offset),
  );
  if (readContent(real).equals(before)) throw new Error(`${JSON.stringify(path)} did not change`);
  const name = `${JSON.stringify(path)} (size ${formatCount(before.length)})`;
  return {
    path,
    evidence: `${damage === 'truncate' ? 'truncated' : `flipped bit ${bit} in`} ${name} at offset ${formatCount(offset)}`,
  };
}

/** Never follows symbolic links, which may lead out of the node's data. */
const listFiles = (folder: string, parent: string): readonly string[] =>
  readdirSync(join(folder, parent), { withFileTypes: true }).flatMap((entry) => {
    const path = join(parent, entry.name);
    if (entry.isDirectory()) return listFiles(folder, path);
    return entry.isFile() ? path : [];
  });

const readContent = (path: string): Buffer => withOwnerAccess(path, () => readFileSync(path));

function scan(folder: string, path: string): DataFile {
  const content = readContent(join(folder, path));
  const sectors: number[] = [];
  for (let start = 0; start < content.length; start += sectorSize) {
    const end = Math.min(content.length, start + sectorSize);
    if (content.compare(emptySector, 0, end - start, start, end) !== 0) sectors.push(start);
  }
  return { path, sectors, isTextLog: path.split('/').some((name) => logName.test(name)) && startsWithText(content) };
}

/** Favors large files, but leaves small ones a chance. Text logs count as data only if there is nothing else. */
function chooseFile(all: readonly DataFile[], random: Random): DataFile {
  if (all.length === 0) throw new Error('it has written no data to its folder or volumes');
  const files = all.every(({ isTextLog }) => isTextLog) ? all : all.filter(({ isTextLog }) => !isTextLog);
  return random.pick(
    files.flatMap((file) => Array.from({ length: Math.ceil(Math.sqrt(file.sectors.length)) }, () => file)),
  );
}

/** Changes a file in place, even if it is read-only, and syncs it so that a power loss cannot undo the change. */
function modify(path: string, change: (file: number) => unknown): void {
  const file = withOwnerAccess(path, () => openSync(path, 'r+'));
  try {
    change(file);
    fsyncSync(file);
  } finally {
    closeSync(file);
  }
}
