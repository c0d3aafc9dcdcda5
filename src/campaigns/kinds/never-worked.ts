/** Finds out whether a node program works at all, before a search spends seeds on it. */
import { toOutcome } from '../../run/judge/verdict/outcome.ts';
import { printable } from 'knossos-ts';
import type { PlanRequest } from '../../run/plan/expand.ts';
import type { FinishedRun } from '../../run/finish.ts';
import { drawLiveness } from '../calibration/recovery-time.ts';
import { type Setup, planTest, runTest } from '../run-test.ts';
import type { Preparation } from './kind.ts';
import { runTrial } from '../trial.ts';

/** Returns a request without faults that gives a slow program time to start and to reply. */
function faultFreeRequest({ request, measured }: Preparation): PlanRequest {
  const timeout = Math.max(1, measured.timeout / 1000);
  const operationTimeout = request.operationTimeout ?? Math.max(request.attemptTimeout ?? 0, 8 * timeout);
  return {
    ...request,
    seed: 1,
    nemesis: ['none'],
    pattern: undefined,
    liveness: false,
    nodeCount: request.nodeCount ?? 3,
    rate: 2,
    timeLimit: Math.max(request.timeLimit ?? 0, 30 * timeout),
    attemptTimeout: request.attemptTimeout ?? operationTimeout,
    operationTimeout,
  };
}

/**
 * Returns a saved run in which the program completed no operation, or null if the program works. The
 * calibration run alone cannot show that, because it isolates nodes.
 */
export async function checkNeverWorked(
  setup: Setup,
  calibrated: Preparation,
  signal: AbortSignal,
): Promise<FinishedRun | null> {
  const { request: base, measured } = calibrated;
  if (measured.hasServed || measured.findings.length > 0 || signal.aborted) return null;
  const faultFree = faultFreeRequest(calibrated);
  const plan = (request: PlanRequest) => planTest({ ...setup, request }, request.seed);
  const test = plan(drawLiveness(base, faultFree, plan(faultFree), { ...measured, failsOver: false }));
  const served = new AbortController();
  const { report } = await runTrial({
    test,
    environment: setup.chosen.environment,
    signal: AbortSignal.any([signal, served.signal]),
    onProgress: ({ counts }) => (counts.ok > 0 ? served.abort() : undefined),
  });
  // If the program crashed, let the search go ahead. Its seeds will hit the same crash, and the search then shrinks it.
  if (signal.aborted || report.counts.ok > 0 || report.findings.some(({ kind }) => kind !== 'liveness')) return null;
  const saved = await runTest(setup, test, signal);
  await setup.observer.writeReports(saved, 'never-worked');
  const [error] = report.operationErrors;
  const remarks = [
    `No fault was injected, and no seed was run.${error === undefined ? '' : ` Most frequent error: ${printable(error.text)}`}`,
    ...(saved.folder === null ? [] : [`The logs and the report are in ${saved.folder.path}`]),
  ];
  const reasons = [
    // If the run was inconclusive, keep its first reason. That reason may show that the problem lies in the simulation
    // rather than in the program.
    ...(report.outcome.exitCode === 2 ? (report.reasonData?.slice(0, 1) ?? []) : []),
    ...remarks.map((text) => ({ kind: 'remark', text }) as const),
  ];
  const outcome = toOutcome({ ...report.outcome, reasons });
  return { ...saved, report: { ...saved.report, outcome, reasonData: reasons } };
}
