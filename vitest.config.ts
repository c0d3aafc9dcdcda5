import { fileURLToPath } from 'node:url';
import { configDefaults, defineConfig } from 'vitest/config';
import { bindImports } from './scripts/bind-imports.js';

const knossos = fileURLToPath(new URL('./knossos-ts/src/index.ts', import.meta.url));

/**
 * Options for tests that keep no state between files. Each worker loads the modules once rather than once per file,
 * which would take longer than most of these tests. Stubbed environment variables are restored after each test.
 */
const stateless = { isolate: false, unstubEnvs: true };
const shared = { ...stateless, maxWorkers: '100%' };
/** Options for tests that need the whole machine. They run last, one file at a time. */
const alone = { fileParallelism: false, sequence: { groupOrder: 2 } };

const setupFiles = 'tests/integration/show-last-command.ts';

/** The file name suffixes that each mode runs. */
const endingsOf: { readonly [mode: string]: string } = {
  slow: '.{slow,random}',
  extended: '.extended',
  random: '.random',
};

/**
 * `npm test` runs the files without one of these suffixes. `npm run test:slow` runs the slow and the random files.
 * `npm run test:extended` runs the extended files. `npm run test:random` runs only the random files, with the most
 * cases (see `sampleSize`).
 */
export default defineConfig(({ mode }) => {
  const endings = endingsOf[mode] ?? '';
  const samples = process.env['SAMPLES'] ?? (mode === 'random' ? 'many' : 'more');
  const pull = process.env['HARNESS_PULL'] ?? 'never';
  const slow = endings !== '';
  const others = slow ? [] : ['**/*.{slow,extended,random}.test.ts'];
  // The fast tests use all cores. The slow tests keep vitest's default of leaving one core free, which the clusters and
  // threads that they start need.
  const programs = { sequence: { groupOrder: 1 }, ...(slow ? {} : { maxWorkers: '100%' }) };
  // The extended files are so long that a process for each costs little.
  const endToEnd = { setupFiles, ...(mode !== 'extended' && stateless) };
  const project = (
    name: string,
    folders: string,
    { exclude = [], ...more }: { exclude?: string[]; [option: string]: unknown },
  ) => ({
    plugins: [bindImports],
    resolve: { alias: { 'knossos-ts': knossos } },
    test: {
      name,
      include: [`${folders}/**/*${endings}.test.ts`],
      // The timeouts are long enough that only a hung test reaches them, even on a busy machine.
      testTimeout: 900_000,
      hookTimeout: 300_000,
      expect: { poll: { timeout: 120_000, interval: 10 } },
      env: {
        SAMPLES: samples,
        // Make the programs that tests start print the same output in CI as locally.
        CI: '',
        GITHUB_ACTIONS: '',
        // Keep them from contacting an image registry unless HARNESS_PULL allows it.
        HARNESS_PULL: pull,
        // Drawing the plots takes longer than most simulated runs. A test that wants them stubs this variable.
        HARNESS_PLOTS: mode === 'extended' ? '' : 'never',
        // A top-level bash whose input is a socket, as Node's pipes are, would run the user's ~/.bashrc.
        SHLVL: '1',
      },
      // Let Node load the compiled program directly, which is faster than loading it through vitest.
      server: { deps: { external: [/\/dist\/program\//] } },
      ...more,
      exclude: [...configDefaults.exclude, ...others, ...exclude],
    },
  });
  return {
    test: {
      globalSetup: 'scripts/build/for-tests.js',
      reporters: ['default', './scripts/skip-reasons.js'],
      // Transforms each module once, instead of once per project and per run.
      fsModuleCache: true,
      projects: [
        project('knossos-ts', 'knossos-ts', { ...shared, setupFiles: 'knossos-ts/src/testing/cpu-time.ts' }),
        project('unit', '{src,systems,workloads,nemeses,reports}', shared),
        project('whole', 'tests', {
          exclude: ['tests/{docker,browser}/**'],
          ...programs,
          ...(slow ? endToEnd : shared),
        }),
        project('pages', 'tests/browser', { ...programs, ...endToEnd }),
        project('docker', 'tests/docker', { ...alone, setupFiles }),
      ],
    },
  };
});
