/** The steps of a failure of the workload `commands`, as a bug report lists them. */
import type { Json } from './json.ts';

/** The steps that lead to a failure. */
export interface CommandFailure<Command = Json> {
  readonly nodes: readonly string[];
  /** The values of the store's options. */
  readonly options: { readonly [name: string]: string | number | boolean };
  readonly steps: readonly CommandStep<Command>[];
  /** The object in which the dumps differed. Undefined if the store failed in another way. */
  readonly object: string | undefined;
  /** Whether a node has crashed or exited by itself. */
  readonly hasCrashed: boolean;
}

export type CommandStep<Command = Json> =
  | {
      readonly type: 'command';
      readonly command: Command;
      readonly node: string | undefined;
      /** Set if the command must leave the dump unchanged: always (`neutral`), or only if it is rejected again (`rejected`). */
      readonly keepsDump?: 'neutral' | 'rejected';
    }
  | { readonly type: 'dump' }
  /** The start or the end of a fault. `variant` is the function's name if `nemesis` is `admin`. */
  | {
      readonly type: 'inject' | 'heal';
      readonly nemesis: string;
      readonly variant: string;
      readonly nodes: readonly string[];
    };

/** The steps of a short run, for people. */
export interface CommandSteps {
  /** The commands in the store's own syntax. The faults and the quiet points stand between them, in parentheses. */
  readonly lines: readonly string[];
  /** A shell script that takes those steps without harness. Missing if the definition cannot write one. */
  readonly script?: string;
}
