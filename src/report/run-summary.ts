/**
 * A one-row summary of a run, used in matrix tables, CI output and the index of the results folder. A row may also
 * cover many seeds of one plan. Each command saves its rows as a record in the results folder.
 */
import type { Property } from '../core/observed/assertions.ts';
import type { FailureId } from './failure-id.ts';
import type { KnownFailures } from './known-failures.ts';
import type { RunOutcome, Served } from './run-report.ts';
import type { Shrinkage } from './shrinkage.ts';

export interface RunSummary {
  /** For example `raft × partition` or `quorum (read=1) × partition,kill, counter`. */
  readonly title: string;
  readonly system: string;
  /** The version of the store under test, or null if it reported none. Missing for systems written for the harness. */
  readonly version?: string | null;
  readonly bug: string | null;
  /** The options that differ from the defaults: `reads=local`. */
  readonly set: string;
  readonly workload: string;
  readonly nemesis: string;
  readonly environment: string;
  /** Identifies the plan. Runs that differ only in their seeds have the same value. */
  readonly plan: string;
  readonly seeds: {
    readonly first: number;
    readonly count: number;
    readonly failed: number;
    /** The number of seeds still to run. Missing if there are none, or if they cannot change the result. */
    readonly left?: number;
    /** The number of seeds requested. Set only if a failure stopped the batch early. */
    readonly wanted?: number;
  };
  /** The start time in ISO 8601 format. */
  readonly startedAt: string;
  /** The wall-clock duration. For the duration on the run's own clock, see `figures.worked`. */
  readonly seconds: number;
  readonly kind: RunOutcome['kind'];
  readonly exitCode: RunOutcome['exitCode'];
  /** The verdict in a few words, such as `linearizability violated`. */
  readonly brief: string;
  /**
   * The sentence of the first incident, or else the first reason for the outcome. Null if there is nothing to report.
   */
  readonly sentence: string | null;
  /** A sentence that names the faults and disturbances required to reproduce the failure. Set only for a shrunk run. */
  readonly cause?: string | undefined;
  /**
   * The warnings of a pass: the caveats of a run, or the inconclusive seeds, excused events and incomplete checks of a
   * batch, with one entry per kind.
   */
  readonly notes?: readonly string[] | undefined;
  /** The symptoms of the failures that made the exit code 1, before shrinking. Missing if they are unknown. */
  readonly symptoms?: readonly FailureId[] | undefined;
  /** Set if some failures were like an entry in the folder of failures. With the exit code 0, all were tolerated. */
  readonly known?: KnownFailures | undefined;
  /** Set if the script of an open entry failed just before these runs. A pass then does not count as a recovery. */
  readonly hasOpenBug?: true | undefined;
  /** See `RunOutcome.unlike`. */
  readonly unlike?: string | undefined;
  /** The command that adds the row's failure to the folder of failures. */
  readonly keep?: string | undefined;
  /** Set in the rows of `replay FOLDER`. `brief` then says how the entry's replay ended. */
  readonly entry?: { readonly note: string; readonly stillFails: boolean };
  /** The number of incidents of a run, or of failed seeds. `sentence` describes the first. */
  readonly failures: number;
  /**
   * The faults and leaders at the time of the first incident, such as `partition n3 | n1 n2; n1 is the leader`. Null if
   * there is no incident.
   */
  readonly during: string | null;
  /** The command that repeats the run or the failed seed, or that runs the remaining seeds. */
  readonly repeat: string;
  /** The run's path in the results folder, or null if the run was not saved. */
  readonly folder: string | null;
  /** The paths of further saved runs of this row. Missing if there are none. */
  readonly others?: readonly string[];
  /**
   * The result of shrinking the run in `folder`. Reports show it first. The other fields describe the original,
   * unshrunk run.
   */
  readonly shrunk?: ShrunkSummary | undefined;
  /** For several seeds: the program's own assertions, and how many seeds reached each. Missing if there are none. */
  readonly properties?: readonly Property[] | undefined;
  /** The strongest models that held. */
  readonly holds: readonly string[];
  readonly figures: Figures;
}

export interface ShrunkSummary
  extends
    Pick<RunSummary, 'sentence' | 'cause' | 'during'>,
    Pick<Shrinkage, 'before' | 'after' | 'anomaly' | 'isComplete'> {
  /** The shrunk run's path in the results folder. */
  readonly folder: string;
}

/** The metrics that are compared across repeated runs of a plan. */
export interface Figures {
  readonly operations: number;
  readonly ok: number;
  /** How long the clients were active, in seconds on the run's clock. */
  readonly worked: number;
  /** The number of operations during faults, and how many of them succeeded. */
  readonly served: Served;
  /** The writes among `served`. Missing if there are none. */
  readonly servedWrites?: Served;
  /**
   * The longest outage of writes, in the cluster or in one of its groups, in nanoseconds. Missing if there was no
   * fault, or if outages were not measured, as in a batch of simulated seeds.
   */
  readonly writeOutage?: number;
  /**
   * The longest time from the healing of a fault to the next successful write, in nanoseconds. Null if no write
   * followed a fault.
   */
  readonly recovery: number | null;
}

/** One of several parts of a command that run on different machines. */
export interface Shard {
  /** From 1 to `count`. */
  readonly index: number;
  readonly count: number;
}

/** The cells of a matrix and their progress. Cells are identified by their zero-based index. */
export interface MatrixProgress {
  /** The flags that selected the cells, by name. */
  readonly asked: { readonly [flag: string]: unknown };
  /** The titles of all cells, including the cells of other shards. */
  readonly cells: readonly string[];
  /** For each entry of the record's `rows` and `skipped` lists, the index of its cell. */
  readonly rows: readonly number[];
  readonly skipped: readonly number[];
  /** The cells that have not run yet. */
  readonly left: readonly number[];
}

/** A requested result that is missing. A command with gaps cannot pass. */
export interface Gap {
  /** The title of a cell, or the name of a file. */
  readonly title: string;
  /**
   * The kind of gap. `not kept` means that a file could not be saved. `not allowed` means that cells were skipped
   * although `--fail-on-skip` was set.
   */
  readonly brief: 'not run' | 'not kept' | 'not allowed';
  /** The reason for the gap. */
  readonly sentence: string;
  /** The command that fills the gap, or null if there is none. */
  readonly repeat: string | null;
}

/** The saved results of one command. */
export interface CommandRecord {
  readonly schema: 1;
  /** The base name of the record's file. Ids sort chronologically. */
  readonly id: string;
  readonly command: 'test' | 'explore' | 'matrix' | 'replay';
  /** The start time in ISO 8601 format. */
  readonly startedAt: string;
  /** The wall-clock duration. */
  readonly seconds: number;
  readonly exitCode: number;
  readonly rows: readonly RunSummary[];
  /** The requested runs that are not possible on this machine. */
  readonly skipped: readonly { readonly title: string; readonly reason: string }[];
  /** The missing results. Absent if there are none. */
  readonly gaps?: readonly Gap[];
  /**
   * True if the record was written before the command ended. The command is then either still running or was killed.
   */
  readonly isOpen?: boolean;
  /** The folder of failures, if the user has named one. */
  readonly failures?: string | undefined;
  /** The shard that this record covers. Missing if it covers the whole command. */
  readonly shard?: Shard;
  readonly matrix?: MatrixProgress;
}
