/**
 * The faults that environments can inject. A fault is injected and healed by id. Both injecting and healing report a
 * result within a deadline: either evidence of the effect (a dropped probe, a process that has exited) or an error.
 * Faults may overlap: a link stays cut, and a node stays down or paused, until the last fault that affects it is
 * healed.
 */
import { type CallProblem, isCrashEffect } from '../core/observed/disk-calls.ts';
import { messageOf } from '../core/errors.ts';
import type { NodeId } from '../core/ids.ts';
import type { Inspection } from '../core/inspection.ts';
import type { Json } from '../core/json.ts';
import type { MessageProblem } from '../core/observed/messages.ts';
import type { Random } from '../core/random.ts';
import type { StallSite } from '../core/observed/thread-stalls.ts';
import { type Duration, inSeconds, seconds } from '../core/time.ts';
import type { FaultEffect } from '../core/observed/fault-effects.ts';

/** A one-way link from the first node to the second. The opposite direction is a separate link. */
export type Link = readonly [from: NodeId, to: NodeId];

export type Fault =
  /**
   * With `severs`, the partition also drops the frames that are in flight and resets a store's connections. Only the
   * simulation supports this option.
   */
  | { readonly kind: 'partition'; readonly cut: readonly Link[]; readonly severs?: true }
  /**
   * With `power`, the kill also discards unflushed writes, as a power failure does. With `graceful`, a store's nodes are
   * stopped as their `StopPolicy` says. With `upgrade`, they run the new version from then on.
   */
  | {
      readonly kind: 'kill';
      readonly nodes: readonly NodeId[];
      readonly power?: true;
      readonly graceful?: true;
      readonly upgrade?: true;
    }
  /**
   * `shuffles` makes a resumed node handle its pending timers and frames in random order. Only the simulation supports
   * it. With `thread`, only the next thread that reaches this site stops. Only simulated stores support that.
   */
  | { readonly kind: 'pause'; readonly nodes: readonly NodeId[]; readonly shuffles?: true; readonly thread?: StallSite }
  | { readonly kind: 'clock'; readonly nodes: readonly NodeId[]; readonly skew: ClockSkew }
  /**
   * `weather` is the effect on the packets. The field must keep this name, because the nemesis API and stored histories
   * use it.
   */
  | { readonly kind: 'packets'; readonly links: readonly Link[]; readonly weather: PacketInterference }
  | { readonly kind: 'disk'; readonly nodes: readonly NodeId[]; readonly trouble: DiskProblem }
  /** Kills the nodes of a store, and damages one file of each. Healing restarts them, but repairs nothing. */
  | ({ readonly kind: 'corrupt'; readonly nodes: readonly NodeId[] } & Corruption)
  /**
   * Calls one of a store's `admin` functions on the nodes. The fault is confirmed if the call succeeds, and healing does
   * nothing.
   */
  | { readonly kind: 'admin'; readonly nodes: readonly NodeId[]; readonly name: string }
  /**
   * Removes the node from the cluster's configuration; healing adds it back. With `leads`, the fault transfers
   * leadership to the node instead, and healing does nothing. Both are requests to the system itself.
   *
   * With `hasty`, retries stop as soon as a leader reports the new configuration, even though it may be uncommitted and
   * the next leader may revert it. If `adds` is also set, the node is added instead of removed.
   */
  | {
      readonly kind: 'membership';
      readonly node: NodeId;
      readonly leads?: true;
      readonly hasty?: true;
      readonly adds?: true;
    };

export type MembershipFault = Extract<Fault, { kind: 'membership' }>;

export type ThreadStall = Extract<Fault, { kind: 'pause' }> & { readonly thread: StallSite };

export const isThreadStall = (fault: Fault): fault is ThreadStall =>
  fault.kind === 'pause' && fault.thread !== undefined;

/**
 * A change to a node's clock.
 *
 * - `bump` steps the wall clock once.
 * - `strobe` steps it back and forth.
 * - `rewind` steps it back repeatedly; healing corrects it.
 * - `drift` changes the rate of the wall clock and, if the environment supports it, of the monotonic clock.
 */
export type ClockSkew =
  | { readonly type: 'bump'; readonly by: Duration }
  | { readonly type: 'strobe'; readonly by: Duration; readonly period: Duration }
  | { readonly type: 'rewind'; readonly by: Duration; readonly period: Duration }
  /** `rate` is a fraction: at 0.01 the clock runs 1% fast, and at -0.01 it runs 1% slow. */
  | { readonly type: 'drift'; readonly rate: number };

/**
 * Restricts a packet fault to some message types, such as votes. Each pair of a message type and a link is selected
 * with probability `share`. `draw` seeds the selection. Simulation only.
 */
export interface MessageFilter {
  readonly share: number;
  readonly draw: number;
  /**
   * The fraction of the selected types' frames that the fault affects. If set, the same message types are selected on
   * all links.
   */
  readonly frames?: number;
}

/** The effect of a packet fault, on top of the network profile. `share` is a probability from 0 to 1. */
export type PacketInterference =
  | { readonly type: 'delay'; readonly delay: Duration; readonly jitter: Duration; readonly only?: MessageFilter }
  | { readonly type: 'loss'; readonly share: number }
  | { readonly type: 'duplicate'; readonly share: number }
  /** Delays each affected frame independently by up to `within`, so that frames overtake each other. */
  | { readonly type: 'reorder'; readonly share: number; readonly within: Duration }
  /** Holds frames until the fault is healed, then releases them all at once. */
  | { readonly type: 'hold'; readonly only?: MessageFilter }
  /** Limits the bandwidth of a link. Excess frames are queued. */
  | { readonly type: 'rate'; readonly bytesPerSecond: number }
  /**
   * Affects a single message on one of the fault's links. A link from a node to itself, such as `[n1, n1]`, stands for
   * the node's connections to clients and to services that are not nodes. Only simulated stores support this.
   */
  | MessageProblem;

export type MessageFault = Extract<Fault, { kind: 'packets' }> & { readonly weather: MessageProblem };

export const isMessageFault = (fault: Fault): fault is MessageFault =>
  fault.kind === 'packets' && fault.weather.type === 'message';

/**
 * The effect of a disk fault.
 *
 * - `torn` kills the node during a write, leaving a torn record. Healing restarts the node.
 * - `slow` makes every sync take at least `sync`.
 * - `sync-error` fails the next write, which crashes the node. Healing restarts the node.
 * - `full` fails every write until the fault is healed. The node crashes and is restarted after each failure.
 * - `nearly-full` leaves `bytes` of free space, and `call` affects one system call. Only supervised nodes support them.
 *
 * For a simulated server, `torn` is a power loss, and the server decides whether it exits after a failure.
 */
export type DiskProblem =
  | { readonly type: 'torn' }
  | { readonly type: 'slow'; readonly sync: Duration }
  | { readonly type: 'sync-error' }
  | { readonly type: 'full' }
  | { readonly type: 'nearly-full'; readonly bytes: number }
  | CallProblem;

export interface Corruption {
  /** Whether one bit is flipped, or the file is truncated. */
  readonly damage: 'flip' | 'truncate';
  /** Seeds the choice of the file and the offset. */
  readonly draw: number;
}

export type FaultKind = Fault['kind'];

/** A variant of a fault kind. An environment or system may support a kind without supporting all of its variants. */
export type FaultVariant =
  | `packets:${PacketInterference['type']}`
  | `disk:${DiskProblem['type']}`
  | 'partition:one-way'
  | 'membership:transfer'
  | 'clock:within-bound'
  | 'pause:thread'
  | 'kill:power'
  | 'kill:graceful'
  | 'kill:upgrade';

export type FaultId = number;

/**
 * The outcome of a request, such as injecting a fault. `effects` lists what the fault did to its nodes, such as losing
 * unsynced data, so that callers need not parse the evidence text in `value`.
 */
export type Result<T> =
  | { readonly ok: true; readonly value: T; readonly effects?: readonly FaultEffect[] }
  | { readonly ok: false; readonly error: string };

export type Done<T> = (result: Result<T>) => void;

/** A step of a node right after which a fault is likely to expose a bug. */
export type Trigger =
  /**
   * The node changed its role, or gained or lost leadership. Also fires when a leader changes a list in its state, such
   * as the membership.
   */
  | { readonly kind: 'turn'; readonly node: NodeId; readonly before: Inspection; readonly after: Inspection }
  /**
   * `counted`: the step completed a countdown. `setback`: the step decreased a field that rarely decreases, for example
   * by truncating a log.
   */
  | { readonly kind: 'counted' | 'setback'; readonly nodes: readonly NodeId[] }
  /**
   * The step is of a kind that this run has randomly selected as a trigger. `draw` is a random number from 0 to 1,
   * which is the same for all steps of that kind.
   */
  | { readonly kind: 'rarity'; readonly nodes: readonly NodeId[]; readonly draw: number }
  /**
   * The node has just sent messages, so a crash now could interrupt a broadcast. `name` has the form `input > type`:
   * the input of the node's last step, and the type of the message. Only for systems that set `interruptsBroadcasts`.
   */
  | { readonly kind: 'broadcast'; readonly node: NodeId; readonly name: string };

/** A number of steps to wait for. Steps that handle a client request are not counted. */
export interface Countdown {
  readonly steps: number;
  /**
   * If set, only steps that change the inspected state of this node are counted. If null, the steps of all nodes are
   * counted.
   */
  readonly changesOf: NodeId | null;
  /** If set, counts only the steps with this name, such as the `sync` steps of a server. */
  readonly name?: string;
  /** If set, counts only the steps that handle a message from this node. */
  readonly from?: NodeId;
  /** If set, counts only the steps that handle a message of a rare type, such as a snapshot. */
  readonly isRare?: true;
}

/** A thread that has reached a site at which it can stall. */
export interface StallCandidate {
  readonly node: NodeId;
  readonly thread: StallSite;
  /** The nanoseconds since this node last reached the site. Infinity if it never has. */
  readonly idle: number;
}

export interface StallWatch {
  /** Called in the middle of a node's step, so it must not act on the cluster. */
  readonly accepts: (candidate: StallCandidate) => boolean;
  /** Called after that step. The accepted thread continues unless `done` injects the fault. */
  readonly done: (fault: ThreadStall) => void;
}

export interface Faults {
  readonly kinds: ReadonlySet<FaultKind>;
  /** Injects the fault and reports human-readable evidence that it took effect. */
  inject(id: FaultId, fault: Fault, done: Done<string>): void;
  /** Heals the fault and reports evidence that its effect is gone. */
  heal(id: FaultId, done: Done<string>): void;
  /**
   * Calls `done` for each fault whose effect has ended by itself, as when Kubernetes has restarted a killed node. The
   * fault must still be healed. The method is absent if every fault lasts until it is healed.
   */
  watchExpiry?(done: (id: FaultId) => void): void;
  inspect(node: NodeId, done: Done<Inspection>): void;
  /**
   * Picks a random kind of input, and calls `done` right after a node has handled an input of that kind. `done`
   * receives that node and, for a message, its sender. All kinds seen so far are equally likely, so rare inputs are
   * targeted as often as common ones. Calling this method again cancels the previous wait. Absent if the environment
   * cannot observe inputs.
   */
  awaitInput?(random: Random, done: (nodes: readonly NodeId[]) => void): void;
  /**
   * Calls `done` for every trigger from now on. A trigger's `nodes` are the node that took the step and, for a message,
   * its sender. `favoured` is roughly the fraction of step kinds that fire `rarity` triggers. Absent if the environment
   * cannot observe steps.
   */
  watchTriggers?(favoured: number, done: (trigger: Trigger) => void): void;
  /** Offers threads to `watch` until it accepts one. Null ends the watch. Absent if threads cannot stall. */
  watchStalls?(watch: StallWatch | null): void;
  /** Starts a countdown that fires a `counted` trigger. Replaces the previous countdown. */
  countSteps?(countdown: Countdown): void;
  /**
   * Reads the node's local value of the key. The result is undefined if the node declines to report a value (see
   * `Machine.peek`).
   */
  peek(node: NodeId, key: string, done: Done<Json | undefined>): void;
  /** Asks a store's node for its version. Absent if the environment cannot upgrade nodes. */
  version?(node: NodeId, done: Done<string>): void;
}

/** Returns the nodes that a fault affects. The list may contain duplicates. */
export function affectedNodes(fault: Fault): readonly NodeId[] {
  if (fault.kind === 'partition') return fault.cut.flat();
  if (fault.kind === 'packets') return fault.links.flat();
  return fault.kind === 'membership' ? [fault.node] : fault.nodes;
}

/** Returns the nodes that a fault kills, or pauses as a whole. */
export const stoppedNodes = (fault: Fault): readonly NodeId[] =>
  fault.kind === 'kill' || (fault.kind === 'pause' && fault.thread === undefined) ? fault.nodes : [];

/** Returns the nodes that a fault moves to the new version. */
export const upgradedNodes = (fault: Fault): readonly NodeId[] =>
  fault.kind === 'kill' && fault.upgrade === true ? fault.nodes : [];

/** A graceful stop sends `signal`, and SIGKILL once `gracePeriod` has passed. */
export type StopPolicy = { readonly signal: string; readonly gracePeriod: Duration };

/** The defaults of `docker stop`. */
export const defaultStop: StopPolicy = { signal: 'SIGTERM', gracePeriod: seconds(10) };

/** Completes the sentence "n2 ..." for a graceful stop. `hasExited` is false if the grace period ran out. */
export const describeStop = (hasExited: boolean, { signal, gracePeriod }: StopPolicy = defaultStop): string =>
  hasExited
    ? `exited after ${signal}`
    : `was killed with SIGKILL, because it still ran ${inSeconds(gracePeriod)} s after ${signal}`;

/** Whether a fault is a graceful stop or an upgrade. */
export const isGraceful = (fault: Fault): boolean => fault.kind === 'kill' && fault.graceful === true;

/** Returns how a fault crashes its nodes, or null if it does not. */
export function crashOf(fault: Fault): 'kill' | 'power' | null {
  if (fault.kind === 'kill') return fault.power === true ? 'power' : 'kill';
  if (fault.kind !== 'disk') return null;
  const { trouble } = fault;
  if (trouble.type === 'call' && isCrashEffect(trouble.effect)) return trouble.effect === 'kill' ? 'kill' : 'power';
  return trouble.type === 'torn' ? 'power' : null;
}

/** Whether a fault stops all threads of its nodes until it is healed. */
export const haltsNodes = (fault: Fault): boolean =>
  fault.kind === 'kill' || (fault.kind === 'pause' && fault.thread === undefined);

/** Whether a fault makes disk calls return errors, after which a server may exit or refuse to start. */
export const failsDiskCalls = (fault: Fault): boolean =>
  fault.kind === 'disk' && fault.trouble.type !== 'slow' && crashOf(fault) === null;

/** Whether a fault may lose data that was written but not synced. Linux drops such data after a failed sync. */
export function losesUnsyncedData(fault: Fault): boolean {
  if (fault.kind !== 'disk' || crashOf(fault) !== null) return crashOf(fault) === 'power';
  const { trouble } = fault;
  if (trouble.type !== 'call') return trouble.type === 'sync-error';
  // A persistent error reaches the syncs of its file.
  return trouble.effect === 'eio' && (trouble.persists === true || (trouble.site?.call ?? 'sync') === 'sync');
}

/**
 * Returns the fault with its nodes renamed. If `rename` returns null, the node and its links are removed. Returns null if
 * the fault then affects no node.
 */
export function renameFault(fault: Fault, rename: (node: NodeId) => NodeId | null): Fault | null {
  if (fault.kind === 'membership') {
    const node = rename(fault.node);
    return node === null ? null : { ...fault, node };
  }
  if (fault.kind !== 'partition' && fault.kind !== 'packets') {
    const nodes = fault.nodes.flatMap((node) => rename(node) ?? []);
    return nodes.length === 0 ? null : { ...fault, nodes };
  }
  const links = (fault.kind === 'partition' ? fault.cut : fault.links).flatMap((link): readonly Link[] => {
    const from = rename(link[0]);
    const to = rename(link[1]);
    return from === null || to === null ? [] : [[from, to]];
  });
  if (links.length === 0) return null;
  return fault.kind === 'partition' ? { ...fault, cut: links } : { ...fault, links };
}

/** Reports whether the fault cuts some link without cutting the opposite direction. */
export const isOneWay = (fault: Fault): boolean =>
  fault.kind === 'partition' &&
  fault.cut.some(([from, to]) => !fault.cut.some(([source, target]) => source === to && target === from));

export const failure = (error: string): { readonly ok: false; readonly error: string } => ({ ok: false, error });

export const success = <T>(value: T, effects: readonly FaultEffect[] = []): Result<T> => ({
  ok: true,
  value,
  ...(effects.length > 0 && { effects }),
});

/** Combines the results for several nodes or links. Joins the errors if there are any, and the values otherwise. */
export function combineResults(results: readonly Result<string>[]): Result<string> {
  const errors = results.flatMap((result) => (result.ok ? [] : [result.error]));
  if (errors.length > 0) return failure(errors.join('; '));
  const all = results.filter((result) => result.ok);
  return success(
    all.map(({ value }) => value).join('; '),
    all.flatMap(({ effects = [] }) => effects),
  );
}

/** Acts on all nodes concurrently, and combines the results. An exception becomes a failure that names the node. */
export async function onEachNode(
  nodes: readonly NodeId[],
  act: (node: NodeId) => Promise<Result<string>>,
): Promise<Result<string>> {
  const results = nodes.map((node) => act(node).catch((error: unknown) => failure(`${node}: ${messageOf(error)}`)));
  return combineResults(await Promise.all(results));
}
