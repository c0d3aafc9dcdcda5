/**
 * Loads the sources with the TypeScript compiler, so that the layer tests check real imports and symbols rather than
 * matching text. Tests can add canaries: virtual files that are overlaid on the real tree and are visible only to the
 * compiler.
 */
import { readdirSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { API, type Checker } from 'typescript/sync';
import type { SourceFile } from 'typescript/ast';
import { createFileSystemLayer } from 'typescript/fs';

export const root: string = fileURLToPath(new URL('../../', import.meta.url));

/** Lists the files below a folder of the repository, relative to the root. Skips dependencies and build output. */
export const listFiles = (folder: string = ''): readonly string[] =>
  readdirSync(root + folder, { withFileTypes: true })
    .filter(({ name }) => !['.git', 'node_modules', 'dist'].includes(name))
    .flatMap((entry) => (entry.isDirectory() ? listFiles(`${folder}${entry.name}/`) : folder + entry.name));

/** A source file. Its path is relative to the repository root. */
export interface Source {
  readonly path: string;
  readonly tree: SourceFile;
}

export interface Program extends Disposable {
  readonly sources: readonly Source[];
  readonly checker: Checker;
  /** `file: message` for each error that the compiler finds in the file. */
  errorsIn(path: string): readonly string[];
}

let wholeProgram: Program | undefined;

/**
 * Returns every file that `npm run typecheck` compiles. Loading them takes seconds, so the tests of one process share
 * them, and the compiler runs until that process exits.
 */
export const loadSources = (): Omit<Program, typeof Symbol.dispose> => (wholeProgram ??= open('tsconfig.json', {}));

export interface Canary {
  readonly path: string;
  readonly text: string;
}

/**
 * Compiles the canaries with the repository's settings, and lists them in the given order. Each canary gets its own
 * virtual folder, so that one program can contain several canaries with the same path.
 */
export const openCanaries = (canaries: readonly Canary[]): Program => {
  const located = canaries.map(({ path, text }, index) => ({ path, text, at: `canary-${index}/${path}` }));
  const program = openOverlay(located.map(({ at, text }) => ({ path: at, text })));
  const byPath = new Map(program.sources.map((source) => [source.path, source]));
  const sources = located.map(({ path, at }) => ({ path, tree: requireTree(byPath.get(at)?.tree, at) }));
  return { ...program, sources };
};

/**
 * Overlays the files on the real tree at their own paths, so that their imports resolve. `sources` lists only these
 * files.
 */
export const openOverlay = (texts: readonly Canary[]): Program => {
  const paths = texts.map(({ path }) => path);
  const config = JSON.stringify({ extends: './tsconfig.json', include: [], files: paths });
  const overlay = Object.fromEntries(texts.map(({ path, text }) => [path, text]));
  const program = open('tsconfig.canaries.json', { ...overlay, 'tsconfig.canaries.json': config });
  return { ...program, sources: program.sources.filter(({ path }) => paths.includes(path)) };
};

function open(config: string, overlay: { readonly [path: string]: string }): Program {
  const fileSystem = createFileSystemLayer(Object.entries(overlay).map(([path, text]) => [root + path, text]));
  const api = new API({ cwd: root });
  const project = api.createSnapshot({ openProjects: [root + config], fileSystem }).getConfiguredProject(root + config);
  if (project === undefined) throw new Error(`The compiler did not open ${config}`);
  const { program, checker } = project;
  const sources = program
    .getSourceFileNames()
    .filter((name) => name.startsWith(root) && !/\/(node_modules|dist)\//.test(name))
    .map((name) => ({
      path: name.slice(root.length),
      // The syntax tree is fetched on demand, because transferring it from the compiler is expensive.
      get tree() {
        return requireTree(program.getSourceFile(name), name);
      },
    }))
    .toSorted((one, other) => (one.path < other.path ? -1 : 1));
  const errorsIn = (path: string): readonly string[] =>
    [...program.getSyntacticDiagnostics(root + path), ...program.getSemanticDiagnostics(root + path)].map(
      ({ text }) => `${path}: ${text}`,
    );
  return { sources, checker, errorsIn, [Symbol.dispose]: () => api.close() };
}

function requireTree(tree: SourceFile | undefined, name: string): SourceFile {
  if (tree === undefined) throw new Error(`The compiler listed ${name} but did not return its syntax tree`);
  return tree;
}

/** Returns the 1-based line number of a position. */
export const lineNumberAt = (tree: SourceFile, position: number): number =>
  tree.getLineAndCharacterOfPosition(position).line + 1;

/** Whether the file is exempt from production rules: tests, testing/ folders, benchmarks and fuzzers. */
export const isTest = (path: string): boolean =>
  path.endsWith('.test.ts') ||
  path.includes('/testing/') ||
  /^(tests|bench|knossos-ts\/(tests|bench|fuzz))\//.test(path);
