/**
 * Derives the outcome of a sweep's case, such as `passed` or `crashed`, from its run. A case tests one fault at one disk
 * call or message.
 */
import type { Reaction } from '../../core/observed/fault-effects.ts';
import type { FailureId } from '../../report/failure-id.ts';
import { type Excuse, type FailOn, failOnChoices, listFailOn, noticeKinds } from '../../report/notices.ts';
import { wasCrashedCase } from '../../stored/symptom-aliases.ts';
import { toDiskSymptom } from '../cases/case-symptom.ts';
import { type SeedResult, isConclusive, isFailing } from '../seed-result.ts';
import { concurrentCalls } from './network/message-target.ts';
import { type PlannedCase, isMessageCase } from './stages.ts';
import { type CaseOutcome, type CaseResult, isMessageResult, type CaseIdentity, isFinding } from './results.ts';
import { weigh } from '../../run/judge/evidence.ts';

/**
 * The values of `--fail-on` that apply to each single run of a sweep. The other values, such as `crash`, apply only when
 * the sweep computes its overall verdict.
 */
export const failOnInRuns: readonly FailOn[] = failOnChoices.filter((name) =>
  listFailOn(({ isInCase }) => isInCase === undefined).includes(name),
);

const isShownBesideOutcome = ({ kind }: Excuse): boolean =>
  kind === 'unread-assertions' || failOnInRuns.some((name) => name === noticeKinds[kind].failOn);

export function toCaseResult(one: PlannedCase, result: SeedResult): CaseResult {
  const { kind, headline, reasons, affectedCall } = result;
  const withoutFault = one.problem.effect === 'none' ? one.problem.site.request : null;
  const { evidence: fault = withoutFault, reaction = '', effects = [] } = affectedCall ?? {};
  const asserted = result.excuses?.find((excuse) => excuse.kind === 'assertion');
  const [outcome, text] = ((): readonly [CaseOutcome, string] => {
    if (isFailing(result)) return ['failed', headline];
    if (result.refusedToStart === true) return ['refused', result.excusedError ?? headline];
    if (weigh(result) === 'unexplained') return ['undecided', reasons[0] ?? headline];
    if (fault === null) return ['missed', reasons[0] ?? ''];
    if (
      !(isMessageCase(one) && one.siteId !== concurrentCalls.id ? hasCheckedClaims(result) : lacksOnlyDeletes(result))
    )
      return ['undecided', reasons[0] ?? headline];
    if (asserted !== undefined) return ['crashed', asserted.text];
    const crash = effects.find((found): found is Reaction => found.kind === 'crashed');
    // For a disk fault, use the crash's own text. `reaction` ends when the fault is healed, and the crash may come later.
    if (crash !== undefined) return ['crashed', isMessageCase(one) ? reaction : crash.text];
    return [effects.some((found) => found.kind === 'exited') ? 'exited' : 'passed', reaction];
  })();
  const excuses = result.excuses?.filter(isShownBesideOutcome) ?? [];
  const own = { ...identifyCase(one), outcome, kind, fault, text, ...(excuses.length > 0 && { excuses }) };
  if (outcome === 'undecided' && result.symptoms)
    return { ...own, symptoms: result.symptoms, identity: result.identity };
  if (!isFinding(own)) return own;
  const symptoms = [...(outcome === 'failed' ? (result.symptoms ?? []) : []), toSymptom(own)];
  if (outcome === 'crashed' && asserted?.assertionId !== undefined) {
    const message = asserted.assertionId;
    return { ...own, symptoms: [{ kind: 'finding', finding: 'assertion', message }, ...symptoms], identity: message };
  }
  if (outcome !== 'failed') return { ...own, symptoms };
  const wasCrashed = isMessageCase(one) && fault !== null && result.symptoms && wasCrashedCase(result.symptoms);
  const alias = wasCrashed && { alias: toSymptom({ ...own, outcome: 'crashed' }) };
  return {
    ...own,
    symptoms: symptoms.map((it) => ({ ...it, ...alias })),
    identity: result.identity,
    ...(result.isUntested === true && { isUntested: true }),
  };
}

function toSymptom(one: CaseResult): FailureId {
  if (!isMessageResult(one)) return toDiskSymptom(one.outcome, one);
  const { from, to, request, reply } = one.message;
  const site = `${from && `${from} to ${to}: `}${reply === undefined ? '' : `${reply} reply to `}${request}`;
  return { kind: 'case', outcome: one.outcome, fault: one.effect, site };
}

export function identifyCase(one: PlannedCase): CaseIdentity {
  const { siteId, stage } = one;
  const order = 'order' in one && { order: one.order };
  if (isMessageCase(one)) {
    const { problem, isOfWrite } = one;
    return { siteId, message: problem.site, effect: problem.effect, stage, ...order, ...(isOfWrite && { isOfWrite }) };
  }
  const { site, effect, persists, failsRetry, atStart } = one.problem;
  const { call, file, functions } = site;
  const options = {
    effect,
    ...(persists && { persists }),
    ...(failsRetry && { failsRetry }),
    ...(atStart && { atStart }),
  };
  return { siteId, site: { call, file, functions }, ...options, scope: one.scope, stage };
}

/**
 * Whether a run with a network fault did enough checking to pass. It may pass even if some client function, such as
 * `read`, never succeeded. The run is short, and an earlier run without faults has shown that every function works.
 */
export const hasCheckedClaims = ({ kind, undecidable, coverage, cause }: SeedResult): boolean =>
  kind === 'valid' ||
  (cause?.kind === 'coverage' && undecidable.length === 0 && coverage.every(({ met, f }) => met || f !== undefined));

/** Whether the run was conclusive, or would have been if a `delete` had succeeded. A short run may have no delete. */
const lacksOnlyDeletes = (result: SeedResult): boolean =>
  isConclusive(result) || (hasCheckedClaims(result) && result.coverage.every(({ met, f }) => met || f === 'delete'));
