/**
 * The data contract between a run and its reporters, and the content of results.json. Reporters receive only this and
 * the history.
 */
import type {
  Anomaly,
  Counterexample,
  DataTypeName,
  Edge,
  Evidence,
  TransactionEdge,
  UnknownReason,
  Value,
  ViolationKind,
} from 'knossos-ts';
import type { Property } from '../core/observed/assertions.ts';
import type { NodeExit } from '../core/observed/exits.ts';
import type { CommandTally } from '../core/command-tally.ts';
import type { CommandEvidences } from '../core/command-evidence.ts';
import type { CommandSteps } from '../core/command-steps.ts';
import type { NodeWarning } from '../core/observed/node-warnings.ts';
import type { CurrentFormat } from '../core/file-format.ts';
import type { Json } from '../core/json.ts';
import type { Caveat } from './caveats.ts';
import type { CheckAccount } from './checks.ts';
import type { FailureId } from './failure-id.ts';
import type { ClockOffset, FalseSuspicion, Incident, Interval, RoleChange } from './incident.ts';
import type { KnownFailures } from './known-failures.ts';
import type { MessageTrace } from './message-trace.ts';
import type { NodeStacks } from './node-stacks.ts';
import type { VerdictReason } from './reasons.ts';
import type { RequestTrace } from './request-trace.ts';
import type { Shrinkage } from './shrinkage.ts';
import type { Disruption } from './timeline.ts';
import type { FaultEffect } from '../core/observed/fault-effects.ts';
import type { Excuse } from './notices.ts';

/** A file that a run depends on. */
export interface Binary {
  /**
   * An absolute path, a path starting with `./` relative to the harness's working directory, or a path within a node's
   * folder.
   */
  readonly path: string;
  /** The SHA-256 hash of the file, in hexadecimal. For an image, it is the image ID from the container engine. */
  readonly sha256: string;
  /**
   * The hash of an image's layers and settings. Unlike the image ID, it stays the same when an unchanged image is
   * rebuilt.
   */
  readonly content?: string;
}

export interface RunReport {
  readonly schema: CurrentFormat;
  /** The run's path in the results folder, such as `raft-register-partition/20261120T134502.123Z`. */
  readonly name: string;
  /** The start time in ISO 8601 format. */
  readonly startedAt: string;
  readonly versions: {
    readonly harness: string;
    readonly node: string;
    /**
     * The version of the store under test, or null if it reported none. Missing for systems written for the harness.
     */
    readonly store?: string | null;
    /** The programs, scripts and definition of a store that ran in simulation. Set only if the run was saved. */
    readonly binaries?: readonly Binary[];
    /** The model of the processor, which may change the steps of a simulated store or node program. Set only for those. */
    readonly cpu?: string;
  };
  readonly plan: RunPlanSummary;
  /** The command that repeats this run. */
  readonly command: string;
  /**
   * The `test` command with the same options. Set only if the run followed a script. It identifies the plan, but does
   * not repeat the run.
   */
  readonly planCommand?: string;
  readonly identity: PlanIdentity;
  readonly outcome: RunOutcome;
  /** The identities of the run's failures, the main one first, or else of its unexplained observations. */
  readonly symptoms?: readonly FailureId[];
  /** `outcome.reasons` as data, in the same order. */
  readonly reasonData?: readonly VerdictReason[];
  /** The settings of a store and its client that a pass depends on. Missing if only the claims were checked. */
  readonly settings?: { readonly [name: string]: string | number | boolean };
  /**
   * Warnings on a passing run, which mostly explain why it was unlikely to expose a violation. Missing if there are
   * none, or if only the claims were checked.
   */
  readonly caveats?: readonly Caveat[];
  /** The failures of the run: the most harmful first. */
  readonly incidents: readonly Incident[];
  /** The messages that led to the first incident, or an example from a pass. Set only for saved simulations. */
  readonly messageTrace?: MessageTrace;
  /** Set for a saved simulation of a service with a message fault or a repeated call. Omitted from results.json. */
  readonly requestTrace?: RequestTrace;
  /** Where the nodes' threads waited, with the clearest evidence first. Set only for a saved run that stalled. */
  readonly stacks?: readonly NodeStacks[];
  /** Set if this run is the result of shrinking another run. */
  readonly shrunk?: Shrinkage;
  /** Set if the system assumes no false suspicions, but at least one occurred. */
  readonly falseSuspicions?: { readonly count: number; readonly first: FalseSuspicion };
  /** Set if the system relies on a bound on the clock error. */
  readonly clockError?: ClockErrorReport;
  /** The Byzantine nodes. Missing if there were none. */
  readonly byzantine?: readonly string[];
  /** The nodes that did not start again, and need not, for example after a disk error. Missing if there were none. */
  readonly refusedToStart?: readonly string[];
  /** Set if the nodes form a ring, and it did not stabilize after the last fault. */
  readonly brokenRing?: BrokenRing;
  /** The replication groups, such as shards. Missing if the nodes reported none. */
  readonly groups?: readonly GroupReport[];
  /** The versions that the nodes reported, in order. Missing if the run had no upgrade. */
  readonly nodeVersions?: readonly NodeVersion[];
  /** The nodes of each fixed role, such as `router`. Missing if all nodes run the same program. */
  readonly fixedRoles?: readonly { readonly name: string; readonly nodes: readonly string[] }[];
  /** The Compose service of each node. Missing if the system is not a Compose project. */
  readonly services?: { readonly [node: string]: string };
  /** The first event of each kind that may show a bug, but did not count against the system. Missing if there are none. */
  readonly excuses?: readonly Excuse[];
  /** Whether the checks at the end of the run were complete. Missing if none has started. */
  readonly checks?: readonly CheckAccount[];
  /** Up to 50 warnings, sorted by time. They affect the outcome only with `--fail-on`. Missing if there are none. */
  readonly warnings?: readonly NodeWarning[];
  /** The two parts of the nodes' timeline; see `Timeline`. */
  readonly roles: readonly RoleChange[];
  readonly disruptions: readonly Disruption[];
  /**
   * The number of acknowledged writes that were lost in the whole run, which is a lower bound. It includes those of all
   * incidents. Missing if there are none.
   */
  readonly losses?: Losses;
  /** Missing if only the claims were checked. */
  readonly outages?: RunOutages;
  /** All checked models, claimed or not, strongest first. */
  readonly models: readonly ModelReport[];
  /**
   * The data type against which linearizability or strict serializability was checked. Missing if the workload has none.
   */
  readonly dataType?: DataTypeName;
  /**
   * The strongest models that hold and the weakest that are violated. Missing if only the claims were checked, or if
   * the workload checks only its own property.
   */
  readonly consistency?: ConsistencyReport;
  /**
   * How stale the reads were. Missing if only the claims were checked, or if reads cannot be traced to the writes they
   * observed.
   */
  readonly staleness?: StalenessReport;
  /** Whether and when the replicas converged. Missing if the final values of the nodes were not read. */
  readonly convergence?: ConvergenceReport;
  /**
   * Set if the replicas of a simulated store with a recovery time still differed at the end, whether or not that fails
   * the run. `nodes` disagree with the most common value of one of the `keys`.
   */
  readonly differingReplicas?: { readonly keys: readonly string[]; readonly nodes: readonly string[] };
  /**
   * The fields of an imported history that the check ignored, although they could change the verdict. Missing if there
   * are none.
   */
  readonly ignoredFields?: readonly string[];
  /** The system's own counters, summed over all nodes. Missing if the system has none. */
  readonly counters?: { readonly [name: string]: number };
  /** Sentences from the system that interpret its counters. */
  readonly figures?: readonly string[];
  /** The assertions that a store or a node program has declared or evaluated. Missing if there are none. */
  readonly properties?: readonly Property[];
  /** Set for a short script of the workload `commands`. */
  readonly commandSteps?: CommandSteps;
  /** Set for the workload `commands`. */
  readonly commandTally?: CommandTally;
  /** Set for a failure of the workload `commands`. */
  readonly commandEvidence?: CommandEvidences;
  /**
   * The commands of a saved run of the workload `commands` in the store's own syntax, by the id of their operation.
   * Omitted from results.json.
   */
  readonly commandTexts?: { readonly [id: number]: string };
  /** The workload's own measurements, such as stable latencies, as data and as lines of text. Missing if it has none. */
  readonly workloadFigures?: { readonly values: { readonly [name: string]: Json }; readonly lines: readonly string[] };
  /**
   * The number of messages sent, including heartbeats and other background messages. Set only for node programs and
   * protocol systems.
   */
  readonly messages?: MessageCounts;
  /**
   * The fraction of calls that succeeded, and the required fraction. Set for node programs, and for runs with
   * `--availability`.
   */
  readonly availability?: AvailabilityReport;
  readonly counts: Counts;
  /** The total of `FaultReport.served`, in which an operation counts once even if faults overlap. */
  readonly served: ServedOperations;
  readonly functions: readonly FunctionReport[];
  /** The errors of failed and indeterminate operations, most frequent first. */
  readonly operationErrors: readonly OperationErrorReport[];
  readonly coverage: readonly CoverageItem[];
  readonly faults: readonly FaultReport[];
  readonly findings: readonly FindingReport[];
  /** The duration of each stage in seconds. */
  readonly durations: { readonly setup: number; readonly run: number; readonly check: number };
  /** A store's times in seconds, given or measured. `failover` is null if no node took over. */
  readonly timing?: { readonly [name in 'start' | 'latency' | 'failover' | 'restart']?: number | null };
  readonly leaderChanges: number | null;
  readonly trace: { readonly events: number; readonly hash: string } | null;
  /** Other files of the run, with paths relative to its folder. */
  readonly files: readonly { readonly path: string; readonly summary: string }[];
}

export interface Losses {
  readonly count: number;
  /** The count for each replication group. Missing if no write can be assigned to a group. */
  readonly byGroup?: readonly { readonly group: string; readonly count: number }[];
}

/**
 * A period in which no operation succeeded, and one in which no write did. A rejected cas counts as a successful write,
 * but does not interrupt a series of failed writes.
 */
export interface Outages {
  readonly all?: Outage;
  readonly writes?: Outage;
}

export interface LongestOutages extends Outages {
  /** The outages that had not ended when the clients stopped. */
  readonly open?: Outages;
}

/** The longest outages of the whole cluster, and the other outages of the run. */
export interface RunOutages extends LongestOutages {
  /**
   * The longest outages of each replication group. A call belongs to the group that serves its key. Missing unless
   * several groups served calls, and each key was served by only one of them.
   */
  readonly byGroup?: readonly (LongestOutages & { readonly group: string })[];
  /**
   * Up to 30 outages of at least 1 s in which many calls failed or hung, of the cluster and of its groups. The most
   * important comes first, and each event is listed once. Missing if there are none.
   */
  readonly list?: readonly Outage[];
}

/** A period in which the clients kept calling. It ends with a success, or when the clients stopped. */
export interface Outage extends Interval {
  /** Whether an operation succeeded later. For a write outage, only writes count. */
  readonly hasEnded: boolean;
  /** The number of calls that started in the period, and failed or are indeterminate. */
  readonly failed: number;
  /** The most frequent error of these calls. */
  readonly error?: string;
  /** Set if only the calls of this replication group count. */
  readonly group?: string;
  /** Set if only writes count. */
  readonly onlyWrites?: true;
  /**
   * Set if a majority of the nodes was running and fully connected when the outage started. It is `without-leader` if
   * the last known leader was not among them.
   */
  readonly majority?: 'intact' | 'without-leader';
  /**
   * Set if the fault with the id `fault` left no connected majority at time `at`, before or during the outage, and the
   * store did not serve again without one. If that fault alone would have left a majority, `otherFaults` has the
   * faults that added to it.
   */
  readonly majorityLoss?: { readonly at: number; readonly fault: number; readonly otherFaults: readonly number[] };
}

export interface GroupReport {
  readonly name: string;
  /** The nodes that were members at any time after setup. */
  readonly nodes: readonly string[];
  /** The ids of the confirmed faults that targeted a member. */
  readonly faults: readonly number[];
  readonly leaderChanges: number;
}

export interface ClockErrorReport {
  /** The clock error that the system tolerates, in nanoseconds. */
  readonly bound: number;
  /** The largest clock offset in the run, by absolute value. */
  readonly largest: ClockOffset;
}

export interface BrokenRing {
  /** When the harness stopped waiting for the ring, in nanoseconds since the start of the run. */
  readonly at: number;
  /** The system's description of what is wrong with the ring, as a clause. */
  readonly summary: string;
  /** Each node's position on the ring, from 0 to 1, and its successor. */
  readonly nodes: readonly { readonly node: string; readonly position: number; readonly successor: string | null }[];
}

export interface RunPlanSummary {
  readonly system: string;
  readonly bug: string | null;
  /** The flags whose defaults the planted bug changed, such as `--node-count 3`. Missing if there are none. */
  readonly bugDefaults?: readonly string[];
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
  /** The length of the main phase in seconds. */
  readonly timeLimit: number;
  /** The `--nemesis-interval` in seconds. */
  readonly nemesisInterval: number;
  readonly seed: number;
  /** The model given with `--claim`, which replaces the system's own claims. */
  readonly claim?: string;
}

/** The overall result of a run. `inconclusive` means that nothing was violated, but the run did not test enough. */
export interface RunOutcome {
  readonly kind: 'valid' | 'violated' | 'unknown' | 'inconclusive' | 'finding';
  /** 0 for valid, 1 for violated or finding, 2 for unknown or inconclusive. */
  readonly exitCode: 0 | 1 | 2;
  /** The verdict in one plain sentence: `Raft passed: the history is linearizable.` */
  readonly headline: string;
  /** Complete sentences that explain the verdict, most important first. */
  readonly reasons: readonly string[];
  /** Set if some failures were like an entry in the folder of failures. */
  readonly known?: KnownFailures;
  /** Explains how the first new failure differs from the closest open entry. Missing if no entry applies. */
  readonly unlike?: string | undefined;
}

export interface UndecidedKey {
  readonly key: Value;
  readonly reason: UnknownReason;
  /** The reason in words, and how far the check got. */
  readonly detail: string;
}

export interface ModelReport {
  readonly model: string;
  readonly claimed: boolean;
  /**
   * Whether the verdict affects the outcome. False if the model is not claimed, or if the run exceeded the claim's
   * assumptions.
   */
  readonly judged: boolean;
  /** How the run exceeded the claim's assumptions, as a clause. Missing if it did not. */
  readonly exceeded?: string;
  readonly valid: true | false | 'unknown';
  /** A short human-readable summary of the verdict. */
  readonly summary: string;
  /** The numbers of keys by result. `untested` counts those on which no operation succeeded, if there are any. */
  readonly keys: {
    readonly proven: number;
    readonly violated: number;
    readonly undecided: number;
    readonly untested?: number;
  };
  /** Why each undecided key is undecided. Missing if there is none. */
  readonly undecidedKeys?: readonly UndecidedKey[];
  /** Up to ten counterexamples, sorted by the time of the violation. */
  readonly counterexamples: readonly Counterexample[];
  /** The counterexample of a model that is not checked key by key. */
  readonly refutation?: Refutation;
  /** Another model whose verdict implies this one. Missing if this model was checked directly. */
  readonly impliedBy?: string;
  /** Sentences about a problem that the model allows, for the summary of the run. */
  readonly note?: string;
}

/** Operations that contradict the model. */
export interface Refutation extends Evidence<Edge | TransactionEdge> {
  /** The checker's name for the violation. Set only for models without transactions. */
  readonly kind?: ViolationKind;
  /** The checker's name for a transaction anomaly. Missing for other models. */
  readonly anomaly?: Anomaly;
  /** The name of the anomaly, such as `duplicate id`. Set only for a property that the workload checks itself. */
  readonly name?: string;
  /** See `PropertyViolation`. */
  readonly otherNames?: readonly string[];
  /** Set if only the final phase of a run can show this anomaly. */
  readonly needsFinalPhase?: true;
  /** A setting or a weaker claim that would explain the anomaly. */
  readonly hint?: string;
  /** Set if the hint applies only to a service that works in the background. */
  readonly hintNeedsBackgroundWork?: true;
}

/**
 * The strongest models that hold and the weakest that are violated. There may be several of each, because consistency
 * models are only partially ordered.
 */
export interface ConsistencyReport {
  /** The strongest models that hold. */
  readonly holds: readonly string[];
  /** The weakest models that are violated. */
  readonly breaks: readonly string[];
}

/** Lower bounds for the staleness of reads. */
export interface StalenessReport {
  readonly reads: number;
  readonly stale: number;
  /** The number of reads that cannot be traced to a write. */
  readonly undecided: number;
  /** For each read, the number of newer writes that had completed when the read was invoked. */
  readonly writes: Distribution;
  /** For each read, the nanoseconds from the completion of the first newer write to the read's invocation. */
  readonly age: Distribution;
  readonly delta: DeltaReport;
}

/**
 * Delta-atomicity: how much earlier all reads would have to start for the history to be linearizable. If the run lost
 * writes, this is no bound on staleness: it only shows how long the run went on after the loss.
 */
export type DeltaReport =
  | { readonly kind: 'delta'; readonly nanoseconds: number }
  /** Starting the reads earlier never makes the history linearizable, so staleness is not the only problem. */
  | { readonly kind: 'none' }
  /** The check timed out after this many seconds. */
  | { readonly kind: 'unknown'; readonly seconds: number };

export interface Distribution {
  readonly p50: number;
  readonly p99: number;
  readonly max: number;
  /**
   * `count` is the number of values above the previous bound and at most `upTo`. The bounds are 0, 1, 2, 4 and so on.
   */
  readonly histogram: readonly { readonly upTo: number; readonly count: number }[];
}

export interface ConvergenceReport {
  readonly valid: true | false | 'unknown';
  readonly keys: number;
  readonly nodes: number;
  /** The number of keys on which all nodes agree. */
  readonly agreed: number;
  /**
   * Nanoseconds from the healing of all faults until the last node had its final values. Null if the nodes never
   * converged.
   */
  readonly after: number | null;
  /**
   * The number of acknowledged writes that are missing from the final values although nothing overwrote them. This is a
   * lower bound: a write that was lost before its key was written again is not counted.
   */
  readonly lost: number;
  /**
   * The number of lost writes per replication group. A write counts for the group of the node that acknowledged it.
   * Missing if no such group is known.
   */
  readonly lostByGroup?: readonly { readonly group: string; readonly count: number }[];
}

export interface Counts {
  readonly operations: number;
  readonly ok: number;
  readonly fail: number;
  readonly info: number;
  /** The reads and writes that `RunReport.served` counts as `ok`. */
  readonly okDuringFaults: number;
  /** The `ok` operations that are commands which the store has rejected. Missing if there are none. */
  readonly rejected?: number;
}

/** The messages that were sent, whether or not they arrived. */
export interface MessageCounts {
  readonly all: number;
  /** Messages between nodes, and between nodes and services. */
  readonly servers: number;
  /** Requests of clients, and the replies to them. */
  readonly clients: number;
  /** Maelstrom's `msgs-per-op`: messages per call, including reads and failed calls. Null if there was no call. */
  readonly perOperation: { readonly all: number; readonly servers: number } | null;
}

export interface AvailabilityReport {
  /** The fraction of calls that succeeded, or 1 if there was no call. */
  readonly okFraction: number;
  /** The fraction that `--availability` requires, or null. */
  readonly required: number | null;
}

export interface FunctionReport extends Omit<Counts, 'okDuringFaults'> {
  readonly f: string;
}

export interface OperationErrorReport {
  readonly type: 'fail' | 'info';
  /** The error message. Parts that vary by node are replaced with `<address>`, `<port>` and `<node>`. */
  readonly text: string;
  readonly count: number;
}

export interface CoverageItem {
  /** A stable identifier. `coverageLabel` returns its display name. */
  readonly name: string;
  readonly met: boolean;
  /** Set if the item is unmet because this function of the workload succeeded too rarely. */
  readonly f?: string;
  /** What was observed (`cas swapped 312 times`), or what was missing and how to fix it. */
  readonly text: string;
}

export interface FaultReport {
  readonly id: number;
  readonly nemesis: string;
  readonly variant: string;
  readonly kind: string;
  readonly targets: string;
  /** `targets` with the system's word for a primary, if it has another. */
  readonly label?: string | undefined;
  /** The affected nodes. */
  readonly nodes: readonly string[];
  /** Set for partitions: the groups of nodes that could still reach each other, directly or indirectly. */
  readonly sides?: readonly (readonly string[])[];
  /** Nanoseconds since the start of the run. `endedAt` is null if the fault was still active when the run ended. */
  readonly begunAt: number;
  readonly endedAt: number | null;
  /**
   * The time in which the fault was certainly in effect, which is what every figure means by "during a fault": from its
   * confirmation until the request to heal it, or else until the end of the run. Null if it was not confirmed.
   */
  readonly confirmed: { readonly from: number; readonly to: number | null } | null;
  /** Whether a probe confirmed the fault, and what the probe observed. */
  readonly proof: { readonly held: boolean; readonly text: string };
  readonly healed: { readonly held: boolean; readonly text: string };
  /**
   * The fault's effects on the nodes, such as lost data or a crash. `proof` and `healed` describe them as text. Missing
   * if there are none.
   */
  readonly effects?: readonly FaultEffect[];
  /** Set if the fault has affected a single disk call, which `proof` names. */
  readonly affectsCall?: true;
  /**
   * The leader changes, write outage and anomalies during and after the fault. Missing if only the claims were
   * checked.
   */
  readonly impact?: FaultImpact;
  /** The operations during the period `confirmed`. */
  readonly served: ServedOperations;
  /** Nanoseconds from `endedAt` until the next write of a value was acknowledged; null if none was. */
  readonly recovery: number | null;
}

/**
 * Measurements taken during and after one fault. The measured period starts with the fault, and continues past its end
 * until another fault starts. If faults overlap, an event counts for each of them. The fault is not necessarily the
 * cause of what was measured. A field is null if the run cannot measure it.
 */
export interface FaultImpact {
  /** The end of the measured period, or null for the end of the run. */
  readonly until?: number | null;
  /**
   * The replication groups whose calls count for `writeGap`, `lostWrites` and `staleReads`. They are the groups that the
   * fault hit, or all groups if it hit a node that holds no keys. Missing if `RunOutages.byGroup` is.
   */
  readonly groups?: readonly string[];
  /** The nodes that took over as leader, in order. If the fault hit only members of groups, only those groups count. */
  readonly newLeaders: readonly string[] | null;
  /**
   * The longest outage of writes within the period, in nanoseconds, in the cluster or in any of `groups`. If `hasEnded`
   * is false, no write had succeeded when the period ended or the clients stopped, so it may have lasted longer.
   */
  readonly writeGap: { readonly length: number; readonly hasEnded: boolean } | null;
  /**
   * The numbers of lost writes and stale reads that the history shows. The true numbers may be higher. A lost write
   * counts for every fault that was active between the last operation that showed its data and the first miss.
   */
  readonly lostWrites: number | null;
  /** The parts of `lostWrites`. Set only if `groups` has several entries. */
  readonly lostByGroup?: Losses['byGroup'];
  readonly staleReads: number | null;
}

/**
 * Counts operations during a fault. `ok` counts those that started and succeeded in that time. `all` also includes
 * those that failed, timed out or were blocked until the fault healed. Operations that merely happened to be in flight
 * at its start or end are not counted.
 */
export interface Served {
  readonly ok: number;
  readonly all: number;
}

/**
 * Writes are counted separately, because in many systems they need more nodes than reads. A write is any operation that
 * asks to change data, including a cas that is rejected.
 */
export interface ServedOperations {
  readonly reads: Served;
  readonly writes: Served;
}

export interface FindingReport {
  readonly kind: string;
  readonly node: string;
  /** Nanoseconds since the start of the run. */
  readonly at: number;
  readonly text: string;
  /** How the node has ended, if the finding is about a crash or an exit. */
  readonly exit?: NodeExit | undefined;
  /** Set if a store or a node program has reported the failure of one of its own assertions. */
  readonly assertion?: Pick<Property, 'id' | 'position'>;
  /** For a stall or a store's diverged replicas, the nodes that made no progress. */
  readonly nodes?: readonly string[];
  /**
   * Set if the run missed its required availability: the calls that did not succeed, one line per function, node and
   * outcome.
   */
  readonly details?: readonly string[];
}

/** The fields that all runs of a plan have in common, whatever their seed. */
export interface PlanIdentity {
  /** The flags of the `test` command, without the seed and the results folder. */
  readonly plan: string;
  /** The options that differ from the defaults: `reads=local, keys=10`. */
  readonly set: string;
}

export interface NodeVersion {
  readonly node: string;
  readonly version: string;
  /** When the node restarted with this version, in nanoseconds since the start of the run. 0 for its first version. */
  readonly since: number;
}
