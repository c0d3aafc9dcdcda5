/** A command of the workload `commands` for SQL: one statement, or a whole transaction. No transaction outlives it. */
import { Refused, isRedirect, isRefused } from '../../../src/store-api/failures.ts';

export type SqlCommand = {
  /** The statements that open a transaction. Shrinking leaves them and `end` as they are. */
  readonly begin?: readonly string[];
  readonly statements: readonly string[];
  readonly end?: readonly string[];
  /** Set for maintenance, and for a transaction that is rolled back. */
  readonly isNeutral?: true;
  /** Set if the workload should take dumps around the command. */
  readonly isChecked?: true;
  /**
   * Set if the statements after a rejected one are still sent, as an engine's shell sends them. Otherwise the transaction
   * goes straight to its end, because some errors abort it, and the next statements would then commit by themselves.
   */
  readonly continues?: true;
  /** Set if a user has written the statements. */
  readonly isFromFile?: true;
};

export const listStatements = ({ begin = [], statements, end = [] }: SqlCommand): readonly string[] => [
  ...begin,
  ...statements,
  ...end,
];

export const format = (command: SqlCommand): string =>
  listStatements(command)
    .join('; ')
    .replaceAll(/\s+/g, (space) => (space.includes('\n') ? ' ' : space));

const objectTypes =
  /\b(?:(?:MATERIALIZED|VIRTUAL) )?(?:TABLE|INDEX|VIEW|TRIGGER|FUNCTION|PROCEDURE|SEQUENCE|TYPE|DOMAIN|SCHEMA|DATABASE|EXTENSION)\b/;

/** Returns a name such as `INSERT`, `CREATE INDEX`, `ALTER TABLE RENAME` or `PRAGMA page_size`. */
export function kindOfStatement(statement: string): string {
  const start = statement.slice(0, 200).toUpperCase();
  const [verb = 'SQL', next = ''] = start.replace(/^\/\*M?!\d*/, '').match(/[A-Z_]+/g) ?? [];
  if (verb === 'PRAGMA') return `PRAGMA ${next.toLowerCase()}`;
  if (!['CREATE', 'ALTER', 'DROP'].includes(verb)) return verb;
  const kind = `${verb} ${objectTypes.exec(start)?.[0] ?? next}`;
  const action = kind === 'ALTER TABLE' ? /\s(ADD|DROP|RENAME|ALTER)\s/.exec(start)?.[1] : undefined;
  return action === undefined ? kind : `${kind} ${action}`;
}

export const kindOf = ({ begin, statements }: SqlCommand): string =>
  begin === undefined ? kindOfStatement(statements[0] ?? '') : 'transaction';

export const listParts = ({ begin, statements, isFromFile }: SqlCommand): readonly SqlCommand[] =>
  begin === undefined && statements.length === 1
    ? []
    : statements.map((one) => ({ statements: [one], ...(isFromFile && { isFromFile }) }));

/**
 * Sends a command, and throws its first rejection. An internal error takes precedence, and ends the command at once.
 * `execute` throws `Refused` for a statement that the engine has rejected.
 */
export async function runSql(
  { begin = [], statements, end = [], continues }: SqlCommand,
  execute: (sql: string) => Promise<unknown>,
  isInternalError: (error: unknown) => boolean,
): Promise<void> {
  const rejections: Error[] = [];
  let hasSent = false;
  /** Returns whether the engine has accepted all statements. */
  async function send(list: readonly string[], goesOn: boolean): Promise<boolean> {
    const before = rejections.length;
    for (const sql of list) {
      await execute(sql).catch((error: unknown) => {
        // Another node may repeat the command only if no part of it has run here.
        if (isRedirect(error) && hasSent) throw new Error(error.message, { cause: error });
        if (!isRefused(error) || isRedirect(error) || isInternalError(error)) throw error;
        rejections.push(error);
      });
      hasSent = true;
      if (rejections.length > before && !goesOn) break;
    }
    return rejections.length === before;
  }
  const hasBegun = await send(begin, false);
  if (hasBegun) await send(statements, continues === true);
  if (!hasBegun || !(await send(end, false))) await send(['ROLLBACK'], false);
  const [first] = rejections;
  if (first !== undefined) throw new Refused(first.message, { cause: first.cause });
}
