/** Container images as folders, in which the simulation runs servers. These types are plain JSON. */
import type { ComposeProject } from '../../protocol/compose-project.ts';

export interface ImageDescription {
  readonly name: string;
  /** The engine's ID of the image, in hexadecimal. Another build of the same content may have another ID. */
  readonly id: string;
  /** The SHA-256 hash of the image's layers and settings, in hexadecimal. */
  readonly digest: string;
  readonly entrypoint: readonly string[];
  readonly command: readonly string[];
  readonly environment: { readonly [name: string]: string };
  /** `USER` or `USER:GROUP`, by name or number. Empty for root. */
  readonly user: string;
  readonly workdir: string;
  readonly volumes: readonly string[];
}

export interface UnpackedImage extends ImageDescription {
  /** The folder with the image's files. It must not be changed, and its symbolic links must not be followed. */
  readonly root: string;
}

export type ImageRequest =
  | { readonly project: ComposeProject }
  | { readonly image: string | undefined; readonly build: string | undefined; readonly packages: readonly string[] };

/** Returns the image of each service of a project, in their order, or else the one requested image. */
export type ImageProvider = (request: ImageRequest, signal: AbortSignal) => Promise<readonly UnpackedImage[]>;

/** Where images come from: the container engine, a file of `harness export` or, in the control container, the host. */
export interface ImageArchives {
  /** Builds or pulls the images that are missing. The result has the order of an `ImageProvider`'s. */
  readonly describe: (request: ImageRequest) => Promise<readonly ImageDescription[]>;
  /** Returns the image's files as a tar archive. */
  readonly read: (image: ImageDescription) => AsyncIterable<Uint8Array>;
}
