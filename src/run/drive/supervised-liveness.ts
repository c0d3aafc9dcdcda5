/**
 * What the liveness phase requires of a node program or a store under `--recovery-time`. Such a system has no claim
 * that says which nodes serve which operations, so the requirement is the weakest useful one: one update and one read
 * must succeed, on any healthy node. checks/group-progress.ts requires the same of each replication group.
 */
import { type Operation, effectsOf } from 'knossos-ts';
import { groupBy } from '../../core/group-by.ts';
import type { NodeId } from '../../core/ids.ts';
import type { Fault } from '../../environments/faults.ts';
import type { Claim } from '../../protocol/claim.ts';
import { capabilitiesOf } from '../../protocol/system-capabilities.ts';
import { type Test, claimsOf } from '../plan/plan.ts';
import { isPlainRead } from '../facts/final-read-ids.ts';
import { declares } from '../plan/recovery-policy.ts';

/**
 * Whether the liveness phase keeps the nodes down that failovers or quorum churn have sidelined last, instead of random
 * ones. A store's churn is excluded, because slow restarts would often look like stalls and end it. A protocol's churn
 * needs `repair-loss`, so that the seeds of released searches keep their traces.
 */
export function judgesLastMajority({ plan, system }: Pick<Test, 'plan' | 'system'>): boolean {
  if (plan.pattern.kind === 'failovers') return plan.stallTime !== undefined;
  const requirement = system.kind === 'program' ? plan.stallTime : plan.network.repairLoss;
  return plan.pattern.kind === 'churn' && requirement !== undefined;
}

/** The number of calls per node in one burst, before and after the recovery time. */
const burstCalls = { before: 6, after: 25 };

/**
 * Returns when the clients may call next, in nanoseconds since the phase settled. They pause for the second half of the
 * recovery time, so that a slow system can work off its backlog. A program also gets its calls in ever rarer bursts, and
 * then in one burst per `period`: a stalled leader may resend all pending calls in every message, at quadratic cost.
 */
export function nextCallsAt({ plan, system }: Test, waited: number, recoveryTime: number, period: number): number {
  if (waited >= recoveryTime / 2 && waited < recoveryTime) return recoveryTime;
  if (system.kind !== 'program') return waited;
  // The time of one call per node, even if every call times out.
  const cycle = plan.nodes.length * Math.max(1e9 / plan.rate, plan.operationTimeout / plan.concurrency);
  if (waited >= recoveryTime) {
    const offset = (waited - recoveryTime) % period;
    return offset < Math.max(burstCalls.after * cycle, plan.operationTimeout) ? waited : waited - offset + period;
  }
  const burst = burstCalls.before * cycle;
  const start = burst * 3 ** Math.floor(Math.log(Math.max(1, waited / burst)) / Math.log(3) + 1e-9);
  return waited < start + burst ? waited : Math.min(3 * start, recoveryTime);
}

/** Returns the system's claims, extended by the progress that `--recovery-time` requires after these faults. */
export function withRequiredProgress(test: Test, faults: readonly Fault[], hasWorked: boolean): readonly Claim[] {
  const { plan, system, workload } = test;
  // Unless a store declares that any majority serves, it may keep only three replicas however many nodes it has, and a
  // node that has just rejoined may have no vote yet.
  const isDeclared = declares(test, 'anyMajorityServes');
  const mayLackVoter = !isDeclared && faults.some(({ kind }) => kind === 'membership');
  // If no operation has succeeded, nodes that are down would wrongly appear to be the reason.
  const needsAll = !plan.liveness || !hasWorked || mayLackVoter;
  const maxDown = needsAll ? 0 : capabilitiesOf(system).mayHideShards && !isDeclared ? 1 : Infinity;
  const live = (healthy: readonly NodeId[], nodes: readonly NodeId[]): readonly string[] =>
    2 * healthy.length > nodes.length && nodes.length - healthy.length <= maxDown
      ? workload.functions(plan.workloadOptions)
      : [];
  return claimsOf(test).map((claim) => ({ ...claim, live }));
}

/** A transaction counts as an update, because the liveness phase ignores read-only transactions. */
export const isUpdate = ({ workload }: Test, f: string): boolean => workload.updates?.includes(f) ?? !isPlainRead(f);

/**
 * Picks the functions whose failures can show a stall: the updates and reads that have succeeded before. If no update or
 * no read has, a program must still serve one. A store need not, because its client or its definition may be at fault.
 */
export function pickRequiredFunctions(test: Test, operations: readonly Operation[]): readonly string[] {
  const counted = operations.filter((one) => one.f !== 'txn' || !effectsOf(one).readOnly);
  return [...groupBy(counted, ({ f }) => isUpdate(test, f)).values()].flatMap((calls) => {
    const successes = calls.filter(({ type }) => type === 'ok');
    const evidence = successes.length > 0 || capabilitiesOf(test.system).hasClientLibrary ? successes : calls;
    return [...new Set(evidence.map(({ f }) => f))];
  });
}
