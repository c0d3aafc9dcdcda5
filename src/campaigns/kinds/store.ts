/** A store runs under the supervisor. Its messages are opaque, and it may take long to start and to fail over. */
import { StartupError, UnsupportedError } from '../../core/errors.ts';
import { seconds } from '../../core/time.ts';
import type { Test } from '../../run/plan/plan.ts';
import { describeTimeout, estimate, observeElections, planCalibration } from '../explore/calibration.ts';
import { describeRecoveryTime } from '../explore/draw-liveness.ts';
import type { SearchPolicy } from '../explore/searches.ts';
import { GracePeriod } from '../grace-period.ts';
import { type Setup, savingSettings } from '../run-test.ts';
import type { Kind, Preparation } from './kind.ts';

export const store: Kind = {
  seeds: { explore: 100, matrix: 3 },
  prepareSearch,
  measuresNemeses: false,
  keepsNodeCount: true,
  savesUndecidedSeed: true,
  checksRepeats: true,
  shrinking: {
    budgets: { shrink: 1200, explore: 300, matrix: 100 },
    graceSeconds: 60,
    keepsCluster: true,
    pace: () => seconds(1),
    needsFinalReads: false,
  },
  changeable: 'store',
  explainOtherSteps: ({ script }) =>
    `DIFFERENT from the recorded run. Either ${script === undefined ? '' : 'the script, '}a library or another file that the store uses has changed, or the simulation cannot repeat this store exactly.`,
};

/** Stores are tuned for real networks, and some take several timeouts to fail over. */
const maxFailoverTime = seconds(20);

async function prepareSearch(setup: Setup, policy: SearchPolicy, signal: AbortSignal): Promise<Preparation> {
  // Keep the node count that a store defines, for example through its roles, because it may not work with any other.
  const nodeCount = setup.request.nodeCount ?? setup.catalogue.systems[setup.request.system]?.nodeCount;
  const request = { ...setup.request, nodeCount };
  const completed = (): Test => planCalibration(setup, nodeCount ?? 3);
  const test = completed();
  const whyNoFailover = explainNoFailover(test);
  using grace = new GracePeriod(signal, test.system);
  const settings = { test, completed, environment: grace.cuttingOff, signal };
  const method = { maxWait: whyNoFailover === null ? maxFailoverTime : seconds(0), skipsStartup: true };
  const observed = await observeElections(settings, method).catch((error: unknown) => {
    if (!(error instanceof StartupError || error instanceof UnsupportedError)) throw error;
    // Repeat the failed run to save its logs.
    return observeElections({ ...savingSettings(setup), ...settings }, method);
  });
  const measured = estimate(observed);
  const source =
    measured.evidence === 'elections'
      ? 'the time of a failover in a calibration run'
      : `a default, because ${whyNoFailover ?? 'a calibration run showed no failover'}`;
  const text = `Timeout of the store: ${measured.timeout} ms, ${source}. To change it, use --fault-pattern timeout=TIME.`;
  const timeout = request.faultBursts === undefined ? [describeTimeout(measured, text)] : [];
  return { request, measured, remarks: [...timeout, ...describeRecoveryTime(request, test, policy, measured)] };
}

/** Returns null if a failover of the store can be observed. */
function explainNoFailover({ system, plan }: Test): string | null {
  if (plan.nodes.length < 3) return 'failovers are measured only with at least 3 nodes';
  return system.leadership === undefined ? null : 'the store does not define status';
}
