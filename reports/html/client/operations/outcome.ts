/** The icon and label that a row shows for the outcome of its operation. */
import { type OperationColumns, flags, outcomes } from '../../../operations/columns.ts';

export interface ShownOutcome {
  readonly mark: 'ok' | 'fail' | 'info' | 'stale' | 'impossible';
  readonly word: string;
}

const words = { ok: 'ok', fail: 'failed', info: 'indeterminate' } as const;

export function outcomeOf({ type, marked }: OperationColumns, index: number): ShownOutcome {
  const outcome = outcomes[type[index] as number] ?? 'info';
  const flagged = marked[index] as number;
  if ((flagged & flags.impossible) !== 0) return { mark: 'impossible', word: 'impossible' };
  if ((flagged & flags.stale) !== 0) return { mark: 'stale', word: 'stale' };
  return { mark: outcome, word: words[outcome] };
}
