/** A cluster that is already running. The harness connects to its nodes and heals all faults before it disconnects. */
import type { Observation } from '../../core/observed/observations.ts';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { HarnessError, UsageError, clauseOf, messageOf } from '../../core/errors.ts';
import type { NodeId } from '../../core/ids.ts';
import { inMilliseconds } from '../../core/time.ts';
import { hasMembers } from '../../protocol/origin.ts';
import type { Endpoint } from '../../protocol/store-node.ts';
import type { StoreSystem } from '../../protocol/system.ts';
import type { ClientId } from '../../protocol/wire.ts';
import { realClock } from '../os/clock.ts';
import type { Cluster, Deployment, Finding, StoreCluster, World } from '../environment.ts';
import type { Faults } from '../faults.ts';
import { Control } from '../stores/control.ts';
import type { CrashLoops } from '../stores/crash-loops.ts';
import { bypassProxy } from '../real/proxy-bypass.ts';
import { PermanentErrors, describePermanentError } from '../stores/permanent-errors.ts';
import { RealWorld } from '../stores/real-world.ts';
import { RestartHook } from '../stores/restart-hook.ts';
import { storeChannels } from '../stores/store-channel.ts';
import { createStore } from '../stores/store-cluster.ts';
import { type NodeLocations, startStore, startTimeoutOf } from '../stores/store-start.ts';
import { poll } from '../os/timeouts.ts';

/** What an environment knows about nodes that it has not started. */
export interface Attachment {
  /** The store under test. The environment may have wrapped its `connect` function, for example to add credentials. */
  readonly system: StoreSystem;
  /** The id that the client uses in the names of its data. */
  readonly run: string;
  readonly nodes: NodeLocations['nodes'];
  /** Returns the node's address or pod, for messages. */
  describe(node: NodeId): string;
  /**
   * Starts watching for crash loops. Present only if the environment can see the nodes' exits. If it is present,
   * `describe` must return the name by which `CrashLoops` knows the node.
   */
  watchCrashLoops?(): CrashLoops;
  createFaults(parts: FaultParts): RunningFaults;
  observations?(): readonly Observation[];
  finalObservations?(): readonly Observation[];
  /** Called last. `isClean` is false if a fault or the run's data may have stayed behind. */
  close(isClean: boolean): Promise<void>;
}

export interface FaultParts {
  readonly control: Pick<Control, 'inspect' | 'peek'>;
  readonly world: Pick<World, 'now'>;
  /** Reports whether the node responds to a read. */
  responds(node: NodeId): Promise<boolean>;
  onRestart(node: NodeId): void;
}

export interface RunningFaults extends Faults {
  isAlive(node: NodeId): boolean;
  /** Heals all faults. Rejects if any cannot be healed. */
  close(): Promise<void>;
}

/** Connects to the nodes, waits until they are ready, and runs the store's setup. */
export async function attach(deployment: Deployment, attachment: Attachment, signal: AbortSignal): Promise<Cluster> {
  const cluster = new RunningCluster(deployment, attachment);
  try {
    await cluster.start(signal);
    return cluster;
  } catch (error) {
    await cluster[Symbol.asyncDispose]().catch((failure: unknown) => process.emitWarning(messageOf(failure)));
    throw error;
  }
}

/** A node counts as paused if it does not respond to a read within this time. */
const silenceMs = 500;
/** How long to wait for `afterRestart` before disconnecting. */
const lastRestartMs = 5_000;

class RunningCluster implements Cluster {
  readonly nodes: readonly NodeId[];
  readonly world: RealWorld;
  readonly faults: RunningFaults;
  readonly store: StoreCluster;
  readonly #system: StoreSystem;
  readonly #attachment: Attachment;
  readonly #control: Control;
  readonly #permanent: PermanentErrors;
  readonly #restartHook: RestartHook;
  readonly #restoreProxy: () => void;
  /** A mistake in the store's definition that the user must fix before any request can succeed. */
  #usageError: UsageError | null = null;
  /**
   * The nodes that have become ready. The teardown uses them to tell whether the setup can have run. If the setup never
   * ran, there is no data to remove.
   */
  readonly #ready = new Set<NodeId>();

  constructor({ nodes, options, directory, timing }: Deployment, attachment: Attachment) {
    const { system, run } = attachment;
    this.nodes = nodes;
    this.#system = system;
    this.#attachment = attachment;
    if (directory !== null) mkdirSync(directory, { recursive: true });
    const log = directory === null ? {} : { log: join(directory, 'client.log') };
    const place = { options, nodes: attachment.nodes, run, ...log };
    this.#permanent = new PermanentErrors(system, { start: timing?.current.start });
    this.world = new RealWorld(
      realClock(Date.now()),
      storeChannels(
        this.#permanent.system,
        (node) => ({ kind: 'tcp', ...this.#addressOf(node) }),
        () => place,
        (error) => (this.#usageError ??= error),
        this.nodes,
      ),
      timing,
    );
    this.#control = new Control(this.world);
    this.#restartHook = new RestartHook(this.world, (node) => this.faults.isAlive(node));
    this.store = createStore(system, this.nodes, this.#control, this.#restartHook);
    this.#restoreProxy = bypassProxy(
      attachment.nodes.map(({ host }) => host),
      process.env,
    );
    this.faults = attachment.createFaults({
      control: this.#control,
      world: this.world,
      responds: (node) => this.#responds(node),
      onRestart: (node) => this.#restartHook.started(node),
    });
  }

  /** Waits until every node is ready, and rejects on timeout. */
  async start(signal: AbortSignal): Promise<void> {
    const { nodes, world } = this;
    using loops = this.#attachment.watchCrashLoops?.();
    const startNode = (node: NodeId): Promise<void> => this.#awaitReady(node, loops, signal);
    await startStore({ system: this.#system, nodes, first: [], world, control: this.#control, startNode }, signal);
    this.#restartHook.enable(this.#system);
  }

  async #awaitReady(node: NodeId, loops: CrashLoops | undefined, signal: AbortSignal): Promise<void> {
    const within = inMilliseconds(startTimeoutOf(this.#system));
    const title = `${node} (${this.#attachment.describe(node)})`;
    let why = '';
    const ready = await poll(within, async () => {
      signal.throwIfAborted();
      return await this.#control.ready(node).then(
        () => true,
        async (error: unknown) => {
          if (this.#usageError !== null) throw this.#usageError;
          loops?.requireNoneOverdue();
          const permanent = await this.#permanent.find(this.#addressOf(node));
          if (permanent !== null) throw new UsageError(describePermanentError(title, permanent));
          why = clauseOf(error);
          return null;
        },
      );
    });
    if (ready === null && loops?.isLooping(this.#attachment.describe(node)) === true) throw loops.toError();
    // A server that demands TLS may close the connection without giving a reason.
    const tls = this.#system.options.some(({ name }) => name === 'tls') ? ', such as tls and tlsCert' : '';
    if (ready === null)
      throw new UsageError(
        `${title} is not ready after ${within / 1000} s: ${why}. Check the node, its address and the client's options${tls}.`,
      );
    this.#ready.add(node);
  }

  async run(start: (finish: () => void) => void): Promise<void> {
    await new Promise<void>((resolve) => start(resolve));
  }

  /** Always empty, because the nodes have their own supervisor. An exit that it reports is an observation. */
  findings(): readonly Finding[] {
    return [];
  }

  observations(): readonly Observation[] {
    return this.#attachment.observations?.() ?? [];
  }

  finalObservations(): readonly Observation[] {
    return this.#attachment.finalObservations?.() ?? [];
  }

  async [Symbol.asyncDispose](): Promise<void> {
    let isClean = false;
    try {
      await this.#heal();
      await this.#tearDown();
      isClean = true;
    } finally {
      this.#restartHook.close();
      this.#control.close();
      this.world.close();
      this.#restoreProxy();
      await this.#attachment.close(isClean);
    }
  }

  async #heal(): Promise<void> {
    try {
      await this.faults.close();
      // The cluster outlives the run, so let `afterRestart` finish on the nodes that the healing has just restarted.
      await poll(lastRestartMs, () => this.#restartHook.pending().length === 0 || null);
    } catch (error) {
      throw new HarnessError(`Some faults could not be healed. Undo them manually: ${messageOf(error)}`, {
        cause: error,
      });
    }
  }

  async #tearDown(): Promise<void> {
    const system = this.#system;
    if (system.tearDown === undefined) return;
    if (this.nodes.some((node) => !this.#ready.has(node) && system.needsSetUp?.(node) !== true)) return;
    let why: string | null = null;
    for (const node of this.nodes.filter(
      (one) => !hasMembers(system.origin) || system.servesClients?.(one) !== false,
    )) {
      why = await this.#control.tearDown(node, inMilliseconds(startTimeoutOf(system))).then(() => null, clauseOf);
      if (why === null) return;
    }
    throw new HarnessError(
      `The store's teardown function failed: ${why}. Remove the data named for ${this.#attachment.run} manually.`,
    );
  }

  #addressOf(node: NodeId): Endpoint {
    const { host, port } = this.#attachment.nodes[this.nodes.indexOf(node)] as Endpoint;
    return { host, port };
  }

  /** Reports whether the node responds to a read. Always false if the client has no `read` function. */
  async #responds(node: NodeId): Promise<boolean> {
    return await new Promise((resolve) => {
      const connection = this.world.connect(`harness-${node}` as ClientId, {
        reply: (_attempt, { type }) => end(type === 'read_ok'),
        undeliverable: () => end(false),
      });
      const end = (answered: boolean): void => {
        clearTimeout(timer);
        connection.close();
        resolve(answered);
      };
      const timer = setTimeout(() => end(false), silenceMs);
      connection.request(1, node, { type: 'read', key: 'harness-pause' });
    });
  }
}
