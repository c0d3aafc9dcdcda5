/** The fields with which a store's definition supports the workload `commands`. */
import type { Json } from '../../core/json.ts';
import type { CommandSyntax } from '../../core/store-commands.ts';

/**
 * The logical data of one node, by object and facet. An object is a key, a table or a user, and a facet is a part of it,
 * such as `rows` or `expiry`. The facet `type` names the kind of object in reports. Give null for an object that may
 * expire during the run. Lists are compared in order, so sort a list whose order has no meaning.
 */
export type Dump = { readonly [object: string]: { readonly [facet: string]: Json | undefined } | null };

export interface CommandHooks<C, Address, Command = Json, Description = Json> extends CommandSyntax<
  Command,
  Description
> {
  /**
   * Asks a running node which commands it has. The result goes to `generator`. If it has a field `omitted`, a pass names
   * those commands as left out.
   */
  describe?(client: C, address: Address): Promise<Description>;
  /**
   * Runs a command. Returning means that the store accepted it. Throw `Refused` if the store rejected it, and `Redirect`
   * if another node must run it. Any other error leaves the outcome unknown.
   */
  run(client: C, command: Command, address: Address): Promise<unknown>;
  /** Whether the store guarantees that this command changes nothing if it is rejected. Default: false. */
  isAtomic?(command: Command): boolean;
}

export interface CommandFields<C, Address> {
  /** The store's own commands, for `--workload commands`. Requires `dump`. */
  readonly commands?: Omit<CommandHooks<C, Address, never, never>, 'generator' | 'describe' | 'simplify'> & {
    generator(
      random: Parameters<CommandSyntax['generator']>[0],
      description: never,
    ): (names: readonly string[]) => unknown;
    describe?(client: C, address: Address): Promise<unknown>;
    simplify?(command: never): readonly unknown[];
  };
  /**
   * Returns this node's own data. Throw `Refused` while the node is loading or syncing. Return null for a node that gives
   * no dumps by design, such as an arbiter.
   */
  dump?(client: C, address: Address): Promise<Dump | null>;
  /** Runs the store's own integrity check on this node. Returns the problem that it found, or nothing. */
  verify?(client: C, address: Address): Promise<string | undefined | void>;
  /**
   * Returns how far this node has replicated and applied the writes, such as a log index. Nodes with equal positions have
   * nothing left to catch up on, so a difference between their dumps is final. Without this hook, harness waits for
   * `convergesWithin` before it reports a difference.
   */
  position?(client: C, address: Address): Promise<Json>;
  /** The facets that may differ between replicas or after a restart, as `facet` or `type.facet`, each with its reason. */
  readonly mayDiffer?: { readonly [facet: string]: string };
}
