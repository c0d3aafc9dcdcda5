/** Has the container engine build or pull images, and copies their files to the cache. */
import { randomBytes } from 'node:crypto';
import { type Readable, addAbortSignal } from 'node:stream';
import type Docker from 'dockerode';
import { UnsupportedError, UsageError, clauseOf } from '../../core/errors.ts';
import { MachineError } from '../../core/machine-error.ts';
import { waitingFor } from '../../core/waits.ts';
import { projectImages } from '../docker/compose/images.ts';
import { type Engine, probeEngine } from '../docker/engine.ts';
import type { BuildOptions } from '../docker/images/build.ts';
import { serviceImage } from '../docker/images/service-image.ts';
import { currentOwner, reapDeadRuns, runLabels } from '../docker/leftovers.ts';
import { cacheImage } from './image-cache.ts';
import { unpackRoot } from './unpack.ts';
import type { ImageRequest, UnpackedImage } from './unpacked-image.ts';

const exportTimeoutMs = 30 * 60_000;

export async function exportImages(request: ImageRequest, options: BuildOptions): Promise<readonly UnpackedImage[]> {
  const engine = await probeEngine();
  if (!engine.available)
    throw new UsageError(
      `The store is not installed here, and its image needs a Docker engine: ${engine.reason}. ${engine.advice}`,
    );
  const names = await provideImages(engine, request, options);
  const images = new Map<string, UnpackedImage>();
  for (const name of new Set(names)) images.set(name, await exportImage(engine, name, options));
  return names.map((name) => images.get(name) as UnpackedImage);
}

async function provideImages(engine: Engine, request: ImageRequest, options: BuildOptions): Promise<readonly string[]> {
  if ('project' in request) {
    const names = await projectImages(engine, request.project, options);
    return request.project.services.map(({ name }) => names.get(name) as string);
  }
  const name = await serviceImage(engine, request, options);
  if (name === null) throw new UsageError('The field data names folders of an image. Add image or build.');
  return [name];
}

async function exportImage(engine: Engine, name: string, { progress, signal }: BuildOptions): Promise<UnpackedImage> {
  const { Id: id, Os: os, Architecture: architecture, Config: config } = await engine.docker.getImage(name).inspect();
  if (os !== 'linux' || architecture !== 'amd64')
    throw new UnsupportedError(
      `The image ${name} is for ${os}/${architecture}, but the simulation needs linux/amd64. Use --env docker.`,
    );
  const digest = id.replace(/^sha256:|[^\da-f]/g, '');
  const root = await cacheImage(digest, async (folder) => {
    progress(`unpacking the image ${name}`);
    using _ = waitingFor(`the image ${name} to be unpacked`);
    await exportFiles(engine, id, folder, signal);
  }).catch((error: unknown) => {
    if (error instanceof MachineError) throw error;
    throw new UsageError(`The image ${name} could not be unpacked: ${clauseOf(error)}.`, { cause: error });
  });
  return { name, digest, root, ...readSettings(config) };
}

/** Exports a container that is never started, so that the engine merges the image's layers. */
async function exportFiles(engine: Engine, image: string, folder: string, signal: AbortSignal): Promise<void> {
  await reapDeadRuns(engine);
  const container = await engine.docker.createContainer({
    Image: image,
    Entrypoint: ['/none'],
    Labels: runLabels(randomBytes(4).toString('hex'), currentOwner()),
    HostConfig: { NetworkMode: 'none' },
  });
  try {
    const archive = (await container.export()) as Readable;
    await unpackRoot(addAbortSignal(AbortSignal.timeout(exportTimeoutMs), addAbortSignal(signal, archive)), folder);
  } finally {
    await container.remove({ v: true, force: true });
  }
}

/** The engine omits the settings that an image lacks, or reports them as null. */
function readSettings(
  config: Partial<Docker.ImageInspectInfo['Config']> | null,
): Omit<UnpackedImage, 'name' | 'digest' | 'root'> {
  const variables = (config?.Env ?? []).map((text) => text.split(/=(.*)/s));
  return {
    entrypoint: [config?.Entrypoint ?? []].flat(),
    command: config?.Cmd ?? [],
    environment: Object.fromEntries(variables.map(([name = '', value = '']) => [name, value])),
    user: config?.User ?? '',
    workdir: config?.WorkingDir || '/',
    volumes: Object.keys(config?.Volumes ?? {}),
  };
}
