/**
 * The operations of the workload `races`. A _race_ is a few commands that two or three sessions send at once. One call of
 * `runCommand` runs a race, and also sends the same commands one at a time. The history records the results of both, so
 * the judge needs no store.
 */
import type { CommandFailure } from './command-steps.ts';
import { type Json, isObject } from './json.ts';
import type { Random } from './random.ts';

export type Race<Command = Json> = {
  /** Sent one at a time after each reset. A rejected command is ignored. */
  readonly setup: readonly Command[];
  /** Each session has a connection of its own, and waits for each reply before it sends its next command. */
  readonly sessions: readonly (readonly Command[])[];
  /** Set if the last session has a single read. It then sends this many copies at once, so that one may see half a write. */
  readonly copies?: number;
  /** Set if the store does not promise a serial order for these commands, as for a change of the schema. */
  readonly skipsOrders?: true;
};

/** A race that has failed without a fault. */
export interface RaceFailure<Command = Json> extends Pick<CommandFailure, 'nodes' | 'options' | 'starts'> {
  readonly race: Race<Command>;
  readonly model: RaceModel;
  /** The most frequent result that the model does not allow. */
  readonly result: RaceRun;
  /** All orders of all commands that keep each session's own order. */
  readonly orders: readonly (readonly number[])[];
  /** The names of the objects that any run has left. */
  readonly objects: readonly string[];
}

/** The hooks for races that need no connection to a node. */
export interface RaceSyntax<Command = Json, Description = Json> {
  /** Like `commands.generator`, but the returned function draws a whole race. */
  generator(random: Random, description: Description): (names: readonly string[]) => Race<Command>;
  kindOf?(command: Command): string;
  format?(command: Command): string;
  simplify?(command: Command): readonly Command[];
  parts?(command: Command): readonly Command[];
  /**
   * Define this if `run` awaits `turn` before each step of a command, such as each statement of a transaction. It returns
   * those steps. The reply of `run` must then be a list with one element for each.
   */
  steps?(command: Command): readonly { readonly text: string; readonly position: number }[];
  /** Returns a shell script that starts its own server, and exits with 1 if the race shows and with 0 if it does not. */
  script?(failure: RaceFailure<Command>): string;
  /** Set if the store's documentation promises atomic commands, so that `explore` draws races without `--workload races`. */
  readonly isPromised?: boolean;
}

/**
 * What a store promises about concurrent commands.
 * - `linearizable`: they take effect one at a time, and a command that starts after another has ended comes later.
 * - `serializable`: they take effect one at a time, and each session's commands keep their order.
 * - `snapshot-isolation`: each reads one committed state, and no two concurrent commands change the same value.
 * - `constraints`: only that the data stays valid.
 */
export type RaceModel = 'linearizable' | 'serializable' | 'snapshot-isolation' | 'constraints';

/** The input of `runCommand`. */
export type RaceCommand = {
  readonly race: Race;
  /**
   * - `search` is a new race, and `shrink` a smaller form of one that had an unexplained result. Both stop at such a result.
   * - `confirm` alternates the race with the serial runs, to rule out chance.
   * - `orders` runs no race, but each order of each subset of its commands, `runs` times.
   * - `fault` repeats the race during a fault.
   */
  readonly stage: 'search' | 'shrink' | 'confirm' | 'orders' | 'fault';
  /** How often to run the race before giving up on an unexplained result. */
  readonly runs: number;
  /** For how many milliseconds the data must stay the same before it counts. */
  readonly settlesForMs: number;
  /** Set in the stage `fault`. */
  readonly fault?: FaultPlan;
};

export type FaultPlan = {
  /** When the first run starts and when the fault has ended, counted from the start of the call. */
  readonly startsAfterMs: number;
  readonly endsAfterMs: number;
  /** How long unexplained data must stay the same after the fault before it counts. */
  readonly dataTimeoutMs: number;
  /** Selects the node that gets the first reset, if the sessions use several. */
  readonly firstNode: number;
  /** The results of the stage `orders`. */
  readonly setupReplies: readonly Reply[];
  readonly serialRuns: readonly SerialRun[];
};

export const isRaceCommand = (value: unknown): value is RaceCommand =>
  isObject(value) && isObject(value['race']) && 'sessions' in value['race'] && 'stage' in value;

/** A call starts no further run after this many seconds. Each run waits twice for the data to settle. */
export function maxRaceSeconds({ stage, runs, settlesForMs, fault }: RaceCommand): number {
  if (fault !== undefined) return (fault.endsAfterMs + 2 * fault.dataTimeoutMs) / 1000;
  const isLong = stage === 'confirm' || (stage === 'orders' && runs >= confirmation.runs);
  return isLong ? 60 + (200 * settlesForMs) / 1000 : (stage === 'orders' ? 10 : 2) + (20 * settlesForMs) / 1000;
}

/** The serial runs that the last result needs may take this many seconds more. */
export const maxOvertimeSeconds = 8;

/**
 * A confirmation runs every serial order as often as the race. If a result varied by chance, its first `hits` odd values
 * would all fall on the race with a probability of at most 2^-hits.
 */
export const confirmation: {
  readonly runs: number;
  readonly hits: number;
  readonly seconds: number;
  readonly faults: number;
} = {
  runs: 20,
  hits: 10,
  seconds: 3,
  // A race during faults must be unexplained under this many of them.
  faults: 3,
};

/** Returns the session of each command. Elsewhere, a command is identified by its index in `sessions.flat()`. */
export const listOwners = ({ sessions }: Race<unknown>): readonly number[] =>
  sessions.flatMap((commands, session) => commands.map(() => session));

/** `value` is canonical JSON, and `refused` is the store's error. Only a run during a fault records an `unknown` outcome. */
export type Reply = { readonly value: string } | { readonly refused: string } | { readonly unknown: string };

/** A dump, in which each facet is its canonical JSON. */
export type RaceData = { readonly [object: string]: { readonly [facet: string]: string } };

/** The result of sending the commands at once. */
export type RaceRun = {
  readonly replies: readonly Reply[];
  /** When each command was sent and answered, on a counter of such events. */
  readonly spans: readonly (readonly [sent: number, answered: number])[];
  /** Missing if a fault has kept it from being read. */
  readonly data?: RaceData;
  /** Set if the data is invalid. It says why. */
  readonly problem?: string;
};

/** Some of the commands in one order. If `start` is set, they begin with that data instead of the setup. */
export type Serial = { readonly order: readonly number[]; readonly start?: RaceData };

/** `replies` follows `order`. `data` is null if the store has rejected the data of `start`. */
export type SerialRun = Serial & { readonly replies: readonly Reply[]; readonly data: RaceData | null };

export type RaceRecord = {
  readonly model: RaceModel;
  /** How often the race ran, or in the stage `orders` each order. */
  readonly runs: number;
  /** Its distinct results, each with the number of runs that had it. */
  readonly results: readonly (RaceRun & { readonly count: number })[];
  readonly serialRuns: readonly SerialRun[];
  /** Set if the same serial order gave different results. It says what differed. */
  readonly variation?: string;
  /** Set if the time was up before the serial orders had run as often as needed. */
  readonly isCutShort?: true;
  /** Set in the stage `orders`. */
  readonly setupReplies?: readonly Reply[];
  /** Whether the store claims that it stays linearizable while nodes fail. Set in the stage `orders`. */
  readonly survivesFailovers?: boolean;
  /** Set if the stage `fault` has ended at an unknown outcome, also of a reset or a setup. */
  readonly interruption?: 'error' | 'timeout';
};

/**
 * Returns the earliest time at which a restart of all nodes discards the pending commands of an interrupted call. On a
 * single node, the restart that has broken the connection is enough.
 */
export const findLastSend = (
  { invokedAt, completedAt }: { readonly invokedAt: number; readonly completedAt: number },
  { interruption }: RaceRecord,
  nodeCount: number,
): number => (interruption === 'error' && nodeCount === 1 ? invokedAt : completedAt);

/** The output of `runCommand`. */
export type RaceOutput = { readonly result: 'accepted'; readonly record: RaceRecord };
