/**
 * Excuses failures that occur after the simulation has refused a system call that works on Linux. A failure still
 * counts if all of its evidence precedes the first refusal.
 */
import type { Operation } from 'knossos-ts';
import { describeObservation } from '../../../core/observed/observation-text.ts';
import { modelNoun } from '../../../report/labels.ts';
import type { FindingReport, ModelReport } from '../../../report/run-report.ts';
import type { MarkEvent } from '../../history/marks.ts';
import { firstLine } from '../../facts/findings.ts';

export interface AfterRefusals {
  readonly models: readonly ModelReport[];
  readonly findings: readonly FindingReport[];
  /** The refused calls, such as `splice`. Set only if a failure was excused. */
  readonly refusedCalls?: readonly string[];
  /** Sentences for the report that describe each refused system call, and the failures that were not counted. */
  readonly notes: readonly string[];
}

export function excuseAfterRefusals(
  marks: readonly MarkEvent[],
  models: readonly ModelReport[],
  findings: readonly FindingReport[],
): AfterRefusals {
  const refusals = marks.flatMap(({ mark }) => (mark.mark === 'refusal' ? [mark] : []));
  const [first] = refusals;
  if (first === undefined) return { models, findings, notes: [] };
  const violated = violatedSince(models, first.at);
  // Excuse what happened after the first refused system call. Availability is measured over the whole run, which
  // includes that time, so it is excused too.
  const excused = findings.filter(({ kind, at }) => at >= first.at || kind === 'availability');
  return {
    models: models.map((one) => (violated.includes(one) ? { ...one, judged: false } : one)),
    findings: findings.filter((one) => !excused.includes(one)),
    ...(violated.length + excused.length === 0 ? {} : { refusedCalls: refusals.map(({ call }) => call) }),
    notes: [
      ...refusals.map((refusal) => describeObservation({ ...refusal, kind: 'refused-call' })),
      ...violated.map(({ model }) => `Not counted: the history violates ${modelNoun(model)}.`),
      ...excused.slice(0, 1).map(({ text }) => `Not counted: ${firstLine(text)}`),
    ],
  };
}

/**
 * Returns the violated consistency models that would fail the run. Leaves out a model if its violation is known to have
 * happened before `time`.
 */
export function violatedSince(models: readonly ModelReport[], time: number): readonly ModelReport[] {
  const isEarlier = ({ model, impliedBy = model }: ModelReport): boolean =>
    models.some((one) => one.model === impliedBy && isViolatedBefore(one, time));
  return models.filter((one) => one.judged && one.valid === false && !isEarlier(one));
}

/** Whether the model was already violated before `time`. Only a counterexample or a cycle can show that. */
function isViolatedBefore({ counterexamples, refutation }: ModelReport, time: number): boolean {
  const proofs = [
    ...counterexamples,
    ...(refutation === undefined || refutation.cycle.length === 0 ? [] : [refutation]),
  ];
  const isOver = ({ completedAt }: Operation): boolean => completedAt < time;
  return proofs.some(({ operations }) => operations.every(isOver));
}
