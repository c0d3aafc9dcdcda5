/** A command of the workload `races` for SQL: one statement, or a whole transaction. */
import type { Json } from '../../../../src/core/json.ts';
import type { Turn } from '../../../../src/store-api/commands/races/race-hooks.ts';
import { Aborted, isRedirect, isRefused } from '../../../../src/store-api/failures.ts';
import { kindOfStatement } from '../command.ts';
import type { Reader, Statement } from '../dialect.ts';

/** A statement of a race. The statements of all sessions are sent in ascending order of `position`. */
export type Step = Statement & { readonly position: number };

export type RacingSql = {
  readonly steps: readonly Step[];
  /** Set if the first step starts a transaction, and the last one ends it in this way. */
  readonly ends?: 'COMMIT' | 'ROLLBACK';
};

export const alone = (statement: Statement): RacingSql => ({ steps: [{ ...statement, position: 0 }] });

export const format = ({ steps }: RacingSql): string => steps.map(({ sql }) => sql).join('; ');

export const kindOf = ({ steps, ends }: RacingSql): string =>
  ends === undefined ? kindOfStatement(steps[0]?.sql ?? '') : 'transaction';

export const listParts = ({ steps, ends }: RacingSql): readonly RacingSql[] =>
  ends === undefined ? [] : steps.slice(1, -1).map((step) => ({ steps: [step] }));

/**
 * Lists the candidates for shrinking a transaction, each with one statement fewer. If only one statement is left, the
 * candidates run it without a transaction, either at its own position or at that of the COMMIT.
 */
export function simplify(command: RacingSql): readonly RacingSql[] {
  const { steps, ends } = command;
  if (ends === undefined) return [];
  // A statement between SAVEPOINT and ROLLBACK TO can be removed only together with those two.
  const undone = steps.findIndex(({ isUndone }) => isUndone);
  if (undone >= 0 && steps.length === 5) return [];
  const removable = [...steps.keys()].slice(1, -1).filter((index) => undone < 0 || Math.abs(index - undone) > 1);
  if (steps.length > 3)
    return [
      ...(undone < 0 ? [] : [{ ends, steps: steps.toSpliced(undone - 1, 3) }]),
      ...removable.map((index) => ({ ends, steps: steps.toSpliced(index, 1) })),
    ];
  return steps.slice(1).map(({ position }) => ({ steps: [{ ...steps[1]!, position }] }));
}

/** Returns one reply for each step. After any error it rolls the transaction back, so a refused command must leave no trace. */
export async function runSteps(
  { steps, ends }: RacingSql,
  { read: query, tryRead }: Reader,
  turn: Turn,
): Promise<readonly Json[]> {
  const replies: Json[] = [];
  let followsRejection = false;
  try {
    for (const { sql, position, hasReply, isUndone } of steps) {
      await turn(position);
      const rows = await (isUndone ? tryRead : query)(sql);
      followsRejection = rows === undefined;
      replies.push(
        hasReply && rows ? rows.toSorted((one, other) => (JSON.stringify(one) < JSON.stringify(other) ? -1 : 1)) : null,
      );
    }
  } catch (error) {
    if (ends !== undefined && replies.length > 0) await query('ROLLBACK').catch(() => null);
    // A deadlock in a statement that was to be undone may end the whole transaction, so that its savepoint is gone.
    if (followsRejection && isRefused(error) && !isRedirect(error))
      throw new Aborted(error.message, { cause: error.cause });
    // After a redirect, the whole command is resent to another node. That is safe only if none of its steps has run here.
    throw isRedirect(error) && replies.length > 0 ? new Error(error.message, { cause: error }) : error;
  }
  if (ends === 'ROLLBACK') throw new Aborted('the session rolled it back');
  return replies;
}
