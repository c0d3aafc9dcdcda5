/**
 * A run in one row: in the table of a matrix, in the output for CI and in the list of the store. Many seeds of one plan are
 * a row, too. A command keeps its rows as a record in the store.
 */
import type { RunOutcome } from './run-report.ts';

export interface RunSummary {
  /** `raft × partition`, `quorum (read=1) × partition,kill, counter` */
  readonly title: string;
  readonly system: string;
  /** Of the store under test; null if it reported none. Missing for systems written for harness, and in older records. */
  readonly version?: string | null;
  readonly bug: string | null;
  /** The options that differ from the defaults: `reads=local`. */
  readonly set: string;
  readonly workload: string;
  readonly nemesis: string;
  readonly environment: string;
  /** The same text for all runs that differ only in their seeds. */
  readonly plan: string;
  readonly seeds: {
    readonly first: number;
    readonly count: number;
    readonly failed: number;
    /** How many are still to be run. Missing: none, or it would change nothing. */
    readonly left?: number;
    /** How many were asked for, if a failure ended the runs before that. */
    readonly wanted?: number;
  };
  /** ISO 8601. */
  readonly startedAt: string;
  /** How long it took by its own clock, which is a virtual one in the simulation. */
  readonly seconds: number;
  readonly kind: RunOutcome['kind'];
  readonly exitCode: RunOutcome['exitCode'];
  /** `linearizability violated`, `linearizability holds` */
  readonly brief: string;
  /** What went wrong, or is missing: the sentence of the first incident, or the first reason; null if nothing. */
  readonly sentence: string | null;
  /** How many failures there are of which the sentence describes the first. */
  readonly failures: number;
  /** `partition n3 | n1 n2; n1 is the leader (since 6.50 s), n3 still acts as leader`; null without an incident. */
  readonly during: string | null;
  /** The command that repeats the run, or the seed that failed, or that runs the seeds that are left. */
  readonly repeat: string;
  /** The folder of the run in the store; null if it was not kept. */
  readonly folder: string | null;
  /** The folders of more runs of this row. Missing if there are none. */
  readonly others?: readonly string[];
  /** The strongest models that held. */
  readonly holds: readonly string[];
  readonly figures: Figures;
}

/** What people compare from night to night. */
export interface Figures {
  readonly operations: number;
  readonly ok: number;
  /** Seconds in which clients worked, on the clock of the run. */
  readonly worked: number;
  /** Operations that completed while a fault was active, and those of them that succeeded. */
  readonly served: { readonly ok: number; readonly all: number };
  /** The longest time in nanoseconds from the healing of a fault until a write succeeded; null if there is none. */
  readonly recovery: number | null;
}

/** One of several machines that share the work of a command. */
export interface Shard {
  /** From 1 to `count`. */
  readonly index: number;
  readonly count: number;
}

/** Which cells a matrix has, and how far it is. Cells are named by their places, from 0. */
export interface MatrixProgress {
  /** The flags that chose the cells, by name. */
  readonly asked: { readonly [flag: string]: unknown };
  /** The titles of all cells, also of those that belong to other shards. */
  readonly cells: readonly string[];
  /** The cell of each row, and of each entry in `skipped`. */
  readonly rows: readonly number[];
  readonly skipped: readonly number[];
  /** Cells that are still to be run. */
  readonly left: readonly number[];
}

/** Something that was asked for and is not there. It leaves the command without a verdict. */
export interface Gap {
  /** The title of a cell, or the name of a file. */
  readonly title: string;
  /** `not allowed`: cells were skipped although `--fail-on-skip` was given. */
  readonly brief: 'not run' | 'not kept' | 'not allowed';
  /** Why. */
  readonly sentence: string;
  /** The command that fills the gap; null if there is none. */
  readonly repeat: string | null;
}

/** What a command did. */
export interface CommandRecord {
  readonly schema: 1;
  /** Names the file of the record, and sorts by time. */
  readonly id: string;
  readonly command: 'test' | 'explore' | 'matrix';
  /** ISO 8601. */
  readonly startedAt: string;
  /** Seconds of real time. */
  readonly seconds: number;
  readonly exitCode: number;
  readonly rows: readonly RunSummary[];
  /** What was asked for and could not be run here. */
  readonly skipped: readonly { readonly title: string; readonly reason: string }[];
  /** What its result lacks. Missing: nothing, or a record of an older version. */
  readonly gaps?: readonly Gap[];
  /** Written before the end of the command, which still runs or was killed. */
  readonly isOpen?: boolean;
  /** Which part of the command this is. Missing: all of it. */
  readonly shard?: Shard;
  readonly matrix?: MatrixProgress;
}
