/** Corrupts the volumes of a stopped container through the engine's archives, because they may be on another machine. */
import { mkdtempSync, rmSync, statSync } from 'node:fs';
import { join, posix, sep } from 'node:path';
import { buffer } from 'node:stream/consumers';
import type Docker from 'dockerode';
import { create, entriesSync } from 'tar';
import { corruptFolder } from '../corruption.ts';
import type { Corruption } from '../faults.ts';
import type { RunContext } from './node-containers.ts';
import { type DataFolder, saveNodeData } from './save-data.ts';

const toContainerPath = (relative: string): string => `/${relative.replaceAll(sep, '/')}`;

/** Returns the evidence. `isData` receives paths in the container. Files from before the run are never data. */
export async function corruptVolumes(
  volumes: readonly DataFolder[],
  corruption: Corruption,
  isData: (path: string) => boolean,
  { folder, epoch }: Pick<RunContext, 'folder' | 'epoch'>,
): Promise<string> {
  const copy = mkdtempSync(join(folder, 'corrupt-'));
  try {
    for (const { container, path } of volumes) await saveNodeData(container, path, join(copy, path));
    // An archive has times in whole seconds.
    const isNew = (path: string): boolean => statSync(join(copy, path)).mtimeMs > epoch - 1000;
    const damage = corruptFolder(copy, corruption, (path) => isNew(path) && isData(toContainerPath(path)));
    const target = toContainerPath(damage.path);
    const { container } = volumes.findLast(({ path }) => target.startsWith(`${path}/`)) as DataFolder;
    await replaceFile(container, target, copy);
    return damage.evidence;
  } finally {
    rmSync(copy, { recursive: true, force: true });
  }
}

/** Replaces a file with its version under `copy`, and keeps its owner and mode. */
async function replaceFile(container: Docker.Container, path: string, copy: string): Promise<void> {
  const original = await buffer(await container.getArchive({ path }));
  const [stored] = entriesSync(original, { strict: true });
  const { dir, base } = posix.parse(path);
  const owner = { uid: stored?.uid, gid: stored?.gid, mode: stored?.mode };
  const archive = create(
    { cwd: join(copy, dir), strict: true, onWriteEntry: (entry) => void Object.assign(entry, owner) },
    [`./${base}`],
  );
  await container.putArchive(await buffer(archive), { path: dir });
}
