/** A player replays the calls and faults of a script, in place of the nemesis and the workload's generator. */
import type { Generator } from '../../generators/generator.ts';
import type { FaultOrder } from '../schedule/scheduler.ts';

/** Replays a script. It injects the faults itself, and acts as the generator from which the clients get their calls. */
export interface Player extends Generator {
  /** Whether every call of the script has been invoked. */
  readonly isExhausted: boolean;
  /** Called at the start of the setup phase, and again at the start of the main phase. */
  start(phase: 'setup' | 'main'): void;
  /** Skips the remaining actions. */
  stop(): void;
  /** Called whenever a call has completed. */
  ended?(): void;
  /** Called after each mark of the history, such as the confirmation of a fault. */
  advance?(): void;
}

export interface PlayerTargets {
  /** Makes the idle clients ask the generator for their next calls. */
  readonly poll: () => void;
  readonly order: (order: FaultOrder) => void;
  /** Starts the main phase unless it has started, even if the cluster is not ready. */
  readonly startMain: () => void;
  readonly endMain: () => void;
}
