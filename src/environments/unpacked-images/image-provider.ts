/**
 * Resolves each image once per command, so that all its runs use the same files even if a tag or a build context
 * changes meanwhile. Worker threads get their images from the command's thread.
 */
import { once } from 'node:events';
import { MessageChannel, type MessagePort } from 'node:worker_threads';
import { Interruption, UsageError, messageOf } from '../../core/errors.ts';
import type { BuildOptions } from '../docker/images/build.ts';
import { resolvePullPolicy } from '../docker/images/pull-policy.ts';
import { findExportPath } from '../os/export-path.ts';
import type { ImageArchives, ImageProvider, ImageRequest, UnpackedImage } from './unpacked-image.ts';

interface ProviderOptions {
  /** The value of `--pull`. */
  readonly pull?: string | undefined;
  readonly progress?: (line: string) => void;
}

type Reply = { readonly images: readonly UnpackedImage[] } | { readonly error: string };

/** The provider of this thread, which runs one command at a time. */
let provider = createProvider({});
let pullFlag: string | undefined;

/** Must be called at the start of a command. Forgets the images of earlier commands. */
export function configureImages(options: ProviderOptions): void {
  provider = createProvider(options);
  pullFlag = options.pull;
}

/** Returns the value of `--pull` for the command that this thread is running. */
export const configuredPull = (): string | undefined => pullFlag;

let hostArchives: ImageArchives | undefined;

/** Replaces the container engine for all later commands of this thread. */
export function takeImagesFrom(archives: ImageArchives): void {
  hostArchives = archives;
}

export const requestImages: ImageProvider = (request, signal) => provider(request, signal);

/** Imports lazily, because most simulations need no images. */
async function openArchives(options: BuildOptions): Promise<ImageArchives> {
  const file = findExportPath();
  if (file === undefined) return await (await import('./engine-images.ts')).localImages(options);
  return await (await import('./read-export.ts')).exportedImages(file, options.progress);
}

function createProvider({ pull, progress = () => {} }: ProviderOptions): ImageProvider {
  const known = new Map<string, Promise<readonly UnpackedImage[]>>();
  const load: ImageProvider = async (request, signal) => {
    const archives = hostArchives ?? (await openArchives({ pull: resolvePullPolicy(pull), progress, signal }));
    return await (await import('./unpack.ts')).unpackImages(archives, request, progress);
  };
  return (request, signal) => {
    const key = JSON.stringify(request);
    const images =
      known.get(key) ??
      load(request, signal).catch((error: unknown) => {
        if (!signal.aborted) throw error;
        known.delete(key);
        throw new Interruption('Interrupted while the images were being prepared.');
      });
    known.set(key, images);
    return images;
  };
}

/** Returns the port to transfer to a new worker thread, which must pass it to `requestImagesFrom`. */
export function serveImages(): MessagePort {
  const { port1: own, port2: theirs } = new MessageChannel();
  const closed = new AbortController();
  const reply = (message: Reply): void => own.postMessage(message, []);
  own.on('close', () => closed.abort());
  own.on('message', (request: ImageRequest) => {
    provider(request, closed.signal).then(
      (images) => reply({ images }),
      (error: unknown) => reply({ error: messageOf(error) }),
    );
  });
  own.unref();
  return theirs;
}

/** The thread must make one request at a time. */
export function requestImagesFrom(port: MessagePort): void {
  provider = async (request) => {
    port.postMessage(request, []);
    const [reply] = (await once(port, 'message')) as [Reply];
    if ('error' in reply) throw new UsageError(reply.error);
    return reply.images;
  };
}
