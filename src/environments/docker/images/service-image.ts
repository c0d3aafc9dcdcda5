/** Provides the image of an existing service: its own image, or one built from its Dockerfile or Debian packages. */
import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { UsageError } from '../../../core/errors.ts';
import { runEngineCommand } from '../engine-command.ts';
import { engineMessage } from '../engine-failure.ts';
import type { Engine } from '../engine.ts';
import { type BuildOptions, ensureImage, hashImage, pull, pullAdvice } from './build.ts';
import { debianImage, ensureDebian } from './debootstrap.ts';
import { inImage, script } from './host-programs.ts';
import { packageRoot } from './package-root.ts';
import { imageLabel } from './recipe.ts';

const registryImage = 'debian:bookworm-slim';

/**
 * One way to obtain the image: a description for error messages, and a function that obtains the image and returns its
 * name.
 */
type Attempt = readonly [what: string, make: () => Promise<string>];

interface ImageOrigin {
  readonly image: string | undefined;
  /** The absolute path of a folder with a Dockerfile. */
  readonly build?: string | undefined;
  readonly packages: readonly string[];
}

/**
 * Returns the name of an image that contains the service's program. Returns null if the service specifies neither an
 * image nor packages, in which case it runs in the node image. An existing image is preferred, so that offline runs
 * need no network.
 */
export async function serviceImage(
  engine: Engine,
  { image, build, packages }: ImageOrigin,
  buildOptions: BuildOptions,
): Promise<string | null> {
  if (build !== undefined) return await buildFolder(engine, build, buildOptions);
  const made = debianImage(engine, packages);
  for (const name of [image, ...(packages.length === 0 ? [] : [made])])
    if (name !== undefined && (await hashImage(engine.docker, name)) !== null) return name;
  const attempts: readonly Attempt[] = [
    ...(image === undefined ? [] : [[image, () => pullImage(engine, image, buildOptions)] satisfies Attempt]),
    ...(packages.length === 0
      ? []
      : ([
          [`${registryImage} with ${packages.join(', ')}`, () => installPackages(engine, packages, buildOptions)],
          [`debootstrap with ${packages.join(', ')}`, () => ensureDebian(engine, buildOptions, packages)],
        ] satisfies Attempt[])),
  ];
  if (attempts.length === 0) return null;
  const reasons: string[] = [];
  for (const [what, make] of attempts)
    try {
      return await make();
    } catch (error) {
      buildOptions.signal.throwIfAborted();
      const reason = `${what}: ${engineMessage(error)}`;
      buildOptions.progress(`cannot use ${reason.split('\n', 1)[0] ?? ''}`);
      reasons.push(`  ${reason}`);
    }
  const wanted = image ?? registryImage;
  // Advise pulling the image only if the engine lacks it. If the engine has the Debian image, installing the packages
  // failed, and pulling would not help.
  const isMissing = (await hashImage(engine.docker, wanted)) === null;
  throw new UsageError(
    [
      `The engine has no image ${image ?? made}, and it could not be pulled or built:`,
      ...reasons,
      ...(isMissing ? [pullAdvice(engine, wanted, buildOptions.pull)] : []),
      'To run the store without containers, use --env local.',
    ].join('\n'),
  );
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
  await runEngineCommand({
    words: [engine.facts.product.toLowerCase(), 'build', '--tag', name, '--label', `${imageLabel}=store`, folder],
    failure: `The Dockerfile in ${folder} could not be built`,
    engine,
    signal,
  });
  return name;
}

async function pullImage(engine: Engine, image: string, buildOptions: BuildOptions): Promise<string> {
  await pull(engine.docker, image, buildOptions);
  return image;
}

async function installPackages(
  engine: Engine,
  packages: readonly string[],
  buildOptions: BuildOptions,
): Promise<string> {
  if ((await hashImage(engine.docker, registryImage)) === null) await pullImage(engine, registryImage, buildOptions);
  const identity = (await hashImage(engine.docker, registryImage)) ?? registryImage;
  const docker = join(await packageRoot(), 'docker');
  return await ensureImage(
    engine.docker,
    {
      role: 'service',
      dockerfile: await readFile(join(docker, 'service/Dockerfile'), 'utf8'),
      entries: [
        await script(docker, 'install.sh'),
        { kind: 'text', path: inImage('/harness/packages'), text: packages.join('\n'), executable: false },
      ],
      architecture: engine.facts.architecture,
      parent: { name: registryImage, identity },
      origin: `${registryImage} and ${packages.join(', ')}`,
      base: null,
    },
    buildOptions,
  );
}
