import { copyFileSync, mkdirSync, readdirSync } from 'node:fs';
import { join } from 'node:path';

/**
 * Copies a node's regular files from a temporary folder or disk to the run's folder. Top-level entries that are named
 * in `skipped` are left out. Creates no empty folders.
 */
export function copyData(from: string, to: string, skipped: readonly string[] = []): void {
  for (const entry of readdirSync(from, { withFileTypes: true })) {
    const { name } = entry;
    if (skipped.includes(name)) continue;
    if (entry.isDirectory()) copyData(join(from, name), join(to, name));
    else if (entry.isFile()) {
      mkdirSync(to, { recursive: true });
      copyFileSync(join(from, name), join(to, name));
    }
  }
}
