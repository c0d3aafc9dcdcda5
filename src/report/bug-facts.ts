/**
 * The facts of one case of a sweep, from which `reports/bug-report/` writes a report for the store's maintainers.
 */
import type { Operation } from 'knossos-ts';
import type { CallProblem, ObservedCall } from '../core/observed/disk-calls.ts';
import type { NodeId } from '../core/ids.ts';
import type { RequestTrace } from './request-trace.ts';
import type { Binary, RunReport } from './run-report.ts';

export interface TimedCall extends ObservedCall {
  readonly node: NodeId;
  /** Nanoseconds since the start of the run, like all times in this file. */
  readonly at: number;
}

/** The information that a reader of the bug report needs to start one node by hand. */
export interface NodeStart {
  readonly node: string;
  readonly command: readonly string[];
  readonly environment?: { readonly [name: string]: string };
  /** The paths of the files that the node needs in its data folder. */
  readonly fileNames?: readonly string[];
  readonly image?: string;
  /** The folder to which the paths of disk calls are relative. It is empty if the node runs in a container. */
  readonly folder: string;
  /** The node's Compose service, which takes the place of a command. */
  readonly service?: string;
  /** Whether the command has a relative path, and so must run in the test's folder instead of the node's folder. */
  readonly isRelative?: boolean;
}

/** The event that made the node issue a disk call: its start, an admin function or a client's operation. */
export type Trigger = { readonly at: number } & (
  | { readonly kind: 'start' | 'client' }
  | { readonly kind: 'admin'; readonly name: string }
);

/** The output of one incarnation of a node. */
export interface IncarnationLog {
  readonly lines: readonly string[];
  /** The start of the crash report in the output, or the last lines of the output if it has no crash report. */
  readonly ending: readonly string[];
}

export type BugFacts = DiskBugFacts | NetworkBugFacts;

export interface DiskBugFacts extends CaseFacts {
  readonly problem: CallProblem;
  /** The first call that the fault has affected. It is one of `calls`. */
  readonly hit: TimedCall;
  /** All disk calls of `hit.node`. */
  readonly calls: readonly TimedCall[];
  readonly trigger: Trigger;
}

export interface NetworkBugFacts extends CaseFacts {
  readonly request: RequestTrace;
}

export interface CaseFacts {
  /** The node and the time of the fault. Without a fault, those of the repeated call. */
  readonly hit: { readonly node: string; readonly at: number };
  readonly report: Pick<
    RunReport,
    'outcome' | 'incidents' | 'faults' | 'refusedToStart' | 'excuses' | 'plan' | 'versions'
  >;
  readonly isProgram: boolean;
  /** Whether the nodes started from copies of data folders in which the store was already installed. */
  readonly isPrepared: boolean;
  readonly claims: readonly string[];
  /** Whether acknowledged writes must survive a power loss. They must always survive a kill. */
  readonly survivesPowerLoss: boolean;
  readonly starts: readonly NodeStart[];
  /** The store's executables. Scripts and the shell are left out. */
  readonly binaries: readonly Binary[];
  readonly operations: readonly (Operation & { readonly error?: string })[];
  /**
   * The output of one node since the fault, with one entry per incarnation. It comes from the first node that refused
   * to start, or from `hit.node` if no node refused.
   */
  readonly logs: readonly IncarnationLog[];
  /** The names of the files that define the test: the store's definition, its Compose files and its scripts. */
  readonly definingFiles: readonly string[];
}
