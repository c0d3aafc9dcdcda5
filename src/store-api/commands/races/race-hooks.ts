/** The hooks with which a store runs races. Each defaults to the hook that the workload `commands` uses. */
import type { Json } from '../../../core/json.ts';
import type { Race, RaceData, RaceModel, RaceSyntax } from '../../../core/race.ts';
import type { Dump } from '../../../core/store-commands.ts';

/** Resolves when the step with this position may be sent. The steps of all sessions go in the order of their positions. */
export type Turn = (position: number) => Promise<void>;

export interface RaceHooks<C, Address, Command = Json, Description = Json> extends RaceSyntax<Command, Description> {
  /** Runs once on each new connection. */
  prepare?(client: C, address: Address): Promise<void>;
  reset(client: C, address: Address): Promise<unknown>;
  /** Returns the reply. Throw `Refused` if the store has rejected the command, or has rolled it back. */
  run(client: C, command: Command, address: Address, turn: Turn): Promise<unknown>;
  normalizeReply?(reply: never, command: Command): unknown;
  dump(client: C, address: Address): Promise<Dump | null>;
  /** Returns why the data after a race is invalid, or nothing. `accepted` has the accepted commands, including the setup. */
  check?(client: C, dump: Dump, accepted: readonly Command[]): Promise<string | undefined>;
  /** Returns a setup that creates exactly this data. Snapshot isolation needs it. */
  restore?(race: Race<Command>, data: RaceData): readonly Command[];
  /** Default: `linearizable` if the store claims that, and otherwise `serializable`. */
  model?(address: Address): RaceModel;
  /** Whether all sessions must use the same node. Default: false for a service or a linearizable store, and otherwise true. */
  readonly usesOneNode?: boolean;
}
