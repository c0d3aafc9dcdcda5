import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { readLines } from './node-logs.ts';

const folder = mkdtempSync(join(tmpdir(), 'harness-lines-'));
afterAll(() => rmSync(folder, { recursive: true }));

function linesOf(text: string, mostBytes = 2 ** 24): { lines: string[]; isWhole: boolean } {
  const path = join(folder, 'log');
  writeFileSync(path, text);
  const lines: string[] = [];
  return { lines, isWhole: readLines(path, mostBytes, (line) => lines.push(line)) };
}

it('reads lines that end in LF, CRLF or the end of the file', () => {
  expect(linesOf('one\r\ntwo\n\nfour')).toEqual({ lines: ['one', 'two', '', 'four'], isWhole: true });
  expect(linesOf('')).toEqual({ lines: [], isWhole: true });
});

it('truncates long lines, and does not split characters at chunk boundaries', () => {
  const { lines } = linesOf(`${'é'.repeat(700_001)}\nlast`);
  expect([lines.length, lines[0]?.length, lines[0]?.at(-1), lines[1]]).toEqual([2, 2000, 'é', 'last']);
});

it('stops at the byte limit and reports it', () => {
  const { lines, isWhole } = linesOf('a\n'.repeat(2 ** 20), 2 ** 20);
  expect([lines.length, isWhole]).toEqual([2 ** 19, false]);
});
