/**
 * The operations of the workload `races`. A _race_ is a few commands that two or three sessions send concurrently. One
 * call of `runCommand` runs a race, and also makes _serial runs_, which send the same commands one at a time. A result
 * that no serial run gives is _unexplained_. The history records the results of both, so the checker needs no store.
 */
import type { CommandFailure } from './command-steps.ts';
import { type Json, isObject } from './json.ts';
import type { Random } from './random.ts';

export type Race<Command = Json> = {
  /**
   * The commands that create the initial data. They are sent one at a time after each reset, and rejections are ignored.
   */
  readonly setup: readonly Command[];
  /** Each session has a connection of its own, and waits for each reply before it sends its next command. */
  readonly sessions: readonly (readonly Command[])[];
  /**
   * Set if the last session is a single read. That many copies of the read are sent concurrently, so that one of them may
   * see a partly applied write.
   */
  readonly copies?: number;
  /** Set if the store does not guarantee serializability for these commands, as for a schema change. */
  readonly skipsOrders?: true;
};

/** A race that has failed without any fault, as it is passed to the hook that writes the bug report's script. */
export interface RaceFailure<Command = Json> extends Pick<CommandFailure, 'nodes' | 'options' | 'starts'> {
  readonly race: Race<Command>;
  readonly model: RaceModel;
  /** The most frequent result that the model does not allow. */
  readonly result: RaceRun;
  /** Every interleaving of the sessions' commands, as indexes into `race.sessions.flat()`. */
  readonly orders: readonly (readonly number[])[];
  /** The names of the objects, such as keys, that existed after any of the runs. */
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
   * Lists the steps of a command, such as the statements of a transaction. Define it if the hook `run` awaits `turn`
   * before each step. `run` must then return a list with one reply for each step.
   */
  steps?(command: Command): readonly { readonly text: string; readonly position: number }[];
  /**
   * Returns a shell script for a bug report. It must start its own server, and exit with 1 if it reproduces the failure
   * and with 0 if it does not.
   */
  script?(failure: RaceFailure<Command>): string;
  /**
   * Set if the store's documentation guarantees atomic commands. `explore` then runs races even without
   * `--workload races`.
   */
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
   * What the call does:
   * - `search` repeats a new race until it has an unexplained result.
   * - `shrink` does the same with a reduced form of a race that had such a result.
   * - `confirm` alternates the race with its serial runs, to rule out that the store is merely nondeterministic.
   * - `orders` makes only serial runs: each order of each subset of the commands, `runs` times.
   * - `fault` repeats the race during a fault.
   */
  readonly stage: 'search' | 'shrink' | 'confirm' | 'orders' | 'fault';
  /** The maximum number of repetitions in which to look for an unexplained result. */
  readonly runs: number;
  /** How long the data must stay unchanged after a run before it is taken as the result, in milliseconds. */
  readonly settlesForMs: number;
  /**
   * In the stage `confirm`, how long data that no serial order gives must stay unchanged before it counts, in
   * milliseconds. Default: `minDataTimeoutMs`.
   */
  readonly dataTimeoutMs?: number;
  /**
   * Set if the stages `shrink` and `confirm` look for a refusal or an error that only the race gives, instead of an
   * unexplained result.
   */
  readonly seeksRefusal?: true;
  /** Set in the stage `fault`. */
  readonly fault?: FaultPlan;
};

export type FaultPlan = {
  /** When the first run starts and when the fault has ended, counted from the start of the call. */
  readonly startsAfterMs: number;
  readonly endsAfterMs: number;
  /** How long data that matches no serial run must stay unchanged after the fault before it is reported. */
  readonly dataTimeoutMs: number;
  /** Selects the node that gets the first reset, if the sessions use several. */
  readonly firstNode: number;
  /** The replies to the setup, and the serial runs, which the stage `orders` recorded before the fault. */
  readonly setupReplies: readonly Reply[];
  readonly serialRuns: readonly SerialRun[];
};

export const isRaceCommand = (value: unknown): value is RaceCommand =>
  isObject(value) && isObject(value['race']) && 'sessions' in value['race'] && 'stage' in value;

/**
 * Returns the time budget of a call in seconds, after which it starts no further run. The budget grows with
 * `settlesForMs`, because each run waits for stable data twice: after the setup and after the race.
 */
export function maxRaceSeconds({ stage, runs, settlesForMs, fault }: RaceCommand): number {
  if (fault !== undefined) return (fault.endsAfterMs + 2 * fault.dataTimeoutMs) / 1000;
  const isLong = stage === 'confirm' || (stage === 'orders' && runs >= confirmation.runs);
  return isLong ? 60 + (200 * settlesForMs) / 1000 : (stage === 'orders' ? 10 : 2) + (20 * settlesForMs) / 1000;
}

/** The extra time, beyond `maxRaceSeconds`, for the serial runs that are needed to check the last result. */
export const maxOvertimeSeconds = 8;

/** Any store gets at least this long to finish its background work before its data counts as wrong. */
export const minDataTimeoutMs = 5_000;

/**
 * Returns how long a call may watch the idle store for late data, after a run of the race and after a serial run. That
 * time is not part of `maxRaceSeconds`. The stage `search` watches only briefly, to avoid shrinking a race whose data
 * is merely late. The stage `confirm` waits for the full timeout.
 */
export function planWatches({ stage, dataTimeoutMs = minDataTimeoutMs }: RaceCommand): {
  readonly raceMs: number;
  readonly serialMs: number;
} {
  if (stage === 'confirm') return { raceMs: dataTimeoutMs, serialMs: minDataTimeoutMs };
  return { raceMs: stage === 'search' ? 1_000 : 0, serialMs: 0 };
}

/** Returns the longest time that a call can take if the store answers every request, in seconds. */
export function maxCallSeconds(command: RaceCommand): number {
  const { raceMs, serialMs } = planWatches(command);
  return maxRaceSeconds(command) + maxOvertimeSeconds + (raceMs + serialMs) / 1000;
}

/**
 * The thresholds for confirming a failure: at least `runs` repetitions over `seconds`, with `hits` unexplained results.
 * Every serial order runs as often as the race. If the store were merely nondeterministic, the probability that its first
 * `hits` deviations all occur in the race, and none in a serial run, would be at most 2^-hits.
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
  // A failure that needs a fault must recur under this many separate faults.
  faults: 3,
};

/** Returns the session of each command. Elsewhere, a command is identified by its index in `sessions.flat()`. */
export const listOwners = ({ sessions }: Race<unknown>): readonly number[] =>
  sessions.flatMap((commands, session) => commands.map(() => session));

/**
 * `value` is canonical JSON, and `refused` is the store's error. `isAborted` is set if the client threw `Aborted`.
 * `unknown` is any other error, after which the command may or may not take effect. A serial run never records one.
 */
export type Reply =
  | { readonly value: string }
  | { readonly refused: string; readonly isAborted?: true }
  | { readonly unknown: string };

/** A dump, in which each facet is its canonical JSON. */
export type RaceData = { readonly [object: string]: { readonly [facet: string]: string } };

/** The result of sending the commands at once. */
export type RaceRun = {
  readonly replies: readonly Reply[];
  /** When each command was sent and answered, on a logical clock that ticks at each of those events. */
  readonly spans: readonly (readonly [sent: number, answered: number])[];
  /**
   * The indexes of the commands whose refusal or error must also occur in a serial order. It leaves out aborts,
   * refusals during a fault, and the refusal of a request whose repetition was in flight.
   */
  readonly unexcused?: readonly number[];
  /** The store's data after the race. Missing if a fault or an error prevented reading it. */
  readonly data?: RaceData;
  /** Set if the data violates an invariant, such as a unique constraint. It describes the violation. */
  readonly problem?: string;
};

/** A serial order of some or all of a race's commands. If `start` is set, they run on that data instead of the setup's. */
export type Serial = { readonly order: readonly number[]; readonly start?: RaceData };

/** The result of a serial run. `replies[i]` belongs to `order[i]`. `data` is null if the store refused to load `start`. */
export type SerialRun = Serial & { readonly replies: readonly Reply[]; readonly data: RaceData | null };

export type RaceRecord = {
  readonly model: RaceModel;
  /** The number of repetitions of the race. In the stage `orders`, it is the number of repetitions of each serial order. */
  readonly runs: number;
  /** The distinct results of the race, each with the number of repetitions that gave it. */
  readonly results: readonly (RaceRun & { readonly count: number })[];
  readonly serialRuns: readonly SerialRun[];
  /** The data after the setup, for the report. Set in the stage `confirm`. */
  readonly initial?: RaceData;
  /** Set if the same serial order gave different results. It says what differed. */
  readonly variation?: string;
  /** Set if the time was up before the serial orders had run as often as needed. */
  readonly isCutShort?: true;
  /**
   * Set if the data still changed this many milliseconds after the replies, although it had seemed settled. The record
   * then has no results, because they were read too early.
   */
  readonly lateMs?: number;
  /** The replies to the setup commands. Set in the stage `orders`. */
  readonly setupReplies?: readonly Reply[];
  /** Whether the store claims that it stays linearizable while nodes fail. Set in the stage `orders`. */
  readonly survivesFailovers?: boolean;
  /**
   * Set if a request had an unknown outcome. That is a racing command, or in the stage `fault` also a reset or a setup
   * command.
   */
  readonly interruption?: 'error' | 'timeout';
};

/**
 * Returns the time after which a restart of all nodes is sure to discard the commands that an interrupted race left in
 * flight. Usually that is the end of the call. If the only node broke the connection, it is the start of the call, so
 * that the restart that caused the error counts.
 */
export const findLastSend = (
  { invokedAt, completedAt }: { readonly invokedAt: number; readonly completedAt: number },
  { interruption }: RaceRecord,
  nodeCount: number,
): number => (interruption === 'error' && nodeCount === 1 ? invokedAt : completedAt);

/** The output of `runCommand`. */
export type RaceOutput = { readonly result: 'accepted'; readonly record: RaceRecord };
