/** The output of a build: a module, its map and its types for each source, and the bundled programs. */
import { basename } from 'node:path';
import { listFiles, listSources, projects } from './inputs.js';

/**
 * The harness CLI, split into chunks so that each command loads only its own code. The package's exports are bundled
 * with it, so that user code that imports harness shares classes and state with the running program.
 */
export const commandLine = {
  folder: 'dist/program',
  sources: [
    'main',
    'index',
    'knossos',
    'control-program',
    'cli/completion',
    'campaigns/seeds/seed-program',
    'campaigns/seeds/confined-program',
    'campaigns/seeds/isolated-program',
    'campaigns/sweep/shared-boots/boot-worker',
    'catalogue/store-client',
    'environments/janitor/janitor-program',
    'api/thread/call-program',
  ].map((name) => `src/${name}.ts`),
  chunks: 'chunk-',
};

/** The programs and the library that are bundled into a single file each. */
export const bundles = /** @type {const} */ ([
  /** The library, which `import 'knossos-ts'` loads. */
  {
    source: 'knossos-ts/src/index.ts',
    file: 'knossos-ts/dist/index-bundle.js',
    platform: 'node',
    format: 'es',
    sourcemap: true,
  },
  /** The program of the library's worker threads. It replaces the compiled module. */
  {
    source: 'knossos-ts/src/check/worker.ts',
    file: 'knossos-ts/dist/check/worker.js',
    platform: 'node',
    format: 'es',
    sourcemap: true,
  },
  /** The CLI of the library. It is CommonJS, so that it can be loaded with a code cache. */
  {
    source: 'knossos-ts/src/cli/main.ts',
    file: 'knossos-ts/dist/cli/main-bundle.cjs',
    platform: 'node',
    format: 'cjs',
    sourcemap: false,
  },
  /** `harness check FILE`, which is loaded in the same way. */
  {
    source: 'src/cli/check-file.ts',
    file: 'dist/program/check-file.cjs',
    platform: 'node',
    format: 'cjs',
    sourcemap: false,
  },
  /** The program of a node process. Its source map is used to translate stack traces. */
  { source: 'src/cli/node.ts', file: 'dist/src/cli/node-bundle.js', platform: 'node', format: 'es', sourcemap: true },
  /** The two programs of the relay's pod on Kubernetes, which get their code as text. */
  {
    source: 'src/environments/kubernetes/relay-pod/serve-program.ts',
    file: 'dist/src/environments/kubernetes/relay-pod/serve-bundle.cjs',
    platform: 'node',
    format: 'cjs',
    sourcemap: false,
  },
  {
    source: 'src/environments/kubernetes/relay-pod/watch-program.ts',
    file: 'dist/src/environments/kubernetes/relay-pod/watch-bundle.cjs',
    platform: 'node',
    format: 'cjs',
    sourcemap: false,
  },
  /** The script embedded in the HTML report. */
  {
    source: 'reports/html/client/main.ts',
    file: 'dist/reports/html/client-bundle.js',
    platform: 'browser',
    format: 'iife',
    sourcemap: false,
  },
  /** The script embedded in the index page of a results folder. */
  {
    source: 'reports/site/client/main.ts',
    file: 'dist/reports/site/client-bundle.js',
    platform: 'browser',
    format: 'iife',
    sourcemap: false,
  },
]);

/**
 * dockerode is bundled, so that installing harness does not compile the optional native addons of ssh2. It has its own
 * CommonJS file, because it relies on `__dirname` to find its data files.
 */
export const dockerode = {
  folder: 'dist/dockerode',
  module: 'index.cjs',
  data: ['proto/auth.proto', 'proto/buildkit_status.proto'],
};

/** The licenses of the packages in the bundles. knossos-ts can be installed alone, so it has a list of its own. */
export const licenses = {
  harness: 'dist/THIRD-PARTY-LICENSES.txt',
  library: 'knossos-ts/dist/THIRD-PARTY-LICENSES.txt',
};

/**
 * An output folder that this build does not own. Other commands compile the benchmarks and the fuzzer of knossos-ts
 * into it.
 */
const foreign = 'knossos-ts';

/** The entry points of the CLI, which import its chunks. */
const entries = commandLine.sources.map((source) => `${commandLine.folder}/${basename(source, '.ts')}.js`);

/** @param {string} path */
export const isChunk = (path) => path.startsWith(`${commandLine.folder}/${commandLine.chunks}`);

/**
 * Compares the compiled files with those that the sources should produce. Hidden files are build metadata.
 * @param {string} root
 * @returns {{ readonly missing: readonly string[], readonly stale: readonly string[] }} Stale files are those whose
 * source was deleted; an import or a folder listing could still find them.
 */
export function compareOutputs(root) {
  const compiled = listSources(root).flatMap(({ module }) =>
    module === null ? [] : ['.js', '.js.map', '.d.ts'].map((ending) => module + ending),
  );
  const programs = bundles.flatMap(({ file, sourcemap }) => (sourcemap ? [file, `${file}.map`] : [file]));
  const others = [
    ...Object.values(licenses),
    ...[dockerode.module, ...dockerode.data].map((name) => `${dockerode.folder}/${name}`),
  ];
  const wanted = new Set([...compiled, ...others, ...programs, ...entries.flatMap((file) => [file, `${file}.map`])]);
  const files = projects.flatMap(({ outDir }) => listFiles(root, outDir.slice(0, -1), [foreign]));
  const found = new Set(files.filter((path) => !basename(path).startsWith('.')));
  return {
    missing: [...wanted].filter((path) => !found.has(path)),
    stale: [...found].filter((path) => !wanted.has(path) && !isChunk(path)),
  };
}
