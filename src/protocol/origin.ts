/**
 * A store's origin says where its nodes come from. A definition has an `Origin`. Before a run is planned, that is
 * resolved once into a `ResolvedOrigin`, in which the nodes are known.
 */
import type { ComposeProject } from './compose-project.ts';
import type { Member, MemberNode } from './members.ts';
import type { LaunchContext, NodeLaunch } from './store-node.ts';

/** harness starts as many nodes as the run asks for, each with a command or from an image. Roles may mix the two. */
export interface LaunchedOrigin {
  readonly kind: 'launched';
  launch(context: LaunchContext): NodeLaunch;
  /** The Debian packages that contain the store. An image is built from them if no other is available. */
  readonly packages: readonly string[] | undefined;
  /** Set for a store that comes with harness, so that its commands and settings are known. */
  isBuiltIn?: true;
}

/**
 * The nodes are already running, at the addresses of `--nodes`. A definition without a command, an image or Compose
 * files has this origin too.
 */
export interface AddressesOrigin {
  readonly kind: 'addresses';
}

/** The nodes are among the containers of a Compose project. */
export interface ComposeOrigin {
  readonly kind: 'compose';
  /** The absolute paths of the Compose files. */
  readonly files: readonly string[];
  /** The entries of the definition's field `services`. `--services` takes precedence over them. */
  readonly listed: readonly string[];
  /** The names of the services that are not started. */
  readonly skipped: readonly string[];
}

/** The nodes are among the pods of a namespace. */
export interface PodsOrigin extends Pick<ComposeOrigin, 'listed'> {
  readonly kind: 'pods';
  readonly target: KubernetesTarget;
}

/** The pods that `--env kubernetes` tests. `KubernetesOptions` describes the fields. */
export interface KubernetesTarget {
  readonly context: string;
  readonly namespace: string;
  readonly selector?: string | undefined;
  readonly secret?: string | undefined;
  readonly agentImage?: string | undefined;
  readonly relayImage?: string | undefined;
  readonly allowDataLoss?: boolean | undefined;
}

export type Origin = LaunchedOrigin | AddressesOrigin | ComposeOrigin | PodsOrigin;

/**
 * An origin whose members (containers or pods) are known. `nodes` describes the members that are the nodes n1, n2, and
 * so on, in that order. The whole value is plain JSON.
 */
export type MemberOrigin = { readonly nodes: readonly MemberNode[] } & (
  | { readonly kind: 'compose'; readonly project: ComposeProject }
  | { readonly kind: 'pods'; readonly members: readonly Member[] }
  /**
   * The members that a saved run has recorded. They stand in for a Compose project whose files cannot be read. That is
   * enough to check the run's history, but not to start the store.
   */
  | { readonly kind: 'recorded'; readonly members: readonly Member[] }
);

export type ResolvedOrigin = LaunchedOrigin | AddressesOrigin | MemberOrigin;

export const hasMembers = (origin: ResolvedOrigin): origin is MemberOrigin => 'nodes' in origin;

/** Returns the containers or pods of an origin, the nodes first. An origin of another kind has none. */
export function listMembers(origin: ResolvedOrigin): readonly Member[] {
  if (!hasMembers(origin)) return [];
  return origin.kind === 'compose' ? origin.project.services : origin.members;
}
