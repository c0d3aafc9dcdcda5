/** A cluster that is already running. The harness connects to its nodes and heals all faults before it disconnects. */
import type { Observation } from '../../core/observations.ts';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { HarnessError, UsageError, clauseOf, messageOf } from '../../core/errors.ts';
import type { NodeId } from '../../core/ids.ts';
import { inMilliseconds } from '../../core/time.ts';
import { type ServiceSystem, portsOf } from '../../protocol/system.ts';
import type { ClientId } from '../../protocol/wire.ts';
import { realClock } from '../os/clock.ts';
import type { Cluster, Deployment, Finding, StoreCluster } from '../environment.ts';
import { Control } from '../stores/control.ts';
import { bypassProxy } from '../real/proxy-bypass.ts';
import { PermanentErrors, describePermanentError } from '../stores/permanent-errors.ts';
import { RealWorld } from '../stores/real-world.ts';
import { RestartHook } from '../stores/restart-hook.ts';
import { serviceChannels } from '../stores/service-channel.ts';
import { createStore } from '../stores/store-cluster.ts';
import { startService, startTimeoutOf } from '../stores/service-start.ts';
import { poll } from '../os/timeouts.ts';
import { AttachedFaults } from './attached-faults.ts';
import { ScriptedFaults, type FaultScript, type ScriptedKind } from './fault-script.ts';
import type { NodeAddress } from './node-addresses.ts';

/** A node counts as paused if it does not respond to a read within this time. */
const silenceMs = 500;
/** How long to wait for `afterRestart` before disconnecting. */
const lastRestartMs = 5_000;

export class AttachedCluster implements Cluster {
  readonly nodes: readonly NodeId[];
  readonly world: RealWorld;
  readonly faults: AttachedFaults;
  readonly store: StoreCluster;
  readonly #system: ServiceSystem;
  readonly #addresses: ReadonlyMap<NodeId, NodeAddress>;
  readonly #run: string;
  readonly #control: Control;
  readonly #permanent: PermanentErrors;
  readonly #restartHook: RestartHook;
  readonly #script: ScriptedFaults | null;
  readonly #restoreProxy: () => void;
  /** A mistake in the store's definition that the user must fix before any request can succeed. */
  #usageError: UsageError | null = null;
  /** The nodes that have been ready. The setup does not start without them. */
  readonly #ready = new Set<NodeId>();

  constructor(
    { nodes, options, directory, timing }: Deployment,
    system: ServiceSystem,
    addresses: readonly NodeAddress[],
    script: FaultScript | null,
    kinds: ReadonlySet<ScriptedKind>,
  ) {
    const epoch = Date.now();
    this.nodes = nodes;
    this.#system = system;
    this.#addresses = new Map(nodes.map((node, index) => [node, addresses[index] as NodeAddress]));
    if (directory !== null) mkdirSync(directory, { recursive: true });
    const log = directory === null ? {} : { log: join(directory, 'client.log') };
    const located = [...this.#addresses].map(([name, { host, port }]) => {
      const client = `${host}:${port}`;
      return { name, host, port, client, peer: `${host}:${portsOf(system, name).peers[0] ?? port}` };
    });
    this.#run = epoch.toString(36);
    const place = { options, nodes: located, run: this.#run, ...log };
    this.#permanent = new PermanentErrors(system, { start: timing?.current.start });
    this.world = new RealWorld(
      realClock(epoch),
      serviceChannels(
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
      addresses.map(({ host }) => host),
      process.env,
    );
    this.#script = script === null ? null : new ScriptedFaults(script);
    this.faults = new AttachedFaults({
      nodes: this.#addresses,
      control: this.#control,
      kinds,
      script: this.#script ?? noScript,
      responds: (node) => this.#responds(node),
      onRestart: (node) => this.#restartHook.started(node),
    });
  }

  /** Waits until every node is ready, and rejects on timeout. */
  async start(signal: AbortSignal): Promise<void> {
    const { nodes, world } = this;
    const startNode = (node: NodeId): Promise<void> => this.#awaitReady(node, signal);
    await startService({ system: this.#system, nodes, first: [], world, control: this.#control, startNode }, signal);
    this.#restartHook.enable(this.#system);
  }

  async #awaitReady(node: NodeId, signal: AbortSignal): Promise<void> {
    const within = inMilliseconds(startTimeoutOf(this.#system));
    let why = '';
    const ready = await poll(within, async () => {
      signal.throwIfAborted();
      return await this.#control.ready(node).then(
        () => true,
        async (error: unknown) => {
          if (this.#usageError !== null) throw this.#usageError;
          const address = this.#addressOf(node);
          const permanent = await this.#permanent.find(address);
          if (permanent !== null) throw new UsageError(describePermanentError(`${node} (${address.text})`, permanent));
          why = clauseOf(error);
          return null;
        },
      );
    });
    // A server that demands TLS may close the connection without giving a reason.
    const tls = this.#system.options.some(({ name }) => name === 'tls') ? ', such as tls and tlsCert' : '';
    if (ready === null)
      throw new UsageError(
        `${node} (${this.#addressOf(node).text}) is not ready after ${within / 1000} s: ${why}. Check the node, its address and the client's options${tls}.`,
      );
    this.#ready.add(node);
  }

  async run(start: (finish: () => void) => void): Promise<void> {
    await new Promise<void>((resolve) => start(resolve));
  }

  /** Always empty, because the harness cannot observe the exits of nodes that it did not start. */
  findings(): readonly Finding[] {
    return [];
  }

  observations(): readonly Observation[] {
    return [];
  }

  finalObservations(): readonly Observation[] {
    return [];
  }

  async [Symbol.asyncDispose](): Promise<void> {
    try {
      await this.#heal();
      await this.#tearDown();
    } finally {
      this.#restartHook.close();
      this.#control.close();
      this.world.close();
      this.#restoreProxy();
      await this.#script?.close();
    }
  }

  async #heal(): Promise<void> {
    try {
      await this.faults.close();
      // The cluster outlives the run, so prepare the nodes that an interrupted run has just restarted.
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
    for (const node of this.nodes) {
      why = await this.#control.tearDown(node, inMilliseconds(startTimeoutOf(system))).then(() => null, clauseOf);
      if (why === null) return;
    }
    throw new HarnessError(
      `The store's teardown function failed: ${why}. Remove the data named for ${this.#run} manually.`,
    );
  }

  #addressOf(node: NodeId): NodeAddress {
    return this.#addresses.get(node) as NodeAddress;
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

const noScript: Pick<ScriptedFaults, 'inject' | 'heal'> = {
  inject: async () => await Promise.reject(new HarnessError('there is no fault script')),
  heal: async () => '',
};
