/**
 * Runs one boot: it starts the system once, and tests a series of network faults on it. The run is not saved, but is
 * recorded as a script that can repeat it.
 */
import { inSeconds, seconds } from '../../../core/time.ts';
import type { SentMessage } from '../../../environments/environment.ts';
import type { Director } from '../../../run/drive/director.ts';
import type { FinishedRun } from '../../../run/finish.ts';
import type { PlanRequest } from '../../../run/plan/expand.ts';
import { type Test, durationLimits } from '../../../run/plan/plan.ts';
import { openEnd } from '../../../run/schedule/scripted-scheduler.ts';
import { ScriptRecorder } from '../../../run/script/recorder.ts';
import { faultsIn } from '../../../run/plan/script.ts';
import { seedResult } from '../../seed-result.ts';
import { hasCheckedClaims } from '../case-outcome.ts';
import { withFaults } from '../../cases/baseline.ts';
import { runListing } from '../../cases/listing.ts';
import { type Setup, planTest } from '../../run-test.ts';
import { type BootPlan, BootProgram } from './boot-program.ts';
import { perform } from './pacing.ts';

/** Whether the run has checked the system's guarantees, and found no violation. */
export const hasKeptClaims = ({ run }: Pick<Boot, 'run'>): boolean => hasCheckedClaims(seedResult(run, []));

export interface Boot extends Pick<BootProgram, 'records' | 'occurrences' | 'cycles' | 'steps' | 'isOutgrown'> {
  readonly test: Test;
  readonly run: FinishedRun;
  /** The request that repeats the boot as a script. */
  readonly request: PlanRequest;
  /** The wall-clock time. */
  readonly seconds: number;
}

/**
 * Starts the system, and runs the cases of `plan`. `request` is a function because it is evaluated again once the store
 * has started: the choice of workload depends on the functions that the connected client has.
 */
export async function runBoot(
  setup: Setup,
  request: () => PlanRequest,
  plan: BootPlan,
  signal: AbortSignal,
): Promise<Boot> {
  const directed = (): PlanRequest => withFaults(request(), [], seconds(durationLimits['time-limit'][1]));
  const planned = (): Test => planTest({ ...setup, request: directed() }, setup.request.seed);
  const recorder = new ScriptRecorder(planned().plan);
  let program = undefined as BootProgram | undefined;
  const director: Director = {
    direct(controls) {
      program = new BootProgram(controls, plan);
      perform(program.run(), controls);
    },
    next(context) {
      const step = program?.clients.next(context);
      return step?.kind === 'call' ? { ...step, rest: director } : { kind: 'wait', until: openEnd, rest: director };
    },
    update: (event) => (program?.clients.update(event), director),
  };
  const startedAt = performance.now();
  const onMessage = (message: SentMessage): void => program?.observe(message);
  // With `end: 0`, `runListing` collects no messages. `BootProgram` collects them itself, through `onMessage`.
  const { run } = await runListing(setup, { request: directed, end: 0, onMessage, director, recorder }, signal);
  program?.close();
  const script = {
    ...(program?.faults.armEarlier(recorder.script()) ?? recorder.script()),
    needsSuccess: true as const,
  };
  const nemesis = faultsIn(script).length === 0 ? ['none'] : ['packets'];
  const timeLimit = Math.max(1, Math.ceil(inSeconds(script.end.at)));
  const { records = [], occurrences = [], cycles = 0, steps = 0, isOutgrown = false } = program ?? {};
  const repeated = { ...request(), script, nemesis, timeLimit };
  const time = (performance.now() - startedAt) / 1000;
  return { test: planned(), run, records, occurrences, cycles, steps, isOutgrown, request: repeated, seconds: time };
}
