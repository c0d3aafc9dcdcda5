import { mkdirSync, mkdtempSync, readFileSync, readdirSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { WriteEntry, create } from 'tar';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { NodeId } from '../../core/ids.ts';
import { nodeNames } from '../../core/ids.ts';
import { saveData } from './save-data.ts';

const [n1, n2, n3] = nodeNames(3) as [NodeId, NodeId, NodeId];
let folder: string;
beforeEach(() => void (folder = mkdtempSync(join(tmpdir(), 'kept-'))));
afterEach(() => rmSync(folder, { recursive: true, force: true }));

function pack(): Promise<Buffer> {
  const link = new WriteEntry({ path: 'data/link', type: 'SymbolicLink', linkpath: 'logs' });
  const files = ['data/../outside', 'data/logs/server'].map(
    (path) => new WriteEntry({ path, mode: 0o4711, uid: 999 }, 'text'),
  );
  return buffer(create({ preservePaths: true }, [link, ...files]));
}

const container = { getArchive: async () => Readable.from([await pack()]) };

const failing = (message: string): typeof container => ({ getArchive: () => Promise.reject(new Error(message)) });

const save = (containers: ReadonlyMap<NodeId, typeof container>): Promise<void> =>
  saveData(
    [...containers].map(([node, one]) => ({ node, container: one, path: '/data', savedAs: '.' })),
    folder,
  );

test('saves the data of the other nodes if one sidecar is gone, and reports the affected node', async () => {
  const containers = new Map([
    [n1, failing('it has ended')],
    [n2, container],
    [n3, failing('Could not find the file /data')],
  ]);
  await expect(save(containers)).rejects.toThrow(/^the data of n1 could not be saved: it has ended$/);
  expect(readFileSync(join(folder, n2, 'data/logs/server'), 'utf8')).toBe('text');
});

test('saves only regular files inside the data folder', async () => {
  await save(new Map([[n1, container]]));
  expect(readdirSync(join(folder, n1), { recursive: true })).toEqual(['data', 'data/logs', 'data/logs/server']);
});

test('saved files belong to the user and are not executable', async () => {
  await save(new Map([[n1, container]]));
  expect(statSync(join(folder, n1, 'data/logs/server'))).toMatchObject({ mode: 0o100600, uid: statSync(folder).uid });
});

test('reports a file that cannot be written', async () => {
  mkdirSync(join(folder, n1, 'data/logs/server/taken'), { recursive: true });
  await expect(save(new Map([[n1, container]]))).rejects.toThrow(/n1 could not be saved: ENOTEMPTY/);
});

async function* dropConnection(): AsyncGenerator<Buffer> {
  yield (await pack()).subarray(0, 4 * 512 + 2);
  throw new Error('aborted');
}

test('reports a connection that is lost in the middle of a file', async () => {
  const containers = new Map([[n1, { getArchive: async () => Readable.from(dropConnection()) }]]);
  await expect(save(containers)).rejects.toThrow(/^the data of n1 could not be saved: aborted$/);
});
