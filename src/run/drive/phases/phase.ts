/** The base of a run's phases. A phase does not know its successor; the driver supplies the transitions. */
import type { Observation } from '../../../core/observed/observations.ts';
import type { RunState } from '../run-state.ts';

export interface Transitions {
  /** Starts the next phase. */
  readonly next: () => void;
  /** Ends the run, and skips its remaining phases. `why` is recorded in the history. */
  readonly end: (why?: Observation) => void;
}

export abstract class RunPhase<OwnTransitions = unknown> {
  protected readonly run: RunState;
  protected readonly go: Transitions & OwnTransitions;

  constructor(run: RunState, go: Transitions & OwnTransitions) {
    this.run = run;
    this.go = go;
  }

  /** Called on every tick while this is the current phase. Leaves the phase if it is complete or has timed out. */
  abstract advance(): void;
}
