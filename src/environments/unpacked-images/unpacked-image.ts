/** Container images as folders, in which the simulation runs servers. These types are plain JSON. */
import type { ComposeProject } from '../../protocol/compose-project.ts';

export interface UnpackedImage {
  readonly name: string;
  /** The image's ID: a SHA-256 digest in hexadecimal. */
  readonly digest: string;
  /** The folder with the image's files. It must not be changed, and its symbolic links must not be followed. */
  readonly root: string;
  readonly entrypoint: readonly string[];
  readonly command: readonly string[];
  readonly environment: { readonly [name: string]: string };
  /** `USER` or `USER:GROUP`, by name or number. Empty for root. */
  readonly user: string;
  readonly workdir: string;
  readonly volumes: readonly string[];
}

export type ImageRequest =
  | { readonly project: ComposeProject }
  | { readonly image: string | undefined; readonly build: string | undefined; readonly packages: readonly string[] };

/** Returns the image of each service of a project, in their order, or else the one requested image. */
export type ImageProvider = (request: ImageRequest, signal: AbortSignal) => Promise<readonly UnpackedImage[]>;
