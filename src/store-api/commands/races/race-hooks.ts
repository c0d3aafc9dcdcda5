/** The hooks with which a store runs races. Each defaults to the hook that the workload `commands` uses. */
import type { Json } from '../../../core/json.ts';
import type { Race, RaceData, RaceModel, RaceSyntax } from '../../../core/race.ts';
import type { Dump } from '../../../core/store-commands.ts';

/**
 * Waits until a step, such as one statement of a transaction, may be sent. The steps of all sessions are sent in
 * ascending order of `position`, which makes the interleaving repeatable.
 */
export type Turn = (position: number) => Promise<void>;

export interface RaceHooks<C, Address, Command = Json, Description = Json> extends RaceSyntax<Command, Description> {
  /** Runs once on each new connection. */
  prepare?(client: C, address: Address): Promise<void>;
  reset(client: C, address: Address): Promise<unknown>;
  /**
   * Returns the reply. Throw `Refused` if the store has rejected the command, and `Aborted` if it has done so because
   * of a concurrent command.
   */
  run(client: C, command: Command, address: Address, turn: Turn): Promise<unknown>;
  /**
   * Whether the command carries an id, so that it takes effect only once however often it is sent. Such a command also
   * races against its own repetition. Default: false.
   */
  isIdempotent?(command: Command): boolean;
  normalizeReply?(reply: never, command: Command): unknown;
  dump(client: C, address: Address): Promise<Dump | null>;
  /**
   * Checks invariants after a race, such as a unique constraint. Returns the violation, or nothing. `accepted` lists the
   * commands that the store has accepted, including those of the setup.
   */
  check?(client: C, dump: Dump, accepted: readonly Command[]): Promise<string | undefined>;
  /**
   * Returns setup commands that load exactly `data`. The check for snapshot isolation uses it to rerun a command on a
   * snapshot.
   */
  restore?(race: Race<Command>, data: RaceData): readonly Command[];
  /**
   * Returns the model that races must satisfy. Default: `linearizable` if the store claims that, otherwise
   * `serializable`.
   */
  model?(address: Address): RaceModel;
  /** Whether all sessions must use the same node. Default: false for a service or a linearizable store, and otherwise true. */
  readonly usesOneNode?: boolean;
}
