/** Connects the membership changes of a store to its simulated nodes. */
import type { NodeId } from '../../../core/ids.ts';
import { StoreMembership } from '../../stores/store-membership.ts';
import type { NodeFaults } from './node-faults.ts';
import type { SimulatedParts } from './parts.ts';
import type { Servers } from '../server/servers.ts';

/**
 * The fault id that keeps a removed node down. It is a reserved id, because the node may have to stay down after the
 * fault that removed it has healed.
 */
const removal = -1;

export function createServerMembership(
  parts: SimulatedParts,
  servers: Servers,
  faults: NodeFaults,
  hasFaults: () => boolean,
): StoreMembership {
  const settle = async (name: NodeId): Promise<string> => {
    if (!membership.isDown(name))
      return await new Promise((resolve) => faults.release(removal, [name], () => resolve('was started')));
    faults.kill(removal, name);
    return 'was stopped';
  };
  const nodes = new Map(
    [...parts.nodes].map(([name, node]) => [
      name,
      {
        settle: () => settle(name),
        get isAlive() {
          return node.running;
        },
      },
    ]),
  );
  const { world, control } = servers;
  const membership = new StoreMembership({
    nodes,
    world,
    control,
    hasFaults,
    startBeforeAdd: servers.startBeforeAdd,
    members: { all: () => servers.describeNodes(), roster: servers },
  });
  return membership;
}
