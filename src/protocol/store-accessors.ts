/** Reads the properties that only stores have, such as their ports, their members and their launch commands. */
import { UnsupportedError, UsageError } from '../core/errors.ts';
import type { NodeId } from '../core/ids.ts';
import type { ComposeProject } from './compose-project.ts';
import { addMaskedValues, maskSettings } from '../core/published-secrets.ts';
import { type Member, listSettings } from './members.ts';
import { listMembers } from './origin.ts';
import type { LaunchContext, NodeLaunch, NodePorts } from './store-node.ts';
import type { StoreSystem, System } from './system.ts';

export const portsOf = (system: StoreSystem, node: NodeId): NodePorts => system.portsOf?.(node) ?? system.ports;

export const isStateless = (system: System): boolean => system.kind === 'store' && system.isStateless === true;

/** Returns the Compose project of a store, if one describes its nodes. */
export const projectOf = (system: System): ComposeProject | undefined =>
  system.kind === 'store' && system.origin.kind === 'compose' ? system.origin.project : undefined;

/** Returns the containers of a store's Compose project, or its pods. Any other system has no members. */
export const membersOf = (system: System): readonly Member[] =>
  system.kind === 'store' ? listMembers(system.origin) : [];

/** Returns the name of the container or pod that is this node, if the system has members. */
export const memberNameOf = (system: System, node: string): string | undefined =>
  membersOf(system).find((member) => member.node === node)?.name;

/** Returns the Debian packages from which harness can launch the nodes of a store. */
export const packagesOf = ({ origin }: StoreSystem): readonly string[] | undefined =>
  origin.kind === 'launched' ? origin.packages : undefined;

export const composeNeedsDocker = (store: string): UsageError =>
  new UnsupportedError(`The store ${store} is a Compose project, which needs Docker. Use --env docker or --env sim.`);

/** Returns how to start a node. @throws UsageError if the store has neither a command nor an image. */
export function launchNode({ name, origin }: StoreSystem, context: LaunchContext): NodeLaunch {
  if (origin.kind === 'launched') {
    const launch = origin.launch(context);
    maskLaunch(launch);
    return launch;
  }
  if (origin.kind === 'compose') throw composeNeedsDocker(name);
  throw new UsageError(
    `The store ${name} has no command, so harness cannot start it. Add command, image, build or compose, or pass the addresses of a running cluster with --nodes.`,
  );
}

export const isBuiltIn = (system: System): boolean =>
  system.kind === 'store' && system.origin.kind === 'launched' && system.origin.isBuiltIn === true;

/**
 * Registers the secrets in a node's flags and variables, so that logs mask them. Call it for every launch, because a
 * definition may generate new secrets in each process that loads it.
 */
export function maskLaunch({ command, environment = {} }: NodeLaunch): void {
  const variables = Object.fromEntries(
    Object.entries<unknown>(environment).map(([name, value]) => [name, String(value)]),
  );
  addMaskedValues(maskSettings(listSettings([{ command: command.map(String), environment: variables }])));
}

export const adminFunctions = (system: System): readonly string[] =>
  system.kind === 'store' ? [...(system.admin?.keys() ?? [])] : [];
