import { describe, expect, it } from 'vitest';
import { findNameUses } from './environment-names.ts';
import { isTest, loadSources, openCanaries } from './program.ts';

describe('the engine and the reports', () => {
  const program = loadSources();
  const uses = program.sources
    .filter(({ path }) => /^(src\/run|src\/report|reports)\//.test(path) && !isTest(path))
    .flatMap(findNameUses);

  it("ask for an environment's traits with traitsOf, and never compare its name", () => {
    expect(uses.map(({ path, line, name }) => `${path}:${line} depends on the name "${name}"`)).toEqual([]);
  });
});

describe('the check for names of environments', () => {
  const canaries: readonly (readonly [code: string, ...names: string[]])[] = [
    ["e === 'sim'", 'sim'],
    ['`docker` !== e ? 1 : 2', 'docker'],
    ["{ switch (e) { case 'local': return 1; } }", 'local'],
    ["['attached', 'kubernetes'].includes(e)", 'attached', 'kubernetes'],
    ["new Map([['sim', 1]]).get(e)", 'sim'],
    ["e.startsWith('docker')", 'docker'],
    ["{ const name = 'sim'; return e === name; }", 'sim'],
    ['({ sim: 20 })[e]', 'sim'],
    ["({ 'local': 1, kubernetes() {} })[e]", 'local', 'kubernetes'],
    ['/^(?:local|docker)$/.test(e)', 'local', 'docker'],
    ["({ name: 'local', kubernetes: e })"],
    ["(e === '' ? 'docker' : 'local') as 'docker' | 'local'"],
    ["'Use --env sim.'"],
  ];
  using program = openCanaries(
    canaries.map(([code]) => ({ path: 'src/run/x.ts', text: `export const a = (e: string) => ${code};` })),
  );
  const found = program.sources.map((source) => findNameUses(source).map(({ name }) => name));

  it.each(canaries.map(([code, ...names], index) => ({ code, names, index })))('reads $code', ({ names, index }) => {
    expect(found[index]).toEqual(names);
  });
});
