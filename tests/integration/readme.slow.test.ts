/** Checks that the command shown in the README still prints the output shown there. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { root } from '../layers/program.ts';
import { TempProject } from './temp-project.ts';

const readme = readFileSync(join(root, 'README.md'), 'utf8');

it('the README shows what its first run prints, shortened at the dots', async () => {
  const words = /^ {4}\.\/bin\/harness (.* --env sim .*)$/m.exec(readme)?.[1]?.split(' ') ?? [];
  const shown = /^```text\n(.*?)^```$/ms.exec(readme)?.[1] ?? '';
  using project = new TempProject();
  const { code, out } = await project.harness(...words);
  expect(code).toBe(1);
  const pieces = shown.split(/^ *\.\.\.\n/m).map((piece) => piece.trimEnd());
  expect(pieces.length).toBeGreaterThan(1);
  const missing = pieces.filter((piece) => !out.includes(piece));
  expect(missing, `Paste this into README.md:\n${out}`).toEqual([]);
});

it("the README's tarball has the current version", () => {
  const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as { version: string };
  expect(new Set(readme.match(/harness-ts-.*\.tgz/g))).toEqual(new Set([`harness-ts-${version}.tgz`]));
});
