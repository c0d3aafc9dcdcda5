import { constants, readdirSync, readFileSync, statSync } from 'node:fs';
import { basename, join } from 'node:path';
import { isExportAssignment, isExportSpecifier, ModifierFlags, SyntaxKind, type Node } from 'typescript/ast';
import { describe, expect, it } from 'vitest';
import { isTest, listFiles, loadSources, openCanaries, root, type Source } from './program.ts';

interface LockEntry {
  readonly resolved?: string;
  readonly optionalDependencies?: { readonly [name: string]: string };
}

const readLock = (): { readonly [path: string]: LockEntry } =>
  (JSON.parse(read('package-lock.json')) as { packages: { [path: string]: LockEntry } }).packages;

const read = (path: string): string => readFileSync(join(root, path), 'utf8');

describe('the repository', () => {
  it('has exactly the layers that ARCHITECTURE.md lists', () => {
    const layers = [...read('ARCHITECTURE.md').matchAll(/^\| \d +\| (.*?)\|/gm)].flatMap(
      ([, cell = '']) => cell.match(/(?<=`)[\w/-]+(?=`)/g) ?? [],
    );
    expect(layers).toContain('src/protocol/');
    expect(layers.filter((layer) => !isFolder(layer))).toEqual([]);
    expect(
      readdirSync(join(root, 'src')).filter((name) => isFolder(`src/${name}`) && !layers.includes(`src/${name}/`)),
    ).toEqual([]);
  });

  it('has campaigns that print nothing and parse no arguments', () => {
    const files = [...listFiles('src/campaigns/'), ...listFiles('src/catalogue/')];
    const sources = files.filter((path) => path.endsWith('.ts') && !isTest(path));
    const offending = sources.filter((path) =>
      /process\.(?:stdout|stderr|exit)\b|\bconsole\.\w|'yargs\b/.test(read(path)),
    );
    // Each of these files is the entry point of a process of its own.
    expect(offending).toEqual([
      'src/campaigns/seeds/confined-program.ts',
      'src/campaigns/seeds/isolated-program.ts',
      'src/catalogue/store-client.ts',
    ]);
  });

  it('has executable entry points', () => {
    expect(statSync(join(root, 'bin/harness')).mode & constants.S_IXUSR).not.toBe(0);
    expect(statSync(join(root, '.ci/run')).mode & constants.S_IXUSR).not.toBe(0);
    expect(read('bin/harness').startsWith('#!/usr/bin/env node\n')).toBe(true);
  });

  it('has no registry URLs in its lock file', () => {
    const resolved = Object.values(readLock()).flatMap((entry) => entry.resolved ?? []);
    expect(resolved.toSorted()).toEqual(['canvas', 'knossos-ts']);
  });

  it('locks the optional dependencies of every platform, as npm ci requires', () => {
    const lock = readLock();
    const missing = Object.entries(lock).flatMap(([path, entry]) =>
      Object.keys(entry.optionalDependencies ?? {}).filter(
        (name) => !(`node_modules/${name}` in lock) && !(`${path}/node_modules/${name}` in lock),
      ),
    );
    expect(missing).toEqual([]);
  });

  it('names a test *.random.test.ts if and only if it uses sampleSize, unless it is an extended test', () => {
    const tests = listFiles().filter((path) => /(?<!\.extended)\.test\.ts$/.test(path));
    const random = tests.filter((path) => /import .*\/sample-size\.ts'/.test(read(path)));
    expect(random).toEqual(tests.filter((path) => path.endsWith('.random.test.ts')));
  });

  it('names the same Node versions in its manifests and in its instructions', () => {
    const [range, libraryRange] = ['package.json', 'knossos-ts/package.json'].map(
      (path) => (JSON.parse(read(path)) as { engines: { node: string } }).engines.node,
    );
    expect(libraryRange).toBe(range);
    const versions = `Node ${range?.match(/\d+\.\d+/)?.[0]} or newer`;
    const pages = [
      'README.md',
      'CONTRIBUTING.md',
      'knossos-ts/README.md',
      'docs/guides/tutorial.md',
      'docs/guides/your-own-store.md',
    ];
    expect(pages.filter((page) => !read(page).includes(versions))).toEqual([]);
  });

  it('makes the users of knossos-ts install no other package', () => {
    const library = JSON.parse(read('knossos-ts/package.json')) as object;
    const kinds = ['dependencies', 'peerDependencies', 'optionalDependencies', 'bundleDependencies'];
    expect(kinds.filter((kind) => kind in library)).toEqual([]);
  });
});

describe('the files', () => {
  const program = loadSources();
  const { sources } = program;
  const paths = sources.map(({ path }) => path);

  it('have descriptive kebab-case names', () => {
    expect(paths.filter((path) => !hasValidName(path))).toEqual([]);
    expect(
      ['src/utils.ts', 'src/x/helpers.ts', 'common.test.ts', 'types.ts', 'src/camelCase.ts'].filter(hasValidName),
    ).toEqual([]);
    expect(hasValidName('src/environments/real/node/peer-link.test.ts')).toBe(true);
  });

  it('use named exports, except where Vitest or oxlint needs a default export', () => {
    const candidates = sources.filter(({ path }) => /\bdefault\b|\bexport\s*=/.test(read(path)));
    expect(candidates.filter(hasDefaultExport).map(({ path }) => path)).toEqual([
      'scripts/lint-rules.js',
      'scripts/skip-reasons.js',
      'vitest.config.ts',
    ]);
    const forms = ['export default 1;', 'export default function f() {}', 'const a = 1;\nexport { a as default };'];
    using canaries = openCanaries(forms.map((text, index) => ({ path: `x${index}.ts`, text })));
    expect(canaries.sources.map(hasDefaultExport)).toEqual([true, true, true]);
  });
});

const isFolder = (path: string): boolean =>
  statSync(join(root, path), { throwIfNoEntry: false })?.isDirectory() === true;

function hasValidName(path: string): boolean {
  const name = basename(path).replace(/((\.slow|\.extended|\.random)?\.test|\.config|\.d)?\.[jt]s$/, '');
  return (
    /^[a-z0-9]+(-[a-z0-9]+)*$/.test(name) &&
    !['utils', 'util', 'helpers', 'helper', 'common', 'types', 'misc'].includes(name)
  );
}

const hasDefaultExport = ({ tree }: Source): boolean =>
  tree.statements.some(
    (statement) =>
      isExportAssignment(statement) || isModifiedDefault(statement) || statement.forEachChild(exportsDefault) === true,
  );

const isModifiedDefault = (node: Node): boolean =>
  'modifierFlags' in node && (Number(node.modifierFlags) & ModifierFlags.Default) !== 0;

const exportsDefault = (node: Node): true | undefined =>
  node.kind === SyntaxKind.NamedExports &&
  node.forEachChild((one) => isExportSpecifier(one) && one.name.text === 'default')
    ? true
    : undefined;
