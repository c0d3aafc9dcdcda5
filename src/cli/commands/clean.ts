/**
 * `harness clean`: removes the Docker resources that crashed runs left behind and, with `--images`, the images. With
 * `--runs`, it deletes old runs from the results folder instead, and does not need Docker.
 */
import { readTarget } from '../../campaigns/kubernetes-target.ts';
import { unknownName } from '../../core/suggest.ts';
import { removeControlCache } from '../../environments/control/container.ts';
import { requireEngine } from '../../environments/container-engine/engine.ts';
import { removeImages } from '../../environments/docker/images/images.ts';
import { type RunResources, reapDeadRuns } from '../../environments/container-engine/leftovers.ts';
import { findExportPath } from '../../environments/os/export-path.ts';
import { removeUnpackedImages } from '../../environments/unpacked-images/image-cache.ts';
import { type FlagValues, readOptions } from '../../frontend/options/flag.ts';
import { kubernetes } from '../../frontend/options/shared-flags.ts';
import type { Terminal } from '../../frontend/terminal.ts';
import { readString } from '../flag-values.ts';
import { checkCleanFlags, cleanRuns } from './clean-runs.ts';

const noRemains = { removed: [], left: [], failures: [], folders: [] };

/** Resolves to exit code 255 if something could not be removed. */
export async function cleanCommand(flags: FlagValues, terminal: Terminal): Promise<number> {
  checkCleanFlags(flags);
  if (flags['runs'] === true) return cleanRuns(flags, terminal);
  const env = readString(flags, 'env');
  if (env !== undefined && env !== 'docker' && env !== 'kubernetes')
    throw unknownName('environment', env, ['docker', 'kubernetes']);
  const target = readTarget({ ...readOptions(kubernetes, flags), env });
  if (target !== null)
    return await (await import('./clean-namespace.ts')).cleanNamespaceCommand(target, flags, terminal);
  const { print, note } = terminal;
  // A machine that simulates from an export has unpacked images, but may have no engine.
  const engine = flags['images'] === true && findExportPath() !== undefined ? null : await requireEngine();
  const { removed, left, failures, folders } = engine === null ? noRemains : await reapDeadRuns(engine);
  const built = flags['images'] === true && engine !== null ? await removeImages(engine) : [];
  const images = flags['images'] === true ? [...built, ...removeUnpackedImages()] : [];
  const caches = flags['images'] === true && engine !== null ? await removeControlCache(engine) : [];
  if (flags['json'] === true) print(JSON.stringify({ removed, left, failures, folders, images, caches }, null, 2));
  else {
    if (removed.length + images.length + caches.length + folders.length === 0) print('Nothing to remove.');
    for (const image of images) print(`Removed the image ${image}.`);
    for (const volume of caches) print(`Removed the volume ${volume}, the cache of the control container.`);
    for (const remains of removed)
      print(`Removed ${formatResources(remains)} of run ${remains.run}, left by a harness process that has exited.`);
    for (const folder of folders) print(`Removed the folder ${folder}, left by a harness process that has exited.`);
    for (const remains of left)
      print(`Kept ${formatResources(remains)} of run ${remains.run}: ${explainKept(remains)}.`);
  }
  for (const failure of failures) note(`Removal failed: ${failure}`);
  return failures.length === 0 ? 0 : 255;
}

function explainKept({ fate, owner, run }: RunResources): string {
  if (owner === null) return 'its labels do not identify the harness process that created it';
  const ownerProcess = `its harness process (PID ${owner.process.pid} on ${owner.host})`;
  if (fate === 'alive') return `${ownerProcess} is still running`;
  return (
    `${ownerProcess} cannot be checked from here. Run harness clean on that host. If the process has exited, use docker to remove everything ` +
    `with the label harness.run=${run}`
  );
}

const formatResources = ({ containers, networks, volumes }: RunResources): string =>
  [
    [containers.length, 'container'],
    [networks.length, 'network'],
    [volumes.length, 'volume'],
  ]
    .filter(([count]) => count !== 0)
    .map(([count, word]) => `${count} ${word}${count === 1 ? '' : 's'}`)
    .join(', ');
