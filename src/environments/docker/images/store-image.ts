/** Provides the image of a store: its own image, or one built from its Dockerfile or Debian packages. */
import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { UsageError } from '../../../core/errors.ts';
import { waitingFor } from '../../../core/waits.ts';
import { runEngineCommand } from '../../container-engine/engine-command.ts';
import type { Engine } from '../../container-engine/engine.ts';
import { type BuildOptions, ensureImage } from './build.ts';
import { debianImage, ensureDebian } from './debootstrap.ts';
import { inImage, script } from './host-programs.ts';
import { packageRoot } from './package-root.ts';
import { ensurePulled } from './pull.ts';
import { type Recipe, imageLabel } from './recipe.ts';
import { type ImageSource, provideFirst } from './sources.ts';

const registryImage = 'debian:bookworm-slim';

interface ImageOrigin {
  readonly image: string | undefined;
  /** The absolute path of a folder with a Dockerfile. */
  readonly build?: string | undefined;
  readonly packages: readonly string[];
}

/**
 * Returns the name of an image that contains the store's program. Returns null if the store specifies neither an
 * image nor packages, in which case it runs in the node image.
 */
export async function storeImage(
  engine: Engine,
  { image, build, packages }: ImageOrigin,
  buildOptions: BuildOptions,
): Promise<string | null> {
  if (build !== undefined) return await buildFolder(engine, build, buildOptions);
  const sources: ImageSource<string>[] = [];
  if (image !== undefined)
    sources.push({ name: image, provide: (options) => ensurePulled(engine, image, options).then(() => image) });
  if (packages.length > 0)
    sources.push(
      {
        name: `${registryImage} with ${packages.join(', ')}`,
        provide: (options) => installPackages(engine, packages, options),
      },
      {
        name: `debootstrap with ${packages.join(', ')}`,
        provide: (options) => ensureDebian(engine, options, packages),
      },
    );
  if (sources.length === 0) return null;
  return await provideFirst(engine, sources, buildOptions, {
    title: `The engine has no image ${image ?? debianImage(engine, packages)}, and it could not be pulled or built:`,
    advice: 'To run the store without containers, use --env local.',
    image: image ?? registryImage,
  });
}

/** Names the image that is built from these settings. The image is kept, because it is the next build's cache. */
export const builtImageName = (settings: unknown): string =>
  `harness-store:${createHash('sha256').update(JSON.stringify(settings)).digest('hex').slice(0, 16)}`;

/** Builds with the engine's own program, which unlike its API supports BuildKit and the user's credentials. */
async function buildFolder(engine: Engine, folder: string, { progress, signal }: BuildOptions): Promise<string> {
  if (!['Dockerfile', 'dockerfile'].some((file) => existsSync(join(folder, file))))
    throw new UsageError(`The field build must name a folder with a Dockerfile, but there is none in ${folder}.`);
  const name = builtImageName(folder);
  progress(`building the Dockerfile in ${folder}`);
  using _ = waitingFor(`the Dockerfile in ${folder} to be built`);
  await runEngineCommand({
    words: [engine.facts.product.toLowerCase(), 'build', '--tag', name, '--label', `${imageLabel}=store`, folder],
    failure: `The Dockerfile in ${folder} could not be built`,
    engine,
    signal,
  });
  return name;
}

async function installPackages(
  engine: Engine,
  packages: readonly string[],
  buildOptions: BuildOptions,
): Promise<string> {
  const identity = await ensurePulled(engine, registryImage, buildOptions);
  const recipe = await packagesRecipe(engine, { name: registryImage, identity }, packages);
  return await ensureImage(engine.docker, recipe, buildOptions);
}

/** Returns the recipe that adds Debian packages to an image. */
export async function packagesRecipe(
  { facts }: Engine,
  parent: NonNullable<Recipe['parent']>,
  packages: readonly string[],
): Promise<Recipe> {
  const docker = join(await packageRoot(), 'docker');
  return {
    role: 'service',
    dockerfile: await readFile(join(docker, 'service/Dockerfile'), 'utf8'),
    entries: [
      await script(docker, 'install.sh'),
      { kind: 'text', path: inImage('/harness/packages'), text: packages.join('\n'), executable: false },
    ],
    architecture: facts.architecture,
    parent,
    origin: `${parent.name} and ${packages.join(', ')}`,
    base: null,
  };
}
