import { describe, expect, it } from 'vitest';
import { isTest, listFiles, loadSources, openCanaries, type Source } from './program.ts';
import { findReferences } from './references.ts';
import { checkReference, findLayer, layers } from './rules.ts';

const findViolations = (sources: readonly Source[]): string[] =>
  sources.flatMap(findReferences).flatMap((reference) => {
    const why = checkReference(reference);
    return why === null ? [] : [`${reference.from}:${reference.line} ${why}`];
  });

describe('the sources', () => {
  const program = loadSources();

  it('import only what their layer allows', () => {
    expect(findViolations(program.sources)).toEqual([]);
  });

  it('all belong to a layer, except tests, benchmarks, scripts and configuration', () => {
    const paths = program.sources.map(({ path }) => path).filter((path) => !path.startsWith('scripts/'));
    expect(paths.filter((path) => !isTest(path) && findLayer(path) === null)).toEqual(['vitest.config.ts']);
  });

  it('include every TypeScript file outside examples/', () => {
    const seen = new Set(program.sources.map(({ path }) => path));
    const uncompiled = listFiles()
      .filter((path) => path.endsWith('.ts') && !/(^|\/)store\/|^(coverage|examples)\//.test(path))
      .filter((path) => !seen.has(path));
    expect(uncompiled).toEqual([]);
  });
});

/** Test cases for the rules: a file with one line of code, and the expected violation or null. */
const canaries: readonly (readonly [path: string, code: string, expected: string | null])[] = [
  ['canvas/x.ts', "import { a } from '../src/core/a.ts';", 'canvas may not import src/core/a.ts'],
  ['scripts/x.ts', "import { a } from '../src/core/a.ts';", 'scripts may not import src/core/a.ts'],
  ['src/store-api/x.ts', "import { a } from '../run/a.ts';", 'src/store-api may not import src/run/a.ts'],
  ['src/api/x.ts', "import { a } from '../cli/a.ts';", 'src/api may not import src/cli/a.ts'],
  ['src/knossos.ts', "import { a } from './core/a.ts';", 'src/knossos.ts may not import src/core/a.ts'],
  ['src/index.ts', "import { a } from './run/a.ts';", 'src/index.ts may not import src/run/a.ts'],
  ['src/core/x.ts', "import { a } from '../protocol/a.ts';", 'src/core may not import src/protocol/a.ts'],
  ['src/core/x.ts', "import { a } from 'knossos-ts';", 'src/core may not import knossos-ts'],
  ['src/core/x.ts', "import { a } from 'node:fs';", 'src/core may not import modules of Node: node:fs'],
  ['src/core/x.ts', "import a from 'fs';", 'src/core may not import modules of Node: fs'],
  ['src/core/x.ts', "import { a } from 'valibot';", 'src/core may not import packages: valibot'],
  ['src/core/x.ts', "import { a } from './y.ts';", null],
  ['src/core/x.ts', "import { a } from 'fastest-levenshtein';", null],
  ['src/protocol/x.ts', "import { a } from '../generators/a.ts';", 'src/protocol may not import src/generators/a.ts'],
  ['src/protocol/x.ts', "import type { a } from 'knossos-ts';", null],
  ['src/generators/x.ts', "import type { a } from '../protocol/a.ts';", null],
  ['src/generators/x.ts', "import { type a, type b } from '../protocol/a.ts';", null],
  [
    'src/generators/x.ts',
    "import { type a, b } from '../protocol/a.ts';",
    'src/generators may import only types of src/protocol: src/protocol/a.ts',
  ],
  [
    'src/environments/real/node/x.ts',
    "import { a } from '../a.ts';",
    'src/environments/real/node may not import src/environments/real/a.ts',
  ],
  [
    'src/environments/supervisor/x.ts',
    "import { a } from '../simulation/a.ts';",
    'src/environments/supervisor may not import src/environments/simulation/a.ts',
  ],
  [
    'src/environments/container-engine/x.ts',
    "import { a } from '../docker/a.ts';",
    'src/environments/container-engine may not import src/environments/docker/a.ts',
  ],
  [
    'src/environments/janitor/x.ts',
    "import { a } from '../local/a.ts';",
    'src/environments/janitor may not import src/environments/local/a.ts',
  ],
  [
    'src/environments/unpacked-images/x.ts',
    "import { a } from '../local/a.ts';",
    'src/environments/unpacked-images may not import src/environments/local/a.ts',
  ],
  ['src/run/schedule/x.ts', "import { a } from '../drive/a.ts';", 'src/run/schedule may not import src/run/drive/a.ts'],
  [
    'src/campaigns/x.ts',
    "import type { a } from '../frontend/a.ts';",
    'src/campaigns may not import src/frontend/a.ts',
  ],
  ['src/catalogue/x.ts', "import { a } from '../campaigns/a.ts';", 'src/catalogue may not import src/campaigns/a.ts'],
  ['src/frontend/x.ts', "import { a } from '../cli/a.ts';", 'src/frontend may not import src/cli/a.ts'],
  ['src/api/thread/x.ts', "import { a } from '../../cli/a.ts';", 'src/api/thread may not import src/cli/a.ts'],
  [
    'src/api/x.ts',
    "import { a } from '../campaigns/a.ts';",
    'src/api may import only types of src/campaigns: src/campaigns/a.ts',
  ],
  [
    'src/campaigns/measure/x.ts',
    "import { a } from '../../cli/a.ts';",
    'src/campaigns/measure may not import src/cli/a.ts',
  ],
  ['src/environments/real/node/x.ts', "import { a } from 'node:net';", null],
  [
    'src/environments/local/x.ts',
    "import { a } from '../simulation/a.ts';",
    'src/environments/local may not import src/environments/simulation/a.ts',
  ],
  [
    'src/environments/simulation/x.ts',
    "import { a } from '../local/a.ts';",
    'src/environments/simulation may not import src/environments/local/a.ts',
  ],
  [
    'src/environments/real/x.ts',
    "import { a } from '../docker/a.ts';",
    'src/environments/real may not import src/environments/docker/a.ts',
  ],
  ['src/environments/docker/x.ts', "import { a } from '../real/a.ts';", null],
  [
    'src/environments/simulation/x.ts',
    "import type { a } from '../real/a.ts';",
    'src/environments/simulation may not import src/environments/real/a.ts',
  ],
  [
    'src/environments/stores/x.ts',
    "import { a } from '../real/a.ts';",
    'src/environments/stores may not import src/environments/real/a.ts',
  ],
  [
    'src/environments/attached/x.ts',
    "import { a } from '../local/a.ts';",
    'src/environments/attached may not import src/environments/local/a.ts',
  ],
  [
    'src/environments/discovery/x.ts',
    "import { a } from '../local/a.ts';",
    'src/environments/discovery may not import src/environments/local/a.ts',
  ],
  [
    'src/environments/running/x.ts',
    "import { a } from '../local/a.ts';",
    'src/environments/running may not import src/environments/local/a.ts',
  ],
  [
    'src/environments/kubernetes/x.ts',
    "import { a } from '../local/a.ts';",
    'src/environments/kubernetes may not import src/environments/local/a.ts',
  ],
  [
    'src/environments/docker/x.ts',
    "import { a } from '../local/a.ts';",
    'src/environments/docker may not import src/environments/local/a.ts',
  ],
  [
    'src/environments/local/x.ts',
    "import { a } from '../../run/a.ts';",
    'src/environments/local may not import src/run/a.ts',
  ],
  ['src/environments/local/x.ts', "import { a } from '../faults.ts';", null],
  [
    'src/environments/local/isolated/x.ts',
    "import { a } from '../../docker/a.ts';",
    'src/environments/local/isolated may not import src/environments/docker/a.ts',
  ],
  ['src/environments/local/program-cluster.ts', "import { a } from '../simulation/a.ts';", null],
  [
    'src/environments/local/program-cluster.ts',
    "import { a } from '../docker/a.ts';",
    'src/environments/local/program-cluster.ts may not import src/environments/docker/a.ts',
  ],
  [
    'src/environments/faults.ts',
    "import { a } from './local/a.ts';",
    'src/environments may not import src/environments/local/a.ts',
  ],
  [
    'src/nemesis/x.ts',
    "import { a } from '../environments/environment.ts';",
    'src/nemesis may not import src/environments/environment.ts',
  ],
  ['src/nemesis/x.ts', "import type { a } from '../environments/faults.ts';", null],
  ['src/stored/x.ts', "import { a } from '../run/a.ts';", 'src/stored may not import src/run/a.ts'],
  ['src/run/results/stored-plan.ts', "import { a } from '../../stored/a.ts';", null],
  [
    'src/run/results/x.ts',
    "import { a } from '../../stored/a.ts';",
    'only the readers of files may import src/stored/a.ts',
  ],
  ['src/report/x.ts', "import { a } from '../run/a.ts';", 'src/report may not import src/run/a.ts'],
  [
    'src/run/x.ts',
    "import { a } from '../environments/local/a.ts';",
    'src/run may not import src/environments/local/a.ts',
  ],
  ['src/run/x.ts', "import { a } from '../../nemeses/partition.ts';", 'src/run may not import nemeses/partition.ts'],
  ['src/run/x.ts', "import { a } from '../../systems/index.ts';", 'only the catalogue may import systems/index.ts'],
  ['src/run/x.ts', "import type { a } from '../environments/environment.ts';", null],
  ['src/campaigns/shrink/x.ts', "import { a } from '../../cli/a.ts';", 'src/campaigns may not import src/cli/a.ts'],
  [
    'systems/x/a.ts',
    "import { a } from '../../src/environments/real/node/a.ts';",
    'systems may not import src/environments/real/node/a.ts',
  ],
  [
    'systems/x/a.ts',
    "import type { a } from '../../src/environments/faults.ts';",
    'systems may not import src/environments/faults.ts',
  ],
  ['systems/x/a.ts', "import { a } from '../index.ts';", 'only the catalogue may import systems/index.ts'],
  ['systems/x/a.ts', "import type { a } from 'node:net';", 'systems may not import modules of Node: node:net'],
  ['systems/x/a.ts', "import { a } from '../raft/protocol.ts';", null],
  [
    'systems/clients/x/x.ts',
    "import { a } from '../../stores/a.ts';",
    'systems/clients may not import systems/stores/a.ts',
  ],
  ['systems/stores/x/x.ts', "import { a } from '../../../src/run/a.ts';", 'systems/stores may not import src/run/a.ts'],
  [
    'workloads/x.ts',
    "import { a } from '../src/protocol/wire.ts';",
    'workloads may import only types of src/protocol: src/protocol/wire.ts',
  ],
  ['workloads/x.ts', "import { a } from '../src/nemesis/a.ts';", 'workloads may not import src/nemesis/a.ts'],
  ['nemeses/x.ts', "import { a } from '../src/run/a.ts';", 'nemeses may not import src/run/a.ts'],
  ['reports/x.ts', "import { a } from '../src/run/a.ts';", 'reports may not import src/run/a.ts'],
  ['src/cli/x.ts', "import { a } from '../../systems/index.ts';", 'only the catalogue may import systems/index.ts'],
  [
    'src/cli/x.ts',
    "import { a } from '../../systems/raft/system.ts';",
    'src/cli may not import systems/raft/system.ts',
  ],
  ['src/catalogue/built-in.ts', "import { a } from '../../systems/index.ts';", null],
  [
    'src/campaigns/x.ts',
    "import { a } from '../../reports/index.ts';",
    'only the front ends may import reports/index.ts',
  ],
  ['src/cli/x.ts', "import { a } from '../../reports/index.ts';", null],
  ['src/cli/x.ts', "import { a } from '../../reports/rows/a.ts';", 'src/cli may not import reports/rows/a.ts'],
  [
    'src/catalogue/built-in.ts',
    "import { a } from '../../systems/raft/system.ts';",
    'src/catalogue/built-in.ts may not import systems/raft/system.ts',
  ],
  ['src/cli/node.ts', "import { a } from '../../systems/index.ts';", null],
  ['src/cli/node.ts', "import { a } from '../run/a.ts';", 'src/cli/node.ts may not import src/run/a.ts'],
  ['src/control-program.ts', "import { a } from './run/a.ts';", 'src/control-program.ts may not import src/run/a.ts'],
  [
    'src/environments/control/x.ts',
    "import { a } from '../local/a.ts';",
    'src/environments/control may not import src/environments/local/a.ts',
  ],
  ['src/main.ts', "import { a } from './run/a.ts';", 'src/main.ts may not import src/run/a.ts'],
  ['knossos-ts/src/x.ts', "import { a } from '../../src/core/a.ts';", 'knossos-ts may not import src/core/a.ts'],
  ['knossos-ts/src/x.ts', "import { a } from 'valibot';", null],
  ['knossos-ts/src/x.ts', "import { a } from 'node:worker_threads';", null],
  ['reports/x.ts', "import { a } from '../knossos-ts/src/index.ts';", 'knossos-ts is imported by its name'],
  ['src/elsewhere/x.ts', "import { a } from '../core/a.ts';", null],
  ['src/core/x.ts', "import { a } from '../elsewhere/a.ts';", 'src/elsewhere/a.ts belongs to no layer'],

  // Import forms.
  ['src/core/x.ts', "export const a = import('../run/a.ts');", 'src/core may not import src/run/a.ts'],
  ['src/cli/x.ts', 'export const a = (name: string) => import(name);', 'the specifier must be a literal (dynamic)'],
  [
    'src/cli/x.ts',
    'export const a = (name: string) => import(`./${name}.ts`);',
    'the specifier must be a literal (dynamic)',
  ],
  ['src/core/x.ts', 'export const a = import(`../run/a.ts`);', 'src/core may not import src/run/a.ts'],
  ['src/core/x.ts', "export type A = import('../run/a.ts').A;", 'src/core may not import src/run/a.ts'],
  ['src/core/x.ts', "export type A = typeof import('../run/a.ts');", 'src/core may not import src/run/a.ts'],
  ['src/core/x.ts', "import a = require('../run/a.ts');", 'src/core may not import src/run/a.ts'],
  ['src/core/x.ts', "export const a = require('../run/a.ts');", 'src/core may not import src/run/a.ts'],
  ['src/core/x.ts', "import '../run/a.ts';", 'src/core may not import src/run/a.ts'],
  [
    'src/run/x.ts',
    "export const a = new URL('../environments/local/a.js', import.meta.url);",
    'src/run may not import src/environments/local/a.ts',
  ],
  [
    'src/run/x.ts',
    "export const a = (b: boolean) => new URL(b ? './x.js' : '../environments/local/a.js', import.meta.url);",
    'src/run may not import src/environments/local/a.ts',
  ],
  [
    'src/run/x.ts',
    'export const a = (name: string) => new URL(name, import.meta.url);',
    'the specifier must be a literal (url)',
  ],
  ['src/run/x.ts', "export const a = new URL('../../package.json', import.meta.url);", null],
  [
    'src/run/x.ts',
    'export const a = import.meta.dirname;',
    "import.meta is for new URL('./file.js', import.meta.url) only",
  ],
  ['src/core/x.ts', "// import { a } from '../run/a.ts';\nexport const a = \"import '../run/a.ts'\";", null],

  // Barrels.
  [
    'src/core/index.ts',
    "export { a } from './a.ts';",
    're-exports are not allowed here; import from the declaring file',
  ],
  [
    'src/core/index.ts',
    "export type * from './a.ts';",
    're-exports are not allowed here; import from the declaring file',
  ],
  ['knossos-ts/src/index.ts', "export { a } from './a.ts';", null],

  // Tests may import more, but production code may not import them.
  ['src/core/x.ts', "import { a } from 'vitest';", 'vitest is for tests'],
  ['src/run/x.ts', "import { a } from 'fast-check';", 'fast-check is for tests'],
  ['src/core/x.test.ts', "import { a } from 'vitest';", null],
  ['src/core/x.test.ts', "import { a } from 'node:fs';", null],
  ['src/core/x.test.ts', "import { a } from '../protocol/testing/a.ts';", null],
  ['src/core/x.test.ts', "import { a } from '../protocol/a.ts';", 'src/core may not import src/protocol/a.ts'],
  [
    'src/protocol/x.ts',
    "import { a } from './testing/a.ts';",
    'production code may not import a test: src/protocol/testing/a.ts',
  ],
  [
    'src/protocol/x.ts',
    "import { a } from './x.test.ts';",
    'production code may not import a test: src/protocol/x.test.ts',
  ],
  ['nemeses/x.test.ts', "import { a } from './index.ts';", null],
  ['nemeses/x.test.ts', "import type { a } from '../src/environments/faults.ts';", null],
  ['tests/x.test.ts', "import { a } from '../src/environments/local/a.ts';", null],
  ['bench/x.ts', "import { a } from '../src/environments/local/a.ts';", null],
  ['knossos-ts/fuzz/x.ts', "import { a } from '../src/testing/a.ts';", null],
];

describe('the checker', () => {
  using program = openCanaries(canaries.map(([path, text]) => ({ path, text })));
  const violations = program.sources.map((source) => findViolations([source]));

  it.each(canaries.map((canary, index) => [...canary, violations[index]] as const))(
    'checks %s: %s',
    (path, _code, expected, refusals) => {
      const line = (why: string) => [`${path}:1 ${why}`];
      expect(refusals).toEqual(expected === null ? [] : line(expected));
    },
  );

  it('has a failing case for every layer', () => {
    const refused = new Set(
      canaries.filter(([, , expected]) => expected !== null).map(([path]) => findLayer(path)?.path),
    );
    const untested = layers.map(({ path }) => path).filter((path) => !refused.has(path));
    expect(untested).toEqual([]);
  });
});
