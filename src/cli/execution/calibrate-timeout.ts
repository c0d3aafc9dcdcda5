/** Measures the timeout of a node program or a store. A search derives the timing of its faults from this timeout. */
import { StartupError, UnsupportedError } from '../../core/errors.ts';
import { type Calibration, calibrate, calibrationRequest } from '../../campaigns/explore/calibration.ts';
import { userSettings } from '../../campaigns/explore/draw-options.ts';
import { explainSlowService, minRecoveryTime } from '../../campaigns/explore/draw-liveness.ts';
import { defaultTimeout } from '../../campaigns/explore/draw-program.ts';
import { realTimeCommand } from '../../run/plan/command.ts';
import { programName } from '../program.ts';
import type { PlanRequest } from '../../run/plan/expand.ts';
import type { Test } from '../../run/plan/plan.ts';
import { GracePeriod } from './grace-period.ts';
import { type RunCommand, planTest, savingSettings } from './run-test.ts';

const evidenceTexts: { readonly [Kind in Calibration['evidence']]: string } = {
  elections: 'the typical time to elect a leader in a calibration run',
  timers: 'the period of its retries or gossip in a calibration run',
  none: 'a default, because a calibration run showed no elections, retries or gossip',
};

const leaderAdvice =
  'No leader was recognized. If the program has one, the search needs --set leader-message=TYPE --set term-field=NAME.';

/** A result of the calibration. The long form adds its source and how to change it. */
interface Note {
  readonly short: string;
  readonly long: string;
}

export interface Calibrated {
  /** For a node program, the request includes its timeout. */
  readonly request: PlanRequest;
  readonly measured: Calibration;
  /** Whether the system failed during the measurement. */
  readonly hasFailed: boolean;
  /** States the timeout, unless the user set it or the measurement failed. */
  readonly note?: Note | undefined;
}

/**
 * Calibrates a node program or a store, keeping a timeout that the user has set. Throws a UsageError if the simulation
 * cannot run the system.
 */
export async function calibrateTimeout(
  command: RunCommand,
  announce: (text: string) => void,
  signal: AbortSignal,
): Promise<Calibrated> {
  const { catalogue } = command;
  const system = catalogue.systems[command.request.system];
  const isStore = system?.kind === 'service';
  // Keep the node count that a store defines, for example through its roles, because the store may not work with any
  // other count.
  const request = isStore
    ? { ...command.request, nodeCount: command.request.nodeCount ?? system.nodeCount }
    : command.request;
  const probe = calibrationRequest(request, isStore);
  const test = planTest({ ...command, request: probe }, probe.seed);
  const hasTimeout = !isStore && Object.hasOwn(userSettings(request, test).system, 'timeout');
  const given = Number(test.plan.systemOptions['timeout']) || defaultTimeout;
  const completed = (): Test => (isStore ? planTest({ ...command, request: probe }, probe.seed) : test);
  using grace = new GracePeriod(signal, test.system);
  const calibration = await calibrate({ test, completed }, grace.cuttingOff, signal).catch((error: unknown) => {
    // Repeat a failed run of a store to save its logs.
    if (isStore && (error instanceof StartupError || error instanceof UnsupportedError))
      return calibrate({ ...savingSettings(command), test, completed }, grace.cuttingOff, signal);
    if (!(error instanceof UnsupportedError)) throw error;
    const realTime = realTimeCommand(planTest(command, request.seed), programName());
    throw new UnsupportedError(`${error.message}\n  ${realTime}`, { cause: error });
  });
  const { timeout, evidence, findings } = calibration;
  const hasFailed = findings.length > 0;
  for (const text of findings) announce(`The calibration run failed: ${text}`);
  const isAnnounced = !hasFailed && !signal.aborted;
  const advice = !isStore && evidence !== 'elections' && test.workload.name === 'lin-kv' ? ` ${leaderAdvice}` : '';
  const toNote = (long: string): Note | undefined => {
    const short = evidence === 'none' ? long : `Measured timeout: ${timeout} ms.`;
    return isAnnounced ? { long: long + advice, short: short + advice } : undefined;
  };
  if (isStore) {
    const note = request.faultBursts === undefined ? toNote(describeStoreTimeout(calibration, test)) : undefined;
    return { request, measured: calibration, hasFailed, note };
  }
  if (hasTimeout) return { request, measured: { ...calibration, timeout: Math.max(timeout, given) }, hasFailed };
  return {
    note: toNote(
      `Timeout of the program: ${timeout} ms, ${evidenceTexts[evidence]}. To change it, use --set timeout=MS.`,
    ),
    request: { ...request, set: { ...request.set, 'system.timeout': timeout } },
    measured: calibration,
    hasFailed,
  };
}

/** Says which stalls a search with derived recovery times detects. Null if the user has decided that. */
export function describeRecoveryTime(
  { request, measured, hasFailed }: Calibrated,
  system: Test['system'],
): Note | null {
  if (hasFailed || request.liveness !== true || request.recoveryTime !== undefined) return null;
  const why = explainSlowService(request, measured);
  if (why !== null) {
    const caveat = `Stalls are not findings, because ${why}. To detect them, use --recovery-time TIME.`;
    return { short: caveat, long: caveat };
  }
  const nodes = measured.failsOver ? 'a healthy majority' : 'the healed cluster';
  const time = `at least ${minRecoveryTime(system, measured)} s`;
  return {
    short: `Recovery time: ${time}.`,
    long: `Recovery time: ${nodes} gets ${time} to serve again. To change it, use --recovery-time TIME or --no-liveness.`,
  };
}

function describeStoreTimeout({ timeout, evidence }: Calibration, { system, plan }: Test): string {
  const reason =
    plan.nodes.length < 3
      ? 'failovers are measured only with at least 3 nodes'
      : system.leadership === undefined
        ? 'a calibration run showed no failover'
        : 'the store does not define status';
  const source =
    evidence === 'elections' ? 'the time of a failover in a calibration run' : `a default, because ${reason}`;
  return `Timeout of the store: ${timeout} ms, ${source}. To change it, use --fault-pattern timeout=TIME.`;
}
