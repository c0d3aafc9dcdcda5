/**
 * The interface that a system implements. A node is a synchronous state machine without side effects: it receives an
 * input and requests actions through `Effects`. The host (host.ts) performs them, on virtual time or on a real machine.
 * The design follows etcd-io/raft's Ready and Maelstrom's nodes.
 */
import type { NodeId } from '../core/ids.ts';
import type { Inspection } from '../core/inspection.ts';
import type { Json } from '../core/json.ts';
import type { Random } from '../core/random.ts';
import type { Duration, Now } from '../core/time.ts';
import type { Body, ClientId, RequestBody, ResponseBody } from './wire.ts';

/**
 * The data types of a protocol: the messages between its nodes, the records on disk and the names of timers. Messages
 * and records are JSON.
 */
export interface ProtocolTypes {
  readonly message: Body;
  readonly record: object;
  readonly timer: string;
}

/** Identifies a request until it is answered. Unique within one incarnation of a node. */
export type RequestId = number;

export type Input<D extends ProtocolTypes> =
  | { readonly kind: 'message'; readonly from: NodeId; readonly message: D['message'] }
  | { readonly kind: 'request'; readonly id: RequestId; readonly client: ClientId; readonly body: RequestBody }
  | { readonly kind: 'timer'; readonly timer: D['timer'] }
  | { readonly kind: 'scoped'; readonly scope: string; readonly input: Input<ProtocolTypes> };

export interface NodeContext {
  readonly self: NodeId;
  /** All nodes, including this one and the spares. */
  readonly nodes: readonly NodeId[];
  /** The initial configuration, which excludes the spares. */
  readonly members: readonly NodeId[];
  /** The incarnation number: how many times this node has started, counting from 1. */
  readonly life: number;
  /** The random stream of this incarnation. A restarted node gets a new stream. */
  readonly random: Random;
  readonly options: SystemOptions;
}

/** The settings of a system after `--set` and `--bug` were applied. `bug` is null for the correct variant. */
export interface SystemOptions {
  readonly bug: string | null;
  readonly values: { readonly [name: string]: string | number | boolean };
  /**
   * The Byzantine nodes of this run (`System.countByzantine`). A node that is not Byzantine may use the list only to
   * check whether it is listed itself. Claims must not depend on the list. Default: none.
   */
  readonly byzantine?: readonly NodeId[];
  /** The value of `--claim`, from which the client of a store may choose its isolation level. */
  readonly claim?: string;
  /** The size to which the client of a store pads its values (`--set value-bytes`). Default: no padding. */
  readonly valueBytes?: number;
  /** The size of the values that are multiples of three (`--set large-value-bytes`). Default: `valueBytes`. */
  readonly largeValueBytes?: number;
}

export interface Protocol<D extends ProtocolTypes> {
  readonly name: string;
  /**
   * Starts an incarnation from the records that survived the previous one, in the order in which they were persisted.
   */
  start(now: Now, context: NodeContext, records: Iterable<D['record']>, effects: Effects<D>): Machine<D>;
}

export interface Machine<D extends ProtocolTypes> {
  /** Handles one input. An exception crashes the node and is reported as a finding. */
  step(now: Now, input: Input<D>, effects: Effects<D>): void;
  /**
   * Returns this node's view of its own role, without side effects. The primary is the leader with the highest term.
   */
  inspect(): Inspection;
  /**
   * Returns the value that this node has applied for the key, or null if there is none. Must not contact other nodes or
   * have side effects. A node that is not expected to hold the key, such as a cache, abstains by returning undefined.
   * It is then left out when the replicas of that key are compared. If all nodes abstain, the key counts as absent.
   */
  peek(key: string): Json | undefined;
  /**
   * Returns the state that `ProtocolSystem.drawState` needs, as JSON and without side effects. It is called after each
   * step, but only while a simulation is repeated for its report.
   */
  captureState?(): unknown;
}

/** `subject` names an entry, a slot or a transaction, as in `entry 5`. `index` is its position in the log. */
export type ProtocolEvent =
  /** A node may vote for one candidate per term. */
  | { readonly kind: 'vote'; readonly term: number; readonly candidate: NodeId }
  /** A restarted node must not be in a lower term than that of its last vote. */
  | { readonly kind: 'recover'; readonly term: number }
  /** All nodes must decide on the same value for a subject. `term` is the node's current term. */
  | {
      readonly kind: 'decide';
      readonly subject: string;
      readonly value?: string;
      readonly index?: number;
      readonly term?: number;
      /** Set if the node only follows a leader, which must have decided first. */
      readonly isLearned?: boolean;
    }
  /** A node must not remove a decided value from its log, unless it is still in an earlier term than the decision. */
  | { readonly kind: 'discard'; readonly subject: string; readonly value: string; readonly term: number }
  /**
   * A new leader's log, which ends at `subject`, must reach every index that was decided in an earlier term. If it was
   * taken from the term `logTerm`, no later term may have decided anything.
   */
  | {
      readonly kind: 'lead';
      readonly term: number;
      readonly subject: string;
      readonly index: number;
      readonly logTerm?: number;
    };

/**
 * The actions that a step can request. The object is valid only during that step. Sends and replies are released in
 * order once every record persisted in this step and in earlier steps is durable. Timers take effect at the end of the
 * step.
 */
export interface Effects<D extends ProtocolTypes> {
  send(to: NodeId, message: D['message']): void;
  /** Replies to a request. A second reply to the same request is dropped. */
  reply(request: RequestId, response: ResponseBody): void;
  /** Sets or resets the named timer, on this node's monotonic clock. */
  setTimer(timer: D['timer'], after: Duration): void;
  clearTimer(timer: D['timer']): void;
  /** Appends to this node's durable log. */
  persist(record: D['record']): void;
  /** Replaces the whole durable log, atomically: a crash leaves either the complete old log or the complete new one. */
  compact(records: readonly D['record'][]): void;
  /**
   * Declares that this node now treats incarnation `life` of `node` as dead, for example after a timeout. If that
   * incarnation is still running or has not started yet, the run exceeds the assumption `noFalseSuspicion`. Takes
   * effect at once.
   */
  presumeDead(node: NodeId, life: number): void;
  /**
   * Writes one short line about a protocol event to this node's log. Absent when logging is off, so
   * `effects.log?.(...)` does not even build the text.
   */
  log?(text: string): void;
  /**
   * Reports an event that the simulation checks against the safety rules of replicated logs. It counts once the step's
   * records are durable. A broken rule explains a failure, but never decides a verdict. May be absent, like `log`.
   */
  report?(event: ProtocolEvent): void;
  /**
   * Returns the effects and the persisted records of a child machine, such as raft inside craq. The child's messages,
   * timers and requests reach the parent as `scoped` inputs, which the parent must forward. Each scope has a separate
   * log.
   */
  scope<E extends ProtocolTypes>(
    name: string,
  ): { readonly effects: Effects<E>; readonly records: Iterable<E['record']> };
}
