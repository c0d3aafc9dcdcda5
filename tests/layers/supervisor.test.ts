import { readFileSync, readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, it } from 'vitest';

const folder = 'src/environments/supervisor/native';

/** From the bottom up. Layers in the same row may not use each other. */
const layers = [['arch'], ['base'], ['isolation'], ['tracing'], ['process'], ['network', 'disk'], ['session'], ['.']];
const rank = (file: string): number => layers.findIndex((row) => row.includes(dirname(file)));

const otherArchitecture = process.arch === 'arm64' ? 'arch/x86-64.c' : 'arch/arm64.c';

/** The code of each file, without comments and strings. */
const sources = readdirSync(folder, { recursive: true, encoding: 'utf8' })
  .filter((file) => file.endsWith('.c') && file !== otherArchitecture)
  .map((file) => ({
    file,
    code: readFileSync(join(folder, file), 'utf8').replaceAll(/\/\/.*|"(?:\\.|[^"\\\n])*"/g, ''),
  }));

const owners = new Map(
  sources.flatMap(({ file, code }) =>
    [...code.matchAll(/^(?!static|typedef)\w[\w *]*[ *](\w+)\([^;{]*\{/gm)].map(([, name]) => [name, file] as const),
  ),
);

/** Each use of a function of another file. Handlers are used by name, in tables. */
const uses = sources.flatMap(({ file, code }) =>
  [...new Set(code.match(/\bon_\w+|\w+(?=\()/g))].flatMap((name) => {
    const owner = owners.get(name) ?? file;
    return owner === file ? [] : [{ file, name, owner }];
  }),
);

describe("the supervisor's C", () => {
  it('has every file in a layer, and uses each of them', () => {
    const strays = sources.filter(({ file }) => rank(file) < 0 || !uses.some(({ owner }) => owner === file));
    expect(strays.map(({ file }) => file)).toEqual(['main.c']);
  });

  it('calls only its own layer and those below', () => {
    expect(uses.filter(({ file, owner }) => dirname(file) !== dirname(owner) && rank(owner) >= rank(file))).toEqual([]);
  });

  it('has no cycle of calls between files', () => {
    let left = uses;
    for (let count = Infinity; left.length < count;) {
      count = left.length;
      const callers = new Set(left.map(({ file }) => file));
      const callees = new Set(left.map(({ owner }) => owner));
      left = left.filter(({ file, owner }) => callers.has(owner) && callees.has(file));
    }
    expect(left).toEqual([]);
  });
});
