import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { readLines } from './node-logs.ts';

const folder = mkdtempSync(join(tmpdir(), 'harness-lines-'));
afterAll(() => rmSync(folder, { recursive: true }));

function readText(text: string, maxBytes = 2 ** 24): { lines: string[]; isComplete: boolean } {
  const path = join(folder, 'log');
  writeFileSync(path, text);
  const lines: string[] = [];
  return { lines, isComplete: readLines(path, maxBytes, (line) => lines.push(line)) };
}

it('reads lines that end in LF, CRLF or the end of the file', () => {
  expect(readText('one\r\ntwo\n\nfour')).toEqual({ lines: ['one', 'two', '', 'four'], isComplete: true });
  expect(readText('')).toEqual({ lines: [], isComplete: true });
});

it('truncates long lines, and does not split characters at chunk boundaries', () => {
  const { lines } = readText(`${'é'.repeat(700_001)}\nlast`);
  expect([lines.length, lines[0]?.length, lines[0]?.at(-1), lines[1]]).toEqual([2, 2000, 'é', 'last']);
});

it('stops at the byte limit and reports it', () => {
  const { lines, isComplete } = readText('a\n'.repeat(2 ** 20), 2 ** 20);
  expect([lines.length, isComplete]).toEqual([2 ** 19, false]);
});
