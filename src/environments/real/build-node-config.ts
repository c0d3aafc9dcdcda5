import type { NodeId } from '../../core/ids.ts';
import type { NodeConfig } from './node/node-config.ts';
import type { Deployment } from '../environment.ts';

/** The part of a node's configuration that depends on the environment. */
export type Placement = Pick<NodeConfig, 'self' | 'life' | 'epoch' | 'listen' | 'directory' | 'clockFile'> & {
  /** Returns the address of another node as seen from this one. */
  readonly peer: (other: NodeId) => string;
};

export function buildNodeConfig(deployment: Deployment, { peer, ...placement }: Placement): NodeConfig {
  const { system, options, bug, nodes, seed } = deployment;
  return {
    system: system.name,
    options,
    sync: bug?.sync ?? 'always',
    nodes,
    members: nodes,
    seed,
    peers: Object.fromEntries(nodes.filter((other) => other !== placement.self).map((other) => [other, peer(other)])),
    logLevel: 'events',
    exitWithStdin: true,
    ...placement,
  };
}
