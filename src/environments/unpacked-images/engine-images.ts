/** Has the container engine build or pull images, and export their files. */
import { randomBytes } from 'node:crypto';
import { type Readable, addAbortSignal } from 'node:stream';
import type Docker from 'dockerode';
import { UnsupportedError, UsageError } from '../../core/errors.ts';
import { projectImages } from '../docker/compose/images.ts';
import { type Engine, probeEngine } from '../container-engine/engine.ts';
import { type BuildOptions, hashContent } from '../docker/images/build.ts';
import { storeImage } from '../docker/images/store-image.ts';
import { currentOwner, reapDeadRuns, runLabels } from '../container-engine/leftovers.ts';
import { toGoArchitecture } from '../os/architecture.ts';
import { exportAdvice } from '../os/export-path.ts';
import type { ImageArchives, ImageDescription, ImageRequest } from './unpacked-image.ts';

const exportTimeoutMs = 30 * 60_000;

/** Returns the images for a simulation on this machine. */
export async function localImages(options: BuildOptions): Promise<ImageArchives> {
  const engine = await probeEngine();
  if (engine.available) return engineImages(engine, process.arch, options);
  throw new UsageError(
    `The store is not installed here, and its image needs a Docker engine: ${engine.reason}. ${engine.advice}\n${exportAdvice}`,
  );
}

/** `architecture` is that of the supervisor, in the notation of `process.arch`. */
export const engineImages = (engine: Engine, architecture: string, options: BuildOptions): ImageArchives => ({
  async describe(request) {
    const names = await provideImages(engine, request, options);
    return await Promise.all(names.map((name) => describeImage(engine, name, toGoArchitecture(architecture))));
  },
  read: ({ id }) => exportFiles(engine, id, options.signal),
});

async function provideImages(engine: Engine, request: ImageRequest, options: BuildOptions): Promise<readonly string[]> {
  if ('project' in request) {
    const names = await projectImages(engine, request.project, options);
    return request.project.services.map(({ name }) => names.get(name) as string);
  }
  const name = await storeImage(engine, request, options);
  if (name === null) throw new UsageError('The field data names folders of an image. Add image or build.');
  return [name];
}

async function describeImage({ docker }: Engine, name: string, needed: string): Promise<ImageDescription> {
  const image = await docker.getImage(name).inspect();
  const { Id: id, Os: os, Architecture: architecture, Config: config } = image;
  if (os !== 'linux' || architecture !== needed)
    throw new UnsupportedError(
      `The image ${name} is for ${os}/${architecture}, but the simulation on this machine needs linux/${needed}. Remove any platform setting, and run: docker pull --platform linux/${needed} ${name}\nIf there is no such image, test on real time with harness test --env docker.`,
    );
  return { name, id: id.replace(/^sha256:/, ''), digest: hashContent(image), ...readSettings(config) };
}

/** Exports a container that is never started, so that the engine merges the image's layers. */
async function* exportFiles(engine: Engine, id: string, signal: AbortSignal): AsyncIterable<Uint8Array> {
  await reapDeadRuns(engine);
  const container = await engine.docker.createContainer({
    Image: `sha256:${id}`,
    Entrypoint: ['/none'],
    Labels: runLabels(randomBytes(4).toString('hex'), currentOwner()),
    HostConfig: { NetworkMode: 'none' },
  });
  try {
    const archive = (await container.export()) as Readable;
    yield* addAbortSignal(AbortSignal.timeout(exportTimeoutMs), addAbortSignal(signal, archive));
  } finally {
    await container.remove({ v: true, force: true });
  }
}

/** The engine omits the settings that an image lacks, or reports them as null. */
function readSettings(
  config: Partial<Docker.ImageInspectInfo['Config']> | null,
): Omit<ImageDescription, 'name' | 'id' | 'digest'> {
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
