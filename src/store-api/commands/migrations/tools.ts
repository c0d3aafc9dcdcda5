/**
 * The conventions of migration tools: which files they run and in which order, and which comments they read as
 * directives. A tool is detected from the file names in a folder (Flyway's `V1__init.sql`), or from a directive in a file
 * (`-- +goose Up`).
 */
import { type Folder, arrangeDiesel, arrangeFlyway, arrangeSqitch } from './file-order.ts';

/** The conventions of one tool. The patterns for directives are matched against single trimmed lines. */
export interface MigrationTool {
  readonly name: string;
  /** Matches the path, within the folder, of a file that undoes a migration. */
  readonly undoFile?: RegExp;
  /**
   * Like `undoFile`, but a match counts only if another file has the same version, which the first group captures. For
   * example, `7_scale_down.sql` is an ordinary migration unless there is another file of version 7.
   */
  readonly pairedUndoFile?: RegExp;
  /** Returns the files that the tool runs, in its order. Returns undefined if the folder does not belong to this tool. */
  readonly arrange?: (folder: Folder) => readonly string[] | undefined;
  /** Matches the directive that starts an up migration, such as `-- +goose Up`. It also ends the previous statement. */
  readonly forward?: RegExp;
  /** Matches the directive that starts a down migration, which is skipped up to the next `forward` directive. */
  readonly undo?: RegExp;
  /** Set if `undo` could be an ordinary comment, such as `-- Down`. The tool is then detected only by `forward`. */
  readonly needsForward?: true;
  /**
   * Matches a directive that ends a statement, such as Drizzle's `--> statement-breakpoint`. Unlike the other directives,
   * it may be on the same line as that statement.
   */
  readonly separator?: RegExp;
  /**
   * Matches the tool's other directives, which must be removed because MySQL would not parse them as comments. They are
   * not used to detect the tool.
   */
  readonly ignored?: RegExp;
  /** Matches a directive that replaces the semicolon as the statement delimiter. Its group captures the new delimiter. */
  readonly delimiter?: RegExp;
  /** Set if a semicolon inside a statement is written twice. */
  readonly doublesSemicolons?: true;
}

export const migrationTools: readonly MigrationTool[] = [
  // The names of down migrations that many tools share, such as golang-migrate, SQLx and Diesel.
  {
    name: 'any tool',
    undoFile: /(?:^|[./])(?:down|undo|rollback)\.\w+$|(?:^|\/)(?:down|undo|rollback|revert)s?\//i,
    pairedUndoFile: /^((?:.*\/)?(?:\d+(?:[._-]\d+)*(?=[._-])|[^/_-]+)).*(?<=[_-])(?:down|undo|rollback)\.\w+$/i,
  },
  { name: 'Sqitch', arrange: arrangeSqitch },
  { name: 'Flyway', undoFile: /(?:^|\/)U\d[\d._]*__[^/]*$/i, arrange: arrangeFlyway },
  { name: 'Postgrator', undoFile: /(?:^|\/)\d+\.undo\.[^/]*$/i },
  { name: 'Diesel', arrange: arrangeDiesel },
  {
    name: 'goose and sql-migrate',
    forward: /^--\s*\+(?:goose|migrate)\s+up\b/i,
    undo: /^--\s*\+(?:goose|migrate)\s+down\b/i,
    separator: /--\s*\+(?:goose|migrate)\s+statement(?:begin|end)\b.*/i,
    ignored: /^--\s*\+(?:goose|migrate)\s/i,
  },
  { name: 'dbmate', forward: /^--\s*migrate:up\b/i, undo: /^--\s*migrate:down\b/i },
  { name: 'node-pg-migrate', forward: /^--[\s-]*up\s+migration/i, undo: /^--[\s-]*down\s+migration/i },
  { name: 'node-sqlite', forward: /^--\s+up$/i, undo: /^--\s+down$/i, needsForward: true },
  { name: 'tern', undo: /^---- create above \/ drop below ----/i },
  {
    name: 'Play',
    forward: /^(?:#|--).*!Ups\b/i,
    undo: /^(?:#|--).*!Downs\b/i,
    ignored: /^#(?![>-])/,
    doublesSemicolons: true,
  },
  {
    name: 'MyBatis',
    undo: /^--\s*\/\/\s*@UNDO\b/i,
    ignored: /^--\s*\/\//,
    delimiter: /^--\s*(?:\/\/\s*)?@DELIMITER\s+(\S+)/i,
  },
  {
    name: 'Liquibase',
    forward: /^--\s*(?:liquibase formatted|changeset\s+\S.*:\S)/i,
    ignored: /^--\s*(?:rollback|comment|preconditions?|precondition-[\w-]+|validCheckSum|property)\b/i,
    delimiter: /^--\s*changeset\s.*\bendDelimiter:"?(?:\\n)?([^\s"]+)/i,
  },
  { name: 'Drizzle', separator: /--> statement-breakpoint$/i },
];

/**
 * Matches a versioned Flyway migration. Flyway runs it even if its name looks like an undo, as `V3__scale_down.sql` does.
 */
const flywayVersion = /^V\d[\d._]*__[^/]*$/;

/** Whether a file undoes a migration. `names` are all files of its folder. */
export const isUndoFile = (name: string, names: readonly string[]): boolean =>
  !flywayVersion.test(name) &&
  migrationTools.some(({ undoFile, pairedUndoFile }) => {
    const version = pairedUndoFile?.exec(name)?.[1];
    const hasVersion = (other: string): boolean =>
      other !== name &&
      version !== undefined &&
      other.startsWith(version) &&
      /^[._-]/.test(other.slice(version.length));
    return undoFile?.test(name) === true || (version !== undefined && names.some(hasVersion));
  });
