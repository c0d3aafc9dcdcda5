/** Judges the assertions that have failed inside a store or a node program. */
import { judgeAssertion } from '../../../core/observed/exits.ts';
import { describeObservation } from '../../../core/observed/observation-text.ts';
import { type ObservationOf, ofKind } from '../../../core/observed/observations.ts';
import { affectedNodes, failsDiskCalls } from '../../../environments/faults.ts';
import type { FindingReport } from '../../../report/run-report.ts';
import { corruptedIn, listLastingFaults } from '../../facts/fault-log.ts';
import type { HistoryFacts, RunConditions } from '../../facts/run-facts.ts';
import { observationsIn } from '../../history/marks.ts';
import { type Test, claimsOf } from '../../plan/plan.ts';
import { listStartFaults } from '../../plan/scheduled-faults.ts';
import { exceedsSurvival } from '../../plan/survival.ts';
import { findExceededAssumption } from '../assumptions.ts';

type Run = RunConditions & Pick<HistoryFacts, 'marks'>;

interface ExcusedAssertion {
  readonly text: string;
  readonly assertionId: string;
}

/**
 * After these kinds of fault, harness may tolerate a failed assertion. Each value starts the sentence that reports the
 * assertion. It names no node, because the fault and the assertion may be on different nodes.
 */
const introductions = {
  'disk-error': 'After a disk error',
  corruption: "After a node's data was corrupted",
  'lost-data': 'After a fault that the system need not tolerate',
} as const;

export function judgeAssertions(
  test: Test,
  run: Run,
): { readonly findings: readonly FindingReport[]; readonly excused: readonly ExcusedAssertion[] } {
  const findings: FindingReport[] = [];
  const excused: ExcusedAssertion[] = [];
  for (const failure of ofKind(observationsIn(run.marks), 'failed-assertion')) {
    const { node, at, id, position } = failure;
    const text = describeObservation(failure);
    const circumstance = findCircumstance(test, run, failure);
    if (circumstance !== undefined && judgeAssertion(circumstance, test.plan.failOn) === 'excused')
      excused.push({ text: `${introductions[circumstance]}, ${text}`, assertionId: id });
    else findings.push({ kind: 'assertion', node, at, text, assertion: { id, position } });
  }
  return { findings, excused };
}

/**
 * Returns the kind of earlier fault that may excuse a failed assertion, if there was one. A disk error excuses only the
 * assertions of its own node. Corrupted or lost data excuses those of every node, because a node that has forgotten its
 * vote or its log breaks the invariants of its peers too.
 */
function findCircumstance(
  test: Test,
  run: Run,
  { node, at }: ObservationOf<'failed-assertion'>,
): keyof typeof introductions | undefined {
  const earlier = run.faults.filter(({ begunAt }) => begunAt <= at);
  // A disk fault can be active while the nodes first start, before the history records it. Read such faults from the
  // plan.
  const unrecorded = earlier.length === 0 ? listStartFaults(test.plan) : [];
  const lasting = [...unrecorded, ...listLastingFaults(earlier, at)];
  if (lasting.some((fault) => failsDiskCalls(fault) && affectedNodes(fault).some((one) => one === node)))
    return 'disk-error';
  if (corruptedIn(earlier).length > 0) return 'corruption';
  const all = [...unrecorded, ...earlier.map(({ begin }) => begin.fault)];
  if (test.system.kind === 'store' && exceedsSurvival(test, all)) return 'lost-data';
  // An assertion may rely on an assumption of the system, such as a bound on the clock error. Tolerate the failed
  // assertion if the faults have broken an assumption of every guarantee that the system declares.
  const exceeded = claimsOf(test).map((claim) => findExceededAssumption(claim, { ...run, faults: earlier }));
  return exceeded.length > 0 && !exceeded.includes(null) ? 'lost-data' : undefined;
}
