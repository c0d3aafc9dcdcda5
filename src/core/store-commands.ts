/**
 * The operations of the workload `commands`, which tests a store with its own commands and without a model of them. The
 * history has the commands and the _quiet points_: the dumps of all nodes, taken while no command is in flight.
 */
import type { CommandFailure } from './command-steps.ts';
import { groupBy } from './group-by.ts';
import type { Json } from './json.ts';
import type { RaceOutput, RaceSyntax } from './race.ts';
import type { Random } from './random.ts';
import { type Duration, nanoseconds, seconds } from './time.ts';

/** The names under which a history records the calls. */
export const describeCommands = 'describeCommands';
export const runCommand = 'runCommand';
export const readDump = 'readDump';

export const commandFunctions: readonly string[] = [describeCommands, runCommand, readDump];

const displayNames: ReadonlyMap<string, string> = new Map([
  [describeCommands, 'preparation'],
  [runCommand, 'command'],
  [readDump, 'dump'],
]);

/** Returns the display name of a history's function. It differs only for the three internal functions above. */
export const nameFunction = (f: string): string => displayNames.get(f) ?? f;

/**
 * The logical data of one node, by object and facet. An object is a key, a table or a user, and a facet is a part of it,
 * such as `rows` or `expiry`. Lists are compared in order, so sort a list whose order has no meaning.
 * - The facet `type` names the kind of object in reports.
 * - The facet `expiresIn` is the TTL of the object, or of a part of it, in seconds. It is never compared, and the whole
 *   object is ignored once it is about to expire.
 * - Null in place of an object means that it may expire at any time.
 */
export type Dump = { readonly [object: string]: { readonly [facet: string]: Json | undefined } | null };

/** The hooks that need no connection to a node. `Command` and `Description` must be JSON. */
export interface CommandSyntax<Command = Json, Description = Json> {
  /**
   * Called once per run. It picks the features of that run, and returns a function that draws one command. That function
   * receives the names of the objects in the latest dump, and the latest result of the hook `inspect`, or null. Use only
   * `random`, so that a seed repeats the run.
   */
  generator(random: Random, description: Description): (names: readonly string[], inspected: Json) => Command;
  /**
   * Returns the kind of a command, such as `HSET`. A pass counts the commands by kind. Default: the command's first word
   * or element, or its field `type`.
   */
  kindOf?(command: Command): string;
  /**
   * Lists the kinds of command that the generator can produce, so that `--set avoid` can reject a misspelled kind.
   * harness finds them by sampling the generator, so define this only if its commands depend on the store's data.
   */
  kinds?(description: Description): Iterable<string>;
  /** Returns a command in the store's own syntax, for reports. Default: its JSON. */
  format?(command: Command): string;
  /** Markdown for `bug-report.md` that says how to send a command as `format` writes it, if that is not obvious. */
  readonly notation?: string;
  /** Returns simpler forms of a command, such as the parts of a transaction, which shrinking tries in its place. */
  simplify?(command: Command): readonly Command[];
  /** Returns the commands inside a command, such as those of a transaction. Default: the result of `simplify`. */
  parts?(command: Command): readonly Command[];
  /** Whether to take dumps just before and after this command, because it will probably change nothing. Default: false. */
  dumpsAround?(command: Command): boolean;
  /**
   * Whether a correct store may take arbitrarily long for a command, so that a missing reply is not reported as a hang.
   * Give a function to decide that for each command. Default: false.
   */
  readonly mayBeSlow?: boolean | { check(command: Command): boolean }['check'];
  /**
   * Whether a dump has so little data that every command must finish quickly. Define this if commands get slower as the
   * data grows, as in SQL. A missing reply is then reported as a hang only if the run can be shrunk to such a small dump.
   */
  isSmallDump?(dump: Dump): boolean;
  /** Returns a shell script that repeats a failure without harness, for `bug-report.md`. */
  script?(failure: CommandFailure<Command>): string;
  /**
   * Set if `script` starts its own servers, and exits with 1 if it reproduces the bug and with 0 if it does not. harness
   * then runs the script once after shrinking. Default: false.
   */
  readonly scriptJudges?: boolean;
  /** Set if `harness explore` must use these commands only with `--workload commands`. Default: false. */
  readonly onlyIfNamed?: boolean;
}

/** Whether a command may take arbitrarily long. That is true of every command in a user's file, which could do anything. */
export const mayBeSlow = ({ mayBeSlow: own = false }: CommandSyntax, command: Json): boolean =>
  isFileCommand(command) || (typeof own === 'boolean' ? own : own(command));

/** What the workload knows about a store that has the hooks. */
export interface CommandSupport {
  /** The hooks that need no connection. Their generator has a timeout, which costs a watchdog thread for each command. */
  readonly syntax: CommandSyntax;
  /** The generator without the timeout, for a run on real time, which ends anyway if the generator blocks. */
  readonly unguardedGenerator: CommandSyntax['generator'];
  /** The same two fields for the workload `races`. Missing if the definition has no `reset`. */
  readonly races?: {
    readonly syntax: RaceSyntax;
    readonly unguardedGenerator: RaceSyntax['generator'];
    /** Whether races can be checked against a weaker model than serializability, such as snapshot isolation. */
    readonly knowsIsolationLevels: boolean;
    /** Whether all sessions use the same node, whatever the claim. */
    readonly usesOneNode: boolean;
  };
  /** Whether the commands are the operations of a service, which may work on in the background. */
  readonly isService: boolean;
  readonly hasPosition: boolean;
  readonly hasAtomicCommands: boolean;
  readonly hasVerify: boolean;
  /** Whether the user wrote a `script` hook, whose result may contain a password. */
  readonly hasOwnScript: boolean;
  /** The facets that are not compared, each with its reason. */
  readonly mayDiffer: { readonly [facet: string]: string };
  /** Reads the commands of a user's file or folder. @throws UsageError */
  readonly readFile: (path: string) => CommandFile;
}

/** A command of a user's file, as the history records it. `fileLine` is the file's name and the line, as in `a.sql:12`. */
export type FileCommand = { readonly fileLine: string; readonly command: Json };

export const isFileCommand = (value: unknown): value is FileCommand =>
  typeof value === 'object' &&
  value !== null &&
  'fileLine' in value &&
  'command' in value &&
  Object.keys(value).length === 2;

/**
 * Keeps one operation for each command of a user's file, preferably a successful one. A command such as `SET search_path`
 * is sent again on each new connection.
 */
export function withoutRepeats<Sent extends { readonly type: string; readonly input: unknown }>(
  commands: readonly Sent[],
): readonly Sent[] {
  const groups = groupBy(commands, (one) => (isFileCommand(one.input) ? one.input.fileLine : one));
  return [...groups.values()].map((sent) => sent.find(({ type }) => type === 'ok') ?? sent[0]);
}

/** The name of an object before and after a command, such as `table users`. It is null while the object does not exist. */
export type ObjectChange = readonly [before: string | null, after: string | null];

/** The command at `fileLine` restores a setting, such as `search_path`, that `file` has changed. */
export type Reset = { readonly setting: string; readonly file: string; readonly fileLine: string };

export interface CommandFile {
  /** `session` is set if the command changes only its connection. It names the setting or object that it changes. `ends` names those that the command removes. */
  readonly commands: readonly {
    readonly value: FileCommand;
    readonly session?: string;
    readonly ends?: readonly string[];
    readonly objects?: readonly ObjectChange[];
  }[];
  /** The lines and files that are not sent, each with its position. */
  readonly skipped: readonly string[];
  readonly resets?: readonly Reset[];
  /**
   * Set if a command may act outside its node, such as by writing a file. It gives the first one's line and the reason,
   * without a final period.
   */
  readonly escape?: string | undefined;
}

/** The input of `describeCommands` in a run that sends a user's file. `commands` is their number. */
export type FileSummary = {
  readonly commands: number;
  readonly skipped: readonly string[];
  /** The objects that the commands create and drop again, with the `fileLine` of both commands. Omitted if there are none. */
  readonly dropped?: readonly { readonly object: string; readonly createdAt: string; readonly droppedAt: string }[];
  readonly resets?: readonly Reset[];
};

/**
 * The result of `runCommand`. A rejected command is an `ok` operation too, because the store has answered it, and it may
 * have had an effect unless it is atomic. `neutral` is an accepted command that must not change the dump, such as a
 * transaction that is rolled back. `isInternal` marks an error with which the store reports a bug or a corruption.
 */
export type CommandResult = 'accepted' | 'neutral' | Rejection;

export type Rejection = { readonly rejected: string; readonly isAtomic: boolean; readonly isInternal?: true };

/** The output of `runCommand` in the history. `reply` is the JSON that the hook `run` has returned, cut if it is long. */
export type CommandOutput =
  | CommandResult
  | RaceOutput
  | { readonly result: 'accepted' | 'neutral'; readonly reply: string };

export const isRejected = (output: CommandOutput): output is Rejection =>
  typeof output === 'object' && 'rejected' in output;

export const withoutReply = (output: CommandOutput): CommandResult =>
  typeof output === 'string' || isRejected(output) ? output : output.result;

/** Returns the store's reply as JSON if an operation is a command that has one. */
export const findReply = ({ f, output }: { readonly f: string; readonly output: unknown }): string | undefined =>
  f === runCommand ? (output as { readonly reply?: string } | null)?.reply : undefined;

/** Returns the start of an error, for comparing errors. The rest may have addresses or a stack trace, which vary. */
export const identifyError = (text: string): string => text.slice(0, 400);

/** Returns the store's error if an operation is a command that it has rejected. */
export const findRejection = ({ f, output }: { readonly f: string; readonly output: unknown }): string | undefined =>
  f === runCommand ? (output as Partial<Rejection> | null)?.rejected : undefined;

/** Whether the dump must be the same as before the command. */
export const keepsDump = (output: CommandOutput): boolean =>
  isRejected(output) ? output.isAtomic : withoutReply(output) === 'neutral';

/**
 * Names a difference by the object's type, as in `list items` or `missing list`. The key itself is left out, so that
 * the same bug gets the same name in every run.
 */
export const nameFacet = ({ type = 'object', facet, values }: Difference): string =>
  facet === undefined ? `${values[1] === null ? 'missing' : 'extra'} ${type}` : `${type} ${facet}`;

/** Names the violation in which all replicas have changed their data without a command. */
export const nameChange = (change: Difference): string => `data changed (${nameFacet(change)})`;

/** The input of `readDump`. Times are in nanoseconds. */
export type DumpRequest = {
  /** How long the dumps must stay the same. */
  readonly settlesFor: number;
  /** How long the nodes may take to give equal dumps. */
  readonly within: number;
  /**
   * A shorter wait, for the trials of shrinking, whose result a final run confirms. If every node has answered, and the
   * unexpected dumps have stayed the same for this long, they are reported without waiting for `within`.
   */
  readonly givesUpAfter?: number;
  /**
   * Set in a search on isolated processes. It names the violations that earlier seeds have shown, such as
   * `data changed (list items)`. The run waits only briefly for such a change to go away, and continues past it.
   */
  readonly known?: readonly string[];
  readonly verifies?: true;
  /**
   * Asks for a fault after this quiet point. A number is the time for which the clients keep sending commands during the
   * fault. Otherwise they wait until it has healed. `quiet` accepts any fault, `failover` prefers an admin function that
   * moves the leadership, and `restart` prefers a restart of all nodes.
   */
  readonly event?: 'quiet' | 'failover' | 'restart' | number;
  /** If `event` is a number, how long the clients send commands before the fault starts, so that it can interrupt one. */
  readonly lead?: number;
  /** If `event` is a number, how long the fault lasts. By default, it lasts a random time of up to half of `event`. */
  readonly holdsFor?: number;
  /** Requests the same fault again that the last numeric `event` got. */
  readonly repeats?: boolean;
};

/** How long a node may take to answer one poll for its dump, or to verify its data. */
export const pollTimeout: Duration = seconds(20);

/** Returns the longest time that a quiet point can take: its wait, a last pause and poll, and the verification. */
export const maxDumpTime = ({ settlesFor, within }: DumpRequest): Duration =>
  nanoseconds(2 * settlesFor + within + 3 * pollTimeout);

/**
 * For each object of a dump, the digest of each facet: its JSON if that is short, and otherwise a hash. Null stands for
 * an object that may expire, and is not compared.
 */
export type Digests = { readonly [object: string]: { readonly [facet: string]: string } | null };

/** The value that a dump gives to a facet that the store has refused to return, such as the rows of a table. */
export const unreadable: Json = { unreadable: true };

/** A facet in which two dumps differ. */
export type Difference = {
  readonly object: string;
  /** The value of the object's facet `type`, if it has one. */
  readonly type?: string;
  /** Missing if one of the dumps lacks the whole object. */
  readonly facet?: string;
  /** The two values as JSON, shortened to the part that differs. Null for a missing object or facet. */
  readonly values: readonly [string | null, string | null];
  /** The smallest part of the facet that differs. Missing if the values differ as a whole. */
  readonly part?: DifferingPart;
  /** The object's facets that differ, for a report. If it is missing, the report shows `values`. */
  readonly rows?: readonly FacetRow[];
};

/** `path` leads from a facet to its part, as in `[2].name`. The values are shortened JSON, or null if they are missing. */
export type DifferingPart = { readonly path: string } &
  /**
   * The kind `order` means that two lists have the same elements in another order. `path` leads to the first that moved.
   */
  (
    | { readonly kind: 'value' | 'order'; readonly values: readonly [string | null, string | null] }
    /** The list of one dump has `count` elements that the other list lacks. */
    | { readonly kind: 'elements'; readonly side: 0 | 1; readonly first: string; readonly count: number }
  );

/** A text split for highlighting. The pieces with an odd index differ from the other dump: `['{"a":', '1', '}']`. */
export type MarkedText = readonly string[];

/** A facet in two dumps. A value is null if its dump lacks the facet. */
export type FacetRow = { readonly facet: string; readonly values: readonly [MarkedText | null, MarkedText | null] };

/** A node that gave no dump. */
export type Absence = {
  readonly node: string;
  readonly error: string;
  /** Whether the node was down or said that it cannot serve. Otherwise it timed out, or the hook has failed. */
  readonly isRefused: boolean;
  /** Set if the node was up, and has answered with a refusal. */
  readonly hasAnswered?: true;
};

/** The result of `readDump`. */
export type QuietPoint = {
  /** The time since which the dumps had not changed, in nanoseconds. */
  readonly since: number;
  /**
   * Why the polling ended:
   * - `agreed`: all nodes gave the expected dump for the settling time.
   * - `caught-up`: the dumps are not as expected, although the replicas have reported the same position.
   * - `deadline`: the dumps are not as expected, and had stopped changing long before the deadline.
   * - `unsettled`: at the deadline, the dumps were still changing, or the positions differed although the dumps did not.
   */
  readonly end: 'agreed' | 'caught-up' | 'deadline' | 'unsettled';
  /** The nodes that gave a dump. */
  readonly nodes: readonly string[];
  /** The nodes that give no dumps by design. */
  readonly abstained: readonly string[];
  /** The nodes that should have given a dump, but did not. */
  readonly absent: readonly Absence[];
  /** The number of replication groups that had at least two dumps to compare. */
  readonly groups: number;
  /** The dump of one node of each group. */
  readonly digests: Digests;
  /** Set if the hook `isSmallDump` has returned true for every dump. */
  readonly isSmall?: true;
  /** Where two replicas differ. */
  readonly differences: readonly (Difference & { readonly nodes: readonly [string, string] })[];
  /** What has changed since the previous quiet point, if the client had sent no command that could change it. */
  readonly changes: readonly Difference[];
  /**
   * The differences or changes beyond the first few. They appear in reports, but do not affect how a failure is
   * classified.
   */
  readonly further?: readonly (Difference & { readonly nodes?: readonly [string, string] })[];
  /** Set if `further` was truncated too. */
  readonly hasMoreDifferences?: true;
  /** A facet that was still changing, if `end` is `unsettled`. */
  readonly changing?: Difference;
  /** The result of `verify` on each node on which it has returned: a problem, or null. */
  readonly verified?: { readonly [node: string]: string | null };
  /** The error of a `verify` that has not returned. */
  readonly verifyError?: string;
  /** The internal error with which a node has kept answering the request for its dump. It ends the polling. */
  readonly internal?: { readonly node: string; readonly error: string };
  /** A clause that says what is wrong with a hook of the definition. */
  readonly mistake?: string;
  /** Set if the mistake is a dump with too many objects. */
  readonly isTooLarge?: true;
};

/**
 * Marks a `script` hook as built in. Such a hook writes no password, so its script is not masked. Masking a password such
 * as `root` would break it.
 */
export const markBuiltIn = <Hook extends (failure: never) => unknown>(hook: Hook): Hook =>
  Object.assign(hook, { isBuiltIn: true });
