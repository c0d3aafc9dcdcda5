import { chmodSync, linkSync, mkdirSync, mkdtempSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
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

const pack = (text: string, level = 6): string => gzipSync(Buffer.from(text, 'latin1'), { level }).toString('latin1');
const toTar = (member: string): string => `${'app.log.gz'.padEnd(257, '\0')}ustar`.padEnd(512, '\0') + member;
const unpackAll = (folder: string) =>
  Object.fromEntries(
    readdirSync(folder).map((name) => [name, gunzipSync(readFileSync(join(folder, name))).toString('latin1')]),
  );

const packed = {
  'app.log.1.gz': pack(`login ${long}\n`) + pack('login hunter2\n'),
  'cut.log.gz': pack(`login ${long}\n`).slice(0, -8),
  'table.gz': pack(`\0\xFF${long} hunter2`, 0),
};

test('gzip files lose the same secrets as other files, even if they are truncated or have several members', async () => {
  const folder = createFolder(packed);

  expect(await redactFiles(folder, false)).toEqual([
    expect.stringContaining('A secret in app.log.1.gz'),
    expect.stringContaining('A secret in table.gz'),
  ]);
  expect(unpackAll(folder)).toEqual({
    'app.log.1.gz': 'login [redacted]\nlogin *******\n',
    'cut.log.gz': 'login [redacted]\n',
    'table.gz': `\0\xFF${stars} hunter2`,
  });
});

test('a gzip file keeps its bytes if it has no secret, or if it is data that is spared', async () => {
  const clean = { 'old.log.gz': pack('started\n', 1) };
  const data = { 'wal.log.gz': packed['table.gz'], 'dump.gz': pack(long) };
  const first = createFolder(clean);
  const second = createFolder({ ...data, 'app.log.gz': pack(long) });

  expect([await redactFiles(first, false), await redactFiles(second, true)]).toEqual([[], []]);
  expect([readAll(first), readAll(second)]).toEqual([clean, { ...data, 'app.log.gz': pack('[redacted]') }]);
});

test.each([
  ['has another format', '\x28\xB5\x2F\xFD\0\0'],
  ['is damaged', `${pack(long).slice(0, -8)}12345678`],
  ['continues after padding', `${pack('started')}\0\0\0\0${pack(long)}`],
  ['lies in a tar archive', toTar(pack(long))],
  ['lies in a compressed tar archive', pack(toTar(pack(long)))],
  ['is compressed twice', pack(pack(long))],
  ['expands to over 256 MiB', pack('\0'.repeat(2 ** 20)).repeat(257)],
])('a compressed file that %s is deleted unless the data is spared', async (_, content) => {
  const folder = createFolder({ 'app.log.1': content, table: content });
  const why = 'it is compressed, and harness cannot search it for secrets';

  expect(await redactFiles(folder, true)).toEqual([`app.log.1 may still have a secret: ${why}.`]);
  expect(await redactFiles(folder, false)).toEqual([
    `app.log.1 was deleted, because ${why}. --keep-data always keeps such a file.`,
    `table was deleted, because ${why}. --keep-data always keeps such a file.`,
  ]);
  expect(readAll(folder)).toEqual({});
});
