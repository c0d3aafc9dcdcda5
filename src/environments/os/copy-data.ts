import { copyFileSync, mkdirSync, readdirSync } from 'node:fs';
import { join } from 'node:path';

/**
 * Copies a node's regular files from a temporary folder or disk to the run's folder. Entries whose path
 * `isSkipped` are left out. Creates no empty folders.
 */
export function copyData(
  from: string,
  to: string,
  isSkipped?: (path: string) => boolean,
  copyFile: (from: string, to: string) => void = copyFileSync,
): void {
  for (const entry of readdirSync(from, { withFileTypes: true })) {
    const { name } = entry;
    if (isSkipped?.(join(from, name)) === true) continue;
    if (entry.isDirectory()) copyData(join(from, name), join(to, name), isSkipped, copyFile);
    else if (entry.isFile()) {
      mkdirSync(to, { recursive: true });
      copyFile(join(from, name), join(to, name));
    }
  }
}
