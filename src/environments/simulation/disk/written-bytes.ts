/** Reads back the bytes of a server's write, so that a comparison of two runs can show where their writes differ. */
import { closeSync, lstatSync, openSync, readSync } from 'node:fs';
import { maxDetailBytes } from '../runtime/timeline.ts';
import { type FileEvent, displayPath } from './disk-events.ts';
import { listFiles, realPath } from './power-loss.ts';

export class WrittenBytes {
  readonly #folder: string;
  #paths: ReadonlyMap<bigint, string> = new Map();

  constructor(folder: string) {
    this.#folder = folder;
  }

  /**
   * Returns the path and the bytes of a write. The bytes are read back from the file at the end of the step. Returns an
   * empty string if the file cannot be read.
   */
  read(event: FileEvent): string {
    if (event.kind !== 'write') return '';
    try {
      const path = this.#find(event.inode);
      if (path === undefined) return '';
      const bytes = Buffer.alloc(Math.min(event.length, maxDetailBytes));
      const file = openSync(realPath(this.#folder, path), 'r');
      readSync(file, bytes, 0, bytes.length, event.offset);
      closeSync(file);
      return `${displayPath(path)} ${bytes.toString('latin1')}`;
    } catch {
      return '';
    }
  }

  #find(inode: bigint): string | undefined {
    const known = realPath(this.#folder, this.#paths.get(inode) ?? '.');
    if (lstatSync(known, { bigint: true, throwIfNoEntry: false })?.ino !== inode) this.#paths = listFiles(this.#folder);
    return this.#paths.get(inode);
  }
}
