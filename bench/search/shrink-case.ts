/** The two halves of a shrinking measurement: shrinking a failure, and replaying the result on the correct system. */
import type { Environment } from '../../src/environments/environment.ts';
import { simulation } from '../../src/environments/simulation/simulation.ts';
import { resolve } from '../../src/run/plan/expand.ts';
import type { RunPlan, Test } from '../../src/run/plan/plan.ts';
import { catalogue } from '../../src/catalogue/built-in.ts';
import type { RunReport } from '../../src/report/run-report.ts';
import { shrinkSimulation } from '../../src/campaigns/shrink/shrink-simulation.ts';
import { type TrialRunner, tryCandidate } from '../../src/campaigns/trials/candidate.ts';
import { type Trial, runTrial } from '../../src/campaigns/trial.ts';
import { findFailure } from '../../src/run/facts/failure-identity.ts';

export interface ShrunkCase {
  /** `violation`, or the kind of the finding. */
  readonly failure: string;
  /** The plan of the shrunk run, or null if the run's script did not reproduce the failure. */
  readonly plan: RunPlan | null;
  /** The exit code of the shrunk run when it is replayed. */
  readonly exitCode: number | null;
  readonly cpuSeconds: number;
}

/** Returns a function that reads the CPU seconds used from now on. */
export function startCpuClock(): () => number {
  const start = process.cpuUsage();
  return () => {
    const { user, system } = process.cpuUsage(start);
    return (user + system) / 1e6;
  };
}

/** Simulates a test without saving it. */
export const simulate = (test: Test, environment: Environment = simulation()): Promise<Trial> =>
  runTrial({ test, environment });

const inProcess: TrialRunner = (request) =>
  tryCandidate(
    request,
    simulation(request.stormLimit === undefined ? {} : { stormLimit: request.stormLimit }),
    catalogue,
  );

/** Shrinks a failed run on one core, within a budget of work. */
export async function shrinkCase(test: Test, report: RunReport, work: number): Promise<ShrunkCase> {
  const failure = findFailure(report);
  if (failure === null) throw new Error(`Seed ${test.plan.seed} did not fail.`);
  const spent = startCpuClock();
  const plan = await shrinkSimulation({
    test,
    failure,
    from: null,
    runners: [inProcess],
    budget: { work, timeUsed: () => 0 },
  });
  const used = spent();
  return {
    failure: failure.kind === 'finding' ? failure.finding : failure.kind,
    plan,
    exitCode: plan && (await replayExitCode(plan)),
    cpuSeconds: used,
  };
}

export const replayExitCode = async (plan: RunPlan): Promise<number> =>
  (await simulate(resolve(plan, catalogue))).report.outcome.exitCode;
