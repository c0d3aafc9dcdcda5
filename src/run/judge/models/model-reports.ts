/**
 * Builds the report for each consistency model of a run: whether it is claimed, whether the claim is enforced, and the
 * checker's verdict.
 */
import type { HistoryEvent } from 'knossos-ts';
import { type Property, listProperties } from '../../../generators/workload.ts';
import type { Claim } from '../../../protocol/claim.ts';
import { type Guarantee, anyConsistencyModels, isQueueModel } from '../../../protocol/guarantees.ts';
import type { FalseSuspicion } from '../../../report/incident.ts';
import type { ModelReport } from '../../../report/run-report.ts';
import type { RunConditions } from '../../facts/run-facts.ts';
import { isApplicable, uncoveredBy } from '../../plan/checkable-claims.ts';
import { findExceededAssumption } from '../assumptions.ts';
import { type CheckBudget, checkModels } from './consistency.ts';
import { type ModelResult, undecided } from './model-result.ts';
import type { LoggedFault } from '../../facts/fault-log.ts';
import { claimDefaults } from '../../plan/options.ts';
import { type Test, claimsOf } from '../../plan/plan.ts';

export interface CheckLimits extends CheckBudget {
  /**
   * Whether to check only the models that the system claims, as a search over many seeds does. By default, harness
   * checks every model that the workload supports, and also staleness and convergence.
   */
  readonly onlyClaims?: true;
}

export const defaultCheckLimits: CheckLimits = { milliseconds: 60_000, bytes: 2 ** 30 };

export interface ModelInput extends Pick<RunConditions, 'clockError'> {
  readonly test: Test;
  readonly events: readonly HistoryEvent[];
  readonly faults: readonly LoggedFault[];
  /** Default: none. */
  readonly falseSuspicions?: readonly FalseSuspicion[];
  readonly limits: CheckLimits;
  /** The convergence result. Undefined if the final values of the nodes were not read. */
  readonly eventual?: ModelResult;
  /** The result for `Workload.property`. Undefined if the workload has none. */
  readonly property?: ModelResult | undefined;
}

export async function modelReports(input: ModelInput): Promise<ModelReport[]> {
  const { test, events, faults, falseSuspicions = [], limits, eventual, property } = input;
  const conditions = { nodes: test.plan.nodes, faults, falseSuspicions, clockError: input.clockError };
  const { workload } = test;
  const claims = claimsOf(test).filter((claim) => isApplicable(claim, test));
  const onlyClaims = limits.onlyClaims === true || claimDefaults(workload, claims) !== undefined;
  // Do not check `regular` or a queue model unless it is claimed. knossos-ts also omits them when asked for `all`
  // models.
  const unclaimed = onlyClaims
    ? []
    : workload.decides.filter(({ model }) => model !== 'regular' && !isQueueModel(model));
  const shown = [...claims, ...unclaimed].map(({ model }) => model);
  const own = claimedProperty(test)?.name;
  const standard = anyConsistencyModels.filter((model) => shown.includes(model) && model !== own);
  const models = own === undefined ? standard : [...standard, own];
  // A history without a successful operation satisfies every model vacuously.
  if (!events.some(({ type, process }) => type === 'ok' && process !== 'nemesis'))
    return models.map((model) => {
      const claimed = claims.some((claim) => claim.model === model);
      return { model, claimed, judged: false, ...undecided('no operation succeeded') };
    });
  const decided = new Map<Guarantee, ModelResult>(await checkModels(standard, workload, events, limits));
  decided.set('eventual', eventual ?? noPeeks(test));
  if (own !== undefined && property !== undefined) decided.set(own, property);
  return models.map((model) => {
    const claim = claims.find((candidate) => candidate.model === model);
    const found = decided.get(model) ?? undecided('not checked');
    const uncovered = claim === undefined ? null : whyNotCovered(claim, test);
    const exceeded = claim === undefined || uncovered !== null ? null : findExceededAssumption(claim, conditions);
    const exemption = uncovered ?? exceeded;
    const summary = exemption === null ? found.summary : `${found.summary}; not enforced, because ${exemption}`;
    return {
      model,
      claimed: claim !== undefined,
      judged: claim !== undefined && exemption === null,
      ...(exceeded === null ? {} : { exceeded }),
      ...found,
      summary,
    };
  });
}

/**
 * Returns the workload's own invariant to check. If the workload offers it in several strengths, this is the strongest
 * one that the system claims. The default is `Workload.property`.
 */
export const claimedProperty = (test: Test): Property | undefined =>
  listProperties(test.workload).find(({ name }) => claimsOf(test).some(({ model }) => model === name)) ??
  test.workload.property;

const noPeeks = ({ workload }: Test): ModelResult =>
  undecided(
    workload.peeks === true
      ? 'the run ended before the final values of the nodes were read'
      : `the ${workload.name} workload does not compare the final values of the nodes`,
  );

/** Explains which of the workload's functions the claim does not cover, or returns null if it covers all. */
function whyNotCovered(claim: Claim, test: Test): string | null {
  const uncovered = uncoveredBy(claim, test);
  return uncovered.length === 0 ? null : `the claim does not cover ${uncovered.join(', ')}`;
}
