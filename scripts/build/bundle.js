/** Bundles the programs, because loading hundreds of modules would take longer than most commands. */
import { cpSync, readFileSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join, posix, relative, sep } from 'node:path';
import { listSources } from './inputs.js';
import { bundles, commandLine, dockerode, isChunk, licenses } from './outputs.js';

/** Packages that load data files or native code relative to their own modules, and so stay out of the programs. */
const unbundledPackages = ['@napi-rs/canvas', 'canvas', 'dockerode', 'jiti'];

/** Output options of the single-file bundles. */
const formatOptions = {
  // ASCII text without comments loads faster. Line breaks stay, because Node prints the line of an uncaught error.
  es: {
    comments: false,
    minify: { compress: false, mangle: false, codegen: { removeWhitespace: false, asciiOnly: true } },
  },
  iife: { minify: true },
  // Compact ASCII text loads fastest. Names are not mangled, so that CPU profiles stay readable. Dynamic imports are
  // rewritten, because a script loaded from V8's code cache cannot call `import()`.
  cjs: {
    strict: true,
    dynamicImportInCjs: false,
    minify: { compress: false, mangle: false, codegen: { removeWhitespace: true, asciiOnly: true } },
  },
};

/** Chunks of earlier builds are kept for a day, because programs that are still running load them lazily. */
const chunkRetentionMs = 24 * 3_600_000;

/**
 * Builds the bundles. Returns their paths and the package.json paths of the packages they include.
 * @param {string} root
 * @returns {Promise<readonly string[]>}
 */
export async function bundle(root) {
  const { build } = await import('rolldown');
  const { peerDependencies } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  const pure = ['reports/', 'node_modules/yargs/'].map((folder) => slashes(join(root, folder)));
  /** @type {import('rolldown').BuildOptions} */
  const common = {
    cwd: root,
    // Client libraries of external stores are optional, and are loaded only if they are installed.
    external: [...unbundledPackages, ...Object.keys(peerDependencies)],
    resolve: { alias: { 'knossos-ts': join(root, 'knossos-ts/src/index.ts') } },
    // Mark the reports and yargs as free of side effects. Otherwise any import from reports/index.ts or yargs/helpers
    // would load all of them, even at startup.
    treeshake: {
      moduleSideEffects: (id) => (pure.some((folder) => slashes(id).startsWith(folder)) ? false : undefined),
    },
    transform: { target: 'node26' },
    logLevel: 'silent',
  };
  // The bundles are built one at a time, so that each reuses the memory of the previous one.
  const others = [...(await bundleDockerode(root))];
  const library = [];
  for (const { source, file, platform, format, sourcemap } of bundles) {
    const { output } = await build({
      ...common,
      input: source,
      platform,
      ...(platform === 'browser' && { transform: { target: 'es2023' } }),
      plugins: [moduleUrlPlugin(root, posix.dirname(file))],
      output: {
        file,
        format,
        sourcemap,
        sourcemapExcludeSources: true,
        ...formatOptions[format],
      },
    });
    others.push(...output);
    if (file.startsWith('knossos-ts/')) library.push(...output);
  }
  const { folder, sources, chunks } = commandLine;
  const { output: parts } = await build({
    ...common,
    input: [...sources],
    platform: 'node',
    plugins: [moduleUrlPlugin(root, folder)],
    output: {
      dir: folder,
      format: 'es',
      paths: { dockerode: posix.relative(folder, `${dockerode.folder}/${dockerode.module}`) },
      entryFileNames: '[name].js',
      chunkFileNames: `${chunks}[name]-[hash].js`,
      sourcemap: true,
      sourcemapExcludeSources: true,
    },
  });
  const files = parts.map(({ fileName }) => `${folder}/${fileName}`);
  removeOldChunks(root, new Set(files));
  const packages = listBundledPackages(root, [...parts, ...others]);
  writeLicenses(root, licenses.harness, packages);
  writeLicenses(root, licenses.library, listBundledPackages(root, library));
  return [
    ...files.filter((file) => file.endsWith('.js')),
    ...bundles.map(({ file }) => file),
    ...packages.map((path) => `${path}/package.json`),
  ];
}

/** @param {string} root */
async function bundleDockerode(root) {
  const { build } = await import('rolldown');
  const input = createRequire(join(root, 'package.json')).resolve('dockerode');
  const { folder, module, data } = dockerode;
  for (const name of data) cpSync(join(input, '..', name), join(root, folder, name));
  const { output } = await build({
    cwd: root,
    input,
    platform: 'node',
    // ssh2 falls back to Node's own ciphers if it cannot load these addons.
    external: ['cpu-features', /\.node$/],
    logLevel: 'silent',
    output: { file: `${folder}/${module}`, format: 'cjs', strict: false, minify: formatOptions.cjs.minify },
  });
  return output;
}

/**
 * @param {string} root
 * @param {string} file
 * @param {readonly string[]} packages
 */
function writeLicenses(root, file, packages) {
  writeFileSync(join(root, file), packages.map((path) => readLicense(join(root, path))).join('\n\n'));
}

/**
 * Returns a package's name, version and license, followed by its license files.
 * @param {string} folder
 */
function readLicense(folder) {
  const read = (/** @type {string} */ file) => readFileSync(join(folder, file), 'utf8').trim();
  const { name, version, license = 'see below' } = JSON.parse(read('package.json'));
  const files = readdirSync(folder).filter((file) => /^(?:licen[cs]e|notice)/i.test(file));
  return [`== ${name} ${version} (${license}) ==`, ...files.map(read)].join('\n\n');
}

/**
 * Rewrites `import.meta.url` to the location of the compiled module instead of the bundle.
 * @param {string} root
 * @param {string} folder The folder of the bundle.
 * @returns {import('rolldown').Plugin}
 */
function moduleUrlPlugin(root, folder) {
  const compiled = new Map(listSources(root).map(({ path, module }) => [join(root, path), `${module}.js`]));
  return {
    name: 'module-urls',
    transform: {
      filter: { code: 'import.meta.url' },
      async handler(code, id) {
        const module = compiled.get(id);
        if (module === undefined) return null;
        // When harness is installed, knossos-ts is a separate package in node_modules.
        const modulePath = folder.startsWith('knossos-ts/')
          ? module
          : module.replace(/^knossos-ts\//, 'node_modules/$&');
        const url = `new URL('${posix.relative(folder, modulePath)}', import.meta.url).href`;
        const { transform } = await import('rolldown/utils');
        const result = await transform(id, code, { define: { 'import.meta.url': url }, sourcemap: true });
        return { code: result.code, map: result.map ?? null, moduleType: 'js' };
      },
    },
  };
}

/**
 * Removes the expired chunks of earlier builds, and keeps the others out of the package.
 * @param {string} root
 * @param {ReadonlySet<string>} current
 */
function removeOldChunks(root, current) {
  const kept = [];
  for (const name of readdirSync(join(root, commandLine.folder))) {
    const path = `${commandLine.folder}/${name}`;
    if (current.has(path) || !isChunk(path)) continue;
    if (Date.now() - statSync(join(root, path)).mtimeMs > chunkRetentionMs) rmSync(join(root, path));
    else kept.push(name);
  }
  writeFileSync(join(root, commandLine.folder, '.npmignore'), kept.join('\n'));
}

/**
 * Returns the folder of each package that contributes a module to the bundles.
 * @param {string} root
 * @param {readonly (import('rolldown').OutputChunk | import('rolldown').OutputAsset)[]} parts
 */
function listBundledPackages(root, parts) {
  const modules = parts.flatMap((part) => (part.type === 'chunk' ? part.moduleIds : []));
  const folders = modules.flatMap((path) => /^.*\/node_modules\/(?:@[^/]+\/)?[^/]+/.exec(slashes(path)) ?? []);
  return [...new Set(folders)].map((path) => slashes(relative(root, path))).toSorted();
}

/** @param {string} path */
const slashes = (path) => path.replaceAll(sep, '/');
