import { chmodSync, linkSync, mkdirSync, mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { addSecrets } from '../core/secrets.ts';
import { redactFiles } from './redact-files.ts';

const long = 'a-long-marked-secret';
const stars = '*'.repeat(long.length);
addSecrets([long, 'hunter2']);

function createFolder(files: Record<string, string>): string {
  const folder = mkdtempSync(join(tmpdir(), 'harness-redact-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text, 'latin1');
  return folder;
}

const readAll = (folder: string) =>
  Object.fromEntries(readdirSync(folder).map((name) => [name, readFileSync(join(folder, name), 'latin1')]));

const files = { 'node.log': `\0login ${long}`, 'db.conf': 'requirepass hunter2\n', 'wal.log': `\0\xFF${long} hunter2` };

test('data files lose their secrets and keep their offsets, but a binary file keeps a short one', async () => {
  const folder = createFolder(files);

  expect(await redactFiles(folder, false)).toEqual([
    expect.stringContaining('db.conf'),
    expect.stringContaining('wal.log'),
  ]);
  expect(readAll(folder)).toEqual({
    'node.log': '\0login [redacted]',
    'db.conf': 'requirepass *******\n',
    'wal.log': `\0\xFF${stars} hunter2`,
  });
});

test('only the text logs change if the data is spared', async () => {
  const folder = createFolder(files);

  expect(await redactFiles(folder, true)).toEqual([]);
  expect(readAll(folder)).toEqual({ ...files, 'node.log': '\0login [redacted]' });
});

test('a secret on the border of two chunks is found', async () => {
  const folder = createFolder({ data: `${'\0'.repeat(2 ** 23 - 5)}${long}\0` });

  await redactFiles(folder, false);

  expect(readAll(folder)['data']?.slice(2 ** 23 - 6)).toBe(`\0${stars}\0`);
});

test.each([
  ['table', stars],
  ['app.log', '[redacted]'],
])('a read-only file outside the folder stays as it is, although %s is a hard link to it', async (name, clean) => {
  const folder = createFolder({ mine: long });
  mkdirSync(join(folder, 'node'));
  chmodSync(join(folder, 'mine'), 0o400);
  linkSync(join(folder, 'mine'), join(folder, 'node', name));

  await redactFiles(join(folder, 'node'), false);

  expect([readFileSync(join(folder, 'mine'), 'utf8'), readAll(join(folder, 'node'))]).toEqual([
    long,
    { [name]: clean },
  ]);
});
