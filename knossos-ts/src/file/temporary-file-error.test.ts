import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { checkFile, checkStream } from './check-file.ts';
import { TemporaryFileError, withTemporaryFiles } from './temporary-file-error.ts';

let folder = '';
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'knossos-test-'));
});
afterAll(() => rmSync(folder, { recursive: true }));

const lines = Array.from({ length: 100 }, (_, index) => {
  const event = { index, time: index, process: 0, f: 'read', key: `k${index >> 1}`, value: null };
  return `${JSON.stringify({ ...event, type: index % 2 === 0 ? 'invoke' : 'ok' })}\n`;
}).join('');

test('a missing folder for temporary files is named in every kind of check', async () => {
  const temporaryFolder = join(folder, 'missing');
  const options = { model: 'register', temporaryFolder } as const;
  const plain = join(folder, 'history.jsonl');
  const compressed = join(folder, 'history.jsonl.gz');
  writeFileSync(plain, lines);
  writeFileSync(compressed, gzipSync(lines));
  const expected = new TemporaryFileError(
    'ENOENT',
    `The folder ${temporaryFolder} for temporary files, or a file in it, does not exist. Create it, or set TMPDIR to another folder.`,
  );
  await expect(checkFile(plain, { ...options, bytesAtOnce: 1_000 })).rejects.toThrow(expected);
  await expect(checkFile(compressed, options)).rejects.toThrow(expected);
  await expect(checkStream(Readable.from([lines]), options)).rejects.toThrow(expected);
  expect((await checkFile(plain, options)).verdict.valid).toBe(true);
});

test('a missing history is not reported as a problem with temporary files, even in the same folder', async () => {
  const path = join(folder, 'none.jsonl');
  await expect(checkFile(path, { model: 'register', temporaryFolder: folder })).rejects.toMatchObject({
    code: 'ENOENT',
    path,
  });
});

test.each([
  ['ENOSPC', { syscall: 'write' }, /^No space left for temporary files in \/t\. Free some space, /],
  [
    'EROFS',
    { syscall: 'mkdtemp', path: '/t/knossos-temporary-XXXXXX' },
    /^Cannot write temporary files: \/t is read-only\. /,
  ],
  ['EMFILE', { syscall: 'open', path: '/elsewhere' }, /^This process has reached its limit of open files\. /],
])('%s is reported with advice', async (code, details, message) => {
  const error = Object.assign(new Error('of the system'), { code, ...details });
  const work = withTemporaryFiles('/t', () => {
    throw error;
  });
  await expect(work).rejects.toMatchObject({ name: 'TemporaryFileError', code, cause: error });
  await expect(work).rejects.toThrow(message);
});
