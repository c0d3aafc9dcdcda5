/** Describes operations for the list and the plots. */
import { formatDuration } from '../../../../src/core/time-format.ts';
import { type OperationColumns, flags, outcomes } from '../../../operations/columns.ts';
import type { RunOperations, LeaderSpan } from '../../../operations/run-operations.ts';
import { outcomeNames } from '../../../plots/appearance.ts';

/** Describes an operation in full, including the details that do not fit in its row. */
export function describeOperation(run: RunOperations, index: number): string {
  const { operations, leaders, faults } = run;
  const { invoked, latency, process, key, node, text, error } = operations;
  const time = invoked[index] as number;
  const took = latency[index] as number;
  const nodeName = node.names[node.index[index] as number] as string;
  const on = key.names[key.index[index] as number] as string;
  const leader = leadersAt(leaders, time).find((one) => one.node === nodeName);
  const term = leader?.term == null ? '' : ` in ${leader.termName ?? 'term'} ${leader.term}`;
  const reason = error(index);
  const active = faults.filter(({ from, to }) => from <= time && time < (to ?? Infinity)).map(({ name }) => name);
  return [
    `process ${process[index]}`,
    ...(nodeName === '' ? [] : [leader === undefined ? nodeName : `${nodeName}, ${leader.role}${term}`]),
    ...(on === '' ? [] : [`key ${on}`]),
    text(index),
    `invoked at ${describeInstant(run, time)}`,
    took === Infinity
      ? 'no response'
      : run.isUntimed === true
        ? `completed at ${describeInstant(run, time + took)}`
        : formatDuration(took * 1e9),
    `${displayOutcome(operations, index).label}${reason === '' ? '' : `: ${reason}`}`,
    ...(active.length === 0 ? [] : [`during ${active.join(' and ')}`]),
  ].join(' · ');
}

/** Formats a time as `18.9340 s`, or as `position 12` if the history has no timestamps. */
export const describeInstant = ({ isUntimed }: RunOperations, time: number): string =>
  isUntimed === true ? `position ${Math.round(time)}` : `${time.toFixed(4)} s`;

export interface ShownOutcome {
  readonly mark: 'ok' | 'fail' | 'info' | 'stale' | 'unexplained' | 'impossible';
  readonly label: string;
}

export function displayOutcome({ type, marked }: OperationColumns, index: number): ShownOutcome {
  const outcome = outcomes[type[index] as number] ?? 'info';
  const flagged = marked[index] as number;
  if ((flagged & flags.impossible) !== 0) return { mark: 'impossible', label: 'impossible' };
  if ((flagged & flags.stale) !== 0) return { mark: 'stale', label: 'stale' };
  if ((flagged & flags.unexplained) !== 0) return { mark: 'unexplained', label: 'unexplained' };
  if ((flagged & flags.rejected) !== 0) return { mark: 'fail', label: 'rejected' };
  return { mark: outcome, label: outcomeNames[outcome] };
}

/** Returns the nodes that considered themselves leader at `time`. */
export const leadersAt = (leaders: readonly LeaderSpan[], time: number): readonly LeaderSpan[] =>
  leaders.filter(({ from, to }) => from <= time && time < (to ?? Infinity));
