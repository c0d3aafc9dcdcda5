/**
 * Excuses the violations and failed assertions that follow a restart whose `afterRestart` function never succeeded,
 * because the node then ran without a step that the store requires. Crashes still count: they may be the reason why the
 * function failed.
 */
import type { Operation } from 'knossos-ts';
import { describeObservation } from '../../../core/observed/observation-text.ts';
import { modelNoun } from '../../../report/labels.ts';
import type { RunReport } from '../../../report/run-report.ts';
import { firstLine } from '../../facts/findings.ts';
import type { MarkEvent } from '../../history/marks.ts';
import { violatedSince } from './refusals.ts';

/** The name of the coverage item that is unmet if `afterRestart` kept failing. */
export const restartItem = 'restarts completed';

export function excuseFailedRestarts(
  { marks, operations }: { readonly marks: readonly MarkEvent[]; readonly operations: readonly Operation[] },
  corrupted: readonly string[],
  { models, findings }: Pick<RunReport, 'models' | 'findings'>,
): Pick<RunReport, 'models' | 'findings' | 'coverage'> {
  const [first] = marks
    .flatMap(({ mark }) => (mark.mark === 'failed-restart' ? [mark] : []))
    // A corrupted node may hang and make `afterRestart` fail. Ignore that failure unless the node later served a call.
    .filter(
      ({ node, since }) =>
        !corrupted.includes(node) ||
        operations.some((one) => one.type === 'ok' && one.node === node && one.completedAt >= since),
    )
    .toSorted((one, other) => one.since - other.since);
  if (first === undefined) return { models, findings, coverage: [] };
  const violated = violatedSince(models, first.since);
  const assertions = findings.filter(({ kind, at }) => kind === 'assertion' && at >= first.since);
  const text = [
    describeObservation({ ...first, kind: 'pending-restart' }),
    ...violated.map(({ model }) => `Not counted: the history violates ${modelNoun(model)}.`),
    ...assertions.slice(0, 1).map((one) => `Not counted: ${firstLine(one.text)}`),
  ].join(' ');
  return {
    models: models.map((one) => (violated.includes(one) ? { ...one, judged: false } : one)),
    findings: findings.filter((one) => one.kind !== 'availability' && !assertions.includes(one)),
    coverage: [{ name: restartItem, met: false, text }],
  };
}
