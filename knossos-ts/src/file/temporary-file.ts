/** Copies a stream to a temporary file, since a check may have to read the history twice. */
import { createWriteStream, mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { type Duplex, Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { temporaryPrefix, withTemporaryFiles } from './temporary-file-error.ts';

export interface TemporaryLocation {
  /** The parent of the temporary folder. Default: the system's temporary folder. */
  readonly temporaryFolder?: string | undefined;
}

/**
 * Copies `input` to a temporary file, calls `work` with its path, and then deletes the file. The stream first passes
 * through the transforms in `through`.
 * @throws TemporaryFileError if the file cannot be written.
 */
export async function withCopy<T>(
  input: AsyncIterable<string | Uint8Array>,
  work: (path: string) => T | Promise<T>,
  { temporaryFolder }: TemporaryLocation = {},
  through: readonly Duplex[] = [],
): Promise<T> {
  return withTemporaryFiles(temporaryFolder, async (parent) => {
    const folder = mkdtempSync(join(parent, temporaryPrefix));
    try {
      const path = join(folder, 'history');
      const source = input instanceof Readable ? input : Readable.from(input);
      await pipeline([source, ...through, createWriteStream(path)]);
      return await work(path);
    } finally {
      rmSync(folder, { recursive: true, force: true });
    }
  });
}
