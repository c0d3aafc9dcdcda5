/** What the workload `commands` must know about one dialect of SQL. */
import type { Json } from '../../../src/core/json.ts';
import type { Dump } from '../../../src/store-api/commands/command-fields.ts';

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
  readonly shell: {
    /** The command line of the engine's shell. */
    readonly command: string;
    /** Set if the shell opens the database file itself. It then takes that file as its last argument. */
    readonly isEmbedded?: true;
    /** For a server: how the script works in a database of its own. */
    readonly server?: {
      /** The flags with which the shell prints only rows, and fails at an error. */
      readonly strictFlags: string;
      /** The flags with which it goes on after an error. */
      readonly lenientFlags: string;
      /** The command that switches to a database, whose name follows. */
      readonly use: string;
      /** A query for the column `name`. It lists what a statement can reach from any database, such as roles. */
      readonly sharedNames: string;
    };
    /** A statement that checks the integrity of the whole database. */
    readonly check?: string;
  };
}

/** Adds the templates of later grammars to the rules of earlier ones. */
export function extendGrammar(...grammars: readonly Grammar[]): Grammar {
  const rules: Record<string, readonly string[]> = {};
  for (const [rule, templates] of grammars.flatMap((grammar) => Object.entries(grammar)))
    rules[rule] = [...(rules[rule] ?? []), ...templates];
  return rules;
}
