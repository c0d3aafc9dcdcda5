/**
 * The conventions of migration tools: which files they run and in which order, and which comments they read as directives.
 * A tool's conventions apply to a folder whose names identify it, and to a file that has one of its markers.
 */
import { type Folder, arrangeDiesel, arrangeFlyway, arrangeSqitch } from './file-order.ts';

/** Each pattern for a directive is tested against one line, without its surrounding spaces. */
export interface MigrationTool {
  readonly name: string;
  /** Matches the path, within the folder, of a file that undoes a migration. */
  readonly undoFile?: RegExp;
  /**
   * Like `undoFile`, but it applies only if another file starts with the version that the pattern's first group captures.
   * `7_scale_down.sql` without another file of version 7 is an ordinary migration.
   */
  readonly pairedUndoFile?: RegExp;
  /** Returns the files that the tool runs, in its order. Returns undefined if the folder is not one of this tool. */
  readonly arrange?: (folder: Folder) => readonly string[] | undefined;
  /** If a file matches a pattern, the tool sends that statement after it, so that a setting does not outlast its file. */
  readonly restores?: readonly (readonly [change: RegExp, statement: string])[];
  /** Starts a section that is sent, and so ends the previous statement. */
  readonly forward?: RegExp;
  /** Starts a section that undoes the migration. It lasts until the next `forward` directive. */
  readonly undo?: RegExp;
  /** Set if `undo` may also be an ordinary comment, so that only `forward` identifies the tool. */
  readonly needsForward?: true;
  /** Ends the previous statement. Unlike the other directives, it may follow that statement on its line. */
  readonly separator?: RegExp;
  /** Matches the tool's other directives, which MySQL would not take for comments. It does not identify the tool. */
  readonly ignored?: RegExp;
  /** Its group is the text that ends a statement after this directive, in place of a semicolon. */
  readonly delimiter?: RegExp;
  /** Set if a semicolon inside a statement is written twice. */
  readonly doublesSemicolons?: true;
}

export const migrationTools: readonly MigrationTool[] = [
  // Many tools use these names, such as golang-migrate, SQLx and Diesel.
  {
    name: 'any tool',
    undoFile: /(?:^|[./])(?:down|undo|rollback)\.\w+$|(?:^|\/)(?:down|undo|rollback|revert)s?\//i,
    pairedUndoFile: /^((?:.*\/)?(?:\d+(?:[._-]\d+)*(?=[._-])|[^/_-]+)).*(?<=[_-])(?:down|undo|rollback)\.\w+$/i,
  },
  { name: 'Sqitch', arrange: arrangeSqitch },
  {
    name: 'Flyway',
    undoFile: /(?:^|\/)U\d[\d._]*__[^/]*$/i,
    arrange: arrangeFlyway,
    restores: [
      [/\b(?:set\s+(?:session\s+)?|set_config\s*\(\s*')search_path\b/i, 'RESET search_path'],
      [/^\s*set\s+(?:session\s+)?role\b/im, 'SET ROLE NONE'],
    ],
  },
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

/** Flyway runs a file with such a name, however the name ends. */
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
