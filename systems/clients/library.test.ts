import { expect, test } from 'vitest';
import { library } from './library.ts';

const missing = () => Promise.reject(Object.assign(new Error('missing'), { code: 'ERR_MODULE_NOT_FOUND' }));

test('a package that harness cannot import is looked up from the working directory', async () => {
  expect(await library('yaml', missing)()).toHaveProperty('parse');
});

test('a missing package gets the install command', async () => {
  await expect(library('no-such-client', missing, 'one two')()).rejects.toThrow('Run: npm install one two');
});
