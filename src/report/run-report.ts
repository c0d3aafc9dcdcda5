/**
 * The data contract between a run and its reports: the content of results.json. Reporters get this and the history, and
 * nothing else. `schema` grows when the meaning of a field changes.
 */
import type { Counterexample, Edge, Operation, TransactionEdge } from 'knossos-ts';
import type { Incident, RoleChange } from './incident.ts';

export interface RunReport {
  readonly schema: 1;
  /** `raft-register-partition/20261120T134502.123Z`: the folder in the store. */
  readonly name: string;
  /** ISO 8601. */
  readonly startedAt: string;
  readonly versions: {
    readonly harness: string;
    readonly node: string;
    /** Of the store under test; null if it reported none. Missing for systems written for harness, and in older reports. */
    readonly store?: string | null;
  };
  readonly plan: RunPlanSummary;
  /** The command that repeats this run. */
  readonly command: string;
  readonly outcome: RunOutcome;
  /** What went wrong: broken promises first, then by time. Missing in older reports. */
  readonly incidents?: readonly Incident[];
  /** The roles of the nodes over the run, by time. Missing in older reports. */
  readonly roles?: readonly RoleChange[];
  /** All checked models, claimed or not, strongest first. */
  readonly models: readonly ModelReport[];
  /** Missing if only the claims were checked. */
  readonly consistency?: ConsistencyReport;
  /** Missing if only the claims were checked, or reads do not name the write that they saw. */
  readonly staleness?: StalenessReport;
  /** Missing if the nodes were not asked for their final values. */
  readonly convergence?: ConvergenceReport;
  /** The sums of the counters of the nodes, by the system's names. Missing if they count nothing. */
  readonly counters?: { readonly [name: string]: number };
  /** What the counters mean, in whole sentences of the system. */
  readonly figures?: readonly string[];
  readonly counts: Counts;
  readonly functions: readonly FunctionReport[];
  /** Why operations failed or have an unknown outcome, the most frequent reasons first. Missing in older reports. */
  readonly operationErrors?: readonly OperationErrorReport[];
  readonly coverage: readonly CoverageItem[];
  readonly faults: readonly FaultReport[];
  readonly findings: readonly FindingReport[];
  /** Seconds. */
  readonly durations: { readonly setup: number; readonly run: number; readonly check: number };
  readonly leaderChanges: number | null;
  readonly trace: { readonly events: number; readonly hash: string } | null;
  /** Files beside the report, relative to its folder. */
  readonly files: readonly { readonly path: string; readonly summary: string }[];
}

export interface RunPlanSummary {
  readonly system: string;
  readonly bug: string | null;
  readonly systemOptions: { readonly [name: string]: string | number | boolean };
  readonly workload: string;
  readonly workloadOptions: { readonly [name: string]: string | number | boolean };
  readonly nemeses: readonly string[];
  readonly environment: string;
  readonly environmentReason: string;
  readonly nodes: readonly string[];
  readonly concurrency: number;
  /** Operations per second. */
  readonly rate: number;
  /** Seconds. */
  readonly timeLimit: number;
  /** Seconds. */
  readonly nemesisInterval: number;
  readonly seed: number;
  /** The model that the user requires instead of what the system claims. */
  readonly promise?: string;
}

/** `inconclusive` has the exit code of `unknown`: nothing was violated, but the run proved too little. */
export interface RunOutcome {
  readonly kind: 'valid' | 'violated' | 'unknown' | 'inconclusive' | 'finding';
  /** 0 valid, 1 violated or finding, 2 unknown or inconclusive. */
  readonly exitCode: 0 | 1 | 2;
  /** One sentence without jargon except the names of models: `Raft passed: the history is linearizable.` */
  readonly headline: string;
  /** Whole sentences, the most important first. */
  readonly reasons: readonly string[];
}

export interface ModelReport {
  readonly model: string;
  readonly claimed: boolean;
  /** False if the model is only reported, for example because a fault went beyond what the claim assumes. */
  readonly judged: boolean;
  readonly valid: true | false | 'unknown';
  /** For people: `51 of 51 keys proven`. */
  readonly summary: string;
  readonly keys: { readonly proven: number; readonly violated: number; readonly undecided: number };
  /** By the time at which the keys broke; at most ten. */
  readonly counterexamples: readonly Counterexample[];
  /** The counterexample of a model that is not checked key by key. */
  readonly refutation?: Refutation;
  /** The model from which the verdict follows, if it was not decided separately. */
  readonly impliedBy?: string;
}

/** Operations that contradict the model. */
export interface Refutation {
  readonly sentence: string;
  /** Sorted by invocation. */
  readonly operations: readonly Operation[];
  /** Each edge ends where the next begins, and the last ends where the first begins. Empty if the sentence is enough. */
  readonly cycle: readonly (Edge | TransactionEdge)[];
  /** Whether it was confirmed by code that shares nothing with the check. */
  readonly verified: boolean;
  /** The operation whose result cannot be explained, while everything before it can. Missing if unknown. */
  readonly impossible?: number;
}

/** Consistency models are a partial order, so there may be several strongest ones that hold. */
export interface ConsistencyReport {
  /** The strongest models that hold. */
  readonly holds: readonly string[];
  /** The weakest models that are broken. */
  readonly breaks: readonly string[];
}

/** Lower bounds for the staleness of reads. */
export interface StalenessReport {
  readonly reads: number;
  readonly stale: number;
  /** Reads for which it is unknown which write they saw. */
  readonly undecided: number;
  /** The number of newer writes that were complete when the read began. */
  readonly writes: Distribution;
  /** How long before the read the first of them was complete, in nanoseconds. */
  readonly age: Distribution;
  readonly delta: DeltaReport;
}

/** By how much, in nanoseconds, all reads would have had to begin earlier for the run to be linearizable. */
export type DeltaReport =
  | { readonly kind: 'delta'; readonly nanoseconds: number }
  /** No time is enough: staleness is not the only problem. */
  | { readonly kind: 'none' }
  /** Not decided within this many seconds. */
  | { readonly kind: 'unknown'; readonly seconds: number };

export interface Distribution {
  readonly p50: number;
  readonly p99: number;
  readonly max: number;
  /** `count`: how many are above the previous bound and at most `upTo`. The bounds are 0, 1, 2, 4 and so on. */
  readonly histogram: readonly { readonly upTo: number; readonly count: number }[];
}

export interface ConvergenceReport {
  readonly valid: true | false | 'unknown';
  readonly keys: number;
  readonly nodes: number;
  /** Keys on which all nodes agree. */
  readonly agreed: number;
  /** Nanoseconds from the healing of all faults until the last node had its final values; null if they never agreed. */
  readonly after: number | null;
  /** Acknowledged writes that disappeared without being overwritten. */
  readonly lost: number;
}

export interface Counts {
  readonly operations: number;
  readonly ok: number;
  readonly fail: number;
  readonly info: number;
  /** Operations that were invoked and returned ok while a fault was active. */
  readonly okDuringFaults: number;
}

export interface FunctionReport extends Omit<Counts, 'okDuringFaults'> {
  readonly f: string;
}

export interface OperationErrorReport {
  readonly type: 'fail' | 'info';
  /** The message. If it differed by node, `<address>`, `<port>` and `<node>` replace what differed. */
  readonly text: string;
  readonly count: number;
}

export interface CoverageItem {
  readonly name: string;
  readonly met: boolean;
  /** `cas swapped 312 times`, or what was missing and how to fix it. */
  readonly text: string;
}

export interface FaultReport {
  readonly id: number;
  readonly nemesis: string;
  readonly variant: string;
  readonly kind: string;
  readonly targets: string;
  /** The affected nodes. */
  readonly nodes: readonly string[];
  /** For a partition: the groups of nodes that could still reach each other, directly or through others. */
  readonly sides?: readonly (readonly string[])[];
  /** Nanoseconds since the run began; `endedAt` is null if the fault did not end before the run. */
  readonly begunAt: number;
  readonly endedAt: number | null;
  /** What a probe saw while the fault was active, or why the fault was not proven. */
  readonly proof: { readonly held: boolean; readonly text: string };
  readonly healed: { readonly held: boolean; readonly text: string };
  /** The operations that were invoked while it was active, by outcome. */
  readonly during: { readonly ok: number; readonly fail: number; readonly info: number };
  /**
   * The operations that completed between the proof of the fault and the order to heal it, and the time that all clients
   * together waited for answers meanwhile, in nanoseconds. Missing in older reports.
   */
  readonly served?: { readonly reads: Served; readonly writes: Served; readonly waited: number };
  /** Writes, which need more nodes than reads in many systems. */
  readonly writes: {
    /** Writes that succeeded between the proof of the fault and the order to heal it. */
    readonly ok: number;
    readonly all: number;
    /** Nanoseconds from healing until the first write succeeded; null if none did. */
    readonly againAfter: number | null;
  };
}

/** `all` also counts the operations that began in time and never completed, or completed later. */
export interface Served {
  readonly ok: number;
  readonly all: number;
}

export interface FindingReport {
  readonly kind: string;
  readonly node: string;
  /** Nanoseconds since the run began. */
  readonly at: number;
  readonly text: string;
}
