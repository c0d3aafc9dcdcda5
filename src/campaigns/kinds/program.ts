/**
 * The campaign settings for a Maelstrom node program. It runs as a separate process under the simulation's supervisor.
 * harness can parse its messages, and takes its timeout from the option `timeout`.
 */
import { UnsupportedError } from '../../core/errors.ts';
import { includesAll } from '../../core/options/nemesis-list.ts';
import { milliseconds, seconds } from '../../core/time.ts';
import type { ObservedMessage } from '../../environments/environment.ts';
import { measureBestLatency } from '../../run/facts/latency.ts';
import { realTimeCommand } from '../../run/plan/command.ts';
import type { PlanRequest } from '../../run/plan/expand.ts';
import { longestTimeout } from '../../run/plan/options.ts';
import { type Test, faultNemesisNames } from '../../run/plan/plan.ts';
import {
  type Calibration,
  defaultTimeout,
  describeTimeout,
  estimate,
  findFirstTimeout,
  findTimerPeriod,
  maxLatency,
  observeElections,
  planCalibration,
  timeoutLimits,
} from '../calibration/calibration.ts';
import { describeRecoveryTime } from '../calibration/recovery-time.ts';
import { userSettings } from '../request.ts';
import { GracePeriod } from '../grace-period.ts';
import { programName } from '../installation.ts';
import { type Setup, planTest } from '../run-test.ts';
import type { Kind, Preparation } from './kind.ts';
import { checkNeverWorked } from './never-worked.ts';
import { runTrial } from '../trial.ts';

export const program: Kind = {
  seeds: { explore: 200, matrix: 3 },
  prepareSearch,
  measuresNemeses: true,
  keepsNodeCount: false,
  stopsIfFutile: false,
  ignoresUnusedNemeses: true,
  savesFirstRuns: false,
  savesUndecidedSeed: false,
  runsTwice: ({ isFirst, hasFailed }) => isFirst || hasFailed,
  shrinking: {
    budgets: { shrink: 600, explore: 120, matrix: 45 },
    keepsCluster: false,
    pace: ({ system, plan }) => milliseconds(longestTimeout(system.options, plan.systemOptions) || 1000),
    needsFinalReads: true,
  },
  changeable: 'code',
  explainOtherSteps: () =>
    'different from the recorded run, as expected if the program has changed. If it has not, the simulation cannot repeat it exactly.',
};

async function prepareSearch(setup: Setup, signal: AbortSignal): Promise<Preparation> {
  const test = planCalibration(setup, 3);
  const calibrated = applyTimeout(setup.request, test, await measure(setup, test, signal));
  const { request, measured } = calibrated;
  const neverWorked = await checkNeverWorked(setup, calibrated, signal);
  if (neverWorked !== null) return { ...calibrated, neverWorked };
  const remarks = [...calibrated.remarks, ...describeRecoveryTime(request, test, measured)];
  const prepared = { ...calibrated, remarks, looksPastExits: measured.findings.length === 0 };
  if (!measured.restoresState || !includesAll(request.nemesis)) return prepared;
  const planned = planTest(setup, request.seed);
  if (faultNemesisNames(planned).includes('kill')) return prepared;
  const why = 'The program restores state from its files, so its nodes are also killed.';
  return {
    ...prepared,
    request: { ...request, nemesis: [...planned.plan.nemeses, 'kill'] },
    remarks: [...remarks, { short: why, long: why }],
    addedNemeses: ['kill'],
  };
}

const faultFreeTime = seconds(15);

async function measure(setup: Setup, test: Test, signal: AbortSignal): Promise<Calibration> {
  using grace = new GracePeriod(signal, test.system);
  const environment = grace.cuttingOff;
  const messages: ObservedMessage[] = [];
  const method = { maxWait: milliseconds(timeoutLimits.max), messages };
  try {
    const observed = await observeElections({ test, environment, signal }, method);
    const { firstElection, findings, history } = observed;
    // The failovers may have delayed every call, so a program that seems slow is also measured without faults.
    const seemsSlow = findings.length === 0 && measureBestLatency([history]) > milliseconds(maxLatency);
    const short = { ...test, plan: { ...test.plan, timeLimit: faultFreeTime } };
    const more = seemsSlow && !signal.aborted ? [await runTrial({ test: short, environment, signal })] : [];
    const period = findTimerPeriod(messages, test.plan.nodes);
    // A lin-kv program probably elects a leader, even if none was recognized. `period` might then be the heartbeat
    // interval, which is too short as an estimate of the timeout. So also measure the first election timeout.
    const first = test.workload.name === 'lin-kv' ? findFirstTimeout(messages, test.plan.nodes) : null;
    const fallback = firstElection ?? (period === null ? null : Math.max(period, first ?? 0));
    return estimate(
      observed,
      fallback,
      more.map((one) => one.history),
    );
  } catch (error) {
    if (!(error instanceof UnsupportedError)) throw error;
    const realTime = realTimeCommand(planTest(setup, setup.request.seed), programName());
    throw new UnsupportedError(`${error.message}\n  ${realTime}`, { cause: error });
  }
}

const evidenceTexts: { readonly [Evidence in Calibration['evidence']]: string } = {
  elections: 'the typical time to elect a leader in a calibration run',
  timers: 'the period of its retries, gossip or first timer in a calibration run',
  none: 'a default, because a calibration run showed no elections, retries or gossip',
};

const leaderAdvice =
  ' No leader was recognized. If the program has one, the search needs --set leader-message=TYPE --set term-field=NAME.';

/** Sets the option `timeout` to the measured value, unless the user has set it. */
function applyTimeout(request: PlanRequest, test: Test, measured: Calibration): Preparation {
  const { timeout, evidence } = measured;
  if (Object.hasOwn(userSettings(request, test).system, 'timeout')) {
    const given = Number(test.plan.systemOptions['timeout']) || defaultTimeout;
    return { request, measured: { ...measured, timeout: Math.max(timeout, given) }, remarks: [] };
  }
  const text = `Timeout of the program: ${timeout} ms, ${evidenceTexts[evidence]}. To change it, use --set timeout=MS.`;
  const advice = evidence !== 'elections' && test.workload.name === 'lin-kv' ? leaderAdvice : '';
  return {
    request: { ...request, set: { ...request.set, 'system.timeout': timeout } },
    measured,
    remarks: [describeTimeout(measured, text, advice)],
  };
}
