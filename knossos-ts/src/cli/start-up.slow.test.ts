/** Tests the start-up shortcuts of the CLI on a copy that is laid out like the installed package. */
import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { Script } from '../testing/script.ts';

let folder: string;
const at = (path: string): string => join(folder, path);
const bundle = 'dist/cli/main-bundle.cjs';
const { events } = new Script().does(0, 'write', 1, null).does(0, 'read', null, 1);
const history = events.map((event) => `${JSON.stringify(event)}\n`).join('');

const check = (...nodeFlags: readonly string[]) =>
  spawnSync(process.execPath, [...nodeFlags, 'bin/knossos-ts', 'check', 'history', '--model', 'register'], {
    cwd: folder,
    encoding: 'utf8',
    maxBuffer: 2 ** 24,
  });

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'start-up-'));
  for (const path of ['bin', bundle]) cpSync(join(import.meta.dirname, '../..', path), at(path), { recursive: true });
  writeFileSync(at('history'), history);
});
afterEach(() => rmSync(folder, { recursive: true }));

test.for([0.1, 0.5, 0.9])('a cache with a zeroed block at %f of its length is replaced', (fraction) => {
  check();
  const cache = readFileSync(at('dist/.code-cache'));
  const start = Math.floor(cache.length * fraction);
  writeFileSync(at('dist/.code-cache'), cache.fill(0, start, start + 4096));

  expect(check().status).toBe(0);
  expect(readFileSync(at('dist/.code-cache')).equals(cache)).toBe(false);
});

test('slow built-in modules are loaded only if the check needs them', () => {
  writeFileSync(
    at('list.cjs'),
    `const { length } = process.moduleLoadList;
    process.on('exit', () => require('fs').writeSync(2, process.moduleLoadList.slice(length).join('\\n')));`,
  );
  const listModules = () =>
    check('--require', './list.cjs').stderr.match(/(?<=^NativeModule )(net|stream|v8|worker_threads|zlib)$/gm);

  expect(listModules()).toBeNull();
  writeFileSync(at('history'), gzipSync(history));
  expect(listModules()).toContain('zlib');
});

test('a large file is checked without warnings, and with a code cache that later checks accept', () => {
  const script = new Script();
  for (let value = 0; value < 1_000; value++) script.does(0, 'write', value, null).does(1, 'read', null, value);
  writeFileSync(at('history'), script.events.map((event) => `${JSON.stringify(event)}\n`).join(''));
  const hasFlags = Number.parseInt(process.versions.v8, 10) === 14;
  const checkAndStat = () => {
    const { status, stderr } = check();
    return [status, stderr, statSync(at(hasFlags ? 'dist/.code-cache-large' : 'dist/.code-cache')).ino];
  };

  const [, , inode] = checkAndStat();

  expect(checkAndStat()).toEqual([0, '', inode]);
});

test('output that overflows a non-blocking pipe is complete and in order', () => {
  // Opening `process.stdout` makes the pipe non-blocking.
  writeFileSync(
    at(bundle),
    `exports.main = async (_, { print }) => { process.stdout; print('→'.repeat(2e6)); print('end'); return 0; };`,
  );

  const { status, stdout } = check();

  expect([status, stdout === `${'→'.repeat(2e6)}end`]).toEqual([0, true]);
});
