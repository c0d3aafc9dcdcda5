/** Injects faults into the pods of a namespace. Faults may overlap and be healed in any order. */
import type { NodeId } from '../../core/ids.ts';
import type { Inspection } from '../../core/inspection.ts';
import type { Json } from '../../core/json.ts';
import { inMilliseconds } from '../../core/time.ts';
import { maxPodRestart } from '../../protocol/store-timing.ts';
import { ActiveFaults } from '../active-faults.ts';
import {
  type Done,
  type Fault,
  type FaultId,
  type FaultKind,
  type Result,
  affectedNodes,
  failure,
  isGraceful,
  isOneWay,
  onEachNode,
  success,
} from '../faults.ts';
import { reportWithTimeout } from '../os/timeouts.ts';
import type { FaultParts, RunningFaults } from '../running/running-cluster.ts';
import type { NodePod } from './node-pod.ts';
import type { Partitions } from './partitions.ts';

export const podFaultKinds: ReadonlySet<FaultKind> = new Set(['partition', 'kill', 'pause']);

const requestTimeoutMs = 20_000;

export interface PodFaultParts extends FaultParts {
  readonly nodes: ReadonlyMap<NodeId, NodePod>;
  readonly partitions: Partitions;
  /** Adds a line to the node's log. */
  log(node: NodeId, text: string): void;
}

export class PodFaults implements RunningFaults {
  readonly kinds: ReadonlySet<FaultKind> = podFaultKinds;
  readonly #parts: PodFaultParts;
  readonly #active: ActiveFaults;
  /** The promise of each fault's injection. `heal` awaits it, so that a fault is never healed while being injected. */
  readonly #injections = new Map<FaultId, Promise<unknown>>();
  /**
   * For each fault, maps the outage counter of each agent involved to its value at injection. An agent undoes its
   * faults when it loses its connection. If a counter has grown by the time of healing, the fault therefore ended
   * early.
   */
  readonly #outages = new Map<FaultId, ReadonlyMap<{ readonly count: number }, number>>();
  /** The nodes of each active kill that has been injected. */
  readonly #kills = new Map<FaultId, readonly NodeId[]>();
  #onExpiry: (id: FaultId) => void = () => {};

  constructor(parts: PodFaultParts) {
    this.#parts = parts;
    this.#active = new ActiveFaults(parts.nodes);
    for (const [node, pod] of parts.nodes)
      pod.onRestart = () => {
        parts.onRestart(node);
        for (const [id, killed] of this.#kills) if (killed.every((one) => this.isAlive(one))) this.#onExpiry(id);
      };
  }

  watchExpiry(done: (id: FaultId) => void): void {
    this.#onExpiry = done;
  }

  inject(id: FaultId, fault: Fault, done: Done<string>): void {
    if (!this.kinds.has(fault.kind) || isOneWay(fault))
      return done(failure(`this kind of ${fault.kind} does not work on Kubernetes`));
    const added = this.#active.add(id, fault);
    if (!added.ok) return done(added);
    const injection = this.#inject(id, fault);
    this.#injections.set(
      id,
      injection.catch(() => null),
    );
    reportWithTimeout(injection, inMilliseconds(maxPodRestart), done);
  }

  heal(id: FaultId, done: Done<string>): void {
    const removed = this.#active.remove(id);
    if (!removed.ok) return done(removed);
    reportWithTimeout(this.#heal(id, removed.value), inMilliseconds(maxPodRestart), done);
  }

  inspect(node: NodeId, done: Done<Inspection>): void {
    reportWithTimeout(this.#parts.control.inspect(node).then(success), requestTimeoutMs, done);
  }

  peek(node: NodeId, key: string, done: Done<Json | undefined>): void {
    reportWithTimeout(this.#parts.control.peek(node, key).then(success), requestTimeoutMs, done);
  }

  isAlive(node: NodeId): boolean {
    return this.#parts.nodes.get(node)?.isRunning === true;
  }

  async close(): Promise<void> {
    const pods = [...this.#parts.nodes.values()];
    for (const pod of pods) pod.close();
    await Promise.all(this.#injections.values());
    this.#active.clear();
    await Promise.all([this.#parts.partitions.close(), ...pods.map((pod) => pod.resume(false))]);
  }

  async #inject(id: FaultId, fault: Fault): Promise<Result<string>> {
    if (fault.kind === 'kill') {
      const result = await this.#onEach(fault, (pod) => (isGraceful(fault) ? pod.delete() : pod.kill()));
      this.#kills.set(id, fault.nodes);
      return result;
    }
    const agents = await Promise.all(
      affectedNodes(fault).map(async (node) => (await this.#parts.nodes.get(node)?.reach())?.agent ?? []),
    );
    this.#outages.set(id, new Map(agents.flat().map(({ program: { outages } }) => [outages, outages.count])));
    if (fault.kind === 'partition') return success(await this.#parts.partitions.inject(id, fault.cut));
    return await this.#onEach(fault, (pod) => pod.pause());
  }

  async #heal(id: FaultId, fault: Fault): Promise<Result<string>> {
    await this.#injections.get(id);
    this.#kills.delete(id);
    if (fault.kind === 'kill') return await this.#onEach(fault, (pod) => pod.awaitRestart());
    const result =
      fault.kind === 'partition'
        ? success(await this.#parts.partitions.heal(id))
        : await this.#onEach(fault, async (pod) =>
            this.#active.stateOf(pod.node) === 'stopped' ? 'is still paused by another fault' : await pod.resume(true),
          );
    const hasLasted = [...(this.#outages.get(id) ?? [])].every(([outages, count]) => outages.count === count);
    return hasLasted ? result : failure('the fault did not last, because an agent lost its connection and undid it');
  }

  #onEach(fault: Fault, act: (pod: NodePod) => Promise<string>): Promise<Result<string>> {
    return onEachNode(affectedNodes(fault), async (node) => {
      const evidence = await act(this.#parts.nodes.get(node) as NodePod);
      this.#parts.log(node, evidence);
      return success(`${node}: ${evidence}`);
    });
  }
}
