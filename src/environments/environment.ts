/** The interface of environments, in which clusters run: simulated, as local processes, or in containers. */
import type { NodeId } from '../core/ids.ts';
import type { Cancel, Duration, Instant } from '../core/time.ts';
import type { Attempt } from '../protocol/client.ts';
import type { SystemOptions } from '../protocol/protocol.ts';
import type { Bug, System } from '../protocol/system.ts';
import type { ClientId, RequestBody, ResponseBody } from '../protocol/wire.ts';
import type { FaultKind, Faults, FaultVariant } from './faults.ts';

export type EnvironmentName = 'sim' | 'local' | 'docker' | 'attached';

export type Limitations = ReadonlyMap<FaultKind | FaultVariant, string>;

export interface Environment {
  readonly name: EnvironmentName;
  /** The kinds of faults that it supports. */
  readonly faults: ReadonlySet<FaultKind>;
  /**
   * Parts of these kinds that it does not support, and kinds for which there is a remedy. The values explain why and what
   * to do, in whole sentences.
   */
  readonly limitations?: Limitations;
  /** Kinds that it supports for services only. */
  readonly serviceFaults?: ReadonlySet<FaultKind>;
  /** What it does not support for services in addition. A function, because finding out takes a moment. */
  readonly serviceLimitations?: () => Limitations;
  /**
   * Starts the nodes. If a node cannot be started, rejects with the end of its log. A node that crashed or was ended by
   * somebody else is reported by the cluster (`findings`, `troubles`) instead.
   */
  deploy(deployment: Deployment, signal: AbortSignal): Promise<Cluster>;
}

export interface Deployment {
  readonly system: System;
  readonly options: SystemOptions;
  readonly bug: Bug | null;
  readonly nodes: readonly NodeId[];
  readonly seed: number;
  /**
   * Number of clients that are connected at the same time. An environment checks that it can open enough connections.
   */
  readonly clients?: number;
  /** Whether there will be partitions. Some environments only prepare for them if needed. */
  readonly hasPartitions?: boolean;
  /** Whether disks of nodes will lose power, fill or slow down. Only supported by local processes of a store. */
  readonly hasDiskFaults?: boolean;
  /** Whether clocks will be wrong. Only needed by local processes of a store. */
  readonly hasClockFaults?: boolean;
  /** The folder for logs and data, with a subfolder per node. Null if nothing is kept on disk. */
  readonly directory: string | null;
  /** Whether faults are observed only for a moment, so that they can be short. Only supported by the simulation. */
  readonly quickChecks?: boolean;
  /** Normal network conditions between the nodes. Only supported by the simulation, which has defaults. */
  readonly networkProfile?: Partial<NetworkProfile>;
}

/** Network conditions without faults, which apply to each frame independently. Shares are from 0 to 1. */
export interface NetworkProfile {
  /** The normal delay of a frame, uniformly distributed in this range. */
  readonly delay: readonly [least: Duration, most: Duration];
  /** The share of frames that take up to `slowest` instead. */
  readonly slowShare: number;
  readonly slowest: Duration;
  readonly loss: number;
  readonly duplication: number;
  /** The share of frames of which another copy arrives up to `oldest` later. */
  readonly oldShare: number;
  readonly oldest: Duration;
  /** The share of requests of clients that arrive up to `latest` late. */
  readonly lateShare: number;
  readonly latest: Duration;
  /** How likely a node that starts, or changes its role or term, gets again what it got in that situation before. */
  readonly echoShare: number;
  /** How long after its arrival a frame may come again in this way. */
  readonly echoWithin: Duration;
}

export interface Cluster extends AsyncDisposable {
  readonly nodes: readonly NodeId[];
  readonly world: World;
  readonly faults: Faults;
  /**
   * Calls `start` once, which schedules everything else through `world`, and resolves when `finish` is called. The
   * simulation runs its event loop here; the other environments only wait. After an abort, `world` keeps working until
   * `finish`.
   */
  run(start: (finish: () => void) => void): Promise<void>;
  /** Failures of the system itself, such as an exception in a step or an unexpected exit of a node. */
  findings(): readonly Finding[];
  /**
   * Failures of the environment, in whole sentences, such as an engine that stopped or a container that did not start.
   * They are never the system's fault. The first one ends the run, which is then inconclusive.
   */
  failures?(): readonly string[];
  /** Asks the nodes of a store for the version of their program. Missing or null for systems that are written for harness. */
  storeVersion?(signal: AbortSignal): Promise<StoreVersion | null>;
  /** The number of simulated events and the hash of their trace. Null in other environments. */
  trace(): { readonly events: number; readonly hash: string } | null;
  /**
   * How often each kind of input reached a node in each role, for example `append > follower`. Optional: only where
   * counting is cheap.
   */
  inputs?(): { readonly [pair: string]: number };
}

export interface StoreVersion {
  /** Different versions are separated by commas. Null if no node reported one. */
  readonly version: string | null;
  /** Why a node could not be asked, in whole sentences. */
  readonly warnings: readonly string[];
}

export interface Finding {
  readonly kind: 'crash' | 'exit' | 'storm';
  /** Empty if no single node is responsible. */
  readonly node: NodeId | '';
  readonly at: Instant;
  readonly text: string;
}

/** Clock and connections of the control node. Operations are only timed by its monotonic clock. */
export interface World {
  now(): Instant;
  after(delay: Duration, fire: () => void): Cancel;
  /** Connects one client to all nodes. Nothing is received after `close`. */
  connect(client: ClientId, receive: ClientReceiver): ClientConnection;
}

export interface ClientReceiver {
  reply(attempt: Attempt, body: ResponseBody): void;
  undeliverable(attempt: Attempt, when: 'before' | 'after', why: string): void;
}

export interface ClientConnection {
  /** Sends the body with `msg_id: attempt`. */
  request(attempt: Attempt, node: NodeId, body: RequestBody): void;
  close(): void;
}
