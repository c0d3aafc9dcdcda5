/**
 * A recipe describes the complete content of an image. The image's name contains a hash of the recipe, so an image that
 * already exists under that name need not be rebuilt.
 */
import { type Hash, createHash } from 'node:crypto';
import { open, readFile } from 'node:fs/promises';
import { Readable } from 'node:stream';
import { WriteEntry, createSync } from 'tar';
import { HarnessError } from '../../../core/errors.ts';

/** An entry of the build context. `path` is relative to the context and uses forward slashes. */
export type ContextEntry =
  | { readonly kind: 'copy'; readonly path: string; readonly from: string; readonly executable: boolean }
  | { readonly kind: 'text'; readonly path: string; readonly text: string; readonly executable: boolean }
  /** A file that is fetched only if the image is built. `source` identifies its content. */
  | { readonly kind: 'download'; readonly path: string; readonly source: string; readonly read: () => Promise<Buffer> }
  | { readonly kind: 'link'; readonly path: string; readonly to: string }
  | { readonly kind: 'folder'; readonly path: string };

/**
 * The role of an image, which appears in its name and labels.
 *
 * - `base` is shared by nodes and sidecars.
 * - `tools` adds iptables and tc to `base`.
 * - `node` adds the node program to `base`.
 * - `holder` adds the network sidecar program to `tools`.
 * - `service` is a store, installed from packages.
 * - `control` is the image of the control container, or one of its parents.
 */
export type ImageRole = 'base' | 'tools' | 'node' | 'holder' | 'service' | 'control';

export interface Recipe {
  readonly role: ImageRole;
  readonly dockerfile: string;
  readonly entries: readonly ContextEntry[];
  /** The image's CPU architecture, in the notation of `process.arch`. */
  readonly architecture: string;
  /** The name and content hash of the image in the Dockerfile's FROM line. Null for `FROM scratch`. */
  readonly parent: { readonly name: string; readonly identity: string } | null;
  readonly origin: string;
  /** The value of `--base`, if given. */
  readonly base: string | null;
}

/** The label on all of the harness's images. Containers inherit it. */
export const imageLabel = 'harness.image';

/**
 * The image label that records `--base`. The recorded value remains the default for that flag until the images are
 * removed.
 */
export const baseLabel = 'harness.base';

export const imageLabels = ({ role, origin, base }: Recipe): { [label: string]: string } => ({
  [imageLabel]: role,
  'harness.origin': origin,
  ...(base === null ? {} : { [baseLabel]: base }),
});

export const repositoryName = (role: ImageRole): string => `harness-${role}`;

/** Returns the name of the image for this recipe. */
export async function imageName({ role, dockerfile, entries, architecture, parent }: Recipe): Promise<string> {
  const hash = createHash('sha256');
  // Prefix each part with its length, so that different recipes never hash the same bytes.
  const add = (part: string | Buffer): void => void hash.update(`${part.length}:`).update(part);
  add(dockerfile);
  add(architecture);
  add(parent?.identity ?? 'scratch');
  const buffer = Buffer.allocUnsafe(chunkBytes);
  for (const entry of sortEntries(entries)) {
    add(`${entry.kind} ${entry.path}`);
    if (entry.kind === 'copy' || entry.kind === 'text') add(entry.executable ? 'x' : '-');
    if (entry.kind === 'copy') await addFileTo(hash, entry.from, buffer);
    else add(entry.kind === 'download' ? entry.source : await readContent(entry));
  }
  return `${repositoryName(role)}:${hash.digest('hex').slice(0, 16)}`;
}

/** Files are hashed in chunks, which is much faster than reading a 100 MB file into memory at once. */
const chunkBytes = 2 ** 20;

/** Adds a file to the hash: first its length and then its content, as for the other parts of a recipe. */
async function addFileTo(hash: Hash, path: string, buffer: Buffer): Promise<void> {
  await using file = await open(path);
  const { size } = await file.stat();
  hash.update(`${size}:`);
  let length = 0;
  for (;;) {
    const { bytesRead } = await file.read(buffer, 0, buffer.length);
    if (bytesRead === 0) break;
    hash.update(buffer.subarray(0, bytesRead));
    length += bytesRead;
  }
  if (length !== size) throw new HarnessError(`${path} changed while it was read for an image. Try again.`);
}

/**
 * Returns the build context as a tar stream of the Dockerfile and the entries. All files are read up front, because an
 * error in the middle of the stream would go unnoticed.
 */
export async function buildContext({ entries, dockerfile }: Recipe): Promise<Readable> {
  const first = { kind: 'text', path: 'Dockerfile', text: dockerfile, executable: false } as const;
  const files = await Promise.all([first, ...sortEntries(entries)].map(toArchiveEntry));
  return Readable.from([...createSync({}, files)], { objectMode: false });
}

const tarTypes = { copy: 'File', text: 'File', download: 'File', link: 'SymbolicLink', folder: 'Directory' } as const;

/** A fixed timestamp, so that the classic builder's cache depends only on the content. */
const mtime = new Date(0);

async function toArchiveEntry(entry: ContextEntry): Promise<WriteEntry> {
  const type = tarTypes[entry.kind];
  const mode = entry.kind === 'folder' || ('executable' in entry && entry.executable) ? 0o755 : 0o644;
  const names = { path: entry.path, ...(entry.kind === 'link' && { linkpath: entry.to }) };
  return new WriteEntry(
    { ...names, type, mode, mtime, uid: 0, gid: 0 },
    type === 'File' ? await readContent(entry) : '',
  );
}

async function readContent(entry: ContextEntry): Promise<Buffer> {
  if (entry.kind === 'copy') return readFile(entry.from);
  if (entry.kind === 'download') return entry.read();
  return Buffer.from(entry.kind === 'text' ? entry.text : entry.kind === 'link' ? entry.to : '');
}

/** Sorts entries by path and removes duplicates, since two programs may need the same library. */
function sortEntries(entries: readonly ContextEntry[]): readonly ContextEntry[] {
  const byPath = new Map(entries.map((entry) => [entry.path, entry]));
  return [...byPath.values()].toSorted((a, b) => (a.path < b.path ? -1 : 1));
}
