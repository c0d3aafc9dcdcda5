/** A history gets the same verdict regardless of encoding, line endings, layout and compression. */
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { filePieces } from '../formats/history-file.ts';
import { readHistory } from '../formats/read-history.ts';
import { formatHistory } from '../formats/catalogue.ts';
import type { HistoryEvent } from '../history/operation.ts';
import { Script } from '../testing/script.ts';
import { checkFile } from './check-file.ts';
import { checkModelsFile } from './check-models-file.ts';

let folder = '';
beforeAll(() => void (folder = mkdtempSync(join(tmpdir(), 'knossos-forms-'))));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

let files = 0;
function fileOf(bytes: Uint8Array | string): string {
  const path = join(folder, `${files++}`);
  writeFileSync(path, bytes);
  return path;
}

const refused = { swapped: false, current: 'é' } as const;
const histories: { readonly [name: string]: readonly HistoryEvent[] } = {
  good: new Script().does(1, 'write', 'é', null).does(2, 'cas', ['0', '2'], refused).does(3, 'read', null, 'é').events,
  stale: new Script().does(1, 'write', 'é', null).does(2, 'cas', ['é', '2'], refused).does(3, 'read', null, 'é').events,
};

const utf16 = (text: string): Buffer => Buffer.from(text, 'utf16le');
const forms: { readonly [name: string]: (text: string) => Uint8Array | string } = {
  'blank lines': (text) => `\n \n${text.replaceAll('\n', '\n\n\t\n')}`,
  'commas after lines': (text) => text.replaceAll('\n', ',\n'),
  'commas after fields': (text) => text.replaceAll('}\n', ',}\n').replaceAll(']', ', ]'),
  CR: (text) => text.replaceAll('\n', '\r'),
  'CR LF': (text) => text.replaceAll('\n', '\r\n'),
  'a byte order mark': (text) => `\uFEFF${text}`,
  'UTF-16 as PowerShell writes it': (text) => utf16(`\uFEFF${text.replaceAll('\n', '\r\n')}`),
  'big-endian UTF-16': (text) => utf16(`\uFEFF${text}`).swap16(),
  gzip: (text) => gzipSync(text),
  'gzip of UTF-16': (text) => gzipSync(utf16(`\uFEFF${text}`)),
};
const lists: typeof forms = {
  'a list on one line': (text) => `[${text.trim().split('\n').join(',')}]`,
  'a list of lines': (text) => `[\n${text.replaceAll('\n', ',\n')}]\n`,
  'a pretty-printed list': (text) => JSON.stringify(objectsOf(text), undefined, 2),
  'pretty-printed objects': (text) =>
    objectsOf(text)
      .map((event) => JSON.stringify(event, undefined, 4))
      .join('\n'),
  'a list with its fields in another order': (text) =>
    JSON.stringify(objectsOf(text).map((event) => Object.fromEntries(Object.entries(event).toReversed()))),
};
const objectsOf = (text: string): object[] =>
  text
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as object);

describe.each(Object.entries(histories))('a %s history', (_, events) => {
  const valid = events === histories['good'];

  test.each(Object.entries({ ...forms, ...lists }))('in JSON Lines with %s', async (_form, save) => {
    const path = fileOf(save([...formatHistory(events, 'jsonl')].map((line) => `${line}\n`).join('')));
    const analysis = await checkFile(path, { model: 'cas-register', workers: 0 });
    expect([analysis.verdict.valid, analysis.events, analysis.format]).toEqual([valid, 6, 'jsonl']);
    const { verdicts } = await checkModelsFile(path, { models: ['linearizable'], workers: 0 });
    expect(verdicts.get('linearizable')?.valid).toBe(valid);
  });

  test.each(Object.entries(forms).filter(([name]) => !name.startsWith('commas')))(
    'in EDN with %s',
    async (_form, save) => {
      const path = fileOf(save([...formatHistory(events, 'edn')].map((line) => `${line} ; said\n`).join('')));
      const analysis = await checkFile(path, { model: 'cas-register', workers: 0 });
      expect([analysis.verdict.valid, analysis.events, analysis.format]).toEqual([valid, 6, 'edn']);
    },
  );
});

test('a folder or a link to one is resolved to the history in it, and errors name the file', async () => {
  const run = join(folder, 'run');
  const latest = join(folder, 'latest');
  mkdirSync(run);
  symlinkSync('run', latest);
  writeFileSync(join(run, 'history.txt'), 'not read');
  writeFileSync(join(run, 'history.edn'), [...formatHistory(histories['good'] ?? [], 'edn')].join('\n'));

  expect((await checkFile(latest, { model: 'cas-register', workers: 0 })).verdict.valid).toBe(true);

  writeFileSync(join(run, 'history.edn'), '{:process 0, :type :begin, :f :read}');
  await expect(checkFile(latest, { model: 'cas-register' })).rejects.toThrow(
    'history.edn: Line 1: expected :type to be one of :invoke, :ok, :fail, :info, found ":begin"',
  );
});

const notUtf8 = 'found a character that is not UTF-8; save the history as UTF-8';
const notText =
  'expected text in UTF-8, or in UTF-16 with a byte order mark, found another encoding, a zero byte or a binary file; save the history as UTF-8, or unpack it if it is in an archive. If Jepsen wrote it, use the history.edn or history.txt next to it';

describe('a file that is not a history is refused, with advice', () => {
  const lines = [...formatHistory(histories['good'] ?? [], 'jsonl')].map((line) => `${line}\n`).join('');
  const tar = Buffer.alloc(1024);
  tar.write('store/history.edn');
  tar.write('ustar', 257);
  test.each<[string, Uint8Array | string, string]>([
    ['a legacy code page', Buffer.from(`\n\n${lines.replace('{', '{"é":0,')}`, 'latin1'), `Line 3: ${notUtf8}`],
    [
      'a legacy code page, far down',
      Buffer.from(`${lines}${`${' '.repeat(1023)}\n`.repeat(2000)}é\n`.replace(/é(?=.)/g, 'e'), 'latin1'),
      `Line ${lines.split('\n').length + 2000}: ${notUtf8}`,
    ],
    ['UTF-16 without a byte order mark', utf16(lines.replaceAll('é', 'e')), notText],
    ['UTF-32', Buffer.from('fffe00007b000000', 'hex'), notText],
    ['UTF-16 with half of a surrogate pair', utf16(`\uFEFF${lines.replaceAll('é', '\uD800')}`), notText],
    [
      'truncated gzip',
      gzipSync(lines).subarray(0, -20),
      'the gzip file is truncated; copy it again, or check the readable part with: gunzip -c FILE | knossos-ts check - ...',
    ],
    [
      'gzip that expands too much',
      gzipSync(Buffer.alloc(2 ** 26 + 1)),
      'this gzip file expands to more than 64 MiB (the limit is 250 times its size); decompress it with gunzip and check the result',
    ],
    ['a tar archive in gzip', gzipSync(tar), notText],
    ['a zip archive', Buffer.from('504b030414000000', 'hex'), notText],
    ['a picture', Buffer.from('89504e470d0a1a0a0000000d49484452', 'hex'), notText],
  ])('%s', async (_, bytes, message) => {
    await expect(checkFile(fileOf(bytes), { model: 'register' })).rejects.toThrow(message);
  });
});

test('a character split across two chunks is decoded, and an incomplete character is rejected', () => {
  const line = (index: number, text: string): string =>
    `${JSON.stringify({ index, time: index, process: index, type: 'invoke', f: 'write', key: 'k', value: text })}\n`;
  const before = line(0, '').length - 3;
  const first = Buffer.from(line(0, `${'x'.repeat(2 ** 20 - before - 1)}é`));
  const plain = Buffer.from(line(1, 'x'.repeat(2 ** 20)));
  const lastLetters = (bytes: Uint8Array): string[] =>
    [...readHistory(filePieces(fileOf(bytes)))].map(({ value }) => JSON.stringify(value).at(-2) ?? '');
  expect(first.subarray(2 ** 20 - 1, 2 ** 20 + 1).toString()).toBe('é');
  expect(lastLetters(Buffer.concat([first, plain, Buffer.from(line(2, 'é'))]))).toEqual(['é', 'x', 'é']);

  first[2 ** 20] = 0x78;
  expect(() => lastLetters(Buffer.concat([first, plain]))).toThrow(notText);
});

test('a file that ends inside a character has a truncated last event', () => {
  const text = [...formatHistory(histories['good'] ?? [], 'jsonl')].join('\n');
  const bytes = Buffer.from(text);
  const reading = readHistory(filePieces(fileOf(bytes.subarray(0, bytes.lastIndexOf('é') + 1))));
  expect([[...reading].length, reading.torn]).toEqual([5, expect.stringContaining('Line 6')]);
});
