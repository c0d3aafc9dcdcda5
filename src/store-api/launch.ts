/** Builds the command, image and files with which harness starts a node, from the fields of a store's definition. */
import { posix, resolve } from 'node:path';
import { UsageError, isUsageError, messageOf } from '../core/errors.ts';
import type { NodeId } from '../core/ids.ts';
import { type LaunchContext, type NodeLaunch, isProgramFolder } from '../protocol/store-node.ts';
import type { NodeCommand, OriginFields, StartedNode, StoreNode, StoreRole } from './definition.ts';
import { nodeCommand } from './node-command.ts';
import { locateNode, roleFields } from './roles.ts';

type Launched = OriginFields & { readonly name: string };

/**
 * Returns how to start a node: on the old version while `place.upgradeFrom` is set, and otherwise on the current one.
 */
export function launchVersion(store: Launched, place: LaunchContext): NodeLaunch {
  const { upgradeFrom } = place;
  if (typeof upgradeFrom !== 'string') return buildLaunch(store, place, upgradeFrom && store.upgradeFrom);
  if (!isProgramFolder(upgradeFrom)) return buildLaunch(store, place, { image: upgradeFrom });
  const launch = buildLaunch(store, place);
  if (launch.command.length === 0)
    throw new UsageError(`The store ${store.name} has no command. Pass an image to --upgrade-from, not a folder.`);
  // The script checks on the node that the folder exists, because a node in a container has its own file system.
  const script = `[ -d "$0" ] || { echo "Error: --upgrade-from: this node has no folder $0" >&2; exit 1; }
PATH="$0:$PATH"; exec "$@"`;
  return { ...launch, command: ['sh', '-c', script, upgradeFrom, ...launch.command] };
}

/**
 * Returns how to start a node. `old` holds the fields that differ in the old version of an upgrade test. A field is
 * taken from `old` first, then from the node's role, and then from the store.
 */
function buildLaunch(store: Launched, place: LaunchContext, old: StoreRole = {}): NodeLaunch {
  const { self, nodes, clientOf, peerOf, directory: folder, life, joins, options } = place;
  const describe = (name: NodeId): StoreNode => ({
    name,
    client: clientOf(name),
    peer: peerOf(name),
    ...locateNode(store, name),
  });
  const role = { ...roleFields(store, self), ...old };
  const { user = store.user, data = store.data } = role;
  const { image, build } = [old, role].find((one) => (one.image ?? one.build) !== undefined) ?? store;
  const hasCommand = role.command !== undefined || store.command !== undefined;
  if (!hasCommand && (role.ports ?? store.ports) === undefined && (image ?? build) !== undefined)
    throw new UsageError(`The field ports of the store ${store.name} is missing.`);
  if (!hasCommand && (image ?? build) === undefined)
    throw new UsageError(
      `The store ${store.name} has no command for the role ${locateNode(store, self).role}, so harness cannot start it. Add command, image, build or compose, or pass the addresses of a running cluster with --nodes.`,
    );
  const me: StartedNode = { ...describe(self), folder, life, joins, options: options.values };
  const all = nodes.map(describe);
  const call = <T>(name: keyof StoreRole, code: (owner: StoreRole) => T): T => {
    try {
      return code(role[name] === undefined ? store : role);
    } catch (error) {
      if (isUsageError(error)) throw error;
      throw new UsageError(`The ${name} function of ${store.name} failed for ${self}: ${messageOf(error)}`, {
        cause: error,
      });
    }
  };
  return {
    ...(image === undefined ? {} : { image }),
    ...(user === undefined ? {} : { user }),
    ...(build === undefined ? {} : { build: resolve(build) }),
    ...(data === undefined ? {} : { data: data.map((path) => posix.resolve(path)) }),
    command: hasCommand
      ? nodeCommand(
          store.name,
          call('command', (owner) => owner.command?.(me, all) as NodeCommand),
        )
      : [],
    environment: call('environment', (owner) => owner.environment?.(me, all)) ?? {},
    files: call('files', (owner) => owner.files?.(me, all)) ?? {},
  };
}
