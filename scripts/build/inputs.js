/** The inputs of a build. Changes are detected by content, because npm, git and CI caches alter file times. */
import { createHash } from 'node:crypto';
import { existsSync, readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';

/** The TypeScript projects. Paths are relative to the package root. */
export const projects = [
  {
    config: 'knossos-ts/tsconfig.build.json',
    folder: 'knossos-ts/',
    rootDir: 'knossos-ts/src/',
    outDir: 'knossos-ts/dist/',
  },
  { config: 'tsconfig.build.json', folder: '', rootDir: '', outDir: 'dist/' },
];

/** Configuration files whose changes require a new build. */
const settings = [
  'tsconfig.base.json',
  'package-lock.json',
  ...projects.flatMap(({ config, folder }) => [config, `${folder}package.json`]),
];

/**
 * @typedef {object} Source
 * @property {string} path
 * @property {string | null} module The compiled module without its extension; null for declarations.
 */

/**
 * Lists the sources that a build compiles: the `include` folders, without tests and test support code.
 * @param {string} root
 * @returns {Source[]}
 */
export function listSources(root) {
  return projects.flatMap(({ config, folder, rootDir, outDir }) => {
    /** @type {{ include: string[] }} */
    const { include } = JSON.parse(readFileSync(join(root, config), 'utf8'));
    return include
      .flatMap((name) => listFiles(root, folder + name, ['testing', 'mutations']))
      .filter((path) => path.endsWith('.ts') && !path.endsWith('.test.ts'))
      .map((path) => ({
        path,
        module: path.endsWith('.d.ts') ? null : outDir + path.slice(rootDir.length, -'.ts'.length),
      }));
  });
}

/**
 * Lists all files below a folder in a fixed order. A missing folder has no files.
 * @param {string} root
 * @param {string} folder
 * @param {readonly string[]} [skipped] Names of folders to leave out.
 * @returns {string[]}
 */
export function listFiles(root, folder, skipped = []) {
  if (!existsSync(join(root, folder))) return [];
  return readdirSync(join(root, folder), { withFileTypes: true })
    .toSorted((one, other) => (one.name < other.name ? -1 : 1))
    .flatMap((entry) => {
      const path = `${folder}/${entry.name}`;
      if (!entry.isDirectory()) return [path];
      return skipped.includes(entry.name) ? [] : listFiles(root, path, skipped);
    });
}

/**
 * Hashes everything in the checkout that affects the result of a build.
 * @param {string} root
 * @returns {string}
 */
export const hashInputs = (root) =>
  hashFiles(root, [...settings, ...listFiles(root, 'scripts/build'), ...listSources(root).map(({ path }) => path)]);

/**
 * Hashes the paths and contents of text files.
 * @param {string} root
 * @param {readonly string[]} paths
 * @returns {string}
 */
export function hashFiles(root, paths) {
  const hash = createHash('sha256');
  for (const path of paths) {
    const text = readText(`${root}/${path}`);
    hash.update(`${path} ${text?.length ?? 'is not there'}\n`).update(text ?? '');
  }
  return hash.digest('hex');
}

/**
 * Returns null if the file does not exist.
 * @param {string} path
 */
export function readText(path) {
  try {
    // Reading as UTF-8 takes Node a single native call, whereas reading bytes takes several.
    return readFileSync(path, 'utf8');
  } catch (error) {
    if (error instanceof Error && 'code' in error && error.code === 'ENOENT') return null;
    throw error;
  }
}
