/** The state shared by the modules that launch, start and recover a store's servers, and inject their faults. */
import type { NodeExit } from '../../../core/observed/exits.ts';
import type { Observation } from '../../../core/observed/observations.ts';
import type { NodeId } from '../../../core/ids.ts';
import type { Inspection } from '../../../core/inspection.ts';
import type { Random } from '../../../core/random.ts';
import type { StoreSystem } from '../../../protocol/system.ts';
import { ProgramLog } from '../program/program-log.ts';
import type { PreparedFolders } from './prepared-folders.ts';
import { ServerDisk } from '../disk/server-disk.ts';
import { ServerNode } from './server-node.ts';
import type { StreamHost } from './host-links.ts';
import { Streams } from './streams.ts';
import type { MessageObserver } from '../runtime/message-observer.ts';
import type { SimulatedNetwork } from '../runtime/network.ts';
import type { SimulatedNode } from '../runtime/node.ts';
import type { Timeline } from '../runtime/timeline.ts';
import type { AssertionLog } from '../../assertions/assertion-log.ts';
import type { Deployment, World } from '../../environment.ts';
import { Control } from '../../stores/control.ts';
import type { StartFailure } from '../../stores/start-failure.ts';
import type { StepWatcher } from '../node-step.ts';
import type { Container } from './container/container.ts';
import { SimulatedProject } from './container/simulated-project.ts';
import type { StoreImages } from './container/store-images.ts';
import { StatusPoller } from './status-poller.ts';
import { StoreClients } from './store-clients.ts';
import { ThreadStalls } from './thread-stalls.ts';

export interface ServersOptions {
  readonly system: StoreSystem;
  readonly deployment: Deployment;
  readonly images: StoreImages;
  /** If set, the nodes start from these folders, as after a restart. */
  readonly prepared: PreparedFolders | undefined;
  readonly timeline: Timeline;
  readonly network: SimulatedNetwork;
  readonly messages: MessageObserver | undefined;
  readonly assertions: AssertionLog | null | undefined;
  readonly random: Random;
  /** The clock of the control node. */
  readonly clock: Omit<World, 'connect'>;
  readonly node: (id: NodeId) => SimulatedNode;
  /** Observers of the servers' steps. The steps are named `write`, `sync`, `reply`, `message` and `status`. */
  readonly watchers: readonly StepWatcher[];
  readonly logClient: ((line: string) => void) | undefined;
  /** Receives the output of the Compose services that are not nodes. */
  readonly logService: ((name: string, line: string) => void) | undefined;
  readonly onRefusal: (node: string, call: string) => void;
  /** Called if the clients, or a Compose service that is not a node, can no longer run. */
  readonly onFailure: (failure: Observation) => void;
  /** Called when a node has crashed during a graceful stop, or a restart policy restarts a service that is not a node. */
  readonly onExit: (exit: Observation) => void;
  /** Whether a fault has hit a node during its first start. */
  readonly isStartDisturbed: () => boolean;
  /** Whether any fault is in effect. */
  readonly hasFaults: () => boolean;
}

export interface Server {
  readonly host: StreamHost;
  /** Undefined if the node runs a program installed on the host instead of an image. */
  readonly container: Container | undefined;
  readonly folder: string;
  readonly disk: ServerDisk;
  /** The cluster's members at the time when the node rejoined it. Absent if the node was never removed. */
  readonly joined?: readonly NodeId[];
  /** Whether the node has not been launched with this folder yet. */
  isFresh: boolean;
  /** The real paths of the files that were written from the definition's `files`. */
  readonly provided: Set<string>;
  /** The output of the latest incarnation. */
  log: ProgramLog;
  /** Null while the node is down. */
  machine: ServerNode | null;
  /** The role that the current incarnation has last reported. */
  role: Inspection;
  /** Why the last incarnation exited on its own. */
  exit: string | null;
  /** The same exit as in `exit`, as structured data. */
  failure: StartFailure | null;
  /** Whether the node will restart after its last exit or kill. */
  isRestarted: boolean;
  /**
   * Set after a crash or a disk error, and reset to null once the node is ready again. `isReached` is true if a client
   * has sent data to the node during this recovery. `repeats` counts the consecutive exits that were like `exit`.
   */
  recovery: { exits: number; exit?: NodeExit; repeats?: number; isReached: boolean } | null;
}

export interface ServerParts extends ServersOptions {
  readonly servers: ReadonlyMap<NodeId, Server>;
  readonly server: (node: NodeId) => Server;
  readonly streams: Streams;
  readonly clientHost: StreamHost;
  readonly clients: StoreClients;
  readonly control: Control;
  readonly poller: StatusPoller;
  readonly stalls: ThreadStalls;
  /** Undefined unless the store is a Compose project. */
  readonly project: SimulatedProject | undefined;
}
