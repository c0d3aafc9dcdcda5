/** What the workload `commands` must know about one dialect of SQL. */
import type { RaceModel } from '../../../src/core/race.ts';
import type { CommandFailure } from '../../../src/core/command-steps.ts';
import type { Json } from '../../../src/core/json.ts';
import type { Dump } from '../../../src/core/store-commands.ts';

/**
 * The rules from which statements are drawn. Each rule lists templates, of which one is picked, so a repeated template
 * is more likely. generator.ts explains the placeholders in a template.
 */
export type Grammar = { readonly [rule: string]: readonly string[] };

/** How the text of a dialect differs from standard SQL. */
export interface Lexicon {
  /**
   * - `postgres` has dollar quotes, E'' strings and nested comments.
   * - `mysql` has backslashes in strings, backticks, # comments, executable comments and DELIMITER.
   * - `sqlite` quotes names with backticks or brackets.
   */
  readonly family: 'postgres' | 'mysql' | 'sqlite';
  /** The character that starts a command of the engine's own shell. */
  readonly metaPrefix: '\\' | '.';
}

/** Runs one statement, and returns its rows. Throws `Refused` if the engine has answered with an error. */
export type Query = (sql: string) => Promise<readonly (readonly Json[])[]>;

export interface Reader {
  readonly read: Query;
  /** Like `read`, but returns undefined if the engine answers with an error that is not an internal one. */
  readonly tryRead: (sql: string) => Promise<Awaited<ReturnType<Query>> | undefined>;
}

export interface SqlDialect {
  readonly grammar: Grammar;
  readonly lexicon: Lexicon;
  /** Matches a user's statement that can run a program, load code, use a file, reach a host or reconfigure the server. */
  readonly unsafe: RegExp;
  /** Matches dynamic SQL in a user's file, such as `EXECUTE IMMEDIATE`, which runs a statement built from strings. */
  readonly dynamic?: RegExp;
  /** Matches a user's statement that is skipped, because a correct engine may lose or change data after it. */
  readonly skipped?: RegExp;
  /** Returns a row for each column of each table. It has the table's name as a statement would write it, and the column's. */
  listColumns(reader: Reader): ReturnType<Query>;
  /** Returns the schema and the rows. A table is named as a statement would write it. */
  dump(reader: Reader): Promise<Dump>;
  /** The statements that `verify` needs to have run once. Their errors are ignored. */
  readonly preparation?: readonly string[];
  verify?(reader: Reader): Promise<string | undefined>;
  isInternalError(error: Error): boolean;
  /**
   * Whether the engine also raises this internal error for bad input, as PostgreSQL does with XX000. A user's file may
   * have such input.
   */
  mayBeRejection?(error: Error): boolean;
  readonly mayDiffer?: { readonly [facet: string]: string };
  readonly shell: SqlShell;
  /** Missing if the dialect does not support the workload `races`. */
  readonly races?: RaceDialect;
}

/** What the workload `races` must know about an engine. Its statements use the tables `t (id, a, b)` and `c (id, p)`. */
export interface RaceDialect {
  /** The strongest isolation level that the engine provides regardless of its mode (see `modeQuery`). */
  readonly model: 'serializable' | 'snapshot-isolation';
  /** Returns the first statements of each connection. `level` is an isolation level, such as `repeatable read`. */
  session?(level: string): readonly string[];
  /**
   * Whether a concurrent transaction may cause this refusal in a correct engine, which must satisfy `model`. Any other
   * refusal must also occur in a serial order.
   */
  isAbort(error: Error, model: RaceModel): boolean;
  /** The settings that make the engine end a deadlock sooner. Their errors are ignored. */
  readonly shortLockWaits?: readonly string[];
  /**
   * A query for a database setting that determines how transactions start. `beginByMode` maps its result to the statement
   * that starts one. Default: `BEGIN`.
   */
  readonly modeQuery?: string;
  readonly beginByMode?: { readonly [mode: string]: string };
  readonly hasSavepoints: boolean;
  readonly commitsBeforeSchemaChange?: true;
  /** The clauses that turn an `INSERT` into an upsert. */
  readonly upserts: readonly string[];
  /** Maintenance statements that must not change any data, such as `VACUUM`. */
  readonly maintenance: readonly string[];
  /** The schema changes that this engine supports in addition to the generator's portable ones. */
  readonly schemaChanges: readonly Statement[];
  /**
   * `program` is the module in `scripts/` with which a bug report's script repeats a race. `doubt` says why the script may
   * miss the bug. If it is set, the script never reports that the bug is absent.
   */
  readonly driver: { readonly program: `${string}.js`; readonly doubt?: string };
}

/** An SQL constraint on one column. `references` is a foreign key to `t (id)`. */
export type Constraint = {
  readonly kind: 'unique' | 'not null' | 'references';
  readonly table: string;
  readonly column: string;
};

/** A statement of a race. */
export type Statement = {
  readonly sql: string;
  /** Set if the rows of the reply are compared. */
  readonly hasReply?: true;
  /** The constraints that hold once the statement has been committed. */
  readonly adds?: readonly Constraint[];
  /** Set for a statement of the setup that inserts rows. */
  readonly fills?: true;
  /** Set for a statement between a savepoint and the rollback to it. Neither its reply nor its rejection counts. */
  readonly isUndone?: true;
};

/**
 * How a bug report's script runs an engine and its command-line client, such as `psql`. Patterns are POSIX extended
 * regexes.
 */
export interface SqlShell {
  /** Matches the start command, the files or the image of a node that runs this engine. */
  readonly software: RegExp;
  /** Set if there is no server, and the command-line client opens the database file itself, as `sqlite3` does. */
  readonly isEmbedded?: true;
  /**
   * Returns shell code that defines the variable `programs` and the function `launch`, as `ScriptedStore` describes them.
   * For an embedded engine, `launch` must read SQL from `$dir/input`, and the variable `opening` holds the statements to
   * send after each start. For a server, also define `is_listening`, `has_caught_up NODE`, and `client NODE WRAPPER...`,
   * which must `exec` the command-line client.
   */
  define(failure: CommandFailure<unknown>): string;
  /** Returns the shell lines that join the started nodes into a cluster, for example by setting up replication. */
  setup?(failure: CommandFailure<unknown>): readonly string[];
  /** Returns why the script may miss the bug, if its cluster differs from the original one, as when the run used Galera. */
  findDoubt?(failure: CommandFailure<unknown>): string | undefined;
  /** The patterns for the first line of any error, and of an internal one, as the shell prints them. */
  readonly error: string;
  readonly internalError: string;
  /**
   * A `printf` format for input that makes the client print `%s`, even in a failed transaction, such as psql's
   * `\echo %s`. The script uses it to find the end of a reply.
   */
  readonly endMark: string;
  /**
   * Returns the query that reads one facet of an object, such as a table's rows, or its definition if `facet` is
   * undefined. Returns undefined if the script cannot read it.
   */
  read(object: string, facet: string | undefined, type: string | undefined): string | undefined;
  /**
   * A command that replaces `cat` for printing the result of `read`, and removes the parts that may legitimately differ.
   */
  readonly filter?: string;
  /** A query that generates SQL: for each table, it returns a statement that reads all of its rows. */
  readonly listReads: string;
  /**
   * Shell code for the integrity check. `setup` runs once. `check` runs for each `$node`, and calls `found` on
   * corruption.
   */
  readonly integrity?: { readonly setup?: readonly string[]; readonly check: string };
  /** The SQL for each admin fault of the built-in stores and the examples, such as `VACUUM` for `compact`. */
  readonly admin?: ReadonlyMap<string, string>;
}

/** Adds the templates of later grammars to the rules of earlier ones. */
export function extendGrammar(...grammars: readonly Grammar[]): Grammar {
  const rules: Record<string, readonly string[]> = {};
  for (const [rule, templates] of grammars.flatMap((grammar) => Object.entries(grammar)))
    rules[rule] = [...(rules[rule] ?? []), ...templates];
  return rules;
}
