import { lstatSync, mkdirSync, mkdtempSync, readdirSync, readlinkSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { Header, type HeaderData } from 'tar';
import { beforeEach, expect, it, vi } from 'vitest';
import { cacheImage, removeUnpackedImages } from './image-cache.ts';
import { unpackRoot } from './unpack.ts';

let folder = '';
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'harness-unpack-'));
  for (const name of ['root', 'outside']) mkdirSync(join(folder, name));
  writeFileSync(join(folder, 'outside/own'), '');
  for (const name of ['XDG_CACHE_HOME', 'TMPDIR']) vi.stubEnv(name, folder);
  return () => {
    vi.unstubAllEnvs();
    rmSync(folder, { recursive: true });
  };
});

function unpack(entries: readonly HeaderData[]): Promise<void> {
  const archive = Buffer.alloc(512 * (entries.length + 2));
  for (const [index, entry] of entries.entries())
    new Header({ type: 'File', size: 0, mode: 0o644, ...entry }).encode(archive, 512 * index);
  return unpackRoot(Readable.from([archive]), join(folder, 'root'));
}

const symlink = (path: string, linkpath: string): HeaderData => ({ type: 'SymbolicLink', path, linkpath });

it('keeps links and modes, and drops devices and set-user-ID bits', async () => {
  await unpack([
    { path: 'bin/su', mode: 0o4777 },
    { path: 'hard', type: 'Link', linkpath: 'bin/su' },
    symlink('absolute', '/bin/su'),
    { path: 'second', type: 'Link', linkpath: 'absolute' },
    { path: 'null', type: 'CharacterDevice' },
  ]);
  expect(readdirSync(join(folder, 'root'))).toEqual(['absolute', 'bin', 'hard', 'second']);
  expect(readlinkSync(join(folder, 'root/second'))).toBe('/bin/su');
  expect(lstatSync(join(folder, 'root/hard'))).toMatchObject({ mode: 0o100777, nlink: 2 });
});

it.each<[string, readonly HeaderData[]]>([
  ['a file above the root', [{ path: '../outside/new' }]],
  ['a link above the root', [symlink('../outside/new', 'x')]],
  ['a file below a link', [symlink('out', '../outside'), { path: 'out/new' }]],
  ['a link below a link', [symlink('out', '../outside'), symlink('out/new', 'x')]],
  ['a hard link to the outside', [{ path: 'hard', type: 'Link', linkpath: '../outside/own' }]],
  ['a hard link through a link', [symlink('out', '../outside'), { path: 'hard', type: 'Link', linkpath: 'out/own' }]],
])('rejects %s', async (_title, entries) => {
  await expect(unpack(entries)).rejects.toThrow(/contains '\.\.'|not in a folder|EEXIST|ENOENT/);
  expect(readdirSync(join(folder, 'outside'))).toEqual(['own']);
  expect(lstatSync(join(folder, 'outside/own')).nlink).toBe(1);
});

it('rejects absolute paths', async () => {
  await expect(unpack([{ path: join(folder, 'outside/new') }])).rejects.toThrow('is absolute');
  await expect(unpack([{ path: 'hard', type: 'Link', linkpath: join(folder, 'outside/own') }])).rejects.toThrow(
    'is absolute',
  );
  expect([readdirSync(join(folder, 'outside')), readdirSync(join(folder, 'root'))]).toEqual([['own'], []]);
});

it('the cache keeps one complete copy after failed and concurrent attempts, until it is cleaned', async () => {
  const fill = vi.fn<(path: string) => Promise<void>>(async (path) => writeFileSync(join(path, 'file'), ''));
  await expect(cacheImage('abc', () => Promise.reject(new Error('cut off')))).rejects.toThrow('cut off');
  const paths = [
    ...(await Promise.all([cacheImage('abc', fill), cacheImage('abc', fill)])),
    await cacheImage('abc', fill),
  ];
  const images = join(folder, 'harness/images');
  expect(fill).toHaveBeenCalledTimes(2);
  expect(readdirSync(images, { recursive: true })).toEqual(['abc', 'abc/file']);
  expect(removeUnpackedImages()).toEqual([...new Set(paths)]);
  expect(readdirSync(images)).toEqual([]);
});
