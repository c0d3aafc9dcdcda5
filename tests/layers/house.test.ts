import { constants } from 'node:fs';
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { basename, join } from 'node:path';
import { isExportAssignment, isExportSpecifier, ModifierFlags, SyntaxKind, type Node } from 'typescript/unstable/ast';
import { describe, expect, it } from 'vitest';
import { openCanaries, openSources, root, type Source } from './program.ts';

interface LockEntry {
  readonly resolved?: string;
  readonly optionalDependencies?: { readonly [name: string]: string };
}

const readLock = (): { readonly [path: string]: LockEntry } =>
  (JSON.parse(read('package-lock.json')) as { packages: { [path: string]: LockEntry } }).packages;

const read = (path: string): string => readFileSync(join(root, path), 'utf8');

describe('the house', () => {
  it('has every room that ARCHITECTURE.md names', () => {
    const rooms = [...read('ARCHITECTURE.md').matchAll(/^\| `([^`]+\/)` +\|/gm)].map((match) => match[1] ?? '');
    expect(rooms).toContain('src/protocol/');
    expect(rooms.filter((room) => !isFolder(room))).toEqual([]);
    expect(
      readdirSync(join(root, 'src')).filter((name) => isFolder(`src/${name}`) && !rooms.includes(`src/${name}/`)),
    ).toEqual([]);
  });

  it('can be started: bin/harness is an executable file that needs no build of its own', () => {
    expect(statSync(join(root, 'bin/harness')).mode & constants.S_IXUSR).not.toBe(0);
    expect(statSync(join(root, '.ci/run')).mode & constants.S_IXUSR).not.toBe(0);
    expect(read('bin/harness').startsWith('#!/usr/bin/env node\n')).toBe(true);
  });

  it('names no registry in its lock file: only the workspaces are resolved', () => {
    const resolved = Object.values(readLock()).flatMap((entry) => entry.resolved ?? []);
    expect(resolved.toSorted()).toEqual(['canvas', 'knossos-ts']);
  });

  it('locks the optional dependencies of every platform, without which npm ci refuses the lock file', () => {
    const lock = readLock();
    const missing = Object.entries(lock).flatMap(([path, entry]) =>
      Object.keys(entry.optionalDependencies ?? {}).filter(
        (name) => !(`node_modules/${name}` in lock) && !(`${path}/node_modules/${name}` in lock),
      ),
    );
    expect(missing).toEqual([]);
  });

  it('runs every random test with many cases too: who asks for a sample size ends in .random.test.ts', () => {
    const tests = readdirSync(root, { recursive: true, encoding: 'utf8' }).filter(
      (path) => path.endsWith('.test.ts') && !/(^|\/)(node_modules|dist)\/|^compat\//.test(path),
    );
    const random = tests.filter((path) => /import .*\/sample-size\.ts'/.test(read(path)));
    expect(random).toEqual(tests.filter((path) => path.endsWith('.random.test.ts')));
  });

  it('looks at the pages of the planted bugs of every system', () => {
    const tested = readdirSync(join(root, 'tests/browser/planted')).filter((name) => name.endsWith('.slow.test.ts'));
    const systems = readdirSync(join(root, 'systems')).filter((name) =>
      existsSync(join(root, 'systems', name, 'settings.ts')),
    );
    expect(tested.map((name) => name.replace('.slow.test.ts', ''))).toEqual(systems);
  });

  it('keeps knossos-ts free of dependencies', () => {
    const library = JSON.parse(read('knossos-ts/package.json')) as object;
    const kinds = ['dependencies', 'peerDependencies', 'optionalDependencies', 'bundleDependencies'];
    expect(kinds.filter((kind) => kind in library)).toEqual([]);
  });
});

describe('the files', () => {
  using program = openSources();
  const { sources } = program;
  const paths = sources.map(({ path }) => path);

  it('are named after what they hold, in kebab-case', () => {
    expect(paths.filter((path) => !isNamedWell(path))).toEqual([]);
    expect(
      ['src/utils.ts', 'src/x/helpers.ts', 'common.test.ts', 'types.ts', 'src/camelCase.ts'].filter(isNamedWell),
    ).toEqual([]);
    expect(isNamedWell('src/runtimes/real/peer-link.test.ts')).toBe(true);
  });

  it('export names only; a default export is for configuration', () => {
    expect(sources.filter(hasDefaultExport).map(({ path }) => path)).toEqual(['vitest.config.ts']);
    const forms = ['export default 1;', 'export default function f() {}', 'const a = 1;\nexport { a as default };'];
    using canaries = openCanaries(forms.map((text, index) => ({ path: `x${index}.ts`, text })));
    expect(canaries.sources.map(hasDefaultExport)).toEqual([true, true, true]);
  });
});

const isFolder = (path: string): boolean =>
  statSync(join(root, path), { throwIfNoEntry: false })?.isDirectory() === true;

function isNamedWell(path: string): boolean {
  const name = basename(path).replace(/((\.slow|\.random)?\.test|\.config|\.d)?\.[jt]s$/, '');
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
