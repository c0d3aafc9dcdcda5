/** Connects the command line to the swarm, which draws the options of each seed. */
import { UnsupportedError, UsageError } from '../../core/errors.ts';
import { unknownName } from '../../core/suggest.ts';
import { type Calibration, calibrate, calibrationRequest } from '../../explore/calibration.ts';
import { userSettings } from '../../explore/draw-options.ts';
import { drawProgramRun } from '../../explore/draw-program.ts';
import { type Search, drawSwarm, isSearch, maxNodes, searches } from '../../explore/swarm.ts';
import { realTimeCommand } from '../../harness/plan/command.ts';
import { programName } from '../program.ts';
import type { Catalogue } from '../../harness/plan/catalogue.ts';
import { type PlanRequest, expand } from '../../harness/plan/expand.ts';
import type { ChosenEnvironment } from './environments.ts';
import { type RunCommand, planTest } from './run-test.ts';
import { type FlagValues, readString } from '../flag-values.ts';

/** Reads `--search`. Throws a UsageError for an unknown name. */
export function parseSearch(flags: FlagValues): Search {
  const search = readString(flags, 'search') ?? 'mixed';
  if (isSearch(search)) return search;
  throw unknownName('search', search, searches);
}

/** Returns a function that draws the request of each seed. Throws a UsageError if the request cannot be run. */
export function createSwarm(
  request: PlanRequest,
  chosen: ChosenEnvironment,
  catalogue: Catalogue,
  search: Search = 'mixed',
): (seed: number) => PlanRequest {
  if (search === 'classic' && request.strikes !== undefined)
    throw new UsageError('--search classic does not use fault bursts. Remove either --search or --fault-bursts.');
  const choice = { ...chosen.environment, reason: chosen.reason };
  const widest = expand({ ...request, nodeCount: request.nodeCount ?? maxNodes }, choice, catalogue);
  const nodeCount = request.nodeCount ?? widest.bug?.nodeCount;
  const nemesisInterval = request.nemesisInterval ?? widest.bug?.nemesisInterval;
  const draw = widest.system.kind === 'program' ? drawProgramRun : drawSwarm;
  return (seed) => draw({ ...request, nodeCount, nemesisInterval }, widest, seed, search);
}

const evidenceTexts: { readonly [Kind in Calibration['evidence']]: string } = {
  elections: 'the typical time to elect a leader in a calibration run',
  timers: 'the period of its retries or gossip in a calibration run',
  none: 'a default, because a calibration run showed no elections, retries or gossip',
};

/**
 * Returns the request with the timeout of its node program, which is measured unless the user has set it.
 * `hasFailed` is true if the program failed during the measurement. Throws a UsageError if the simulation cannot run the program.
 */
export async function withProgramTimeout(
  command: RunCommand,
  announce: (text: string) => void,
  signal: AbortSignal,
): Promise<{ readonly request: PlanRequest; readonly hasFailed: boolean }> {
  const { request, chosen } = command;
  const probe = calibrationRequest(request);
  const test = planTest({ ...command, request: probe }, probe.seed);
  if (Object.hasOwn(userSettings(request, test).system, 'timeout')) return { request, hasFailed: false };
  const { timeout, evidence, findings } = await calibrate(test, chosen.environment, signal).catch((error: unknown) => {
    if (!(error instanceof UnsupportedError)) throw error;
    const realTime = realTimeCommand(planTest(command, request.seed), programName());
    throw new UnsupportedError(`${error.message}\n  ${realTime}`, { cause: error });
  });
  for (const text of findings) announce(`The calibration run failed: ${text}`);
  if (findings.length === 0 && !signal.aborted)
    announce(`Timeout of the program: ${timeout} ms, ${evidenceTexts[evidence]}. To change it, use --set timeout=MS.`);
  const set = [...(request.set ?? []), `system.timeout=${timeout}`];
  return { request: { ...request, set }, hasFailed: findings.length > 0 };
}
