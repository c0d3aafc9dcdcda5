/** The steps of a failure of the workload `commands`, as a bug report lists them. */
import type { Json } from './json.ts';

/**
 * How a node was started, for a bug report. Its folder and addresses are rewritten to work on any machine, and each
 * secret is replaced by `[redacted]`.
 */
export interface NodeSetup {
  readonly node: string;
  /** The node's data folder. For a Compose service, this field, `client` and `command` are empty. */
  readonly folder: string;
  /** The `host:port` at which the node serves clients. */
  readonly client: string;
  readonly command: readonly string[];
  readonly environment: { readonly [name: string]: string };
  /** The contents of the files that the node needs, by their path in its folder. */
  readonly files: { readonly [path: string]: string };
  /** The image in which the node ran. */
  readonly image?: string;
  /** The name of the folder from which the node's image was built. */
  readonly build?: string;
  /** The node's service in a Compose project. */
  readonly service?: string;
}

/** What a reader needs to set up the store without harness. */
export interface StoreSetup {
  readonly starts: readonly ReportedStart[];
  /** The names of the store's definition and its Compose files, without their folders. */
  readonly definingFiles: readonly string[];
}

/** A report only names the files that a node needs in its folder, because they may contain passwords. */
export interface ReportedStart extends Omit<NodeSetup, 'files'> {
  readonly fileNames: readonly string[];
}

/**
 * The rules that the workloads `commands` and `races` check, such as `replicas` (all replicas have the same data). See
 * workloads/commands/rules.ts. There is no rule against crashes, because a crash fails a run of any workload.
 */
export type CommandRule = 'stable' | 'replicas' | 'rejected' | 'verify' | 'internal' | 'absent' | 'unanswered' | 'race';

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
  /** The first rule that the store has broken. */
  readonly rule?: CommandRule | undefined;
  /** The facet of `object` that differed. Undefined if one of the dumps lacked the whole object. */
  readonly facet?: string | undefined;
  /** The value of the object's facet `type`. */
  readonly objectType?: string | undefined;
  /** The store's error message, if `rule` is `verify`, `internal` or `absent`. */
  readonly error?: string | undefined;
  readonly starts?: readonly NodeSetup[] | undefined;
}

export type CommandStep<Command = Json> =
  | {
      readonly type: 'command';
      readonly command: Command;
      readonly node: string | undefined;
      /** Set if the command must leave the dump unchanged: always (`neutral`), or only if it is rejected again (`rejected`). */
      readonly keepsDump?: 'neutral' | 'rejected';
      /** How the store answered. Missing if it gave no reply, or an internal error. */
      readonly reply?: 'accepted' | 'rejected';
      /** Set for the command that got an internal error (rule `internal`) or no reply (rule `unanswered`). */
      readonly isOffending?: true;
    }
  | { readonly type: 'dump' }
  /** The start or the end of a fault. `variant` is the function's name if `nemesis` is `admin`. */
  | {
      readonly type: 'inject' | 'heal';
      readonly nemesis: string;
      readonly variant: string;
      readonly nodes: readonly string[];
    };

/** The steps to reproduce a failure, formatted for a bug report. Only a run that replays a script has them. */
export interface CommandSteps {
  /** The commands in the store's own syntax. Faults and data comparisons appear between them, in parentheses. */
  readonly lines: readonly string[];
  /** Markdown that tells the reader how to send the commands in `lines` to the store. */
  readonly notation?: string;
  /** A shell script that takes those steps without harness. Missing if the definition cannot write one. */
  readonly script?: string;
  /** Set if `script` starts its own servers, and reports through its exit code whether the bug occurred. */
  readonly scriptJudges?: true;
  /**
   * The result of harness's trial run of `script`: `shown` for exit code 1, `not-shown` for 0, and `undecided` for any
   * other. Missing if harness has not run it.
   */
  readonly scriptOutcome?: 'shown' | 'not-shown' | 'undecided';
  /** The first rule that the store has broken. */
  readonly rule?: CommandRule;
  /** How to set up the store without harness. Missing in reports that earlier versions saved. */
  readonly setup?: StoreSetup;
}
