import { mkdirSync, mkdtempSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { hashCode } from './code-hash.ts';

let root = '';
const write = (name: string, content: string): void => writeFileSync(join(root, name), content);
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'code-'));
  for (const folder of ['one/inner', 'two']) mkdirSync(join(root, folder), { recursive: true });
  write('one/inner/a.js', 'a();');
  write('two/b.js', 'b();');
});
afterEach(() => rmSync(root, { recursive: true }));

const hash = (): string => hashCode([join(root, 'one'), join(root, 'two')]);

it('ignores files other than compiled modules', () => {
  const before = hash();
  write('one/inner/a.js.map', '{}');
  write('two/b.d.ts', 'export {};');
  expect(hash()).toBe(before);
});

it('changes when a module is edited, moved, added or removed', () => {
  const seen = [hash()];
  write('one/inner/a.js', 'a(1);');
  seen.push(hash());
  renameSync(join(root, 'one/inner/a.js'), join(root, 'one/a.js'));
  seen.push(hash());
  write('two/c.js', '');
  seen.push(hash());
  rmSync(join(root, 'two/b.js'));
  seen.push(hash());
  renameSync(join(root, 'one/a.js'), join(root, 'two/a.js'));
  seen.push(hash());
  expect(new Set(seen).size).toBe(seen.length);
});
