/** Hashes the source files of exported images, and later detects whether any of them has changed. */
import { createHash } from 'node:crypto';
import * as fs from 'node:fs';
import { hostname } from 'node:os';
import { join, relative, resolve, sep } from 'node:path';
import dockerignore from '@balena/dockerignore';
import { ignoreErrors } from '../../core/errors.ts';
import type { HashedFiles } from './export-format.ts';

/** A file, or some files of a folder. `path` is absolute. */
export interface FileSource extends Pick<HashedFiles, 'path' | 'ignored' | 'copied'> {
  /** If set, only these files of the folder count, and files that appear later do not. */
  readonly only?: readonly string[];
}

/**
 * Hashes a file or folder. Its path is saved relative to `base`. `omitted` is the path of the export, which is skipped.
 */
export function hashFiles({ only, ...source }: FileSource, base: string, omitted: string): HashedFiles {
  const { path } = source;
  const names = (only ?? listFiles(source)).filter((name) => join(path, name) !== omitted);
  const hashes = names.flatMap((name) => {
    const hash = hashFile(join(path, name));
    return hash === null ? [] : [[name, hash] as const];
  });
  // A path such as /etc/localtime belongs to the machine, and is expected to differ on another one.
  const isOfMachine = path.split(sep)[1] !== base.split(sep)[1];
  return {
    ...source,
    ...(isOfMachine ? { host: hostname() } : { path: relative(base, path) }),
    hashes,
    // Allow new entries at the top of a folder that contains the working directory: results, reports and the export go
    // there.
    growth: only !== undefined ? 'anywhere' : contains(path, process.cwd()) ? 'top' : 'nowhere',
  };
}

/** Returns the absolute path of a file that differs or is new. A file that is absent or unreadable does not count. */
export function findChangedFile(hashed: HashedFiles, base: string, omitted: string): string | undefined {
  const { host, hashes, growth } = hashed;
  if (host !== undefined && host !== hostname()) return undefined;
  const path = resolve(base, hashed.path);
  const known = new Map(hashes);
  const tops = new Set(Array.from(known.keys(), topOf));
  const names = growth === 'anywhere' ? [...known.keys()] : listFiles({ ...hashed, path });
  const changed = names.find((name) => {
    if (join(path, name) === omitted || (growth === 'top' && !tops.has(topOf(name)))) return false;
    const hash = hashFile(join(path, name));
    return hash !== null && hash !== known.get(name);
  });
  return changed === undefined ? undefined : join(path, changed);
}

const topOf = (name: string): string | undefined => name.split(sep)[0];

const contains = (folder: string, path: string): boolean => topOf(relative(folder, path)) !== '..';

/** Returns the files of a folder, relative to it. For a single file, it returns `['']`. */
export function listFiles({ path, ignored = [], copied }: FileSource): readonly string[] {
  if (ignoreErrors(() => fs.statSync(path).isDirectory()) !== true) return [''];
  const isIgnored = matcher(ignored);
  const isCopied = copied === undefined ? () => true : matcher(copied);
  const hasExceptions = ignored.some((pattern) => pattern.trimStart().startsWith('!'));
  const list = (folder: string): readonly string[] =>
    (ignoreErrors(() => fs.readdirSync(join(path, folder), { withFileTypes: true })) ?? []).flatMap((entry) => {
      const name = join(folder, entry.name);
      if (isGenerated(join(path, name), entry)) return [];
      if (!entry.isDirectory()) return isCopied(name) && !isIgnored(name) ? name : [];
      return isIgnored(name) && !hasExceptions ? [] : list(name);
    });
  return list('');
}

function matcher(patterns: readonly string[]): (path: string) => boolean {
  const rules = dockerignore.default({ ignorecase: false }).add([...patterns]);
  return (path) => rules.ignores(path);
}

/**
 * Whether this is a generated folder, such as .git, node_modules or harness's results. Those differ between checkouts.
 */
const isGenerated = (path: string, entry: fs.Dirent): boolean =>
  ['.git', 'node_modules', '__pycache__'].includes(entry.name) ||
  (entry.isDirectory() && ['records', 'index.html'].every((name) => fs.existsSync(join(path, name))));

const chunkBytes = 2 ** 16;

/**
 * Hashes a file, ignoring carriage returns in text, which Git may add. Returns null if it is not a readable regular
 * file.
 */
function hashFile(path: string): string | null {
  return ignoreErrors(() => {
    if (!fs.statSync(path).isFile()) return null;
    const hash = createHash('sha256');
    let isText: boolean | undefined;
    for (const chunk of readChunks(path)) {
      isText ??= !chunk.includes(0);
      hash.update(isText ? Buffer.from(chunk.toString('latin1').replaceAll('\r', ''), 'latin1') : chunk);
    }
    return hash.digest('hex');
  });
}

/** Whether a file is text by Git's rule: it has no zero byte near its start. An empty file does not count as text. */
export function isTextFile(path: string): boolean {
  const [first] = ignoreErrors(() => fs.statSync(path).isFile()) === true ? readChunks(path) : [];
  return first?.includes(0) === false;
}

function* readChunks(path: string): Generator<Buffer, undefined> {
  const file = fs.openSync(path, 'r');
  try {
    const buffer = Buffer.allocUnsafe(chunkBytes);
    for (let size = fs.readSync(file, buffer); size > 0; size = fs.readSync(file, buffer))
      yield buffer.subarray(0, size);
  } finally {
    fs.closeSync(file);
  }
}
