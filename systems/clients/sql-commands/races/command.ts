/** A command of the workload `races` for SQL: one statement, or a whole transaction. */
import type { Json } from '../../../../src/core/json.ts';
import type { Turn } from '../../../../src/store-api/commands/races/race-hooks.ts';
import { Refused, isRedirect } from '../../../../src/store-api/failures.ts';
import { kindOfStatement } from '../command.ts';
import type { Query, Statement } from '../dialect.ts';

/** `position` places the statement among those of all sessions. */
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

/** A transaction can lose a statement. Its last statement can run by itself, at its own position or at that of the commit. */
export function simplify(command: RacingSql): readonly RacingSql[] {
  const { steps, ends } = command;
  if (ends === undefined) return [];
  if (steps.length > 3) return steps.slice(1, -1).map((_, index) => ({ ends, steps: steps.toSpliced(index + 1, 1) }));
  return steps.slice(1).map(({ position }) => ({ steps: [{ ...steps[1]!, position }] }));
}

/** Returns one reply for each step. After any error it rolls the transaction back, so a refused command must leave no trace. */
export async function runSteps({ steps, ends }: RacingSql, query: Query, turn: Turn): Promise<readonly Json[]> {
  const replies: Json[] = [];
  try {
    for (const { sql, position, hasReply } of steps) {
      await turn(position);
      const rows = await query(sql);
      replies.push(
        hasReply ? rows.toSorted((one, other) => (JSON.stringify(one) < JSON.stringify(other) ? -1 : 1)) : null,
      );
    }
  } catch (error) {
    if (ends !== undefined && replies.length > 0) await query('ROLLBACK').catch(() => null);
    // Another node may repeat the command only if no part of it has run here.
    throw isRedirect(error) && replies.length > 0 ? new Error(error.message, { cause: error }) : error;
  }
  if (ends === 'ROLLBACK') throw new Refused('the session rolled it back');
  return replies;
}
