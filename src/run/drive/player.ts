/** A player performs the actions of a script, in place of the nemesis and the generator. */
import type { Generator } from '../../generators/generator.ts';
import type { FaultOrder } from '../schedule/scheduler.ts';

/** The player is also the generator of the main phase: it hands out the calls that are due. */
export interface Player extends Generator {
  /** Whether every call of the script has been invoked. */
  readonly isExhausted: boolean;
  /** Called when the setup has started, and again when the main phase has. */
  start(phase: 'setup' | 'main'): void;
  /** Skips the remaining actions. */
  stop(): void;
  /** Called whenever a call has completed. */
  ended?(): void;
  /** Called after each mark of the history, such as the confirmation of a fault. */
  advance?(): void;
}

export interface PlayerTargets {
  /** Asks the generator for calls. */
  readonly poll: () => void;
  readonly order: (order: FaultOrder) => void;
  /** Starts the main phase unless it has started, even if the cluster is not ready. */
  readonly startMain: () => void;
  readonly endMain: () => void;
}
