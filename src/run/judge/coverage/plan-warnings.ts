/**
 * Predicts from a plan that its run will test too little, so that the user need not wait for the verdict to learn it.
 */
import { type Fault, type FaultKind, type FaultVariant, isOneWay } from '../../../environments/faults.ts';
import { listModels } from '../../../report/reasons.ts';
import type { Catalogue } from '../../plan/catalogue.ts';
import { areClaimsDecidable, isEnforceable, onlyReads, uncoveredBy } from '../../plan/checkable-claims.ts';
import type { PlanRequest } from '../../plan/expand.ts';
import { type EnvironmentFaults, faultSupport } from '../../plan/fault-support.ts';
import { workloadFallbacks } from '../../plan/options.ts';
import { type Test, canPeek, claimsOf, isFaulty, liveFunctions, scheduleIn } from '../../plan/plan.ts';
import { timeLimitFor } from '../../plan/scheduled-faults.ts';
import { unsupported } from '../../plan/workload-support.ts';
import { adviseWrites, moreClients, mustObserveWrites } from './coverage.ts';

/** Returns the warnings about the tests of one command, without duplicates. */
export function listPlanWarnings(
  tests: readonly Test[],
  { pattern = { name: 'long' } }: Pick<PlanRequest, 'pattern'>,
  environment: EnvironmentFaults,
  catalogue: Catalogue,
): readonly string[] {
  const warnings = tests.flatMap((test) => [
    checkClients(test),
    checkClaims(test, catalogue),
    checkLiveness(test),
    checkSchedule(test, environment),
  ]);
  if (pattern.name !== 'long' && !tests.some(isFaulty))
    warnings.push(
      `--fault-pattern ${pattern.name} has no effect without faults. Add --nemesis partition, for example.`,
    );
  return [...new Set(warnings)].flatMap((text) => (text === null ? [] : `Warning: ${text}`));
}

function checkClients(test: Test): string | null {
  const { plan, system, workload } = test;
  if (workload.property !== undefined || !mustObserveWrites(workload.functions(plan.workloadOptions))) return null;
  if (onlyReads(test))
    return `The workload ${workload.name} will write nothing, so the run cannot pass. ${adviseWrites(system.operations.includes('write')).text}`;
  if (plan.concurrency > 1) return null;
  // A pass is still possible, because a client becomes a new process after an indeterminate call.
  return `A read must see another process's write, so a run with one client is unlikely to pass. ${moreClients.text}`;
}

function checkClaims(test: Test, { workloads }: Catalogue): string | null {
  const { plan, system } = test;
  // Skip eventual consistency if harness can read each node's local values. It then checks that model by comparing the
  // replicas at the end of the run, whatever the workload is.
  const claims = claimsOf(test).filter(({ model }) => model !== 'eventual' || !canPeek(system));
  const unchecked = claims.filter((claim) => uncoveredBy(claim, test).length === 0 && !isEnforceable(claim, test));
  if (unchecked.length === 0 || onlyReads(test)) return null;
  const other = Object.values(workloads).find((workload) => {
    const workloadOptions = workloadFallbacks(workload, system);
    const isSupported = unsupported(workload, system, workloadOptions).length === 0;
    return isSupported && areClaimsDecidable({ ...test, workload, plan: { ...plan, workloadOptions } });
  });
  const advice = other === undefined ? 'Name another model with --claim.' : `Use --workload ${other.name}.`;
  // A pass is still possible, because a linearizable history satisfies the weaker models.
  return `The workload ${plan.workload} cannot check ${listModels(unchecked.map(({ model }) => model))}, which ${system.name} claims, so the run is unlikely to pass. ${advice}`;
}

function checkLiveness(test: Test): string | null {
  const { plan, system, workload } = test;
  // With `--stall-time` or `--recovery-time`, there is nothing to warn about. Liveness is then checked even if the
  // system guarantees no progress, and only for the functions that the clients have called.
  if (!plan.liveness || plan.stallTime !== undefined) return null;
  if (!workload.functions(plan.workloadOptions).some((f) => liveFunctions(test).includes(f)))
    return `No claim of ${system.name} guarantees progress with this workload and these options, so the run cannot pass. Remove --liveness.`;
  if (workload.readOption === undefined || plan.workloadOptions[workload.readOption] !== 0) return null;
  return `--liveness waits for reads, but with ${workload.readOption}=0 only the final phase reads, so the run is unlikely to pass. Remove that setting, or --liveness.`;
}

function checkSchedule({ plan, system }: Test, environment: EnvironmentFaults): string | null {
  const schedule = scheduleIn(plan);
  if (schedule === undefined) return null;
  const { limitations } = faultSupport(system, environment);
  const variant = schedule.faults.map(({ fault }) => classify(fault)).find((one) => limitations?.has(one));
  if (variant !== undefined)
    return `${schedule.file} has ${variant} faults, which the environment ${environment.name} cannot inject, so the run cannot pass. Remove them, or use the --env in which they were recorded.`;
  if (schedule.timesFrom === undefined || schedule.faults.every(({ at }) => at < plan.timeLimit)) return null;
  return `${schedule.file} has faults after the time limit, so the run cannot pass. It needs --time-limit ${timeLimitFor(schedule)}.`;
}

/** Returns the name under which an environment would list the fault as unsupported. */
function classify(fault: Fault): FaultKind | FaultVariant {
  if (fault.kind === 'packets') return `packets:${fault.weather.type}`;
  if (fault.kind === 'disk') return `disk:${fault.trouble.type}`;
  return isOneWay(fault) ? 'partition:one-way' : fault.kind;
}
