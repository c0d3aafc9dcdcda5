import { expect, test } from 'vitest';
import { programName, resolveDocLinks } from './installation.ts';

test('the program name is its path, or its base name if it is on the PATH', () => {
  expect(programName('/home/ada/harness/bin/harness', '/home/ada/harness')).toBe('./bin/harness');
  expect(programName('/usr/local/bin/harness', '/home/ada', '/bin:/usr/local/bin')).toBe('harness');
  expect(programName('/home/ada/harness/bin/harness', '/home/ada/store', '/bin')).toBe('../harness/bin/harness');
});

test('a locally installed program is invoked with npx', () => {
  expect(programName('/home/ada/store/node_modules/.bin/harness', '/home/ada/store')).toBe('npx harness');
  const bin = '/home/ada/store/node_modules/.bin';
  expect(programName(`${bin}/harness`, '/home/ada/store/src', `${bin}:/bin`)).toBe('npx harness');
});

test('links to the manual are relative to the current folder', () => {
  const text = 'one part; needs --seed (docs/ci.md)';
  const [folder, store] = ['/home/ada/store/node_modules/harness-ts', '/home/ada/store'];
  expect(resolveDocLinks(text, folder, folder)).toBe(text);
  expect(resolveDocLinks(text, store, folder)).toBe('one part; needs --seed (node_modules/harness-ts/docs/ci.md)');
  expect(resolveDocLinks('updates docs/generated/consistency.md if it exists', store, folder)).toMatchInlineSnapshot(
    `"updates docs/generated/consistency.md if it exists"`,
  );
});
