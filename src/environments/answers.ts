import type { Result } from './faults.ts';

export const failure = (error: string): { readonly ok: false; readonly error: string } => ({ ok: false, error });

export const success = <T>(value: T): Result<T> => ({ ok: true, value });

/** Combines the results for several nodes or links. Joins the errors if there are any, and the values otherwise. */
export function combineResults(answers: readonly Result<string>[]): Result<string> {
  const errors = answers.flatMap((answer) => (answer.ok ? [] : [answer.error]));
  if (errors.length > 0) return failure(errors.join('; '));
  return success(answers.flatMap((answer) => (answer.ok ? [answer.value] : [])).join('; '));
}
