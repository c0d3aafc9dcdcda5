/**
 * The faults that environments can inject. A fault is begun and ended by its id. Both answer within a deadline: with an
 * observed proof (a probe that was dropped, a process that is gone), or with an error. Faults may overlap: a link stays
 * cut, and a node down or paused, until the last fault that requires it has ended.
 */
import type { NodeId } from '../core/ids.ts';
import type { Random } from '../core/random.ts';
import type { Json } from '../core/json.ts';
import type { Duration } from '../core/time.ts';
import type { Inspection } from '../core/inspection.ts';

/** Frames from the first node to the second. The opposite direction is a separate link. */
export type Link = readonly [from: NodeId, to: NodeId];

export type Fault =
  /** With `severs`, frames that are on their way are lost, too; only in simulation. */
  | { readonly kind: 'partition'; readonly cut: readonly Link[]; readonly severs?: true }
  /** With `power`, its disk also loses what was not flushed, as in a power failure. */
  | { readonly kind: 'kill'; readonly nodes: readonly NodeId[]; readonly power?: true }
  /** With `shuffles`, a node takes its timers and the frames that have waited in any order; only in simulation. */
  | { readonly kind: 'pause'; readonly nodes: readonly NodeId[]; readonly shuffles?: true }
  | { readonly kind: 'clock'; readonly nodes: readonly NodeId[]; readonly skew: ClockSkew }
  | { readonly kind: 'packets'; readonly links: readonly Link[]; readonly weather: PacketInterference }
  | { readonly kind: 'disk'; readonly nodes: readonly NodeId[]; readonly trouble: DiskProblem }
  /**
   * Removes the node from the cluster's configuration, and adds it again at the end. With `leads`, transfers the
   * leadership to the node instead, and there is nothing to undo. Both are requests to the system itself.
   *
   * With `hasty`, the operator does not wait until a change is certain: it stops asking as soon as a leader shows it, and the
   * next leader may undo it. Such a fault may also begin by asking to add the node (`adds`).
   */
  | {
      readonly kind: 'membership';
      readonly node: NodeId;
      readonly leads?: true;
      readonly hasty?: true;
      readonly adds?: true;
    };

/**
 * `bump` steps the wall clock once. `strobe` steps it back and forth. `rewind` sets it back repeatedly, and corrects it
 * at the end. `drift` makes both clocks run faster or slower, or only the wall clock if the environment cannot change
 * the other one.
 */
export type ClockSkew =
  | { readonly type: 'bump'; readonly by: Duration }
  | { readonly type: 'strobe'; readonly by: Duration; readonly period: Duration }
  | { readonly type: 'rewind'; readonly by: Duration; readonly period: Duration }
  /** A fraction: 0.01 is a clock that gains 1%, -0.01 one that loses 1%. */
  | { readonly type: 'drift'; readonly rate: number };

/**
 * Only some kinds of messages, such as votes, on some links; only in simulation. Each kind on each link is concerned with
 * the probability `share`. The same `draw` gives the same choice again.
 */
export interface MessageFilter {
  readonly share: number;
  readonly draw: number;
  /** If set, the same kinds are chosen on all links, and only this share of their frames is concerned. */
  readonly frames?: number;
}

/** Interference with frames, on top of normal network behaviour. Shares are from 0 to 1. */
export type PacketInterference =
  | { readonly type: 'delay'; readonly delay: Duration; readonly jitter: Duration; readonly only?: MessageFilter }
  | { readonly type: 'loss'; readonly share: number }
  | { readonly type: 'duplicate'; readonly share: number }
  /** Each frame is delayed separately by up to `within`, so that frames overtake each other. */
  | { readonly type: 'reorder'; readonly share: number; readonly within: Duration }
  /** Frames are held until the fault ends, and are then released all at once. */
  | { readonly type: 'hold'; readonly only?: MessageFilter }
  /** Limits the bandwidth of a link. Frames beyond it have to wait. */
  | { readonly type: 'rate'; readonly bytesPerSecond: number };

/**
 * `torn`: the node is killed during a write, which leaves a torn record, and restarts when the fault ends. `slow`:
 * every sync takes at least `sync`. `sync-error`: the next write fails, which is fatal to the node; it restarts when
 * the fault ends. `full`: every write fails until the fault ends; each failure is fatal to the node, which is restarted
 * each time.
 */
export type DiskProblem =
  | { readonly type: 'torn' }
  | { readonly type: 'slow'; readonly sync: Duration }
  | { readonly type: 'sync-error' }
  | { readonly type: 'full' };

export type FaultKind = Fault['kind'];

/** A part of a fault kind that an environment or a system may not support although it supports the kind. */
export type FaultVariant =
  | `packets:${PacketInterference['type']}`
  | `disk:${DiskProblem['type']}`
  | 'partition:one-way'
  | 'membership:transfer'
  | 'kill:power';

export type FaultId = number;

export type Result<T> = { readonly ok: true; readonly value: T } | { readonly ok: false; readonly error: string };

export type Done<T> = (answer: Result<T>) => void;

/** A step of a node after which a fault is likely to matter. */
export type Trigger =
  /** Its role has changed, or whether it leads, or a list that it shows as a leader, such as its members. */
  | { readonly kind: 'turn'; readonly node: NodeId; readonly before: Inspection; readonly after: Inspection }
  /** `counted`: it has ended a countdown. `setback`: a field that seldom falls has fallen, as when a log is cut. */
  | { readonly kind: 'counted' | 'setback'; readonly nodes: readonly NodeId[] }
  /** It is of a kind that this run favours. `draw` is from 0 to 1, and the same for all steps of that kind. */
  | { readonly kind: 'rarity'; readonly nodes: readonly NodeId[]; readonly draw: number };

/** A number of steps. Those that take the request of a client do not count. */
export interface Countdown {
  readonly steps: number;
  /** Only the steps that change the inspection of this node count. Null: those of all nodes do. */
  readonly changesOf: NodeId | null;
}

export interface Faults {
  readonly kinds: ReadonlySet<FaultKind>;
  /** Answers with the proof that the fault took effect, as text for people. */
  inject(id: FaultId, fault: Fault, done: Done<string>): void;
  /** Undoes the fault and answers with the proof that it is undone. */
  heal(id: FaultId, done: Done<string>): void;
  inspect(node: NodeId, done: Done<Inspection>): void;
  /**
   * Answers when a node has just taken an input of a certain kind, with the node and the sender, if that is a node. Each kind
   * that was seen before is as likely as any other, so that rare moments are met as often as ordinary ones. Only the
   * latest call is answered. Default: the environment does not see such moments.
   */
  awaitInput?(random: Random, done: (nodes: readonly NodeId[]) => void): void;
  /**
   * Answers for every cue from now on. Its `nodes` are those of a moment. `favoured`: about which share of the kinds of steps
   * are rarities. Default: the environment does not see steps.
   */
  watchTriggers?(favoured: number, done: (cue: Trigger) => void): void;
  /** Brings the cue `counted`. Replaces the previous countdown. */
  countSteps?(countdown: Countdown): void;
  peek(node: NodeId, key: string, done: Done<Json>): void;
}

/** The nodes of a fault. A node may occur several times. */
export function affectedNodes(fault: Fault): readonly NodeId[] {
  if (fault.kind === 'partition') return fault.cut.flat();
  if (fault.kind === 'packets') return fault.links.flat();
  return fault.kind === 'membership' ? [fault.node] : fault.nodes;
}

/** Whether the fault cuts a link but not the opposite direction. */
export const isOneWay = (fault: Fault): boolean =>
  fault.kind === 'partition' &&
  fault.cut.some(([from, to]) => !fault.cut.some(([source, target]) => source === to && target === from));
