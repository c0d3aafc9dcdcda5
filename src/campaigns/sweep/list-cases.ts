/** Runs the further baselines of a sweep, and lists the cases of all of them. */
import { UsageError } from '../../core/errors.ts';
import { pluralize } from '../../core/format.ts';
import { survivalOf } from '../../run/plan/plan.ts';
import { note } from '../events.ts';
import type { ExploreOptions } from '../options.ts';
import { type Setup, planTest } from '../run-test.ts';
import { type Baseline, runBaseline, runPrepared } from './baseline.ts';
import { type SweepCase, planCases } from './cases.ts';

/** `whole` is the baseline of the whole cluster, which must have passed. */
export async function listCases(
  setup: Setup,
  whole: Baseline,
  { nodeCount }: Pick<ExploreOptions, 'nodeCount'>,
  signal: AbortSignal,
): Promise<readonly SweepCase[]> {
  // Replicas hide the damage to one node's files, so a cluster of one node is swept too, if the store allows one.
  const alone = { ...setup, request: { ...setup.request, nodeCount: 1 } };
  const single =
    nodeCount === undefined && whole.nodes.length > 1 && canPlan(alone)
      ? await tryBaseline(setup, 'A cluster of one node is not swept.', runBaseline(alone, signal))
      : null;
  return [...(single === null ? [] : await listOwn(alone, single, signal)), ...(await listOwn(setup, whole, signal))];
}

/** Returns the cases of one cluster size. `empty` is its baseline from empty data folders. */
async function listOwn(setup: Setup, empty: Baseline, signal: AbortSignal): Promise<readonly SweepCase[]> {
  const keepsUnsynced = survivalOf(planTest(setup, setup.request.seed)) === 'power';
  const cases = planCases(empty, keepsUnsynced);
  if (signal.aborted || !hasInstaller(empty) || !canPlan({ ...setup, request: { ...setup.request, prepared: true } }))
    return cases;
  const fallback = `The cases with ${pluralize(empty.nodes.length, 'node')} start from empty data folders, which is slower, because a run from prepared ones did not pass.`;
  const prepared = await tryBaseline(setup, fallback, runPrepared(setup, empty, signal));
  if (prepared === null) return cases;
  const fast = planCases(prepared, keepsUnsynced).filter(({ problem }) => problem.atStart !== true);
  const covered = new Set(fast.map(identifyFault));
  // The first incarnation may behave differently at the same site, so its cases are only postponed.
  return [...fast, ...cases.map((one) => ({ ...one, hasPreparedCopy: covered.has(identifyFault(one)) }))];
}

/** Whether most disk calls belong to the first start. Unlike a time, their number is the same in every shard. */
const hasInstaller = ({ calls }: Baseline): boolean => 2 * calls.filter(({ at }) => at <= 0).length > calls.length;

const identifyFault = ({ siteId, scope, problem }: SweepCase): string =>
  [siteId, scope, problem.effect, problem.persists, problem.failsRetry].join();

function canPlan(setup: Setup): boolean {
  try {
    planTest(setup, setup.request.seed);
    return true;
  } catch (error) {
    if (error instanceof UsageError) return false;
    throw error;
  }
}

/** If the baseline does not pass, notes `consequence` with the reason, and returns null. */
async function tryBaseline(setup: Setup, consequence: string, running: Promise<Baseline>): Promise<Baseline | null> {
  const skip = (reason: string): null => {
    note(setup.observer, `${consequence} ${reason.split('\n', 1).join('')}`);
    return null;
  };
  return await running.then(
    (one) => (one.run.report.outcome.exitCode === 0 ? one : skip(one.run.report.outcome.headline)),
    (error: unknown) => (error instanceof UsageError ? skip(error.message) : Promise.reject(error)),
  );
}
