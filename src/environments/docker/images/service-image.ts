/** Provides the image of an existing service: its own image, or one built from Debian packages. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { UsageError } from '../../../core/errors.ts';
import { engineMessage } from '../engine-failure.ts';
import type { Engine } from '../engine.ts';
import { type BuildOptions, ensureImage, hashImage, pull, pullAdvice } from './build.ts';
import { debianImage, ensureDebian } from './debootstrap.ts';
import { inImage, script } from './host-programs.ts';
import { packageRoot } from './package-root.ts';

const registryImage = 'debian:bookworm-slim';

/**
 * One way to obtain the image: a description for error messages, and a function that obtains the image and returns its
 * name.
 */
type Attempt = readonly [what: string, make: () => Promise<string>];

/**
 * Returns the name of an image that contains the service's program. Returns null if the service specifies neither an
 * image nor packages, in which case it runs in the node image. An existing image is preferred, so that offline runs
 * need no network.
 */
export async function serviceImage(
  engine: Engine,
  { image, packages }: { readonly image: string | undefined; readonly packages: readonly string[] },
  buildOptions: BuildOptions,
): Promise<string | null> {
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
