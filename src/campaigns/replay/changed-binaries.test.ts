import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { hashBinaries } from '../../run/results/binaries.ts';
import type { RunReport } from '../../report/run-report.ts';
import { findChangedBinaries } from './changed-binaries.ts';

const versions = (store: string, files: { readonly [path: string]: string }): RunReport['versions'] => ({
  harness: '1',
  node: '20',
  store,
  binaries: Object.entries(files).map(([path, sha256]) => ({ path, sha256 })),
});

test('a binary that has only moved has not changed, and a run without binaries is not compared', () => {
  const before = versions('1', { '/a/etcd': 'aa' });
  expect(findChangedBinaries(before, versions('1', { '/b/etcd-1': 'aa' }))).toEqual([]);
  expect(findChangedBinaries({ harness: '1', node: '20' }, before)).toBeNull();
});

test('an image is the same if its content is, or its ID if the recorded run has only that', () => {
  const image = (sha256: string, content?: string): RunReport['versions'] => ({
    harness: '1',
    node: '20',
    binaries: [{ path: 'kv:1', sha256, ...(content === undefined ? {} : { content }) }],
  });
  expect(findChangedBinaries(image('aa', 'cc'), image('bb', 'cc'))).toEqual([]);
  expect(findChangedBinaries(image('aa'), image('aa', 'cc'))).toEqual([]);
  expect(findChangedBinaries(image('aa', 'cc'), image('bb', 'dd'))).toHaveLength(1);
  expect(findChangedBinaries(image('aa'), image('bb'))).toHaveLength(1);
});

test('names each difference', () => {
  const before = versions('1', { '/a/etcd': 'aa', '/bin/sh': 'cc', '/bin/old': 'dd' });
  const now = { ...versions('2', { '/b/etcd': 'bb', '/bin/sh': 'cc', '/bin/new\n': 'ee' }), node: '22' };
  expect(findChangedBinaries(before, now)).toEqual([
    "the store's version was 1, and is 2",
    'etcd differs: it was /a/etcd (SHA-256 aa), and is /b/etcd (SHA-256 bb)',
    'old was used only by the recorded run',
    String.raw`new\u000a was not used by the recorded run`,
    'the clients ran on Node 20, and run on Node 22',
  ]);
});

test('hashes only files, and hashes a file again after it has changed', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'binaries-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const path = join(folder, 'server');
  const hash = async (content: string): Promise<readonly string[]> => {
    writeFileSync(path, content);
    const binaries = await hashBinaries([path, folder, `${path}.missing`, path]);
    return binaries.map(({ sha256 }) => sha256.slice(0, 8));
  };
  expect([await hash(''), await hash('abc')]).toEqual([['e3b0c442'], ['ba7816bf']]);
});
