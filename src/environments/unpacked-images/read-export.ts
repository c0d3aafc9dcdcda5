/**
 * Takes a store's images and its Compose project from a file of `harness export`. The archive itself is never unpacked.
 * Its blobs go straight into the cache of images, and `unpackRoot` keeps each of them inside its folder.
 */
import { createHash } from 'node:crypto';
import { constants, createReadStream, existsSync } from 'node:fs';
import { join, posix, relative } from 'node:path';
import { entries } from 'tar';
import * as v from 'valibot';
import { UnsupportedError, UsageError, clauseOf } from '../../core/errors.ts';
import { MachineError } from '../../core/machine-error.ts';
import type { ComposeMount, ComposeProject } from '../../protocol/compose-project.ts';
import { requireComposeFiles } from '../docker/compose/read-project.ts';
import { exportVariable } from '../os/export-path.ts';
import { canAccess } from '../os/file-access.ts';
import {
  type ExportManifest,
  type ExportedImage,
  type ExportedProject,
  blobName,
  hashComposeFiles,
  listImageUses,
  manifestName,
  manifestSchema,
} from './export-format.ts';
import { findChangedSource } from './export-sources.ts';
import { cacheImage } from './image-cache.ts';
import { unpackRoot } from './unpack.ts';
import type { ImageArchives } from './unpacked-image.ts';

const maxManifestBytes = 2 ** 26;

const exportAgain = 'Run harness export again on a machine with Docker';

const outdated = (file: string, source: string): UsageError =>
  new UsageError(
    `${file} was not exported from the current content of ${source}. ${exportAgain}, or unset ${exportVariable}.`,
  );

/** @throws UsageError if the file is missing or is no export. */
export async function readManifest(file: string): Promise<ExportManifest> {
  if (!existsSync(file)) throw new UsageError(`${exportVariable} is ${file}, but there is no such file.`);
  if (!canAccess(file, constants.R_OK))
    throw new UsageError(`This user may not read ${file}, which ${exportVariable} names. Change its owner with chown.`);
  try {
    const chunks: Uint8Array[] = [];
    let bytes = 0;
    for await (const chunk of readEntry(file, manifestName)) {
      bytes += chunk.length;
      if (bytes > maxManifestBytes) throw new Error(`${manifestName} is larger than 64 MiB`);
      chunks.push(chunk);
    }
    const parsed = v.safeParse(manifestSchema, JSON.parse(Buffer.concat(chunks).toString()), { abortEarly: true });
    if (parsed.success) return parsed.output;
    throw new Error(`${manifestName} is invalid at ${v.getDotPath(parsed.issues[0])}: ${parsed.issues[0].message}`);
  } catch (cause) {
    throw new UsageError(
      `${file}, which ${exportVariable} names, cannot be read as a file of harness export: ${clauseOf(cause)}.`,
      { cause },
    );
  }
}

/**
 * Returns a source of images that reads an export instead of using a container engine. It rejects an image whose
 * sources have changed.
 */
export async function exportedImages(file: string, progress: (line: string) => void): Promise<ImageArchives> {
  const { images, architecture, createdAt, sources } = await readManifest(file);
  if (architecture !== process.arch)
    throw new UnsupportedError(
      `${file} has images for ${architecture}, but this machine is ${process.arch}. Export the store on a machine like this one.`,
    );
  progress(`Using the images in ${file}, which were exported on ${createdAt.slice(0, 16).replace('T', ' at ')} UTC.`);
  const find = (use: string): ExportedImage => {
    const found = images.find((image) => image.use === use);
    if (found !== undefined) return found;
    const others = images.map((image) => image.use).join(', ');
    throw new UsageError(`${file} has no image for ${use}, but only for ${others}. ${exportAgain}, with this store.`);
  };
  return {
    async describe(request) {
      const uses = listImageUses(request);
      const own = sources.find((one) => one.uses.some((use) => uses.includes(use)));
      const changed = own && findChangedSource(own, request, file);
      if (changed !== undefined) throw outdated(file, changed);
      return uses.map((use) => find(use).description);
    },
    read({ digest }) {
      const { blob } = images.find(({ description }) => description.digest === digest) as ExportedImage;
      return readBlob(file, blob);
    },
  };
}

/**
 * Returns the project that Compose has read from `files` on the machine that wrote the export. Its bind mounts lead to
 * the export's copies.
 * @throws UsageError if the files have changed since then.
 */
export async function readExportedProject(file: string, files: readonly string[]): Promise<ComposeProject> {
  requireComposeFiles(files);
  const { project } = await readManifest(file);
  if (project?.filesHash !== hashComposeFiles(files))
    throw outdated(file, files.map((one) => relative('.', one)).join(' and '));
  const copies = await unpackMounts(file, project);
  const relocate = (mount: ComposeMount): ComposeMount =>
    mount.kind === 'bind' ? { ...mount, source: copies.get(mount.source) ?? mount.source } : mount;
  const services = project.services.map((service) => ({ ...service, mounts: service.mounts.map(relocate) }));
  // The export omits Compose's own model. Only runs in Docker and the isolation checks need it, and those checks
  // have passed during the export.
  const model = { services: Object.fromEntries(services.map(({ service }) => [service, {}])) };
  return { files, services, skipped: [], subnet: project.subnet, model };
}

/** Returns the path of each copy by the original source. */
async function unpackMounts(file: string, { mounts }: ExportedProject): Promise<ReadonlyMap<string, string>> {
  const copies = new Map<string, string>();
  for (const { source, blob, name } of mounts) {
    // A source that was missing must be missing here too, so it is looked up in an empty folder.
    const fill = async (folder: string): Promise<void> => {
      if (blob !== null) await unpackRoot(readBlob(file, blob), folder);
    };
    const root = await cacheImage(blob ?? 'empty', fill).catch((cause: unknown) => {
      if (cause instanceof MachineError) throw cause;
      throw new UsageError(`The mount ${source} could not be unpacked: ${clauseOf(cause)}.`, { cause });
    });
    copies.set(source, join(root, name));
  }
  return copies;
}

/** Throws after the last chunk if the blob is damaged, so that it does not reach the cache. */
async function* readBlob(file: string, sha256: string): AsyncIterable<Uint8Array> {
  const hash = createHash('sha256');
  for await (const chunk of readEntry(file, blobName(sha256))) {
    hash.update(chunk);
    yield chunk;
  }
  if (hash.digest('hex') !== sha256) throw new Error(`${file} is damaged, so copy it again`);
}

/** Streams one file of a tar archive, which may be compressed with gzip. */
async function* readEntry(file: string, name: string): AsyncIterable<Uint8Array> {
  let isFound = false;
  try {
    for await (const entry of entries(createReadStream(file, { highWaterMark: 2 ** 20 }), { strict: true })) {
      isFound = posix.normalize(entry.path) === name;
      if (isFound) return yield* entry.body;
    }
  } catch (cause) {
    if (!(cause instanceof Error && 'tarCode' in cause)) throw cause;
    if (!isFound && name === manifestName) throw new Error('it is not a tar archive, or is damaged', { cause });
  }
  throw new Error(isFound || name !== manifestName ? `${file} is incomplete, so copy it again` : `it lacks ${name}`);
}
