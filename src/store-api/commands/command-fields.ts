/** The fields with which a store's definition supports the workload `commands`. */
import type { Json } from '../../core/json.ts';
import type { CommandSyntax, Dump, ObjectChange } from '../../core/store-commands.ts';
import type { RaceHooks } from './races/race-hooks.ts';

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
   * if another node must run it. Any other error leaves the outcome unknown. The history records the returned value
   * if it is JSON. Only the workload `races` compares it. For that workload, throw `Aborted` if the store gave the
   * command up because of a concurrent one.
   */
  run(client: C, command: Command, address: Address): Promise<unknown>;
  /** Whether the store guarantees that this command changes nothing if it is rejected. Default: false. */
  isAtomic?(command: Command): boolean;
  /** Whether this command must leave the dump unchanged even if it is accepted, as VACUUM must. Default: false. */
  isNeutral?(command: Command): boolean;
  /**
   * Whether an error of `run`, `inspect`, `dump` or `verify` is one with which the store reports a bug or a corruption.
   * Such an error fails the run. Default: false.
   */
  isInternalError?(error: unknown): boolean;
  /**
   * Called after each command that the store has answered. Returns what the generator must know about the store now, such
   * as the columns of its tables, or nothing if the command cannot have changed that.
   */
  inspect?(client: C, command: Command): Promise<Json | undefined>;
  /** Empties the store. The workload `races` needs it, and calls it before each run. Throw `Redirect` on a replica. */
  reset?(client: C, address: Address): Promise<unknown>;
  /**
   * Strips the parts of a reply that vary between runs, such as an id or a time. Only the workload `races` compares
   * replies.
   */
  normalizeReply?(reply: never, command: Command): unknown;
  /** Overrides for the workload `races`, such as a different generator or dump. The built-in clients define them. */
  readonly races?: Partial<Omit<RaceHooks<C, Address>, 'reset'>>;
  /** Splits the text of a user's file into commands, for `--set file=PATH`. Every line ends with `\n`. */
  parse?(text: string): Iterable<FileEntry<Command>>;
  /** The suffix of the files that are read from a folder, such as `.sql`. Default: all files are read. */
  readonly fileSuffix?: string;
}

/** A part of a user's file. `line` is its first line, counted from 1. */
export type FileEntry<Command = Json> = { readonly line: number } & (
  | {
      readonly command: Command;
      /**
       * Set if the command changes only its connection, to the name of the setting or object that it changes. The last
       * command for each name is sent again after a fault, because the connection may be a new one.
       */
      readonly session?: string;
      /**
       * Set if the command is not part of the text, but restores this setting for the next file of a folder. It is not
       * sent after a single file.
       */
      readonly resets?: string;
      /** The names in `session` whose objects this command removes, so that they are not created again. */
      readonly ends?: readonly string[];
      /**
       * The objects, such as tables, that the command creates, drops or renames. harness uses them to inject a fault
       * while each object still exists.
       */
      readonly objects?: readonly ObjectChange[];
      /**
       * Set if the command may act outside its node, as dynamic SQL that writes a file does. It says how. harness then
       * refuses the file, unless the environment isolates the nodes from the host, as `sim` and `docker` do.
       */
      readonly escape?: string;
    }
  /** A short form of a line that is not sent. A pass lists it. */
  | { readonly skipped: string }
  /** Why the file cannot be used, and what to do, without a final period. */
  | { readonly problem: string }
);

export interface CommandFields<C, Address> {
  /** The store's own commands, for `--workload commands`. Requires `dump`. */
  readonly commands?: Omit<
    CommandHooks<C, Address, never, never>,
    'generator' | 'describe' | 'simplify' | 'parts' | 'parse'
  > & {
    generator(
      random: Parameters<CommandSyntax['generator']>[0],
      description: never,
    ): (names: readonly string[], inspected: never) => unknown;
    describe?(client: C, address: Address): Promise<unknown>;
    simplify?(command: never): readonly unknown[];
    parts?(command: never): readonly unknown[];
    parse?(text: string): Iterable<FileEntry<unknown>>;
  };
  /**
   * Returns this node's own data. Throw `Refused` while the node is loading or syncing. Return null for a node that gives
   * no dumps by design, such as an arbiter.
   */
  dump?(client: C, address: Address): Promise<Dump | null>;
  /** Restores the initial data of a service with `operations`, for `--workload races`. A store has `commands.reset` instead. */
  reset?(client: C, address: Address): Promise<unknown>;
  /**
   * The addresses outside the run to which the client may connect in the workloads `commands` and `races`, each as
   * `host:port` or the path of a Unix socket. harness blocks all others.
   */
  readonly clientMayReach?: readonly string[];
  /**
   * The addresses, host names and paths outside the run that the store tries to reach but does not need, as for
   * telemetry. They stay blocked, but a failed run keeps its verdict. `*` matches any text.
   */
  readonly worksWithout?: readonly string[];
  /** Runs the store's own integrity check on this node. Returns the problem that it found, or nothing. */
  verify?(client: C, address: Address): Promise<string | undefined | void>;
  /**
   * Returns how far this node has replicated and applied the writes, such as a log index. Nodes with equal positions have
   * nothing left to catch up on, so a difference between their dumps is final. Without this hook, harness waits for
   * `convergesWithin` before it reports a difference. It does the same if the hook returns nothing.
   */
  position?(client: C, address: Address): Promise<Json | undefined>;
  /** The facets that may differ between replicas or after a restart, as `facet` or `type.facet`, each with its reason. */
  readonly mayDiffer?: { readonly [facet: string]: string };
}
