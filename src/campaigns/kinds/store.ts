/**
 * The campaign settings for a store, such as etcd. It runs as separate processes under the simulation's supervisor.
 * harness cannot parse its messages, and it may take long to start and to fail over.
 */
import { StartupError, UnsupportedError } from '../../core/errors.ts';
import { inMilliseconds, inSeconds, milliseconds, seconds } from '../../core/time.ts';
import type { Test } from '../../run/plan/plan.ts';
import {
  type Calibration,
  describeTimeout,
  estimate,
  observeElections,
  planCalibration,
  unmeasured,
} from '../calibration/calibration.ts';
import { describeRecoveryTime } from '../calibration/recovery-time.ts';
import { GracePeriod } from '../grace-period.ts';
import { type Setup, savingSettings } from '../run-test.ts';
import { withStartLogs } from '../start-logs.ts';
import type { Kind, Preparation } from './kind.ts';
import { deadlinesOf, maxFailoverWait, minCallTimeout, roundTime } from '../../protocol/store-timing.ts';
import { formatTiming, givenTiming } from '../../run/plan/timing.ts';
import { loadOf } from '../../run/plan/load.ts';

export const store: Kind = {
  seeds: { explore: 100, matrix: 3 },
  prepareSearch,
  measuresNemeses: false,
  keepsNodeCount: true,
  stopsIfFutile: true,
  ignoresUnusedNemeses: false,
  savesFirstRuns: true,
  savesUndecidedSeed: true,
  startsSmall: true,
  // A failing seed can take minutes, so only shrinking repeats it.
  runsTwice: ({ isFirst, hasFailed }) => isFirst && !hasFailed,
  shrinking: {
    budgets: { shrink: 1200, explore: 300, matrix: 100 },
    keepsCluster: true,
    pace: () => seconds(1),
    needsFinalReads: false,
  },
  changeable: 'store',
  explainOtherSteps: ({ pattern }) =>
    `DIFFERENT from the recorded run. Either ${pattern.kind === 'script' ? 'the script, ' : ''}a library or another file that the store uses has changed, or the simulation cannot repeat this store exactly.`,
};

async function prepareSearch(setup: Setup, signal: AbortSignal): Promise<Preparation> {
  // Keep the node count that a store defines, for example through its roles, because it may not work with any other.
  const nodeCount = setup.request.nodeCount ?? setup.catalogue.systems[setup.request.system]?.nodeCount;
  const completed = (): Test => planCalibration(setup, nodeCount ?? 3, 60 + inSeconds(maxFailoverWait));
  const test = completed();
  // Do not measure the store's failover time for the workloads `commands` and `races`. They do not need it, because
  // they wait after each fault until the store has recovered.
  if (loadOf(test).checksRecovery)
    return { request: { ...setup.request, nodeCount }, measured: unmeasured, remarks: [] };
  const { failover: given } = givenTiming({ ...test, plan: { ...test.plan, timing: setup.request.timing } });
  const whyNoFailover = given === null ? 'the store has no failover' : explainNoFailover(test);
  using grace = new GracePeriod(signal, test.system);
  const settings = { test, completed, environment: grace.cuttingOff, signal };
  const method = { maxWait: whyNoFailover === null ? maxFailoverWait : seconds(0), isStore: true };
  const observed = await withStartLogs(setup, 'calibration', (logFolder) =>
    observeElections({ ...settings, logFolder }, method),
  ).catch((error: unknown) => {
    if (!(error instanceof StartupError || error instanceof UnsupportedError)) throw error;
    // Repeat the failed run to save its logs.
    return observeElections({ ...savingSettings(setup), ...settings }, method);
  });
  const measured: Calibration = {
    ...estimate(observed),
    ...(given && { timeout: inMilliseconds(given), evidence: 'elections' }),
  };
  const timing = {
    ...(measured.latency > 0 && { latency: roundTime(milliseconds(measured.latency)) }),
    ...(measured.evidence === 'elections' && !given && { failover: milliseconds(measured.timeout) }),
  };
  const isNeeded = deadlinesOf(timing).outage > deadlinesOf({}).outage || deadlinesOf(timing).call > minCallTimeout;
  const request = {
    ...setup.request,
    nodeCount,
    timing: isNeeded ? { ...timing, ...setup.request.timing } : setup.request.timing,
  };
  const source = given
    ? 'the failover time that you gave'
    : measured.evidence === 'elections'
      ? 'the time of a failover in a calibration run'
      : `a default, because ${whyNoFailover ?? 'a calibration run showed no failover'}`;
  const text = `Timeout of the store: ${measured.timeout} ms, ${source}. To change it, use --fault-pattern timeout=TIME.`;
  const timeout =
    request.pattern?.timeout === undefined
      ? [given ? { short: text, long: text } : describeTimeout(measured, text)]
      : [];
  const more = formatTiming({ ...request.timing, failover: roundTime(milliseconds(4 * measured.timeout)) });
  const moreTime = `If the store needs more time, add --timing ${more}.`;
  return {
    request,
    measured,
    report: observed.report,
    moreTime,
    remarks: [...timeout, ...describeRecoveryTime(request, test, measured)],
  };
}

/**
 * Returns the reason why harness cannot observe the store's failovers, or null if it can. `system.leadership` is set only
 * if the store has no leader, or does not report it.
 */
function explainNoFailover({ system, plan }: Test): string | null {
  if (plan.nodes.length < 3) return 'failovers are measured only with at least 3 nodes';
  return system.leadership === undefined ? null : 'the store does not define status';
}
