import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { describeVersion, harnessVersion, programName, resolveDocLinks, versionFile } from './installation.ts';

test('the program name is its path, or its base name if it is on the PATH', () => {
  expect(programName('/home/ada/harness/bin/harness', '/home/ada/harness')).toBe('./bin/harness');
  expect(programName('/usr/local/bin/harness', '/home/ada', '/bin:/usr/local/bin', () => false)).toBe('harness');
  expect(programName('/home/ada/harness/bin/harness', '/home/ada/store', '/bin')).toBe('../harness/bin/harness');
});

test('a program on the PATH keeps its base name in a folder above it, such as the root of a container', () => {
  expect(programName('/usr/local/bin/harness', '/', '/usr/local/bin:/bin')).toBe('harness');
  expect(programName('/home/ada/.local/bin/harness', '/home/ada', '/home/ada/.local/bin')).toBe('harness');
});

test('a program is named by its path if the PATH finds another installation first', () => {
  const searchPath = '/usr/local/bin:/home/ada/harness/bin';
  const names = ['/home/ada/harness', '/home/ada/store'].map((cwd) =>
    programName('/home/ada/harness/bin/harness', cwd, searchPath, (path) => path === '/usr/local/bin/harness'),
  );
  expect(names).toEqual(['./bin/harness', '../harness/bin/harness']);
});

test('a locally installed program is invoked with npx', () => {
  expect(programName('/home/ada/store/node_modules/.bin/harness', '/home/ada/store')).toBe('npx harness');
  const bin = '/home/ada/store/node_modules/.bin';
  expect(programName(`${bin}/harness`, '/home/ada/store/src', `${bin}:/bin`)).toBe('npx harness');
});

test('links to the manual are relative to the current folder', () => {
  const text = 'one part; needs --seed (docs/guides/ci.md)';
  const folder = '/home/ada/store/node_modules/harness-ts';
  const store = '/home/ada/store';
  expect(resolveDocLinks(text, folder, folder)).toBe(text);
  expect(resolveDocLinks(text, store, folder)).toBe(
    'one part; needs --seed (node_modules/harness-ts/docs/guides/ci.md)',
  );
  expect(resolveDocLinks('updates systems/consistency.md if it exists', store, folder)).toMatchInlineSnapshot(
    `"updates systems/consistency.md if it exists"`,
  );
});

test("the commit is that of a checkout, or the one that a package has recorded, but never that of the user's project", () => {
  const project = mkdtempSync(join(tmpdir(), 'commit-'));
  onTestFinished(() => rmSync(project, { recursive: true }));
  const git = (words: string): string =>
    execFileSync('git', `-c user.name=test -c user.email=test@example.com ${words}`.split(' '), {
      cwd: project,
      encoding: 'utf8',
    });
  git('init --quiet');
  git('commit --quiet --no-gpg-sign --allow-empty --message=first');
  const installed = join(project, 'node_modules/harness-ts');
  mkdirSync(join(installed, 'dist'), { recursive: true });
  const version = harnessVersion();
  const commit = git('rev-parse HEAD').slice(0, 8);
  expect([describeVersion(project), describeVersion(installed)]).toEqual([`${version} (${commit})`, version]);
  writeFileSync(join(installed, versionFile), `${version} (abcd1234)\n`);
  expect(describeVersion(installed)).toBe(`${version} (abcd1234)`);
});
