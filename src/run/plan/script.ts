/**
 * A script is a simulated run as data: the clients' calls, the faults, and the random choices of the simulation. It
 * repeats the run step for step without the nemesis and the generator. Choices are looked up by time, so the run stays
 * close to the original even if parts of the script are removed. Times are nanoseconds since the start of the cluster.
 *
 * A sequential script fixes only the order of its calls and faults, so it runs on real nodes too.
 */
import type { Choices, Route } from '../../core/choices.ts';
import type { NodeId } from '../../core/ids.ts';
import type { Cancel, Duration, Instant } from '../../core/time.ts';
import type { Sequencer } from '../../environments/environment.ts';
import type { Fault } from '../../environments/faults.ts';
import type { PlannedFault } from '../../nemesis/nemesis.ts';
import type { Call } from '../../protocol/client.ts';
import type { Disturbance } from '../../report/shrinkage.ts';
import type { PlayedScenario } from '../schedule/failovers/recording.ts';

export interface Script {
  /** The seed for the random choices that the script does not contain. */
  readonly seed: number;
  /** Whether faults are confirmed with brief checks. This affects when the faults end. See `Deployment.quickChecks`. */
  readonly quickChecks: boolean;
  /**
   * Set if each action starts once the previous one has completed, and the first one once the cluster is ready. The
   * difference between the times of two actions is then the pause between them.
   */
  readonly isSequential?: true | undefined;
  /**
   * How reliably the script reproduces its bug on real nodes: how often it was run against the buggy build, and how often
   * it failed. Missing for a simulation.
   */
  readonly rate?: FailureRate | undefined;
  /** Set if the script tests consistency. It is then inconclusive unless some operation succeeds. */
  readonly needsSuccess?: true | undefined;
  /** Set if the recorded run failed. A replay that passes then also tries nearby schedules. */
  readonly failed?: true | undefined;
  /** Set if the recorded run had a failover. A replay is then inconclusive unless its leader changes too. */
  readonly needsFailover?: true | undefined;
  /** The roles other than `leader` that failed over in the recorded run, such as `tail`. */
  readonly needsTakeover?: readonly string[] | undefined;
  /**
   * The numeric options and client timeouts of the recorded run. A replay with different values cannot prove that the
   * bug was fixed.
   */
  readonly failedWith?: readonly (readonly [name: string, value: number])[] | undefined;
  /** The role of the nodes that the first fault hit in the failed run. A replay is inconclusive if it hits another role. */
  readonly firstTarget?: 'leader' | 'follower' | undefined;
  /** The elections of the failed run. A replay that passes is repeated with its faults aligned to its own elections. */
  readonly elections?: readonly Election[] | undefined;
  readonly recipe?: Recipe | undefined;
  /** Sorted by time. Only calls may come after `end`, and only in a liveness phase. */
  readonly actions: readonly Action[];
  /** The end of the main phase. Faults that are still active are then healed. */
  readonly end: Position;
  readonly ending: Ending;
  readonly disturbances: readonly ScriptedDisturbance[];
  /**
   * The random choices other than disturbances, such as normal latencies, election timeouts and sync times. Each stream
   * is a flat list of time and value pairs, sorted by time.
   */
  readonly draws: { readonly [stream: string]: readonly number[] };
}

export interface FailureRate {
  readonly runs: number;
  readonly failures: number;
}

/** A new leader, and when it was elected. */
export interface Election {
  readonly node: NodeId;
  readonly at: number;
}

/**
 * The scenarios of `--fault-pattern failovers` that led to a failure. They aim at roles and wait for their triggers, so
 * they can find the failure again under new seeds, after a change that makes the script itself miss.
 */
export interface Recipe {
  /** The coarse fields of the identity of the failure that counts. A new seed may also find an unrelated bug. */
  readonly failure:
    | { readonly kind: 'violation'; readonly claim: string }
    | { readonly kind: 'finding'; readonly finding: string; readonly error?: string };
  /** The settings of the original run that its script has replaced. */
  readonly plan: {
    readonly nemeses: readonly string[];
    readonly concurrency: number;
    readonly timeLimit: Duration;
    readonly liveness: boolean;
  };
  readonly scenarios: readonly PlayedScenario[];
  /** How many seeds `keep` has run on the build with the bug, and how many of them failed. */
  readonly rate?: { readonly seeds: number; readonly failures: number } | undefined;
}

export interface Position {
  readonly at: Instant;
  /** The number of cluster events that precede this position at the same instant. Defaults to 0. */
  readonly order?: number | undefined;
}

export type Action = CallAction | InjectAction | HealAction;

/** A call by a client. If the client is busy, the call waits until the current operation completes. */
export interface CallAction extends Position, Call {
  readonly type: 'call';
  /** The index of the client's thread. */
  readonly client: number;
}

export interface InjectAction extends Position, PlannedFault {
  readonly type: 'inject';
  /** Unique within the script. */
  readonly id: number;
  readonly nemesis: string;
  readonly variant: string;
}

export interface HealAction extends Position {
  readonly type: 'heal';
  readonly id: number;
}

/** What follows the main phase. */
export type Ending =
  /** The run ends once the faults are healed and the calls have completed. */
  | { readonly kind: 'stop' }
  /** The cluster gets its full recovery time. Final reads and the comparison of replicas follow, as in any run. */
  | { readonly kind: 'recover' }
  /** A liveness phase, followed by `recover`. */
  | ({ readonly kind: 'liveness' } & LivenessPlan);

export interface LivenessPlan {
  readonly healthy: readonly NodeId[];
  /**
   * The functions that must succeed. In each entry, `f` must succeed for the clients of `node`. A null `node` stands
   * for any healthy node.
   */
  readonly required: readonly { readonly node: NodeId | null; readonly f: string }[];
  /** The faults that disable the other nodes. */
  readonly faults: readonly { readonly fault: Fault; readonly nodes: readonly NodeId[] }[];
  /** Set if each replication group must serve too (see drive/checks/group-progress.ts). */
  readonly groups?: true | undefined;
  /** Set if each leader of a store is then cut off in turn (see drive/checks/tour.ts). */
  readonly tour?: true | undefined;
}

/**
 * `index` tells apart messages of one type that are sent on one link at the same instant. It defaults to 0. For a
 * replayed message, see `Replay`.
 */
export type ScriptedDisturbance = Disturbance & { readonly index?: number | undefined };

/** Changes the times and nodes of a script while it is played. */
export interface ScriptAdapter extends Choices {
  /** Calls `fire` when the run reaches this position of the script. Only one position may be pending. */
  place(sequencer: Sequencer, position: Position, fire: () => void): Cancel;
  /** Returns the action to perform now in place of the script's. */
  adapt(action: Action): Action;
  readonly ending: Ending;
}

/** The limit on every time in a script: one day, which is the longest time limit of a run. */
export const maxTime = 86_400e9;

export const callsIn = ({ actions }: Script): readonly CallAction[] =>
  actions.filter((action) => action.type === 'call');

export const faultsIn = ({ actions }: Script): readonly InjectAction[] =>
  actions.filter((action) => action.type === 'inject');

/**
 * Returns the name under which a script stores the choices of a client. A client keeps its thread when its process
 * number changes, so `c12 latency` becomes `c2 latency` with ten threads. Other names are returned unchanged.
 */
export const byThread = (name: string, concurrency: number): string =>
  name.startsWith('c') ? name.replace(/^c(\d+)/, (_, process: string) => `c${Number(process) % concurrency}`) : name;

/** The name of the stream that holds the normal latencies of a route. */
export const routeName = ({ from, to, type }: Route): string => `${from}>${to} ${type}`;
