/**
 * Copies files to the engine through its archive API. The API keeps owners and modes, and needs no folder that both
 * this machine and the engine can see.
 */
import { type Hash, createHash } from 'node:crypto';
import { constants, existsSync, lstatSync, readdirSync, realpathSync } from 'node:fs';
import { basename, dirname, join, posix, relative } from 'node:path';
import { Readable } from 'node:stream';
import type Docker from 'dockerode';
import { WriteEntry, create as createArchive } from 'tar';
import { type ComposeText, defaultTextMode } from '../../../protocol/compose-project.ts';
import { canAccess } from '../../os/file-access.ts';
import type { RunContext } from '../node-containers.ts';

const maxBytes = 2 ** 30;
const maxFiles = 200_000;
const tooLarge = `it has more than ${maxBytes / 2 ** 30} GiB or ${maxFiles.toLocaleString('en')} files`;

/** The path of the mount in a temporary container. */
const mountPath = '/copy';

/** Writes a config or secret to its target, which is relative to the folder `root` of a container. */
export async function writeText(container: Docker.Container, root: string, file: ComposeText): Promise<void> {
  const { target, text, uid = 0, gid = 0, mode = defaultTextMode } = file;
  const entry = new WriteEntry({ path: posix.join('.', target), uid, gid, mode, mtime: new Date() }, text);
  await upload(container, Readable.from(createArchive({}, [entry])), root);
}

/** Writes a config or secret to a volume, under the base name of its target. */
export const writeTextToVolume = (context: RunContext, volume: string, file: ComposeText): Promise<void> =>
  withMount(context, { Type: 'volume', Source: volume }, (container) =>
    writeText(container, mountPath, { ...file, target: posix.basename(file.target) }),
  );

export interface Copy {
  /** The name of a copied file in the volume. Empty for a folder, whose content fills the volume. */
  readonly file: string;
  /** Whether the source has changed since the copy started. */
  readonly isStale: () => Promise<boolean>;
}

/** Copies a file or folder to a volume. The engine reads the parts that this user cannot, such as a server's data. */
export async function copyToVolume(context: RunContext, volume: string, source: string): Promise<Copy> {
  const root = realpathSync(source);
  const file = lstatSync(root).isDirectory() ? '' : basename(root);
  const cwd = file === '' ? root : dirname(root);
  const { lastChange, unreadable } = scan(root);
  // Podman writes only to the mount that contains the destination. Docker never changes the destination's owner.
  const top = context.parts.engine.facts.product === 'Podman' ? { dir: mountPath, base: '.' } : posix.parse(mountPath);
  const destination = (path: string) => (path === cwd ? top : posix.parse(posix.join(mountPath, relative(cwd, path))));
  const hashes = new Map(unreadable.map((path) => [path, createHash('sha256')]));
  await withMount(context, { Type: 'volume', Source: volume }, async (container) => {
    const filter = (entry: string): boolean => !hashes.has(join(cwd, entry)) && !isResultsFolder(join(cwd, entry));
    const options = {
      cwd,
      prefix: top.base,
      filter,
      ...(process.platform === 'darwin' && { onWriteEntry: shareAccess }),
    };
    if (!hashes.has(root)) await upload(container, Readable.from(createArchive(options, [`./${file}`])), top.dir);
    for (const [path, hash] of hashes) {
      const { dir, base } = destination(path);
      await readThroughEngine(context, { path, name: base, hash }, (archive) => upload(container, archive, dir));
    }
  });
  const isStale = async (): Promise<boolean> => {
    for (const [path, before] of hashes) {
      const name = destination(path).base;
      const hash = createHash('sha256');
      await readThroughEngine(context, { path, name, hash }, (archive) => archive.forEach(() => {}));
      if (hash.digest('hex') !== before.digest('hex')) return true;
    }
    return scan(root).lastChange !== lastChange;
  };
  return { file, isStale };
}

/**
 * Copies the owner's permissions to group and others. Engines on macOS give every container user that access to a
 * mounted file.
 */
function shareAccess(entry: WriteEntry): void {
  if (entry.mode !== undefined) entry.mode |= ((entry.mode >> 6) & 0o7) * 0o11;
}

/** Passes an archive of `path`, renamed to `name`, to `use`. Adds the archive's bytes to `hash`. */
function readThroughEngine(
  context: RunContext,
  { path, name, hash }: { readonly path: string; readonly name: string; readonly hash: Hash },
  use: (archive: Readable) => Promise<void>,
): Promise<void> {
  async function* read(container: Docker.Container): AsyncGenerator<Buffer> {
    let bytes = 0;
    for await (const chunk of (await container.getArchive({ path: `${mountPath}/${name}` })) as AsyncIterable<Buffer>) {
      if ((bytes += chunk.length) > maxBytes) throw new Error(tooLarge);
      hash.update(chunk);
      yield chunk;
    }
  }
  // Podman cannot archive a file that is mounted by itself.
  const mount =
    name === basename(path) ? { Source: dirname(path) } : { Source: path, Target: posix.join(mountPath, name) };
  return withMount(context, { Type: 'bind', ReadOnly: true, ...mount }, (container) =>
    use(Readable.from(read(container))),
  );
}

/** The archive API reaches a mount only through a container, which need not run. */
async function withMount(
  { parts, labels }: RunContext,
  mount: Pick<Docker.MountSettings, 'Type' | 'Source'> & Partial<Docker.MountSettings>,
  use: (container: Docker.Container) => Promise<void>,
): Promise<void> {
  const container = await parts.engine.docker.createContainer({
    Image: parts.images.holder,
    Labels: labels,
    HostConfig: { NetworkMode: 'none', Mounts: [{ Target: mountPath, ...mount }] },
  });
  // After a failure, the run's cleanup removes the container.
  await use(container);
  await container.remove();
}

function upload(container: Docker.Container, archive: Readable, path: string): Promise<void> {
  return new Promise((resolve, reject) => {
    archive.on('error', reject);
    // By default, Podman gives the files to the container's user.
    container.putArchive(archive, { path, copyUIDGID: false }).then(() => resolve(), reject);
  });
}

/** The results folder is left out of a mounted project folder, because it grows with every run. */
const isResultsFolder = (path: string): boolean =>
  existsSync(join(path, 'latest/test.json')) ||
  (existsSync(join(path, 'harness.log')) && existsSync(join(path, 'test.json')));

/** Finds the time of the last change within a path, and the parts that this user cannot read. Enforces the limits. */
function scan(root: string): { readonly lastChange: number; readonly unreadable: readonly string[] } {
  let lastChange = 0;
  let bytes = 0;
  let files = 0;
  const visit = (path: string): readonly string[] => {
    const stats = lstatSync(path);
    if (stats.isDirectory() && isResultsFolder(path)) return [];
    lastChange = Math.max(lastChange, stats.mtimeMs);
    if ((bytes += stats.size) > maxBytes || ++files > maxFiles) throw new Error(tooLarge);
    if (!stats.isDirectory()) return stats.isFile() && !canAccess(path, constants.R_OK) ? [path] : [];
    if (!canAccess(path, constants.R_OK | constants.X_OK)) return [path];
    const unreadable = readdirSync(path).flatMap((entry) => visit(join(path, entry)));
    // Another user's folder is read as a whole, because each read through the engine needs a container.
    return unreadable.length > 0 && stats.uid !== process.getuid?.() ? [path] : unreadable;
  };
  const unreadable = visit(root);
  return { lastChange, unreadable };
}
