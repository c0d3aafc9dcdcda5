/**
 * The steps of a run, in their order. To add one, write a `RunPhase` in phases/, and add it to `steps`. Phases do not
 * know each other; what a later one needs from an earlier one is in the `RunState`.
 */
import { AdminPhase } from './phases/admin.ts';
import { ConvergePhase } from './phases/converge.ts';
import { DeletePhase } from './phases/delete.ts';
import { FinalPhase } from './phases/final.ts';
import { HealPhase } from './phases/heal.ts';
import { LivenessPhase } from './phases/liveness.ts';
import { MainPhase } from './phases/main.ts';
import type { PhaseClass } from './phases/phase.ts';
import { QuiescePhase } from './phases/quiesce.ts';
import { RestartPhase } from './phases/restart.ts';
import { SetupPhase } from './phases/setup.ts';
import { WritePhase } from './phases/write.ts';
import type { RunState } from './run-state.ts';
import { mayRecoverAgain } from './second-recovery.ts';

interface Step {
  /** Asked when the run reaches the step. If it returns false, the run goes on with the next step. */
  readonly when?: (run: RunState) => boolean;
  readonly phases: readonly PhaseClass[];
}

const steps: readonly Step[] = [
  { phases: [SetupPhase, MainPhase] },
  { phases: [LivenessPhase], when: (run) => !run.interrupted && !run.isViolated },
  { phases: [HealPhase, QuiescePhase] },
  { phases: [FinalPhase, ConvergePhase], when: ({ test }) => test.workload.hasRepeatableFinal === true },
  // The second recovery. Its first restart precedes the admin functions, because a compaction could repair the damage.
  {
    phases: [WritePhase, RestartPhase, QuiescePhase],
    when: (run) => run.test.plan.secondRecovery !== undefined && mayRecoverAgain(run),
  },
  {
    phases: [WritePhase, DeletePhase, AdminPhase, RestartPhase, QuiescePhase],
    when: (run) => run.test.plan.secondRecovery === 'all' && run.oldKeys !== null && mayRecoverAgain(run),
  },
  // Check the latest recovery, unless an earlier step has done so.
  { phases: [FinalPhase, ConvergePhase], when: (run) => run.phase === 'quiesce' },
];

export function* listPhases(run: RunState): Generator<PhaseClass, undefined> {
  for (const { when, phases } of steps) if (when?.(run) ?? true) yield* phases;
}
