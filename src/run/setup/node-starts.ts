/**
 * Lists how each node of a store is started. Loopback addresses and folders such as `/tmp/data/n1` replace those of the
 * run, so that the commands also work on another machine.
 */
import { basename } from 'node:path';
import type { NodeSetup } from '../../core/command-steps.ts';
import { ignoreErrors } from '../../core/errors.ts';
import type { NodeId } from '../../core/ids.ts';
import { describeServer } from '../../protocol/server-addresses.ts';
import { launchNode, membersOf, projectOf } from '../../protocol/store-accessors.ts';
import type { StoreSystem } from '../../protocol/system.ts';
import { type RunPlan, systemOptionsOf } from '../plan/plan.ts';

const usesPort = ({ client, command, environment, files }: NodeSetup): boolean =>
  JSON.stringify([command, environment, files]).includes(client.split(':')[1] ?? '');

/** Returns the command, the variables and the files with which each node is started. Passwords are not yet masked. */
export function listLaunches(system: StoreSystem, plan: RunPlan): readonly NodeSetup[] {
  const describeAll = (movesPorts: boolean): readonly NodeSetup[] | null =>
    ignoreErrors(() => plan.nodes.map((node) => describeStart(system, plan, node, movesPorts)));
  // Prefer a different port for each node, so that a reproduction script can run all nodes on one address. That does not
  // work if the store's definition ignores the port that it is given.
  const moved = describeAll(true);
  if (moved?.every(usesPort) === true) return moved;
  // Ignore errors, so that a saved run can be checked again later. The store's definition may throw then, because the
  // environment variables of the original run are missing.
  return describeAll(false) ?? [];
}

/** Returns the service and the image of each node in a Compose project. */
export function listServices(system: StoreSystem): readonly NodeSetup[] {
  const model = projectOf(system)?.model as { services?: Record<string, { image?: string } | undefined> } | undefined;
  return membersOf(system).flatMap(({ node, service }) => {
    const image = model?.services?.[service]?.image;
    const empty = { folder: '', client: '', command: [], environment: {}, files: {} };
    return node === null ? [] : { node, ...empty, service, ...(image !== undefined && { image }) };
  });
}

function describeStart(system: StoreSystem, plan: RunPlan, node: NodeId, movesPorts: boolean): NodeSetup {
  const { nodes } = plan;
  const addressOf = (one: NodeId): string => `127.0.0.${nodes.indexOf(one) + 1}`;
  const locate = (side: 'client' | 'peer', firstPort: number) => (one: NodeId) =>
    movesPorts
      ? `${addressOf(one)}:${firstPort + nodes.indexOf(one)}`
      : describeServer(system, one, addressOf(one))[side];
  const addresses = { addressOf, clientOf: locate('client', 7701), peerOf: locate('peer', 7801) };
  const context = { self: node, nodes, joins: false, options: systemOptionsOf(plan), life: 1, ...addresses };
  const folder = `/tmp/data/${node}`;
  const { command, environment = {}, files = {}, image, build } = launchNode(system, { ...context, directory: folder });
  return {
    node,
    folder,
    client: addresses.clientOf(node),
    command: command.map(String),
    environment: Object.fromEntries(Object.entries<unknown>(environment).map(([name, value]) => [name, String(value)])),
    files,
    ...(image !== undefined && { image }),
    ...(build !== undefined && { build: basename(build) }),
  };
}
