/** The input of `ProtocolSystem.drawState`. Times are in nanoseconds since the start of the run. */
import type { NodeId } from '../core/ids.ts';
import type { Body } from './wire.ts';

/** The cluster at one step of a report's story. `State` is the result of `Machine.captureState`. */
export interface StateView<State> {
  readonly at: number;
  readonly nodes: readonly NodeView<State>[];
  /** The operation of this step, or else the latest one of the story that has started. */
  readonly operation: OperationView | null;
  /** The messages of the diagram that have arrived by `at`, except very long ones. */
  readonly messages: readonly {
    readonly from: string;
    readonly to: string;
    readonly sentAt: number;
    readonly body: Body;
  }[];
}

export interface NodeView<State> {
  readonly node: NodeId;
  /** The state after the node's last step, also if the node is down. */
  readonly state: State;
  readonly isDown: boolean;
  /** How far the node's wall clock was ahead of the true time at its last step. */
  readonly clockOffset: number;
  /** The changes of state in the diagram's period up to `at`, oldest first. */
  readonly history: readonly { readonly at: number; readonly state: State }[];
}

interface OperationView {
  /** For a transaction, the first of its keys. */
  readonly key: string | undefined;
  /** The node that answered. */
  readonly node: string | undefined;
  readonly invokedAt: number;
}
