/** The icon and label that a row shows for the outcome of its operation. */
import { type OperationColumns, flags, outcomes } from '../../../operations/columns.ts';

export interface ShownOutcome {
  readonly mark: 'ok' | 'fail' | 'info' | 'stale' | 'impossible';
  readonly label: string;
}

const outcomeLabels = { ok: 'ok', fail: 'failed', info: 'indeterminate' } as const;

export function displayOutcome({ type, marked }: OperationColumns, index: number): ShownOutcome {
  const outcome = outcomes[type[index] as number] ?? 'info';
  const flagged = marked[index] as number;
  if ((flagged & flags.impossible) !== 0) return { mark: 'impossible', label: 'impossible' };
  if ((flagged & flags.stale) !== 0) return { mark: 'stale', label: 'stale' };
  return { mark: outcome, label: outcomeLabels[outcome] };
}
