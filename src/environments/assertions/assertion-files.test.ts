import { appendFileSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { AssertionFiles } from './assertion-files.ts';

function follow() {
  const folder = mkdtempSync(join(tmpdir(), 'harness-test-'));
  const files = new AssertionFiles();
  const received: string[] = [];
  const restart = (): void => files.follow(folder, (text) => void received.push(text));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  restart();
  return { path: join(folder, 'sdk.jsonl'), files, restart, text: () => received.join('') };
}

it('passes on the lines of a file that a program truncates by itself', async () => {
  const { path, files, text } = follow();
  writeFileSync(path, 'a\nb\n');
  await expect.poll(text).toBe('a\nb\n');
  writeFileSync(path, 'a\ncc\nunfinished');
  files.finish();
  expect(text()).toBe('a\nb\ncc\nunfinished');
});

it('reads the file before a restart erases it', () => {
  const { path, files, restart, text } = follow();
  writeFileSync(path, 'first\n');
  restart();
  writeFileSync(path, 'other one\n');
  files.finish();
  expect(text()).toBe('first\nother one\n');
});

it('passes on a line without a newline that a restart erases', () => {
  const { path, files, restart, text } = follow();
  writeFileSync(path, 'first');
  restart();
  writeFileSync(path, 'other one\n');
  files.finish();
  expect(text()).toBe('firstother one\n');
});

it('joins a line of a large file that was read while it was being written', () => {
  const { path, files, restart, text } = follow();
  writeFileSync(path, `${'same\n'.repeat(100_000)}la`);
  restart();
  appendFileSync(path, 'st\n');
  files.finish();
  expect(text()).toBe('same\nlast\n');
});

it('does not follow a link', () => {
  const { path, files, text } = follow();
  writeFileSync(`${path}.other`, 'secret\n');
  symlinkSync(`${path}.other`, path);
  files.finish();
  expect(text()).toBe('');
});
