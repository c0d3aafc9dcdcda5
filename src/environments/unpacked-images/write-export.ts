/** Writes the archive of `harness export`. */
import { createHash, randomUUID } from 'node:crypto';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, dirname, join, resolve } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { create } from 'tar';
import { UsageError, clauseOf } from '../../core/errors.ts';
import { type ComposeProject, uncopiedAdvice } from '../../protocol/compose-project.ts';
import { toGoArchitecture } from '../os/architecture.ts';
import { makeTemporary } from '../os/temporary-folder.ts';
import {
  type ExportManifest,
  type ExportedImage,
  type ExportedMount,
  type ExportedProject,
  blobName,
  hashComposeFiles,
  listImageUses,
  manifestName,
} from './export-format.ts';
import { hashSources } from './export-sources.ts';
import { listSources } from './list-sources.ts';
import type { ImageArchives, ImageDescription, ImageRequest } from './unpacked-image.ts';

export interface ExportOrder {
  readonly file: string;
  /** The name of the store. */
  readonly name: string;
  readonly requests: readonly ImageRequest[];
  /** The project as Compose has read it, before any service was skipped or made a node. */
  readonly project: ComposeProject | undefined;
  readonly entries: ExportedProject['entries'];
  readonly archives: ImageArchives;
  readonly architecture: string;
  readonly progress: (line: string) => void;
  readonly signal: AbortSignal;
}

/** An OCI content descriptor. */
interface Descriptor {
  readonly mediaType: string;
  readonly digest: `sha256:${string}`;
  readonly size: number;
}

/** The simulation refuses a larger mount too. */
const maxMountBytes = 2 ** 30;

/** Replaces the file only once the new one is complete. Only its owner may read it, because it may contain secrets. */
export async function writeExport(order: ExportOrder): Promise<ExportManifest> {
  const { file, name, project, entries, architecture, signal } = order;
  fs.mkdirSync(dirname(file), { recursive: true });
  const folder = fs.realpathSync(makeTemporary(tmpdir(), 'harness-export-'));
  const partial = `${file}.part`;
  try {
    fs.mkdirSync(join(folder, blobName('')), { recursive: true });
    const manifest: ExportManifest = {
      schema: 1,
      createdAt: new Date().toISOString(),
      architecture,
      // Hash the sources first, so that an edit during the build makes the export stale.
      sources: await Promise.all(order.requests.map(async (one) => hashSources(await listSources(one), one, file))),
      images: await addImages(folder, order),
      project: project && {
        name,
        services: project.services,
        subnet: project.subnet,
        filesHash: hashComposeFiles(project.files),
        entries,
        mounts: await addMounts(folder, order),
      },
    };
    fs.writeFileSync(join(folder, manifestName), JSON.stringify(manifest, null, 2));
    // The manifest comes first, so that a reader finds it without passing the images.
    const names = [manifestName, 'oci-layout', 'index.json', 'blobs'];
    const archive = create({ cwd: folder, portable: true, gzip: /\.t?gz$/i.test(file) }, names);
    await pipeline(archive, fs.createWriteStream(partial, { mode: 0o600 }), { signal });
    fs.renameSync(partial, file);
    return manifest;
  } finally {
    for (const path of [folder, partial]) fs.rmSync(path, { recursive: true, force: true });
  }
}

async function addImages(folder: string, order: ExportOrder): Promise<readonly ExportedImage[]> {
  const { requests, archives, architecture, progress } = order;
  const layers = new Map<string, Descriptor>();
  const manifests: object[] = [];
  const images: ExportedImage[] = [];
  for (const request of requests)
    for (const [index, description] of (await archives.describe(request)).entries()) {
      let layer = layers.get(description.digest);
      if (layer === undefined) {
        progress(`exporting the image ${description.name}`);
        layer = await addBlob(folder, 'layer.v1.tar', archives.read(description));
        layers.set(description.digest, layer);
        manifests.push(await addImageManifest(folder, description, layer, architecture));
      }
      images.push({ use: listImageUses(request)[index] as string, description, blob: hashOf(layer) });
    }
  fs.writeFileSync(join(folder, 'oci-layout'), JSON.stringify({ imageLayoutVersion: '1.0.0' }));
  fs.writeFileSync(join(folder, 'index.json'), JSON.stringify({ schemaVersion: 2, manifests }));
  return images;
}

/** Describes the image for other tools. harness itself reads `harness.json`. */
async function addImageManifest(
  folder: string,
  { name, entrypoint, command, environment, user, workdir, volumes }: ImageDescription,
  layer: Descriptor,
  architecture: string,
): Promise<object> {
  const addJson = (type: string, value: object) => addBlob(folder, type, [Buffer.from(JSON.stringify(value))]);
  const config = await addJson('config.v1+json', {
    architecture: toGoArchitecture(architecture),
    os: 'linux',
    config: {
      Entrypoint: entrypoint,
      Cmd: command,
      Env: Object.entries(environment).map((variable) => variable.join('=')),
      User: user,
      WorkingDir: workdir,
      Volumes: Object.fromEntries(volumes.map((path) => [path, {}])),
    },
    rootfs: { type: 'layers', diff_ids: [layer.digest] },
  });
  const manifest = await addJson('manifest.v1+json', { schemaVersion: 2, config, layers: [layer] });
  return { ...manifest, annotations: { 'org.opencontainers.image.ref.name': name } };
}

/** Adds the sources of the started services' bind mounts, except for devices such as /dev/null. */
async function addMounts(folder: string, { requests, file }: ExportOrder): Promise<readonly ExportedMount[]> {
  const sources = requests
    .flatMap((request) => ('project' in request ? request.project.services : []))
    .flatMap(({ mounts }) => mounts.flatMap((mount) => (mount.kind === 'bind' ? mount.source : [])));
  // A mount of the project's folder must not bring the file that this export replaces into the archive.
  const omitted = [folder, join(fs.realpathSync(dirname(file)), basename(file))];
  const mounts: ExportedMount[] = [];
  for (const source of new Set(sources))
    try {
      const status = fs.statSync(source, { throwIfNoEntry: false });
      if (status?.isCharacterDevice() === true) continue;
      const real = status === undefined ? source : fs.realpathSync(source);
      const blob =
        status === undefined ? null : hashOf(await addBlob(folder, 'layer.v1.tar', packSource(real, omitted)));
      mounts.push({ source, blob, name: basename(real) });
    } catch (cause) {
      throw new UsageError(`The mount ${source} cannot be exported: ${clauseOf(cause)}. ${uncopiedAdvice}`, { cause });
    }
  return mounts;
}

async function* packSource(source: string, omitted: readonly string[]): AsyncIterable<Uint8Array> {
  const cwd = dirname(source);
  const filter = (path: string): boolean => !omitted.includes(resolve(cwd, path));
  let bytes = 0;
  for await (const chunk of create({ cwd, filter }, [`./${basename(source)}`])) {
    bytes += chunk.length;
    if (bytes > maxMountBytes) throw new Error('it holds more than 1 GiB');
    yield chunk;
  }
}

async function addBlob(
  folder: string,
  type: string,
  chunks: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
): Promise<Descriptor> {
  const path = join(folder, randomUUID());
  const hash = createHash('sha256');
  await pipeline(async function* () {
    for await (const chunk of chunks) {
      hash.update(chunk);
      yield chunk;
    }
  }, fs.createWriteStream(path));
  const sha256 = hash.digest('hex');
  const { size } = fs.statSync(path);
  fs.renameSync(path, join(folder, blobName(sha256)));
  return { mediaType: `application/vnd.oci.image.${type}`, digest: `sha256:${sha256}`, size };
}

const hashOf = ({ digest }: Descriptor): string => digest.slice('sha256:'.length);
