import { mkdirSync, mkdtempSync, readdirSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { deleteNodeData } from './node-data.ts';

let folder: string;
beforeEach(() => void (folder = realpathSync(mkdtempSync(join(tmpdir(), 'node-data-')))));
afterEach(() => rmSync(folder, { recursive: true }));

function write(path: string, content = 'text\n'): void {
  mkdirSync(dirname(join(folder, path)), { recursive: true });
  writeFileSync(join(folder, path), content);
}

const list = (path: string): string[] =>
  readdirSync(join(folder, path), { recursive: true, encoding: 'utf8' }).toSorted();

test('keeps text logs, and deletes write-ahead logs and other data', () => {
  const logs = ['LOG.old.17', 'logs/server.json', 'mongod.log', 'mongod.log.1', 'n1.err'];
  for (const name of [...logs, 'catalog', 'aof/appendonly.aof']) write(`nodes/n1/data/${name}`);
  for (const name of ['000003.log', 'logs/segment', 'old.log.gz']) write(`nodes/n1/data/${name}`, 'ab\0\0');
  expect(deleteNodeData(folder, { keepsLogs: true })).toEqual({ files: 4, errors: [] });
  expect(list('nodes/n1/data')).toEqual([...logs, 'logs', 'old.log.gz'].toSorted());
});

test('deletes nothing outside the data folders', () => {
  for (const name of ['client.log', 'n1/node.log', 'n1/data/log']) write(`nodes/${name}`);
  deleteNodeData(folder, { keepsLogs: false });
  expect(list('nodes')).toEqual(['client.log', 'n1', 'n1/node.log']);
});

test.for(['nodes', 'nodes/n1', 'nodes/n1/data', 'nodes/n1/data/wal'])('does not follow a symlink at %s', (link) => {
  write('other/nodes/n1/data/wal/file');
  mkdirSync(dirname(join(folder, link)), { recursive: true });
  symlinkSync(join(folder, 'other', link), join(folder, link));
  expect(deleteNodeData(folder, { keepsLogs: true }).errors).toEqual([]);
  expect(list('other/nodes/n1/data')).toEqual(['wal', 'wal/file']);
});

test('leaves bind mounts alone', () => {
  for (const name of ['my disk/file', 'mounted', 'own']) write(`nodes/n1/data/${name}`);
  const mounts = ['my\\040disk', 'mounted'].map((name) => `36 35 8:1 /x ${folder}/nodes/n1/data/${name} rw\n`);
  write('mountinfo', mounts.join(''));
  deleteNodeData(folder, { keepsLogs: true, mountTable: join(folder, 'mountinfo') });
  expect(list('nodes/n1/data')).toEqual(['mounted', 'my disk', 'my disk/file']);
});
