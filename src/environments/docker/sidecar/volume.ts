import { mkdirSync, readFileSync, readdirSync, renameSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { CollectedFile } from './protocol.ts';

/** Writes the file atomically. */
export function write(path: string, text: string): void {
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(`${path}.next`, text);
  renameSync(`${path}.next`, path);
}

/**
 * Reads the files in a folder. Files that would take the total above `maxBytes` are listed without content. Returns an
 * empty list if the folder does not exist.
 */
export function collect(folder: string, maxBytes: number): readonly CollectedFile[] {
  let left = maxBytes;
  const files: CollectedFile[] = [];
  for (const name of listFiles(folder)) {
    const path = join(folder, name);
    const { size } = statSync(path);
    const fits = size <= left;
    if (fits) left -= size;
    files.push({ name, bytes: size, base64: fits ? readFileSync(path).toString('base64') : null });
  }
  return files;
}

function listFiles(folder: string): readonly string[] {
  try {
    return readdirSync(folder, { withFileTypes: true })
      .filter((entry) => entry.isFile())
      .map(({ name }) => name);
  } catch {
    return [];
  }
}
