/** Checks that commands always run the current sources, using a small checkout with the real entry points and build. */
import {
  chmodSync,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { readdirSync, readFileSync, statSync, utimesSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { afterAll, afterEach, beforeAll, beforeEach, expect, it } from 'vitest';
import { bundles, commandLine } from '../../scripts/build/outputs.js';
import { root as harness } from '../layers/program.ts';

const building = 'The sources have changed. Building...';

/** Built once, and copied for each test. */
let original: string;
let checkout: string;
const at = (path: string): string => join(checkout, path);
const write = (path: string, text: string): void => {
  mkdirSync(dirname(at(path)), { recursive: true });
  writeFileSync(at(path), text);
};
const word = (text: string): string => `export const word: string = '${text}';\n`;
const main = `import { word } from './word.ts';
export const guardProcess = (): void => {};
export const main = (): number => (console.log(word), 0);
`;

beforeAll(async () => {
  original = realpathSync(mkdtempSync(join(tmpdir(), 'harness-build-')));
  checkout = original;
  for (const path of [
    'bin',
    'scripts',
    'package.json',
    'package-lock.json',
    'tsconfig.base.json',
    'tsconfig.build.json',
  ])
    cpSync(join(harness, path), at(path), { recursive: true });
  for (const path of ['bin', 'package.json', 'tsconfig.build.json'])
    cpSync(join(harness, 'knossos-ts', path), at(`knossos-ts/${path}`), { recursive: true });
  symlinkSync(join(harness, 'node_modules'), at('node_modules'));
  for (const path of [...commandLine.sources, ...bundles.map(({ source }) => source)]) write(path, word(path));
  write('src/main.ts', main);
  write('src/word.ts', word('first'));
  write('src/cli/node.ts', "import { word } from '../word.ts';\nconsole.log(word);\n");
  for (const page of ['html', 'site']) write(`reports/${page}/client/main.ts`, 'console.log(1);\n');
  write('knossos-ts/src/index.ts', '');
  write('knossos-ts/src/check/worker.ts', '');
  write('knossos-ts/src/cli/main.ts', 'export const main = (): number => (console.log(1), 0);\n');
  await run();
});
afterAll(() => rmSync(original, { recursive: true }));

beforeEach(() => {
  checkout = realpathSync(mkdtempSync(join(tmpdir(), 'harness-build-')));
  cpSync(original, checkout, { recursive: true, verbatimSymlinks: true });
});
afterEach(() => rmSync(checkout, { recursive: true }));

async function run(
  program: string = 'bin/harness',
  user: { readonly uid?: number } = {},
): Promise<readonly [number | undefined, string, string]> {
  const { exitCode, stdout, stderr } = await execa(process.execPath, [at(program)], { reject: false, ...user });
  return [exitCode, stdout, stderr];
}

/** Changes the modification time of every file, as npm, git and caches do. */
const touchAll = (seconds: number): void => {
  for (const path of readdirSync(checkout, { recursive: true, encoding: 'utf8' }))
    if (!path.startsWith('node_modules')) utimesSync(at(path), seconds, seconds);
};

it('runs the code of the sources, regardless of file times', async () => {
  expect(await run()).toEqual([0, 'first', '']);
  touchAll(1_000);
  expect(await run()).toEqual([0, 'first', '']);

  // Keep the same size and modification time.
  const { atime, mtime } = statSync(at('src/word.ts'));
  write('src/word.ts', word('other'));
  utimesSync(at('src/word.ts'), atime, mtime);

  expect(await run()).toEqual([0, 'other', building]);
  expect(await run('dist/src/cli/node-bundle.js')).toEqual([0, 'other', '']);
});

it('builds only once when several commands start together, including knossos-ts', async () => {
  write('src/word.ts', word('other'));
  const runs = await Promise.all([run(), run(), run('knossos-ts/bin/knossos-ts')]);
  expect(runs.map(([code, out]) => [code, out])).toEqual([
    [0, 'other'],
    [0, 'other'],
    [0, '1'],
  ]);
  expect(runs.map(([, , error]) => error).filter((error) => error !== '')).toEqual([building]);
});

it('takes over the lock of a build that was killed', async () => {
  mkdirSync(at('dist/.lock'));
  utimesSync(at('dist/.lock'), 1_000, 1_000);
  write('src/word.ts', word('other'));
  expect(await run()).toEqual([0, 'other', building]);
});

it('leaves type errors to the type check', async () => {
  write('src/word.ts', 'export const word: string = 1;\n');
  expect(await run()).toEqual([0, '1', building]);
});

it('stops if an imported file does not exist', async () => {
  rmSync(at('src/word.ts'));
  expect(await run()).toEqual([254, '', expect.stringContaining("Could not resolve '../word.ts'")]);
});

it('compiles `using` into a module that runs without other packages', async () => {
  const block = '{ using _ = { [Symbol.dispose]: () => console.log(word) }; console.log(1); }';
  write('src/scoped.ts', `import { word } from './word.ts';\n${block}\n`);
  await run();
  rmSync(at('node_modules'));
  expect(await run('dist/src/scoped.js')).toEqual([0, '1\nfirst', '']);
});

it.each([
  ['export const word: string = ;', /do not compile\.\n.*Unexpected token\n.*src\/word\.ts:1:29/],
  ['export const word = String(1);', /do not compile\.\n.*explicit type annotation.*\n.*src\/word\.ts:1:14/],
])("stops with the compiler's error message: %s", async (source, message) => {
  write('src/word.ts', source);
  const refusal = [254, '', expect.stringMatching(message)];
  expect(await run()).toEqual(refusal);
  expect(await run('knossos-ts/bin/knossos-ts')).toEqual(refusal);
});

it('removes the output of deleted sources, and restores deleted output', async () => {
  write('src/main.ts', main.replace('./word.ts', './new.ts'));
  write('src/cli/node.ts', '');
  write('src/new.ts', word('new'));
  for (const path of ['src/word.ts', 'dist/src/main.js', 'dist/src/cli/node-bundle.js']) rmSync(at(path));
  expect(await run()).toEqual([0, 'new', building]);
  expect(existsSync(at('dist/src/word.js'))).toBe(false);
});

it('needs the compiler only after a change, and never in a package without sources', async () => {
  rmSync(at('node_modules'));
  expect(await run()).toEqual([0, 'first', '']);
  write('src/word.ts', word('other'));
  const refusal = 'The compiler is not installed. Install and build with: npm ci --include=dev';
  expect(await run()).toEqual([254, '', refusal]);
  write('src/word.ts', word('first'));
  expect(await run()).toEqual([0, 'first', '']);

  for (const path of ['src', 'scripts', 'knossos-ts/src', 'package-lock.json']) rmSync(at(path), { recursive: true });
  touchAll(1_000);
  expect(await run()).toEqual([0, 'first', '']);
});

it('rebuilds if a bundled package has changed, but not if it was pruned', async () => {
  write('src/node_modules/words/package.json', '{ "version": "1.0.0" }');
  write('src/node_modules/words/index.js', "export const word = 'bundled';");
  write('src/word.ts', "export { word } from 'words';");
  expect(await run()).toEqual([0, 'bundled', building]);
  write('src/node_modules/words/package.json', '{ "version": "1.0.1" }');
  expect(await run()).toEqual([0, 'bundled', building]);
  rmSync(at('src/node_modules'), { recursive: true });
  expect(await run()).toEqual([0, 'bundled', '']);
});

it('lists the packages that are missing from a checkout', async () => {
  const description = JSON.parse(readFileSync(at('package.json'), 'utf8')) as { dependencies: object };
  const dependencies = { ...description.dependencies, 'a-new-package': '1.0.0' };
  write('package.json', JSON.stringify({ ...description, dependencies }));
  const refusal = 'Packages are missing: a-new-package. Install and build with: npm ci --include=dev';
  expect(await run()).toEqual([254, '', refusal]);
});

it('runs in a read-only checkout, and explains how to rebuild if the sources have changed', async () => {
  const nobody = process.getuid?.() === 0 ? { uid: 65_534 } : {};
  chmodSync(checkout, 0o755);
  chmodSync(at('dist'), 0o555);
  expect(await run('bin/harness', nobody)).toEqual([0, 'first', '']);
  write('src/word.ts', word('other'));
  const refusal =
    'The compiled code is older than the sources, and this user cannot replace it ' +
    `(EACCES: permission denied, mkdir '${at('dist/.lock')}'). Build as a user who can: npm run build`;
  expect(await run('bin/harness', nobody)).toEqual([254, '', refusal]);
  chmodSync(at('dist'), 0o755);
});
