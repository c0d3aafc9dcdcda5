/** What the workload `commands` must know about one dialect of SQL. */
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
  /** Matches a user's statement that builds another one from strings, and runs it. */
  readonly dynamic?: RegExp;
  /** Matches a user's statement that is skipped, because a correct engine may lose or change data after it. */
  readonly skipped?: RegExp;
  /** Returns a row for each column of each table. It has the table's name as a statement would write it, and the column's. */
  listColumns(reader: Reader): ReturnType<Query>;
  /** Returns the schema and the rows. A table is named as a statement would write it. */
  dump(reader: Reader): Promise<Dump>;
  /**
   * Describes the user data in all databases, as in `2 tables`, and returns the path of the engine's file or folder if it reveals that. Default: the
   * objects in the dump count.
   */
  surveyData?(reader: Reader): Promise<{ readonly found: readonly string[]; readonly path: Json | undefined }>;
  /** The statements that `verify` needs to have run once. Their errors are ignored. */
  readonly preparation?: readonly string[];
  verify?(reader: Reader): Promise<string | undefined>;
  isInternalError(error: Error): boolean;
  /** Whether the engine also uses this internal error for bad input, which a user's file may have. */
  mayBeRejection?(error: Error): boolean;
  readonly mayDiffer?: { readonly [facet: string]: string };
  readonly shell: SqlShell;
  /** Missing if the dialect does not support the workload `races`. */
  readonly races?: RaceDialect;
}

/** The statements of a race use the tables `t (id, a, b)` and `c (id, p)`. */
export interface RaceDialect {
  /** The strongest isolation that the engine has in all of its modes. */
  readonly model: 'serializable' | 'snapshot-isolation';
  /** Returns the first statements of each connection. `level` is an isolation level, such as `repeatable read`. */
  session?(level: string): readonly string[];
  /** The settings that make the engine end a deadlock sooner. Their errors are ignored. */
  readonly shortLockWaits?: readonly string[];
  /** A query for the mode of the database, and the statement that starts a transaction in some modes. Default: `BEGIN`. */
  readonly modeQuery?: string;
  readonly beginByMode?: { readonly [mode: string]: string };
  readonly hasSavepoints: boolean;
  readonly commitsBeforeSchemaChange?: true;
  /** The clauses that turn an `INSERT` into an upsert. */
  readonly upserts: readonly string[];
  /** Statements that change no data. */
  readonly maintenance: readonly string[];
  /** The changes of the schema that not every engine has. */
  readonly schemaChanges: readonly Statement[];
  readonly driver: RaceDriver;
}

/**
 * Returns JavaScript for the script of a bug report. The text in `connect` must define `async function connect()`, which opens a
 * connection and returns a function like `SqlEngine.querySession`. With a `doubt`, the script never reports that the bug is absent.
 */
export type RaceDriver = (statements: readonly string[]) => { readonly connect: string; readonly doubt?: string };

/** A promise about one column of a table. `references` refers to the column `id` of the table `t`. */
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

/** What the script of a bug report must know about an engine's own programs. Patterns are extended regular expressions. */
export interface SqlShell {
  /** Matches the start command, the files or the image of a node that runs this engine. */
  readonly software: RegExp;
  /** Set if the engine's shell opens the database file itself. */
  readonly isEmbedded?: true;
  /**
   * Returns shell code that defines the variable `programs` and the function `launch` of `ScriptedStore`. For an embedded
   * engine, `launch` reads from `$dir/input`, and the variable `opening` has its first statements. A server also needs
   * `is_listening`, `has_caught_up NODE`, and `client NODE WRAPPER...`, which replaces the shell with its client.
   */
  define(failure: CommandFailure<unknown>): string;
  /** Returns the lines that make a cluster of the new nodes. */
  setup?(failure: CommandFailure<unknown>): readonly string[];
  /** Returns why the script's nodes may differ from those of the run. */
  findDoubt?(failure: CommandFailure<unknown>): string | undefined;
  /** The patterns for the first line of any error, and of an internal one, as the shell prints them. */
  readonly error: string;
  readonly internalError: string;
  /** A format of `printf` for input that makes the shell print a text, even in a failed transaction. */
  readonly endMark: string;
  /** Returns the query for a facet of the dump, or without a facet for the object's definition. Undefined if there is none. */
  read(object: string, facet: string | undefined, type: string | undefined): string | undefined;
  /** A command that prints a file with the result of `read`, without the parts that may rightly differ. */
  readonly filter?: string;
  /** A query that returns one statement for each table, which reads all of its rows. */
  readonly listReads: string;
  /** Shell code that prepares the integrity check, and that runs it on `$node` and calls `found` if it fails. */
  readonly integrity?: { readonly setup?: readonly string[]; readonly check: string };
  /** The statement for each admin function of the built-in stores and the examples. */
  readonly admin?: ReadonlyMap<string, string>;
}

/** Adds the templates of later grammars to the rules of earlier ones. */
export function extendGrammar(...grammars: readonly Grammar[]): Grammar {
  const rules: Record<string, readonly string[]> = {};
  for (const [rule, templates] of grammars.flatMap((grammar) => Object.entries(grammar)))
    rules[rule] = [...(rules[rule] ?? []), ...templates];
  return rules;
}
