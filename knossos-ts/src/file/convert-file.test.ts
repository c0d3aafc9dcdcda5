import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { formatHistory } from '../formats/catalogue.ts';
import { Script } from '../testing/script.ts';
import { convertFile } from './convert-file.ts';

let folder = '';
beforeAll(() => void (folder = mkdtempSync(join(tmpdir(), 'knossos-test-'))));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

async function converted(lines: readonly string[], held?: number): Promise<string> {
  const path = join(folder, 'history');
  writeFileSync(path, lines.map((line) => `${line}\n`).join(''));
  let text = '';
  await convertFile(path, held === undefined ? {} : { held }, 'jsonl', (more) => (text += more));
  return text;
}

test('lines are written in the order of their indices', async () => {
  const script = new Script();
  for (let value = 0; value < 1_000; value++) script.does(1, 'write', value, null);
  const lines = [...formatHistory(script.events, 'jsonl')];
  const text = lines.map((line) => `${line}\n`).join('');

  expect(await converted(lines, 0)).toBe(text);
  expect(await converted(lines.toReversed())).toBe(text);
  const [first = '', ...others] = lines;
  expect(await converted([...others, first])).toBe(text);
  await expect(converted([...lines, first], 0)).rejects.toThrow(
    'Line 2001: expected an index above 1999, found 0; indices must increase. The earlier events have already been written; sort the lines and convert the file again',
  );
});
