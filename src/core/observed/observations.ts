/**
 * Observations are the facts that an environment or the driver has noticed in a run, as data. The code that reports an
 * observation neither formats its message nor decides how it affects the verdict. To add a kind:
 *
 * 1. Add it to a union below, and return it from `observations` or `finalObservations` of a `Cluster`. For
 *    real nodes, `NodePlatform` has the same two methods.
 * 2. Write its message in observation-text.ts.
 * 3. Give it an effect in src/run/judge/observation-effects.ts. The effect decides the verdict, and where it is shown.
 *
 * Observations are stored in the history, so a renamed kind or field needs an upgrade of stored files, and any text
 * from a node needs `redact`. Times are in nanoseconds.
 */
import type { FailedAssertion, Property } from './assertions.ts';
import type { BlockedAttempt } from './blocked.ts';
import type { NodeExit } from './exits.ts';
import type { NodeId } from '../ids.ts';
import type { Json } from '../json.ts';
import type { NodeWarning } from './node-warnings.ts';
import type { Instant } from '../time.ts';

export type Observation = NodeObservation | EnvironmentFailure | SetupObservation | DriverObservation;

export type Repetition = 'after an error' | 'at the same time' | 'after its reply';

/** The end of one attempt of a call. `attempt` counts from 1. `result` is null if there is an `error`. */
export interface EndedAttempt {
  readonly attempt: number;
  readonly node: NodeId;
  readonly result: Json;
  readonly error?: string;
}

export type ObservationOf<Kind extends Observation['kind']> = Extract<Observation, { kind: Kind }>;

export const ofKind = <Kind extends Observation['kind']>(
  all: readonly Observation[],
  kind: Kind,
): readonly ObservationOf<Kind>[] => all.filter((one): one is ObservationOf<Kind> => one.kind === kind);

export const environmentError = (message: string): Observation => ({ kind: 'environment-error', message });

/** Observations about a node's behavior. A field `state` describes the node's process, and quotes its log. */
type NodeObservation =
  /**
   * The simulation refused a system call that works on Linux. `call` names it, such as `splice`, and must fit the
   * sentence "The simulation refused ...". `node` is the calling node, or `clients`. Each call is reported once.
   */
  | { readonly kind: 'refused-call'; readonly node: string; readonly call: string; readonly at: number }
  /**
   * `node` presumed that incarnation `life` of `suspect` was dead, although that incarnation was not known to have
   * ended. `wasAlive` is false if the incarnation had not started yet, or may have been dying. Reported only if the
   * deployment sets `watchesSuspicions`.
   */
  | {
      readonly kind: 'false-suspicion';
      readonly node: NodeId;
      readonly suspect: NodeId;
      readonly life: number;
      readonly at: Instant;
      readonly wasAlive: boolean;
    }
  | { readonly kind: 'node-warning'; readonly warning: NodeWarning }
  /** A node of a simulated store has not been ready since it crashed or had a disk error. */
  | {
      readonly kind: 'unstarted';
      readonly node: NodeId;
      /** How often the node has exited since the crash or error. All exits while faults are active count as one. */
      readonly exits: number;
      /** The last of those exits. */
      readonly exit?: NodeExit;
      /** Set while the start that `Simulation.spaceStarts` has postponed to its deadline has not failed. */
      readonly hasStartPending?: true;
      /** Whether the node is listening but has received no data from any client. If so, the client may be stuck. */
      readonly isClientStuck: boolean;
      /** A text that describes the node's last exit or, if it has not exited, why it is not ready. */
      readonly state: string;
    }
  /** The store's `afterRestart` function has not succeeded since the node restarted. */
  | { readonly kind: 'pending-restart'; readonly node: string; readonly since: number; readonly error: string }
  /**
   * At a stall or a divergence, `node` had a TCP connection open that `peer` had forgotten, as after a power loss. It last
   * heard from the peer at `since`. `keepalive` is the idle time before its first probe, or 0 without keepalive.
   */
  | {
      readonly kind: 'half-open';
      readonly node: string;
      readonly peer: string;
      readonly port: number;
      readonly since: number;
      readonly keepalive: number;
    }
  /** A node is running, but does not respond. */
  | { readonly kind: 'silent-node'; readonly node: NodeId; readonly state: string }
  /** A node program has answered no request. `partialLine` is its output that lacks a newline. */
  | {
      readonly kind: 'ignored-requests';
      readonly node: NodeId;
      readonly partialLine: string;
      readonly isFlooding: boolean;
    }
  /**
   * A node or another service has exited by itself, and will be restarted. `text` describes the exit, and quotes the log.
   * `fault` is the id of the last fault that had affected a message.
   */
  | {
      readonly kind: 'exit';
      readonly node: string;
      readonly at: number;
      readonly text: string;
      readonly exit: NodeExit;
      readonly fault?: number;
    }
  /** A node ended with the failed assertion or panic in `line` after one of its threads had stalled. That is a finding. */
  | { readonly kind: 'assertion-after-stall'; readonly node: NodeId; readonly line: string }
  /** A node or another service has reported that one of its own assertions has failed. */
  | ({ readonly kind: 'failed-assertion'; readonly node: string; readonly at: number } & FailedAssertion)
  /** The assertions that any node or service has declared or evaluated in the run. */
  | { readonly kind: 'properties'; readonly properties: readonly Property[] }
  /** harness could not read some assertions of a node or another service. `limit` is in bytes. */
  | ({ readonly kind: 'unread-assertions'; readonly node: string } & (
      | { readonly because: 'malformed'; readonly count: number; readonly problem: string; readonly example: string }
      | { readonly because: 'flood'; readonly limit: number }
      | {
          readonly because:
            | 'unfinished-line'
            | 'buffering-sdk'
            | 'native-library'
            | 'many-failures'
            | 'lost-connection';
        }
    ))
  /** A process of a node or another service has ended in the middle of writing an assertion, and was started again. */
  | { readonly kind: 'cut-assertion'; readonly node: string }
  /** A client sent a call of an idempotent function again, with the same id, to `node`. */
  | {
      readonly kind: 'repeated-call';
      readonly process: number;
      readonly f: string;
      readonly key: string;
      readonly node: NodeId;
      readonly when: Repetition;
    }
  /** An attempt of an idempotent call has ended. A successful attempt is reported only if the call was repeated. */
  | ({ readonly kind: 'ended-attempt'; readonly process: number } & EndedAttempt)
  /** A remark for the report that the store's client has made about the nodes. */
  | { readonly kind: 'store-remark'; readonly text: string }
  /**
   * Kubernetes restarted a container or replaced a pod `count` times, although harness had not killed it. `cause`
   * explains the most recent restart.
   */
  | { readonly kind: 'pod-restarts'; readonly node: NodeId; readonly count: number; readonly cause: string }
  /** The clients' connections through the API server broke `count` times, for `length` in total. */
  | { readonly kind: 'relay-outages'; readonly count: number; readonly length: number }
  /** A Compose service that no node depends on has failed. */
  | { readonly kind: 'failed-service'; readonly exit: string };

/** The environment cannot continue. */
type EnvironmentFailure =
  /** An error occurred in the environment. `message` is the error's message. */
  | { readonly kind: 'environment-error'; readonly message: string }
  /**
   * The supervisor has stopped a node that ran in a loop without ever waiting. The node is not necessarily at fault:
   * outside the simulation, another thread might have ended the loop.
   */
  | { readonly kind: 'spin'; readonly node: string; readonly message: string }
  | { readonly kind: 'external-pause'; readonly node: NodeId; readonly at: Instant }
  /** The blocked attempts to reach outside a confined run. Such a run either passes or has no verdict. */
  | { readonly kind: 'blocked'; readonly attempts: readonly BlockedAttempt[] }
  /** The log in which a node records its suspicions cannot be read. */
  | { readonly kind: 'unreadable-log'; readonly node: NodeId; readonly error: string };

/** Observations which show that the test covered less than intended, because of its configuration or the machine. */
type SetupObservation =
  /** The run has fallen behind the real clock, because the machine is overloaded. */
  | { readonly kind: 'fell-behind'; readonly lag: number }
  | { readonly kind: 'unconnected-nodes'; readonly nodes: readonly string[] }
  | { readonly kind: 'skipped-services'; readonly services: readonly string[] }
  /** The nodes depend on a Compose service that gets no faults. */
  | { readonly kind: 'spared-dependency'; readonly service: string }
  /** A Compose job was still running when the test started. */
  | { readonly kind: 'unfinished-job'; readonly state: string }
  /** A node has used a file outside its disk. `volumes` is null unless the node runs in an image. */
  | {
      readonly kind: 'outside-file';
      readonly node: string;
      readonly path: string;
      readonly wasSynced: boolean;
      readonly volumes: readonly string[] | null;
    }
  /** A node that had a disk fault or a power loss has written a file in a volume that other services mount too. */
  | { readonly kind: 'shared-file'; readonly node: string; readonly path: string }
  /** A power loss has left a memory-mapped file intact, because the file is too large to track. */
  | { readonly kind: 'untracked-file'; readonly path: string }
  /** The volumes that got disk faults hold none of the store's data. `path` is a file that the nodes wrote instead. */
  | { readonly kind: 'unused-volumes'; readonly use: 'unwritten' }
  | { readonly kind: 'unused-volumes'; readonly use: 'unsynced' | 'startup-only' | 'shared'; readonly path: string };

/**
 * Observations about why the driver could not finish a phase as planned. `limit` is the time that the phase was
 * allowed. It is set only for a store, whose time limits are derived from measurements.
 */
type DriverObservation =
  | { readonly kind: 'interruption'; readonly message: string }
  | { readonly kind: 'unsaved-history'; readonly error: string }
  /**
   * The cluster did not become ready in time. `why` is a clause that describes the nodes' roles, and `hint` is advice
   * in whole sentences.
   */
  | {
      readonly kind: 'not-ready';
      readonly phase: 'setup' | 'quiesce';
      readonly limit?: number;
      readonly why: string;
      readonly hint: string;
      /** The nodes that did not report their status. */
      readonly silent?: readonly NodeId[];
    }
  | { readonly kind: 'late-healing' }
  /** No write was acknowledged for the time `waited` after a recovery. */
  | { readonly kind: 'no-more-writes'; readonly waited: number }
  /** The run has left out its second recovery, or a part of it. `why` is a clause. */
  | { readonly kind: 'skipped-second-recovery'; readonly why: string }
  | { readonly kind: 'late-final-reads'; readonly limit?: number }
  /**
   * No node claims to hold `count` of the keys: every node redirected the read of its local value. `example` is one of
   * these keys.
   */
  | { readonly kind: 'unowned-keys'; readonly count: number; readonly example: string }
  /**
   * The replicas of a store still differed on `keys` at the end of the run, `waited` after the last operation. `nodes`
   * disagree with the most common value of some key.
   */
  | {
      readonly kind: 'differing-replicas';
      readonly keys: readonly string[];
      readonly nodes: readonly string[];
      readonly waited: number;
    }
  /** A store without `anyMajorityServes` did not serve for the time `waited` after its leader was cut off. */
  | { readonly kind: 'unserving-majority'; readonly leader: NodeId; readonly waited: number }
  /** A replication group served none of these kinds of `calls` in the liveness phase, while the nodes `down` were disabled. */
  | {
      readonly kind: 'unserving-group';
      readonly group: string;
      readonly calls: readonly string[];
      readonly down: readonly string[];
      readonly waited: number;
      readonly error: string;
    }
  /** A run with clock faults missed a deadline, and was repeated without them. The fields describe that control run. */
  | { readonly kind: 'clock-control'; readonly outcome: ControlOutcome; readonly headline: string }
  /** A run with `--file-system posix` failed, and was repeated on ext4. The fields describe that control run. */
  | { readonly kind: 'ext4-control'; readonly outcome: Exclude<ControlOutcome, 'late'>; readonly headline: string }
  /** The node has restarted after the disk error with the id `fault`, and has stored an acknowledged write since. */
  | { readonly kind: 'recovered-disk'; readonly node: NodeId; readonly fault: number }
  /** The check of `anyMajorityServes` has cut off every leader that it had to. */
  | { readonly kind: 'finished-tour'; readonly cuts: number }
  /** The check of `anyMajorityServes` ended without a verdict, after this many leaders had been cut off. */
  | { readonly kind: 'abandoned-tour'; readonly because: 'slow-round' | 'no-leader'; readonly cuts: number }
  /** The check of `converges` never got the values of these nodes. */
  | { readonly kind: 'uncompared-replicas'; readonly nodes: readonly string[] }
  | { readonly kind: 'step-budget'; readonly steps: number }
  /** The healthy nodes have taken many steps without recovering. */
  | { readonly kind: 'message-loop'; readonly steps: number; readonly elapsed: number }
  | { readonly kind: 'skipped-liveness'; readonly because: 'no-claim' | 'unhealed-fault' }
  /** The liveness phase has ended without a verdict. */
  | { readonly kind: 'undecided-liveness'; readonly text: string };

/** `late`: the control run missed a deadline too. `failed`: it failed in another way. `other`: it had no verdict. */
export type ControlOutcome = 'passed' | 'late' | 'failed' | 'other';
