/**
 * Lists the cases of a disk sweep. The cases are derived from a baseline, which is a run that records the disk calls.
 * This module may run further baselines: one with a single node, and others that start from prepared data folders, in
 * which the store is already installed.
 */
import { pluralize } from '../../core/format.ts';
import { survivalOf } from '../../run/plan/plan.ts';
import type { DiskSweepOptions } from '../options.ts';
import { type Setup, planTest } from '../run-test.ts';
import { type Baseline, runBaseline, runPrepared } from './baseline.ts';
import { type SweepCase, planCases } from './disk-cases.ts';
import { canPlan, canPrepare, tryBaseline } from './listing.ts';

/**
 * Returns the test cases of a disk sweep: first for a one-node cluster, if any, and then for the full cluster. `whole`
 * is a passing run of the full cluster, with its recorded disk calls.
 */
export async function listCases(
  setup: Setup,
  whole: Baseline,
  { nodeCount }: Pick<DiskSweepOptions, 'nodeCount'>,
  signal: AbortSignal,
): Promise<readonly SweepCase[]> {
  // Replicas hide the damage to one node's files, so a cluster of one node is swept too, if the store allows one.
  const alone = { ...setup, request: { ...setup.request, nodeCount: 1 } };
  const single =
    nodeCount === undefined && whole.nodes.length > 1 && canPlan(alone)
      ? await tryBaseline(setup, 'A cluster of one node is not swept.', runBaseline(alone, signal))
      : null;
  return [
    ...(single === null ? [] : await listCasesOf(alone, single, signal)),
    ...(await listCasesOf(setup, whole, signal)),
  ];
}

/**
 * Returns the test cases for one cluster size. `empty` is a recorded run whose nodes started with empty data folders.
 */
export async function listCasesOf(setup: Setup, empty: Baseline, signal: AbortSignal): Promise<readonly SweepCase[]> {
  const keepsUnsynced = survivalOf(planTest(setup, setup.request.seed)) === 'power';
  const cases = planCases(empty, keepsUnsynced);
  if (signal.aborted || !canPrepare(setup, empty)) return cases;
  const fallback = `The cases with ${pluralize(empty.nodes.length, 'node')} start from empty data folders, which is slower, because a run from prepared ones did not pass.`;
  const prepared = await tryBaseline(setup, fallback, runPrepared(setup, empty, signal));
  if (prepared === null) return cases;
  const fast = planCases(prepared, keepsUnsynced).filter(({ problem }) => problem.atStart !== true);
  const covered = new Set(fast.map(identifyFault));
  // The `fast` cases skip the store's installation. Keep the slow cases too, because a freshly installed node may
  // handle a fault differently. `hasPreparedCopy` postpones a slow case that has a fast equivalent.
  return [...fast, ...cases.map((one) => ({ ...one, hasPreparedCopy: covered.has(identifyFault(one)) }))];
}

const identifyFault = ({ siteId, scope, problem }: SweepCase): string =>
  [siteId, scope, problem.effect, problem.persists, problem.failsRetry].join();
