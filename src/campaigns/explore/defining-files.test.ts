import { basename } from 'node:path';
import { expect, test } from 'vitest';
import { listLibraries } from './defining-files.ts';

test("the libraries are those of the programs, and the project's lock file", async () => {
  const listNames = async (files: string[]) => (await listLibraries(files)).map((path) => basename(path));

  expect(await listNames(['README.md', 'missing'])).toEqual(['package-lock.json']);
  expect(await listNames(['bin/harness', '/bin/ls'])).toEqual(expect.arrayContaining(['libc.so.6']));
});
