/**
 * Records for each check at the end of a run, such as the final reads or the comparison of the replicas, whether it was
 * completed, left unfinished or skipped.
 */
import { traitsOf } from '../../../core/environment-traits.ts';
import { formatCount, pluralize } from '../../../core/format.ts';
import { type Observation, ofKind } from '../../../core/observed/observations.ts';
import type { CheckAccount, CheckName, Exemption } from '../../../report/checks.ts';
import type { Test } from '../../plan/plan.ts';
import { type MarkEvent, observationsIn, sinceLastResume } from '../../history/marks.ts';
import { type FinalReadsInput, tallyFinalReads } from './coverage.ts';
import { readRecoveryFacts } from '../../facts/recovery-facts.ts';
import { servingNodes } from '../../facts/recording.ts';
import { type Ruling, declares, ruleOn } from '../../plan/recovery-policy.ts';
import { type InjectedRun, listUnreturned } from './fault-coverage.ts';
import { loadOf } from '../../plan/load.ts';

function accountForFinalReads(input: FinalReadsInput, observations: readonly Observation[]): readonly CheckAccount[] {
  const { planned, ok } = tallyFinalReads(input);
  const name = 'final-reads';
  if (ok < planned)
    return [{ name, gap: `${formatCount(planned - ok)} of ${pluralize(planned, 'final read')} did not succeed` }];
  if (ofKind(observations, 'late-final-reads').length > 0) return [{ name, gap: 'the final reads did not finish' }];
  return planned === 0 ? [] : [{ name }];
}

function accountForTour(observations: readonly Observation[]): CheckAccount {
  const name = 'tour';
  if (ofKind(observations, 'finished-tour').length > 0) return { name };
  const [abandoned] = ofKind(observations, 'abandoned-tour');
  if (abandoned === undefined) return { name, skipped: 'tour' };
  return {
    name,
    gap: abandoned.because === 'no-leader' ? 'status showed no single leader' : 'one of its stages took too long',
  };
}

function accountForConvergence(
  nodes: readonly string[],
  marks: readonly MarkEvent[],
  observations: readonly Observation[],
): CheckAccount {
  const name = 'convergence';
  if (marks.some(({ mark }) => mark.mark === 'finding' && mark.kind === 'divergence')) return { name };
  const [uncompared] = ofKind(observations, 'uncompared-replicas');
  if (uncompared !== undefined) return { name, gap: `peek kept failing on ${uncompared.nodes.join(', ')}` };
  const [unowned] = ofKind(observations, 'unowned-keys');
  if (unowned !== undefined) return { name, gap: `no node answered for ${pluralize(unowned.count, 'key')}` };
  // Report the comparison as skipped if a node's values were not read, or if the replicas differ. Neither problem has
  // failed the run, so the run's faults must have excused it.
  const compared = new Set(sinceLastResume(marks).flatMap(({ mark }) => (mark.mark === 'peek' ? mark.node : [])));
  const hasAgreed =
    nodes.every((node) => compared.has(node)) && ofKind(observations, 'differing-replicas').length === 0;
  return hasAgreed ? { name } : { name, skipped: 'comparison' };
}

export function accountForChecks(
  test: Test,
  run: Pick<InjectedRun, 'operations' | 'faults' | 'marks' | 'damaged'>,
  finalFrom: number,
): readonly CheckAccount[] {
  const { plan } = test;
  const observations = observationsIn(run.marks);
  const finalReads = { ...run, finalFrom, clients: plan, servers: servingNodes(test), corrupted: run.damaged };
  const members = plan.nodes.filter((node) => !listUnreturned(run.faults).includes(node));
  const hasLiveness = run.marks.some(({ mark }) => mark.mark === 'phase' && mark.phase === 'liveness');
  if (loadOf(test).checksRecovery && plan.stallTime === undefined)
    return accountForFinalReads(finalReads, observations);
  const accounts: readonly CheckAccount[] = [
    ...(plan.stallTime !== undefined && !hasLiveness ? [{ name: 'progress', skipped: 'progress' } as const] : []),
    ...(declares(test, 'anyMajorityServes') ? [accountForTour(observations)] : []),
    ...(declares(test, 'converges') ? [accountForConvergence(members, run.marks, observations)] : []),
  ];
  const explain = ({ name, skipped, ...rest }: CheckAccount): CheckAccount => {
    const because = explainChecks(test, run)(name);
    if (plan.stallTime === undefined) return { name, skipped: 'options', because };
    return skipped === undefined ? { name, ...rest } : { name, skipped, because };
  };
  return [...accountForFinalReads(finalReads, observations), ...accounts.map(explain)];
}

/**
 * Returns a function that explains why a recovery check, such as `converges`, was skipped or not enforced. For example,
 * a node may still have been down.
 */
function explainChecks(
  test: Test,
  { marks, damaged }: Pick<InjectedRun, 'marks' | 'damaged'>,
): (check: CheckName) => Exemption {
  const recorded = marks.flatMap(({ mark }) => (mark.mark === 'phase' ? (mark.rulings ?? []) : []));
  const hasNodeDown =
    damaged.length > 0 || ofKind(observationsIn(marks), 'not-ready').some(({ silent }) => silent !== undefined);
  // The history records whether a check was enforced only if the run got as far as that check. For any other check,
  // work out the answer from the state at the end of the run.
  const ruleNow = (check: CheckName): Ruling => {
    const isRealTime = !traitsOf(test.plan.environment).hasVirtualTime;
    const hasFindings = marks.some(({ mark }) => mark.mark === 'finding' && mark.node !== '');
    const state = { isRealTime, hasFindings, hasNodeDown, hasPendingRestart: false, keys: 0, usualRecovery: 0 };
    return ruleOn(check, test, readRecoveryFacts(test, marks, state));
  };
  return (check) =>
    (recorded.find((one) => one.check === check) ?? ruleNow(check)).why ?? (hasNodeDown ? 'node-down' : 'unreached');
}
