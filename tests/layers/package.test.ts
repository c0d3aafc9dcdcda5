/** The package omits most compiled modules and the bundled libraries, so unbundled programs must not need them. */
import { readFileSync, readdirSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { dirname, join, relative } from 'node:path';
import { expect, test } from 'vitest';
import { parseImports } from '../../src/environments/docker/images/program.ts';

const compiled = join(import.meta.dirname, '../../dist/src');

test('unbundled programs import only Node, src/core/ and src/environments/', () => {
  const modules = readdirSync(compiled, { recursive: true, encoding: 'utf8' })
    .filter((name) => /(?<!-bundle)\.js$/.test(name))
    .map((name) => join(compiled, name));
  const programs = modules.flatMap((path) =>
    [...readFileSync(path, 'utf8').matchAll(/new URL\("(\.[^"]*-(?:program|worker|thread)\.js)"/g)]
      .map(([, url = '']) => join(dirname(path), url))
      .filter((program) => program.startsWith(compiled)),
  );
  expect(programs).toContain(join(compiled, 'environments/docker/sidecar/sidecar-program.js'));

  const files = new Set(programs);
  const packages = [];
  for (const file of files)
    for (const name of parseImports(readFileSync(file, 'utf8')))
      if (name.startsWith('.')) files.add(join(dirname(file), name));
      else if (!isBuiltin(name)) packages.push(`${relative(compiled, file)} imports ${name}`);
  expect(packages).toEqual([]);
  expect([...files].filter((file) => !/^(?:core|environments)\b/.test(relative(compiled, file)))).toEqual([]);
});
