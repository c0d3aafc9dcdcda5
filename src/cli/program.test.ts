import { expect, test } from 'vitest';
import { programName, withPages } from './program.ts';

test('a program is called by its path, or by its name if a shell finds it', () => {
  expect(programName('/home/ada/harness/bin/harness', '/home/ada/harness')).toBe('./bin/harness');
  expect(programName('/usr/local/bin/harness', '/home/ada', '/bin:/usr/local/bin')).toBe('harness');
  expect(programName('/home/ada/harness/bin/harness', '/home/ada/store', '/bin')).toBe('../harness/bin/harness');
});

test('a program that npm has installed in the folder is called by npx', () => {
  expect(programName('/home/ada/store/node_modules/.bin/harness', '/home/ada/store')).toBe('npx harness');
});

test('pages of the manual are named by where they lie', () => {
  const text = 'one part; needs --seed (docs/scale.md)';
  const [folder, store] = ['/home/ada/store/node_modules/harness-ts', '/home/ada/store'];
  expect(withPages(text, folder, folder)).toBe(text);
  expect(withPages(text, store, folder)).toBe('one part; needs --seed (node_modules/harness-ts/docs/scale.md)');
  expect(withPages('updates docs/generated/consistency.md if it exists', store, folder)).toMatchInlineSnapshot(
    `"updates docs/generated/consistency.md if it exists"`,
  );
});
