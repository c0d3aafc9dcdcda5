/** The base of a run's phases. A phase does not know its successor; steps.ts has their order. */
import type { Observation } from '../../../core/observed/observations.ts';
import type { Duration } from '../../../core/time.ts';
import type { EndedOperation } from '../operations.ts';
import type { RunState } from '../run-state.ts';

export interface Transitions {
  /** Starts the next phase. It does nothing if this phase has been left. */
  readonly next: () => void;
  /** Ends the run, and skips its remaining phases. `why` is recorded in the history. */
  readonly end: (why?: Observation) => void;
  /** Advances the run at once, instead of on the next tick. */
  readonly advance: () => void;
}

export type PhaseClass = new (run: RunState, go: Transitions) => RunPhase;

export abstract class RunPhase {
  protected readonly run: RunState;
  protected readonly go: Transitions;

  constructor(run: RunState, go: Transitions) {
    this.run = run;
    this.go = go;
  }

  /** Called once, when the run reaches this phase. It calls `run.enter` if it starts a phase of the history. */
  abstract start(): void;

  /** Called on every tick while this is the current phase. Leaves the phase if it is complete or has timed out. */
  abstract advance(): void;

  /** Called for each operation that completes while this is the current phase. */
  ended(_operation: EndedOperation): void {}

  /** Extends the phase's own deadlines by the time for which the harness was paused. The driver extends `run.deadline`. */
  extend(_by: Duration): void {}

  /** Called when the run ends. It must cancel the phase's timers, because they would keep a real process alive. */
  close(): void {}
}
