/** Describes a failure as version 1.0 did, so that the known failures that it saved still match. */
import type { NodeExit } from '../core/observed/exits.ts';
import type { FailureId } from '../report/failure-id.ts';

/** Returns the error that version 1.0 recorded for this kind of finding, if it differs from today's. */
export function formerError(
  finding: string,
  { message, former, circumstances }: Partial<NodeExit>,
): NodeExit['former'] {
  // Version 1.0 omitted the position of a crash after a disk error.
  const lacksPosition = finding === 'exit' && circumstances?.includes('disk-error') === true;
  return lacksPosition && message ? { message: former?.message ?? message } : former;
}

/** Whether version 1.0 gave the outcome `crashed` to a failed case of a network sweep, as it did after a memory error. */
export const wasCrashedCase = (symptoms: readonly FailureId[]): boolean =>
  symptoms.every((one) => one.kind === 'finding' && one.finding === 'exit');
