/**
 * The format of `harness export`: a tar archive with an OCI image layout, in which each image has a single layer. The
 * extra file `harness.json` says which image belongs to which service, and has the Compose project. The source of each
 * bind mount is one more blob, which is a tar archive too.
 */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { relative } from 'node:path';
import * as v from 'valibot';
import type { ComposeProject, ComposeService } from '../../protocol/compose-project.ts';
import type { ImageDescription, ImageRequest } from './unpacked-image.ts';

export const manifestName = 'harness.json';

export const blobName = (sha256: string): string => `blobs/sha256/${sha256}`;

export interface ExportManifest {
  readonly schema: 1;
  /** In ISO 8601 format. */
  readonly createdAt: string;
  /** The processor of the images, in the notation of `process.arch`. */
  readonly architecture: string;
  /** Missing for a store that has no Compose files. */
  readonly project?: ExportedProject | undefined;
  readonly images: readonly ExportedImage[];
  readonly sources: readonly HashedSources[];
}

/**
 * Hashes of the files and variables from which some exported images were built. They show when an export is out of
 * date.
 */
export interface HashedSources {
  /** The names of those images, as `listImageUses` returns them, such as `the service db`. */
  readonly uses: readonly string[];
  readonly files: readonly HashedFiles[];
  /** The hash of each variable's value, or null if it had none. */
  readonly variables: { readonly [name: string]: string | null };
}

/** A file, or some files of a folder. */
export interface HashedFiles {
  /** Relative to the project's folder, or to the folder of a definition's `build`. It is absolute if `host` is set. */
  readonly path: string;
  /**
   * The hostname of the exporting machine, for a path such as /etc/localtime. The files are compared only on that
   * machine.
   */
  readonly host?: string | undefined;
  /** The lines of the .dockerignore that applies to the folder. */
  readonly ignored?: readonly string[] | undefined;
  /** The source patterns of the Dockerfile, as in its COPY instructions. If set, only matching files are hashed. */
  readonly copied?: readonly string[] | undefined;
  /** The hash of each file, by its path within the folder. A single file has the empty path. */
  readonly hashes: readonly (readonly [path: string, hash: string])[];
  /**
   * Where a new file may appear without making the export out of date. `top` allows new entries directly in the folder.
   */
  readonly growth: 'nowhere' | 'top' | 'anywhere';
}

export interface ExportedProject extends Pick<ComposeProject, 'services' | 'subnet'> {
  /** The name of the store, which may come from the project's folder. */
  readonly name: string;
  /** The result of `hashComposeFiles`. */
  readonly filesHash: string;
  /** The entries of `--services` that say which services are nodes. Missing if the store's definition says it. */
  readonly entries?: readonly string[] | undefined;
  readonly mounts: readonly ExportedMount[];
}

export interface ExportedMount {
  /** The path on the machine that wrote the export, as the services' bind mounts give it. */
  readonly source: string;
  /** The hash of a blob that has the file or folder under `name`. Null if the source was missing. */
  readonly blob: string | null;
  readonly name: string;
}

export interface ExportedImage {
  /** One of the results of `listImageUses`. */
  readonly use: string;
  readonly description: ImageDescription;
  /** The hash of the blob with the image's files. */
  readonly blob: string;
}

/** Returns a key for each requested image, such as `the service db`. It does not depend on the checkout's path. */
export function listImageUses(request: ImageRequest): readonly string[] {
  if ('project' in request) return request.project.services.map(({ name }) => `the service ${name}`);
  const { image, build, packages } = request;
  if (build !== undefined) return [`the build of ./${relative('.', build)}`];
  return [[image, ...packages].join(' with ')];
}

/** Ignores line ends, because Git may change them in another checkout. */
export const hashComposeFiles = (files: readonly string[]): string =>
  createHash('sha256')
    .update(JSON.stringify(files.map((file) => readFileSync(file, 'latin1').replaceAll('\r', ''))))
    .digest('hex');

// The hashes and names below become parts of paths, so they must not lead to another folder.
const sha256 = v.pipe(v.string(), v.regex(/^[\da-f]{64}$/));
const fileName = v.pipe(v.string(), v.regex(/^(?!\.\.?$)[^/]+$/));
const innerPath = v.pipe(v.string(), v.regex(/^(?!(?:.*\/)?\.\.(?:\/|$))/s));
const strings = v.array(v.string());

const serviceFields = v.object({
  name: fileName,
  service: fileName,
  mounts: v.array(v.object({ target: innerPath, name: v.nullish(fileName), subpath: v.optional(innerPath) })),
});

const hashedFiles = v.object({
  path: v.string(),
  host: v.optional(v.string()),
  ignored: v.optional(strings),
  copied: v.optional(strings),
  hashes: v.array(v.tuple([v.string(), sha256])),
  growth: v.picklist(['nowhere', 'top', 'anywhere']),
});

export const manifestSchema: v.GenericSchema<unknown, ExportManifest> = v.object({
  schema: v.literal(1, 'expected 1; a newer version of harness may have written this file'),
  createdAt: v.pipe(v.string(), v.isoTimestamp()),
  architecture: v.string(),
  project: v.optional(
    v.object({
      services: v.array(v.custom<ComposeService>((given) => v.is(serviceFields, given), 'invalid name or mount')),
      subnet: v.nullable(v.string()),
      name: fileName,
      filesHash: sha256,
      entries: v.optional(strings),
      mounts: v.array(v.object({ source: v.string(), blob: v.nullable(sha256), name: fileName })),
    }),
  ),
  sources: v.optional(
    v.array(
      v.object({ uses: strings, files: v.array(hashedFiles), variables: v.record(v.string(), v.nullable(sha256)) }),
    ),
    [],
  ),
  images: v.array(
    v.object({
      use: v.string(),
      blob: sha256,
      description: v.object({
        name: v.string(),
        id: sha256,
        digest: sha256,
        entrypoint: strings,
        command: strings,
        environment: v.record(v.string(), v.string()),
        user: v.string(),
        workdir: v.string(),
        volumes: strings,
      }),
    }),
  ),
});
