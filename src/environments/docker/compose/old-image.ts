/** The image on which the nodes of a Compose project start in a run with an upgrade. */
import { statSync } from 'node:fs';
import { UsageError } from '../../../core/errors.ts';
import type { ComposeMount, ComposeProject } from '../../../protocol/compose-project.ts';
import type { StoreSystem } from '../../../protocol/system.ts';
import type { Deployment } from '../../environment.ts';

/** A mounted file is the store's configuration, even if it is writable. */
function canHoldData(mount: ComposeMount): boolean {
  if (mount.kind !== 'bind') return mount.kind === 'volume' && mount.isReadOnly !== true;
  return !mount.isReadOnly && statSync(mount.source, { throwIfNoEntry: false })?.isFile() !== true;
}

/**
 * Returns undefined if the run has no upgrade. `images` has the new image of each service.
 * @throws UsageError if one old image cannot stand for all nodes, or if a node would lose its data.
 */
export function findOldImage(
  { upgradeFrom }: Pick<Deployment, 'upgradeFrom'>,
  system: Pick<StoreSystem, 'upgradeFrom'>,
  { services }: ComposeProject,
  images: ReadonlyMap<string, string>,
): string | undefined {
  if (upgradeFrom === undefined) return undefined;
  const nodes = services.filter(({ node }) => node !== null);
  if (new Set(nodes.map(({ name }) => images.get(name))).size > 1)
    throw new UsageError('An upgrade needs nodes with the same image. Choose such services with --services.');
  const bare = nodes.find(({ mounts }) => !mounts.some(canHoldData));
  if (bare !== undefined)
    throw new UsageError(
      `An upgrade replaces the container of ${bare.name}, which has no volume. Put its data in a volume.`,
    );
  return upgradeFrom === true ? system.upgradeFrom?.image : upgradeFrom;
}
