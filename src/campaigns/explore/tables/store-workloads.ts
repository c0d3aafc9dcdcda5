/** Finds the workloads that test a store's claims, and draws the shape of a seed's workload. */
import { UsageError } from '../../../core/errors.ts';
import { includesAll } from '../../../core/options/nemesis-list.ts';
import type { Random } from '../../../core/random.ts';
import { areClaimsDecidable, isEnforceable } from '../../../run/plan/checkable-claims.ts';
import type { PlanRequest } from '../../../run/plan/expand.ts';
import { type Test, claimsOf, isFaulty } from '../../../run/plan/plan.ts';
import { loadOf } from '../../../run/plan/load.ts';

const functionsOf = ({ workload, plan }: Test): readonly string[] => workload.functions(plan.workloadOptions);

export const hasTransactions = (test: Test): boolean => functionsOf(test).includes('txn');

/** Whether `one` calls no function and uses no data type that `other` lacks. */
const addsNothingTo = (other: Test, one: Test): boolean =>
  functionsOf(one).every((f) => functionsOf(other).includes(f)) &&
  one.workload.decides.every(({ dataModel }) => other.workload.decides.some((own) => own.dataModel === dataModel));

/** Whether some seeds may go without faults. A user who names nemeses wants every seed to have them. */
export const allowsSeedsWithoutFaults = (request: PlanRequest, usual: Test): boolean =>
  includesAll(request.nemesis) || !isFaulty(usual);

/**
 * Returns a test for each workload that a search may draw, starting with `usual`. `expand` throws a UsageError if the
 * client or the user's options rule out a request.
 */
export function listWorkloads(
  request: PlanRequest,
  usual: Test,
  names: readonly string[],
  expand: (request: PlanRequest) => Test,
): readonly Test[] {
  const tests = [usual];
  for (const workload of names)
    try {
      const test = expand({ ...request, workload, nemesis: ['none'], pattern: undefined });
      // Skip a workload that decides by itself when faults happen, such as `commands`. For the workloads in this list,
      // the search chooses the fault schedule.
      if (loadOf(test).asksForFaults) continue;
      const isClaimed = areClaimsDecidable(test) && claimsOf(test).some((claim) => isEnforceable(claim, test));
      if (!isClaimed || tests.some((other) => addsNothingTo(other, test))) continue;
      if (isClaimedDuringFaults(test)) tests.push(expand({ ...request, workload }));
      else if (allowsSeedsWithoutFaults(request, usual)) tests.push(test);
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
    }
  return tests;
}

/**
 * Whether the store guarantees what the workload checks during faults too. Locks may expire. An eventually consistent
 * store may lose updates in a failover, as Redis documents, which a set or a counter would report as a violation.
 */
export function isClaimedDuringFaults(test: Test): boolean {
  const { system, workload } = test;
  const mayExpire = system.kind === 'store' && system.locksExpire === true && functionsOf(test).includes('acquire');
  const mayLoseUpdates = workload.settlement !== undefined && claimsOf(test).every(({ model }) => model === 'eventual');
  return !mayExpire && !mayLoseUpdates;
}

/** Draws the number and the lifetime of the keys, and the mix of operations. */
export function drawShape(test: Test, random: Random): ReadonlyMap<string, number> {
  const keys = random.pick([1, 2, 3, 5]);
  // Registers favor plain writes, which always change the state, over a cas, which often fails.
  const shape =
    test.workload.name === 'register'
      ? { keys, 'operations-per-key': 200, read: 100, write: 100, cas: 60 }
      : hasTransactions(test)
        ? drawTransactions(random)
        : { keys, 'operations-per-key': random.pick([10, 30, 100]) };
  return new Map(Object.entries(shape));
}

/**
 * Most keys are short-lived, because many isolation bugs need a read of a row that does not exist yet. Some seeds mix single
 * writes with reads of all keys, which shows the order in which each node makes commits visible.
 */
const drawTransactions = (random: Random): Readonly<Record<string, number>> =>
  random.chance(0.15)
    ? { keys: 8, 'operations-per-key': 8, 'max-txn-length': 1, 'read-fraction': 0, 'read-all-fraction': 0.6 }
    : {
        keys: random.pick([2, 2, 3, 5]),
        'operations-per-key': random.pick([5, 6, 6, 8, 32]),
        'max-txn-length': random.pick([4, 4, 5]),
        'read-fraction': 0.5,
        'read-all-fraction': 0,
      };
