/** Builds a Debian image with debootstrap, for machines that can reach a package mirror but no registry. */
import { rm } from 'node:fs/promises';
import { execa } from 'execa';
import type { Engine } from '../../container-engine/engine.ts';
import { systemFolder, temporaryFolder } from '../../container-engine/leftovers.ts';
import { type BuildOptions, hashImage } from './build.ts';
import { findProgram } from './host-programs.ts';
import { imageLabel } from './recipe.ts';
import { waitingFor } from '../../../core/waits.ts';

const suite = 'bookworm';
/** The packages that the images need, and the libraries that Node loads. */
const nodePackages = ['iptables', 'iproute2', 'libfaketime', 'libstdc++6', 'libatomic1'];
const timeoutMs = 600_000;

/**
 * Returns the name of the Debian image that contains `packages`. By default, these are the packages that built-in nodes
 * need.
 */
export const debianImage = ({ facts }: Engine, packages: readonly string[] = []): string =>
  [`harness-debian:${suite}`, facts.architecture, ...packages].join('-');

/** Builds the image unless it exists, and returns its name. Rejects with the reason on failure. */
export async function ensureDebian(
  engine: Engine,
  { progress, signal }: BuildOptions,
  packages: readonly string[] = [],
): Promise<string> {
  const name = debianImage(engine, packages);
  if ((await hashImage(engine.docker, name)) !== null) return name;
  const program = await findProgram('debootstrap');
  if (program === null) throw new Error('debootstrap is not installed (Debian: sudo apt-get install debootstrap)');
  if (process.getuid?.() !== 0) throw new Error('debootstrap requires root');
  const folder = temporaryFolder('debian');
  try {
    const included = packages.length === 0 ? nodePackages : packages;
    progress(`running debootstrap for Debian ${suite} with ${included.join(', ')}; this takes a minute or two`);
    using _ = waitingFor('debootstrap to finish');
    const options = ['--variant=minbase', `--include=${included.join(',')}`, suite, systemFolder(folder)];
    const { failed, all } = await execa(program, options, {
      timeout: timeoutMs,
      cancelSignal: signal,
      all: true,
      reject: false,
    });
    // It prints several lines per package, and the cause last.
    if (failed) throw new Error(`it did not finish: ${all.split('\n').at(-1)}`);
    await importFolder(engine, systemFolder(folder), name, signal);
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
  if ((await hashImage(engine.docker, name)) === null)
    throw new Error(`the engine still does not have ${name} after importing it`);
  return name;
}

async function importFolder({ docker }: Engine, folder: string, name: string, signal: AbortSignal): Promise<void> {
  const tar = execa('tar', ['-C', folder, '--exclude=./var/cache/apt/archives/*.deb', '-c', '.'], {
    buffer: false,
    timeout: timeoutMs,
  });
  const stream = await docker.importImage(tar.stdout, {
    // The name includes the tag, because Podman ignores a separate `tag` option.
    repo: name,
    changes: `LABEL ${imageLabel}=debian`,
    abortSignal: AbortSignal.any([signal, AbortSignal.timeout(timeoutMs)]),
  });
  await new Promise<void>((resolve, reject) => {
    docker.modem.followProgress(stream, (error: Error | null) => (error === null ? resolve() : reject(error)));
  });
  await tar;
}
