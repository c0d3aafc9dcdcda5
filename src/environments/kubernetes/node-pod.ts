/** Tracks one node of the store across replacements of its pod, and kills, deletes or pauses its current pod. */
import { HarnessError } from '../../core/errors.ts';
import { pluralize } from '../../core/format.ts';
import type { NodeId } from '../../core/ids.ts';
import type { Observation } from '../../core/observed/observations.ts';
import { inMilliseconds } from '../../core/time.ts';
import { maxPodRestart } from '../../protocol/store-timing.ts';
import { poll } from '../os/timeouts.ts';
import { type Disruption, explainLoss, explainMeasuredLoss, lossAdvice } from './data-loss.ts';
import type { Kubectl } from './kubectl.ts';
import { type Pod, runningContainers, statusesOf } from './objects.ts';
import type { Session } from './session.ts';

export interface NodePodOptions {
  readonly node: NodeId;
  readonly member: string;
  /** The client port. */
  readonly port: number;
  readonly session: Session;
  readonly kubectl: Kubectl;
}

/**
 * How long to wait for Kubernetes to stop or restart a pod. It is a little shorter than the timeout of the whole fault,
 * `maxPodRestart`, so that the user sees the more specific error from this file.
 */
const restartTimeoutMs = inMilliseconds(maxPodRestart) - 10_000;

/** The exit codes after SIGKILL and SIGTERM, which the kubelet sends when a liveness probe fails. */
const kubeletCodes = [137, 143];

export class NodePod {
  readonly node: NodeId;
  readonly member: string;
  readonly port: number;
  /** Called when the container that serves the port runs again. */
  onRestart: () => void = () => {};
  /** Called when that container has exited by itself, and Kubernetes has restarted it. */
  onExit: (code: number) => void = () => {};
  /** Set once a restart that harness did not cause has destroyed the node's data. */
  loss: string | null = null;
  readonly #options: NodePodOptions;
  /** The name of the container that serves the port. */
  #container: string;
  /** The container id that `#container` had when it last ran. A new id means that it has been restarted. */
  #lastId: string | undefined;
  #lastUid: string;
  /** The containers and pods that harness has killed or deleted. */
  readonly #ended = new Set<string>();
  #frozen: ReadonlyMap<string, string> = new Map();
  /** The last id of each container of the current pod, by name. */
  #ids: Map<string, string>;
  #restarts: { readonly count: number; readonly cause: string } | null = null;
  #isClosed = false;

  constructor(options: NodePodOptions) {
    ({ node: this.node, member: this.member, port: this.port } = this.#options = options);
    const { containers } = this.lastPod.spec;
    const declaring = containers.find(({ ports }) => ports?.some(({ containerPort }) => containerPort === this.port));
    this.#container = (declaring ?? containers[0])?.name ?? '';
    this.#lastUid = this.lastPod.metadata.uid;
    this.#ids = new Map(runningContainers(this.pod));
    options.session.namespace.onChange(() => this.#observe());
  }

  get pod(): Pod | undefined {
    return this.#options.session.namespace.members.podOf(this.member);
  }

  get lastPod(): Pod {
    return this.#options.session.namespace.members.lastPodOf(this.member);
  }

  /** The id of the container that serves the port, while it runs. */
  get #id(): string | undefined {
    const id = runningContainers(this.pod).get(this.#container);
    return id === undefined || this.#ended.has(id) ? undefined : id;
  }

  get isRunning(): boolean {
    return this.#id !== undefined && !this.#ended.has(this.#lastUid);
  }

  reach(): ReturnType<Session['reach']> {
    return this.#options.session.reach(this.member);
  }

  /** Asks the agent which container listens on the port, because declaring ports is optional. */
  async start(): Promise<void> {
    await this.#options.session.requireVisible(this.member);
    const reached = await this.reach();
    const cgroups = (await reached?.agent.call('listener', reached.uid, this.port)) ?? '';
    this.#container = [...runningContainers(this.pod)].find(([, id]) => cgroups.includes(id))?.[0] ?? this.#container;
    this.#lastId = this.#id;
  }

  async kill(): Promise<string> {
    const reached = await this.#prepare('kill');
    const id = this.#id;
    if (reached === null || id === undefined) return 'was already down';
    // Thaw the container first, because with cgroup v1 a frozen process does not receive SIGKILL.
    if (this.#frozen.size > 0) await reached.agent.call('thaw', id);
    this.#ended.add(id);
    const count = await reached.agent.call('kill', id);
    if (count === null) return 'had just exited';
    return `${pluralize(Number(count), 'process', 'processes')} of the container ${this.#container} died of SIGKILL`;
  }

  async delete(): Promise<string> {
    const reached = await this.#prepare('stop');
    if (reached === null) return 'had no pod';
    const { pod, uid } = reached;
    const { kubectl, session } = this.#options;
    this.#ended.add(uid);
    await kubectl.run([
      'delete',
      'pod',
      pod.metadata.name,
      `--namespace=${session.namespace.name}`,
      '--wait=false',
      '--ignore-not-found',
    ]);
    await this.#waitUntil(() => this.pod?.metadata.uid !== uid || this.#id === undefined, 'stopped');
    return `the pod ${pod.metadata.name} was deleted, and its container ${this.#container} has exited`;
  }

  /** Waits until Kubernetes has started the node again. */
  async awaitRestart(): Promise<string> {
    await this.#waitUntil(() => this.isRunning, 'restarted');
    return `the container ${this.#container} runs again in the pod ${this.lastPod.metadata.name}, at ${this.lastPod.status.podIP}`;
  }

  async pause(): Promise<string> {
    const reached = await this.#prepare('pause');
    if (reached === null || this.#id === undefined) return 'was already down';
    this.#frozen = runningContainers(reached.pod);
    let count = 0;
    for (const id of this.#frozen.values()) if ((await reached.agent.call('freeze', id)) !== null) count++;
    return count === 0 ? 'had just exited' : `the kernel has frozen ${pluralize(count, 'container')}`;
  }

  /**
   * Thaws the node's containers, and returns the evidence. If `confirms` is set, also checks that the node was still
   * frozen, and throws after thawing if it was not. A pause that ended because Kubernetes restarted the container is
   * not an error.
   */
  async resume(confirms: boolean): Promise<string> {
    const frozen = this.#frozen;
    const reached = await this.reach();
    if (frozen.size === 0 || reached === null) return 'was not frozen';
    const id = frozen.get(this.#container) ?? '';
    const state = confirms ? await reached.agent.call('frozen', id) : 'frozen';
    for (const one of frozen.values()) await reached.agent.call('thaw', one);
    this.#frozen = new Map();
    if (state === 'frozen') return 'was thawed';
    // The container runtime thaws a container before killing it, so a thawed container may be about to restart.
    const isGone = state === null || (await poll(3_000, () => this.#id !== id || null)) === true;
    if (isGone) return 'was restarted by Kubernetes during the pause';
    throw new HarnessError('the pause did not last, because the agent or the container runtime thawed the pod');
  }

  observations(): readonly Observation[] {
    return this.#restarts === null ? [] : [{ kind: 'pod-restarts', node: this.node, ...this.#restarts }];
  }

  /** Stops waiting for Kubernetes, so that pending calls of `delete` and `awaitRestart` end promptly. */
  close(): void {
    this.#isClosed = true;
  }

  /**
   * Checks that the fault is safe, and returns the node's pod and its agent.
   * @throws HarnessError if the fault would destroy the node's data.
   */
  async #prepare(fault: Disruption): ReturnType<Session['reach']> {
    const reached = await this.reach();
    const id = this.#id;
    const container = reached?.pod.spec.containers.find(({ name }) => name === this.#container);
    const { session } = this.#options;
    if (reached === null || id === undefined || container === undefined || session.record.target.allowDataLoss === true)
      return reached;
    const loss = explainMeasuredLoss(reached.pod, fault, container, (await reached.agent.call('written', id)) ?? '');
    if (loss !== null)
      throw new HarnessError(`the fault was refused, because the pod ${this.member} ${loss}. ${lossAdvice}`);
    return reached;
  }

  async #waitUntil(isDone: () => boolean, goal: string): Promise<void> {
    await poll(restartTimeoutMs, () => isDone() || this.#isClosed || null);
    if (isDone()) return;
    const { reason = this.lastPod.status.phase } =
      statusesOf(this.pod).find(({ state }) => state?.waiting)?.state?.waiting ?? {};
    throw new HarnessError(
      `Kubernetes has not ${goal} the pod ${this.member} (${this.pod === undefined ? 'there is no pod' : reason})`,
    );
  }

  #observe(): void {
    const { pod } = this;
    if (pod === undefined) return;
    const count = (cause: string, like: Disruption | null): void => {
      this.#restarts = { count: (this.#restarts?.count ?? 0) + 1, cause };
      const loss = like && this.#options.session.record.target.allowDataLoss !== true && explainLoss(pod, like);
      if (loss) this.loss ??= `Kubernetes restarted the pod ${this.member}, which ${loss}. ${lossAdvice}`;
    };
    if (pod.metadata.uid !== this.#lastUid) {
      if (!this.#ended.has(this.#lastUid)) count('its pod was replaced', 'stop');
      this.#lastUid = pod.metadata.uid;
      this.#ids = new Map();
    }
    for (const [name, id] of runningContainers(pod)) {
      const old = this.#ids.get(name) ?? id;
      this.#ids.set(name, id);
      if (old === id || this.#ended.has(old)) continue;
      const { exitCode, reason } = statusesOf(pod).find((one) => one.name === name)?.lastState?.terminated ?? {};
      const isOwnExit = name === this.#container && exitCode !== undefined && !kubeletCodes.includes(exitCode);
      if (isOwnExit) this.onExit(exitCode);
      count(
        `the container ${name} exited${exitCode === undefined ? '' : ` with the code ${exitCode} (${reason})`}`,
        name === this.#container ? 'kill' : null,
      );
    }
    if (this.#id === undefined || this.#id === this.#lastId) return;
    this.#lastId = this.#id;
    this.onRestart();
  }
}
