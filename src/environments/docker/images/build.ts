/** Finds and builds images on an engine. Every operation has a timeout. */
import { createHash } from 'node:crypto';
import { stripVTControlCharacters } from 'node:util';
import type Docker from 'dockerode';
import { UsageError } from '../../../core/errors.ts';
import { waitingFor } from '../../../core/waits.ts';
import { engineMessage } from '../../container-engine/engine-failure.ts';
import type { PullPolicy } from './pull-policy.ts';
import { type Recipe, buildContext, imageLabels, imageName } from './recipe.ts';

export interface BuildOptions {
  readonly pull: PullPolicy;
  readonly progress: (line: string) => void;
  readonly signal: AbortSignal;
}

/** A progress event of a build or pull. */
interface EngineEvent {
  readonly stream?: string;
  /** Deprecated since version 1.48 of the API, in favor of `errorDetail`. */
  readonly error?: string;
  readonly errorDetail?: { readonly message?: string };
}

/** The timeout for a build. It is generous because downloading packages from a slow mirror takes minutes. */
const buildTimeoutMs = 600_000;

/**
 * Returns a hash of an image's uncompressed layers, and of the settings that affect its containers. The image's `Id`
 * does not identify its content. The classic image store uses the digest of the configuration, whereas the containerd
 * store uses the digest of the manifest, which changes with every build because of its attestations (moby#48391).
 */
export function hashContent({ RootFS, Config }: Docker.ImageInspectInfo): string {
  // Depending on the engine, an empty setting is null, empty or missing.
  const { Env, User, WorkingDir, Volumes, Entrypoint, Cmd }: Partial<typeof Config> = Config ?? {};
  const settings = [Env ?? [], User ?? '', WorkingDir ?? '', Object.keys(Volumes ?? {}), Entrypoint ?? [], Cmd ?? []];
  return createHash('sha256')
    .update(JSON.stringify([RootFS.Layers ?? [], ...settings]))
    .digest('hex');
}

/** Returns the `hashContent` of an image, or null if the engine does not have the image. */
export async function hashImage(docker: Docker, name: string): Promise<string | null> {
  try {
    return hashContent(await docker.getImage(name).inspect());
  } catch (error) {
    if ((error as { readonly statusCode?: number }).statusCode === 404) return null;
    throw error;
  }
}

/** Builds the image unless it exists, and returns its name. On failure, rejects with the tail of the build output. */
export async function ensureImage(docker: Docker, recipe: Recipe, buildOptions: BuildOptions): Promise<string> {
  const name = await imageName(recipe);
  if ((await hashImage(docker, name)) !== null) return name;
  // Check that the parent image exists. Otherwise the builder would pull it, and the build API has no option to prevent
  // that.
  if (recipe.parent !== null && (await hashImage(docker, recipe.parent.name)) === null)
    throw new UsageError(`The image ${recipe.parent.name} was removed before ${name} could be built on it. Try again.`);
  await build(docker, recipe, name, buildOptions);
  return name;
}

async function build(docker: Docker, recipe: Recipe, name: string, { progress, signal }: BuildOptions): Promise<void> {
  const startedAt = performance.now();
  progress(`building ${name} from ${recipe.origin}`);
  using _ = waitingFor(`${name} to be built`);
  const limited = AbortSignal.any([signal, AbortSignal.timeout(buildTimeoutMs)]);
  const stream = await docker.buildImage(await buildContext(recipe), {
    t: name,
    labels: imageLabels(recipe),
    ...(recipe.parent === null ? {} : { buildargs: { BASE: recipe.parent.name } }),
    // The classic builder finds locally built images on every engine and needs no plugin.
    version: '1',
    rm: true,
    forcerm: true,
    abortSignal: limited,
  });
  const tail: string[] = [];
  await followProgress(docker, stream, limited, ({ stream: text = '' }) => {
    const line = stripVTControlCharacters(text).trim();
    if (/^Step \S+ : (?:COPY|RUN)/.test(line)) progress(`${recipe.role}: ${line}`);
    // Keep only the output of the build's commands. The builder's own messages do not explain failures.
    if (line === '' || /^(?:Step |--->|Removing intermediate)/.test(line)) return;
    tail.push(line);
    if (tail.length > 12) tail.shift();
  }).catch((error: unknown) => {
    throw new Error([engineMessage(error), ...tail].join('\n    '), { cause: error });
  });
  progress(`built ${name} in ${((performance.now() - startedAt) / 1000).toFixed(1)} s`);
}

/** Resolves when the engine's stream ends without an error. */
export function followProgress(
  docker: Docker,
  stream: NodeJS.ReadableStream,
  signal: AbortSignal,
  onEvent: (event: EngineEvent) => void = () => {},
): Promise<void> {
  return new Promise((resolve, reject) => {
    const stop = (): void => {
      (stream as NodeJS.ReadableStream & { destroy?: () => void }).destroy?.();
      reject(signal.reason as Error);
    };
    signal.addEventListener('abort', stop, { once: true });
    let failure: string | undefined;
    docker.modem.followProgress(
      stream,
      (error: Error | null) => {
        signal.removeEventListener('abort', stop);
        if (error !== null) reject(error);
        else if (failure !== undefined) reject(new Error(failure));
        else resolve();
      },
      (event: EngineEvent) => {
        failure = event.errorDetail?.message ?? event.error ?? failure;
        onEvent(event);
      },
    );
  });
}
