/** Hashes harness's own compiled code, so that results saved by one build are not reused by another. */
import { createHash } from 'node:crypto';
import { existsSync, readFileSync, readdirSync } from 'node:fs';
import { join, sep } from 'node:path';
import { fileURLToPath } from 'node:url';

/** Hashes the names and contents of all compiled modules below these folders. */
export function hashCode(folders: readonly string[]): string {
  const hash = createHash('sha256');
  for (const [index, folder] of folders.entries()) {
    const names = readdirSync(folder, { recursive: true, encoding: 'utf8' }).filter((name) => name.endsWith('.js'));
    for (const name of names.toSorted()) {
      const content = readFileSync(join(folder, name));
      hash.update(`${index} ${name.replaceAll(sep, '/')} ${content.length}\n`).update(content);
    }
  }
  return hash.digest('hex');
}

/**
 * Hashes all code that determines how a simulated run behaves and how it is checked. Code that writes reports is left
 * out.
 */
export function hashBuiltCode(): string {
  const root = fileURLToPath(new URL('../..', import.meta.url));
  const library = join(root, '..', 'knossos-ts', 'dist');
  // When harness is installed from npm, most of its code exists only as the bundle in `dist/program`.
  if (!existsSync(library)) return hashCode([join(root, 'program')]);
  const folders = ['src', 'systems', 'workloads', 'nemeses'].map((name) => join(root, name));
  return hashCode([...folders, library]);
}
