/** Tests the code cache of the knossos-ts CLI, with the real entry point and a small bundle. */
import { spawnSync } from 'node:child_process';
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  rmSync,
  statSync,
  truncateSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';

let folder: string;
const at = (path: string): string => join(folder, path);
const cache = 'dist/.code-cache';

/** Writes a bundle with a fixed modification time, as in a tarball. */
function install(body: string): void {
  writeFileSync(at('dist/cli/main-bundle.cjs'), `exports.main = async (_, { print }) => { ${body}; return 0; };`);
  utimesSync(at('dist/cli/main-bundle.cjs'), 1, 1);
}

function run(command = 'check'): readonly [number | null, string] {
  const { status, stdout, stderr } = spawnSync(process.execPath, [at('bin/knossos-ts'), command], { encoding: 'utf8' });
  return [status, stdout + stderr];
}

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'code-cache-'));
  cpSync(new URL('../../knossos-ts/bin', import.meta.url), at('bin'), { recursive: true });
  mkdirSync(at('dist/cli'), { recursive: true });
  install('print("old")');
});
afterEach(() => rmSync(folder, { recursive: true }));

it('saves the cache after the first check, and reuses it until the bundle changes', () => {
  run('--help');
  expect(readdirSync(at('dist'))).toEqual(['cli']);
  run();
  const { ino } = statSync(at(cache));
  expect(run()).toEqual([0, 'old']);
  expect(statSync(at(cache)).ino).toBe(ino);
  install('print("new")');
  expect(run()).toEqual([0, 'new']);
});

it('extends the cache after the first violation only', () => {
  install('return Number(process.argv[3])');
  const versions = [0, 1, 1, 0].map((exitCode) => {
    spawnSync(process.execPath, [at('bin/knossos-ts'), 'check', String(exitCode)]);
    return statSync(at(cache), { bigint: true }).mtimeNs;
  });
  expect(versions.map((version) => versions.indexOf(version))).toEqual([0, 1, 1, 1]);
});

it('replaces a truncated cache', () => {
  run();
  const size = statSync(at(cache)).size - 100;
  truncateSync(at(cache), size);
  expect(run()).toEqual([0, 'old']);
  expect(statSync(at(cache)).size).toBeGreaterThan(size);
});

it('runs if the cache can be neither read nor written', () => {
  mkdirSync(at(cache));
  expect(run()).toEqual([0, 'old']);
  expect(readdirSync(at('dist'))).toEqual(['.code-cache', 'cli']);
});

it('exits with 255 if the check never finishes', () => {
  install('await new Promise(() => {})');
  expect(run()).toEqual([255, '']);
});
