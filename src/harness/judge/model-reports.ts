/** Reports every consistency model of a run: whether it is claimed, whether it can be judged, and what the checkers found. */
import type { HistoryEvent, Value } from 'knossos-ts';
import { inSeconds } from '../../core/time.ts';
import { type AnyConsistencyModel, type Claim, anyConsistencyModels } from '../../protocol/system.ts';
import type { ModelReport } from '../../report/run-report.ts';
import { exceeded } from './assumptions.ts';
import { convergesWithin, mustAgreeWithin } from '../drive/recovery.ts';
import { type CheckBudget, decide, isObservant, keyType } from './consistency.ts';
import { deciderOf } from './isolation.ts';
import { type Found, undecided } from './model-finding.ts';
import type { LoggedFault } from './fault-log.ts';
import { type Test, canPeek, claimsOf } from '../plan/plan.ts';

export interface CheckLimits extends CheckBudget {
  /** Check only claimed models, as batches do. Default: every model that can be decided, staleness and convergence. */
  readonly onlyClaims?: true;
}

export const ordinaryLimits: CheckLimits = { milliseconds: 60_000, bytes: 2 ** 30 };

export interface ModelInput {
  readonly test: Test;
  readonly events: readonly HistoryEvent[];
  readonly faults: readonly LoggedFault[];
  readonly limits: CheckLimits;
  /** Whether the replicas agreed. Missing if no node was asked. */
  readonly eventual?: Found;
}

export async function modelReports({ test, events, faults, limits, eventual }: ModelInput): Promise<ModelReport[]> {
  const { workload } = test;
  const claims = claimsOf(test).filter((claim) => applies(claim, test));
  const shown = [...claims, ...(limits.onlyClaims === true ? [] : workload.decides)].map(({ model }) => model);
  const models = anyConsistencyModels.filter((model) => shown.includes(model));
  // A history without a successful operation satisfies every model, which proves nothing.
  if (!events.some(({ type, process }) => type === 'ok' && process !== 'nemesis'))
    return models.map((model) => {
      const claimed = claims.some((claim) => claim.model === model);
      return { model, claimed, judged: false, ...undecided('no operation succeeded') };
    });
  const decided = await decide(models, workload, events, limits);
  return models.map((model) => {
    const claim = claims.find((candidate) => candidate.model === model);
    const found = model === 'eventual' ? (eventual ?? noPeeks(test)) : (decided.get(model) ?? undecided('not checked'));
    const obstacle =
      claim === undefined ? null : (obstacleTo(claim, test, faults) ?? stoppedWaiting(claim, found, events));
    const summary = obstacle === null ? found.summary : `${found.summary}; not enforced, because ${obstacle}`;
    return { model, claimed: claim !== undefined, judged: claim !== undefined && obstacle === null, ...found, summary };
  });
}

const noPeeks = ({ workload }: Test): Found =>
  undecided(
    workload.peeks === true
      ? 'the run ended before the final values of the nodes were read'
      : `the ${workload.name} workload does not compare the final values of the nodes`,
  );

/** Whether the system claims anything about this workload, and the workload can decide all of it. */
export function areClaimsDecidable(test: Test): boolean {
  const claims = claimsOf(test).filter((claim) => applies(claim, test));
  return claims.length > 0 && claims.every(({ model }) => isDecidable(test, model));
}

/** The functions of the workload about which the system claims nothing. */
export const unclaimed = (test: Test): readonly string[] =>
  test.workload
    .functions(test.plan.workloadOptions)
    .filter((f) => !claimsOf(test).some(({ operations }) => operations.includes(f)));

/** Values of registers are compared at the end of every run. */
const isDecidable = ({ workload, system }: Test, model: AnyConsistencyModel): boolean =>
  deciderOf(workload, model) !== undefined ||
  (model === 'eventual' && canPeek(system) && isObservant(keyType(workload) ?? ''));

/** A claim about other operations, in a model that the workload cannot decide, does not apply to the run. */
const applies = (claim: Claim, test: Test): boolean =>
  uncoveredBy(claim, test).length === 0 || deciderOf(test.workload, claim.model) !== undefined;

/** The operations of the workload that the claim does not cover. */
const uncoveredBy = (claim: Claim, { workload, plan }: Test): readonly string[] =>
  workload.functions(plan.workloadOptions).filter((f) => !claim.operations.includes(f));

/** Replicas that differ break no claim if it allows them more time than the harness waits. */
function stoppedWaiting(claim: Claim, { valid }: Found, events: readonly HistoryEvent[]): string | null {
  if (claim.model !== 'eventual' || valid !== false) return null;
  const keys = new Set<Value>();
  for (const { key } of events) if (key !== undefined) keys.add(key);
  const within = convergesWithin([claim], keys.size);
  if (mustAgreeWithin(within)) return null;
  return `these options allow replicas ${Number(inSeconds(within).toPrecision(3))} s to converge, which is longer than the harness waits`;
}

/** Why a claim is reported and not judged. */
function obstacleTo(claim: Claim, test: Test, faults: readonly LoggedFault[]): string | null {
  const { plan } = test;
  const uncovered = uncoveredBy(claim, test);
  if (uncovered.length > 0) return `the claim does not cover ${uncovered.join(', ')}`;
  return exceeded(claim, faults, plan.nodes);
}
