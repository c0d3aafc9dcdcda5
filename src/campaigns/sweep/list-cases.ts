/** Runs the further baselines of a sweep, and lists the cases of all of them. */
import { UsageError } from '../../core/errors.ts';
import { survivalOf } from '../../run/plan/plan.ts';
import { note } from '../events.ts';
import type { ExploreOptions } from '../options.ts';
import { type Setup, planTest } from '../run-test.ts';
import { type Baseline, runBaseline } from './baseline.ts';
import { type SweepCase, planCases } from './cases.ts';

/** `whole` is the baseline of the whole cluster, which must have passed. */
export async function listCases(
  setup: Setup,
  whole: Baseline,
  { nodeCount }: Pick<ExploreOptions, 'nodeCount'>,
  signal: AbortSignal,
): Promise<readonly SweepCase[]> {
  const keepsUnsynced = survivalOf(planTest(setup, setup.request.seed)) === 'power';
  const alone = nodeCount === undefined && whole.nodes.length > 1 ? await runAlone(setup, signal) : [];
  return [...alone, whole].flatMap((baseline) => planCases(baseline, keepsUnsynced));
}

/** Replicas hide the damage to one node's files, so a cluster of one node is swept too, if the store allows one. */
async function runAlone(setup: Setup, signal: AbortSignal): Promise<readonly Baseline[]> {
  const skip = (reason: string): [] => {
    note(setup.observer, `A cluster of one node is not swept. ${reason.split('\n', 1).join('')}`);
    return [];
  };
  const alone = { ...setup, request: { ...setup.request, nodeCount: 1 } };
  try {
    planTest(alone, alone.request.seed);
  } catch (error) {
    if (error instanceof UsageError) return [];
    throw error;
  }
  return await runBaseline(alone, signal).then(
    (one) => (one.run.report.outcome.exitCode === 0 ? [one] : skip(one.run.report.outcome.headline)),
    (error: unknown) => (error instanceof UsageError ? skip(error.message) : Promise.reject(error)),
  );
}
