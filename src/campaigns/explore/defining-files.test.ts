import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { listDefiningFiles, listLibraries } from './defining-files.ts';

it('lists the modules that a definition imports, and the files that options name', () => {
  const folder = mkdtempSync(join(tmpdir(), 'harness-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const at = (name: string): string => join(folder, name);
  const files = {
    'store.mjs': "import client from './client.js';",
    'client.ts': "import './store.mjs'; await import('./login.mjs');",
    'login.mjs': '',
    'kv.conf': '',
    'migrations/1.sql': '',
  };
  mkdirSync(at('migrations'));
  for (const [name, text] of Object.entries({ ...files, 'other.mjs': '' })) writeFileSync(at(name), text);

  const found = listDefiningFiles({
    source: { flag: 'system', path: at('store.mjs'), defaults: [] },
    set: { config: at('kv.conf'), file: at('migrations'), keys: 3 },
  });

  expect(found).toEqual(Object.keys(files).map(at));
});

it("the libraries are those of the programs, and the project's lock file", async () => {
  const listNames = async (files: string[]) => (await listLibraries(files)).map((path) => basename(path));

  expect(await listNames(['README.md', 'missing'])).toEqual(['package-lock.json']);
  expect(await listNames(['bin/harness', '/bin/ls'])).toEqual(expect.arrayContaining(['libc.so.6']));
});
