/** The request to continue a command in the control container. It has its own file, because every command loads it. */
import type { PullOption, StoreOption } from '../campaigns/options.ts';
import type { Engine } from '../environments/container-engine/engine.ts';
import type { SupervisedKind } from '../environments/supervisor/limitations.ts';
import type { System } from '../protocol/system.ts';
import type { Source } from '../run/plan/plan.ts';
import type { JsonOptions, OutputOptions } from './options/output-options.ts';

/** The options of a command. Those that are not listed here may name files that it reads. */
export type PlacedOptions = StoreOption &
  PullOption &
  OutputOptions &
  JsonOptions & { readonly record?: string | undefined };

export interface Simulation {
  readonly needs: SupervisedKind;
  readonly options: PlacedOptions;
  readonly source: Source | null;
  /** Empty for a node program that has not been loaded. */
  readonly systems: readonly System[];
}

/** Ends a command on the host. The command line and the API catch it, and run the command again in the container. */
export class ContainerNeeded extends Error {
  override readonly name: string = 'ContainerNeeded';
  readonly simulation: Simulation;
  readonly engine: Engine;

  /** `cause` follows the word "because". */
  constructor(simulation: Simulation, engine: Engine, cause: string) {
    super(`Continuing in a Linux container, because ${cause}.`);
    this.simulation = simulation;
    this.engine = engine;
  }
}
