/**
 * Histories recorded by other projects, with known verdicts. Only the data type of each file is given. The files are
 * not part of this repository, and the tests are skipped if they are missing.
 */
import { existsSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import type { DataTypeName } from '../data-types/catalogue.ts';
import { checkFile } from './check-file.ts';

const folder = process.env['KNOSSOS_RECORDED'] ?? fileURLToPath(new URL('../../../../shared/data/', import.meta.url));
const manifest = `${folder}/MANIFEST.tsv`;
const rows = existsSync(manifest) ? readFileSync(manifest, 'utf8').trim().split('\n').slice(1) : [];

const modelOf = (text: string): DataTypeName =>
  text.startsWith('cas-register') ? 'cas-register' : text.startsWith('multi') ? 'key-value' : 'append-string';

test('there are recorded files of every format and verdict', ({ skip }) => {
  skip(rows.length === 0, 'The recorded histories in ../shared/data are missing.');
  const kinds = new Set(rows.flatMap((row) => row.split('\t').filter((_, column) => column === 1 || column === 3)));
  expect(kinds).toEqual(new Set(['porcupine-jepsen', 'porcupine-kv', 'jepsen-edn', 'ok', 'illegal']));
});

for (const row of rows) {
  const [file = '', format = '', text = '', verdict = ''] = row.split('\t');
  test(`${file} is ${verdict}`, async () => {
    const dataType = modelOf(text);
    const initial = text.includes('initially 0') || dataType === 'key-value' ? 0 : null;
    const nilReadsMatchAnything = text.includes('read of nil matches any');

    const analysis = await checkFile(`${folder}/${file}`, { model: dataType, initial, nilReadsMatchAnything });

    expect(analysis.format).toBe(format.replace('jepsen-edn', 'edn'));
    // Some are valid only because no operation succeeded.
    expect(analysis.verdict.valid).toBe(analysis.succeeded === 0 ? 'unknown' : verdict === 'ok');
    expect(analysis.torn).toBe(undefined);
  });
}
