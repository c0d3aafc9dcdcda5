/** Builds the image of the control container. The layers that change most often come last. */
import { readFile, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { UsageError, clauseOf } from '../../core/errors.ts';
import { packagesVariable } from '../control-handover.ts';
import type { Engine } from '../container-engine/engine.ts';
import { registryImage, requireSamePlatform } from '../docker/images/bases.ts';
import { type BuildOptions, ensureImage, hashImage } from '../docker/images/build.ts';
import { ensureDebian } from '../docker/images/debootstrap.ts';
import { nodeForDebian } from '../docker/images/host-programs.ts';
import { packageRoot } from '../docker/images/package-root.ts';
import { findPackage, packageEntries } from '../docker/images/program.ts';
import { ensurePulled } from '../docker/images/pull.ts';
import type { ContextEntry, Recipe } from '../docker/images/recipe.ts';
import { packagesRecipe } from '../docker/images/store-image.ts';
import { provideFirst } from '../docker/images/sources.ts';
import { temporaryFolder } from '../container-engine/leftovers.ts';

const tools = ['gcc', 'libc6-dev', 'python3', 'gdb-minimal', 'tini'];

/** The files of harness that a simulation needs, by folder. An installed package has all of them. */
const ownFiles = {
  'dist/program': /\.js$/,
  'dist/dockerode': /\.(?:cjs|proto)$/,
  'dist/reports': /client-bundle\.js$/,
  'dist/src/core': /\.js$/,
  'dist/src/environments': /\.js$/,
  'src/environments/supervisor/native': /\.[ch]$/,
  'systems/clients/scripts': /\.(?:sh|js)$/,
};

const canvasPackage = '@napi-rs/canvas';

/** The packages that the bundles load from disk. */
const ownPackages = ['knossos-ts', 'jiti', 'canvas', canvasPackage, '@fontsource/dejavu-sans'];

/** Returns the name of the image. `packages` are the Debian packages that the store under test needs. */
export async function ensureControlImage(
  engine: Engine,
  packages: readonly string[],
  options: BuildOptions,
): Promise<string> {
  const root = await packageRoot();
  const { architecture } = engine.facts;
  const addLayer = async (parent: string, file: string, origin: string, entries: readonly ContextEntry[]) => {
    const dockerfile = await readFile(join(root, 'docker/control', file), 'utf8');
    const recipe = { dockerfile, entries, architecture, origin, parent: { name: parent, identity: parent } };
    return await ensureImage(engine.docker, { ...recipe, role: 'control', base: null }, options);
  };
  const all = [...new Set([...packages, ...readExtraPackages()])].toSorted();
  const base = await ensureBase(engine, all, options);
  const native = `${canvasPackage}-linux-${architecture}-gnu`;
  const manifest = await readFile(join(findPackage(root, canvasPackage), 'package.json'), 'utf8');
  const source = `${native}@${(JSON.parse(manifest) as { readonly version: string }).version}`;
  const parent = await addLayer(base, 'canvas.Dockerfile', source, [
    { kind: 'download', path: 'canvas.tgz', source, read: () => downloadPackage(source, options.signal) },
  ]).catch((error: unknown) => {
    options.signal.throwIfAborted();
    options.progress(`The control container will draw no PNG plots: ${clauseOf(error)}.`);
    return base;
  });
  return await addLayer(parent, 'Dockerfile', 'this installation of harness', [
    ...(await listOwnFiles(root)),
    ...(await packageEntries(root, ownPackages)),
    { kind: 'link', path: `packages/${native}`, to: '/harness/canvas/package' },
  ]);
}

function readExtraPackages(): readonly string[] {
  const names = process.env[packagesVariable]?.split(/[\s,]+/).filter((name) => name !== '') ?? [];
  const invalid = names.find((name) => !/^[a-z\d][a-z\d+.-]+$/.test(name));
  if (invalid === undefined) return names;
  throw new UsageError(`${packagesVariable} must list Debian packages, such as ruby,lua5.4; got "${invalid}".`);
}

/** Provides Debian with Node, the tools and `packages`. */
function ensureBase(engine: Engine, packages: readonly string[], buildOptions: BuildOptions): Promise<string> {
  const install = async (
    parent: Parent,
    names: readonly string[],
    options: BuildOptions,
    more: readonly ContextEntry[] = [],
  ) => {
    const recipe = await packagesRecipe(engine, parent, names);
    return await ensureImage(
      engine.docker,
      { ...recipe, role: 'control', entries: [...recipe.entries, ...more] },
      options,
    );
  };
  const fromRegistry = async (options: BuildOptions): Promise<string> => {
    const identity = await ensurePulled(engine, registryImage, options);
    const name = await install({ name: registryImage, identity }, tools, options);
    return packages.length === 0 ? name : await install({ name, identity: name }, packages, options);
  };
  const fromMirror = async (options: BuildOptions): Promise<string> => {
    requireSamePlatform(engine);
    const name = await ensureDebian(engine, options, tools);
    const identity = (await hashImage(engine.docker, name)) ?? name;
    return await install({ name, identity }, [...tools, ...packages], options, await nodeForDebian());
  };
  const sources = [
    { name: registryImage, provide: fromRegistry },
    { name: 'debootstrap', provide: fromMirror },
  ];
  return provideFirst(engine, sources, buildOptions, {
    title: 'The image of the control container could not be built:',
    advice: `The first build needs a Debian mirror, which must have ${[...tools, ...packages].join(', ')}.`,
    image: registryImage,
  });
}

type Parent = NonNullable<Recipe['parent']>;

/** Uses the host's npm, which has the user's registry, proxy and cache. */
async function downloadPackage(specifier: string, cancelSignal: AbortSignal): Promise<Buffer> {
  const folder = temporaryFolder('docker');
  try {
    const words = [
      'pack',
      specifier,
      '--prefer-offline',
      '--silent',
      '--fetch-retries=0',
      '--pack-destination',
      folder,
    ];
    const { failed, stdout } = await execa('npm', words, { timeout: 300_000, cancelSignal, reject: false });
    if (failed) throw new Error(`"npm pack ${specifier}" failed`);
    return await readFile(join(folder, stdout.trim()));
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

async function listOwnFiles(root: string): Promise<readonly ContextEntry[]> {
  const paths = ['package.json'];
  for (const [folder, pattern] of Object.entries(ownFiles))
    for (const name of await readdir(join(root, folder), { recursive: true }))
      if (pattern.test(name)) paths.push(`${folder}/${name}`);
  return paths.map((path) => ({ kind: 'copy', path: `program/${path}`, from: join(root, path), executable: false }));
}
