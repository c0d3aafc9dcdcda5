/**
 * Manages the namespace that holds everything that harness creates in a cluster: a relay, one agent per machine, and a
 * record of the run.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { HarnessError, UsageError, clauseOf } from '../../core/errors.ts';
import { waitingFor } from '../../core/waits.ts';
import type { KubernetesTarget } from '../../protocol/origin.ts';
import { poll } from '../os/timeouts.ts';
import { agentNamespaceOf } from './access.ts';
import { Agent, type FirewallProblem, agentCommand, readAgentScript } from './agent.ts';
import { defaultImages } from './default-images.ts';
import { type Kubectl, KubectlError, pathOf } from './kubectl.ts';
import {
  type DataResource,
  type List,
  type Pod,
  type Resource,
  hasEnded,
  runningContainers,
  statusesOf,
} from './objects.ts';
import { Relay, readRelayProgram } from './relay.ts';
import { programVariable } from './remote-program.ts';
import { Watch } from './watch.ts';

/**
 * The data that another process needs to clean up after a run. It also serves as a lock: while the record exists, no
 * other run starts in the namespace.
 */
export interface RunRecord {
  readonly target: KubernetesTarget;
  /** The id in the names of the run's tables and keys. */
  readonly run: string;
  /** The nodes, as entries of `--services`. Empty during discovery. */
  readonly services: readonly string[];
  /** The name of the store's definition. */
  readonly system: string;
  /** The name of the client, if it is a built-in one. */
  readonly client?: string | undefined;
}

const recordName = 'harness-run';
/**
 * The label of the objects that harness creates and later deletes. If an administrator has created the agents'
 * namespace, the namespace lacks this label, and harness keeps it.
 */
const temporary = 'harness-ts/temporary';
const labels = { [temporary]: 'true' };
/** How long the pods may take to disappear after their deletion. */
const deletionTimeoutMs = 180_000;
/** How long an agent or the relay may take to start, including the time to pull its image. */
const startTimeoutMs = 180_000;
const connectTimeoutMs = 30_000;
/** How long to wait for the pods of an earlier run to exit. They exit 30 s after that run's last heartbeat. */
const expiryMs = 45_000;
/**
 * How long a run may take to create its first pod after it has created its record. Until then, the run counts as active
 * even though it has no pods.
 */
const firstPodMs = 20_000;
/** A pod that runs for a day is stopped, whatever its program does. */
const maxLifetimeSeconds = 86_400;

export class AgentNamespace {
  readonly name: string;
  readonly #kubectl: Kubectl;
  readonly #target: KubernetesTarget;
  readonly #pods: Watch<Pod>;
  readonly #agents = new Map<string, Promise<Agent>>();
  readonly #programs: { close(): void }[] = [];
  #isClosed = false;

  constructor(kubectl: Kubectl, target: KubernetesTarget) {
    this.name = agentNamespaceOf(target.namespace);
    this.#kubectl = kubectl;
    this.#target = target;
    this.#pods = new Watch(kubectl, pathOf(this.name, 'pods'));
  }

  get relayPod(): Pod | undefined {
    return this.#pods.items.find(({ metadata }) => metadata.name === 'relay');
  }

  /** Returns the record of a run that has not cleaned up, or null. @throws UsageError if that run is still active. */
  async findLeftovers(signal: AbortSignal): Promise<RunRecord | null> {
    const read = () => this.#kubectl.find<DataResource>(pathOf(this.name, `configmaps/${recordName}`));
    const createdAt = Date.parse((await read())?.metadata.creationTimestamp ?? '');
    if (Number.isNaN(createdAt)) return null;
    using _ = waitingFor('the agents of an earlier run to expire');
    const deadline = performance.now() + expiryMs;
    const isActive = async (): Promise<boolean> => {
      const { items } = await this.#kubectl.get<List<Pod>>(pathOf(this.name, `pods?labelSelector=${temporary}`));
      return items.length === 0 ? Math.abs(Date.now() - createdAt) < firstPodMs : !items.every(isIdle);
    };
    while (await isActive()) {
      if (performance.now() > deadline) throw this.#busy();
      await sleep(2_000, null, { signal });
    }
    const text = (await read())?.data?.['record'];
    return text === undefined ? null : (JSON.parse(text) as RunRecord);
  }

  /**
   * Claims the namespace for this run by creating the run's record. Creates the agents' namespace first if it is
   * missing.
   * @throws UsageError if another run has already created its record.
   */
  async claim(record: RunRecord): Promise<void> {
    if ((await this.#findNamespace()) === null) {
      const admission = Object.fromEntries(
        ['enforce', 'warn'].map((mode) => [`pod-security.kubernetes.io/${mode}`, 'privileged']),
      );
      await this.#kubectl.create([
        { apiVersion: 'v1', kind: 'Namespace', metadata: { name: this.name, labels: { ...labels, ...admission } } },
      ]);
    }
    const map = {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: this.#metadata(recordName),
      data: { record: JSON.stringify(record) },
    };
    await this.#kubectl.create([map]).catch((error: unknown) => {
      throw error instanceof KubectlError && error.reason === 'alreadyexists' ? this.#busy() : error;
    });
  }

  /** Checks that the cluster admits an agent and the relay, without creating them. The namespace must exist. */
  async requireAdmission(machine: string): Promise<void> {
    const pods = [this.#agentPod('agent', machine), this.#relayManifest(machine)];
    // The service account of a new namespace appears with a delay.
    for (let attempt = 1; ; attempt++) {
      const error = await this.#kubectl.create(pods, '--dry-run=server').then(() => null, clauseOf);
      if (error === null) return;
      if (attempt === 10 || !/serviceaccount/i.test(error))
        throw new UsageError(
          `The cluster does not admit the pods of harness: ${error}. Faults need privileged pods with hostPID and a hostPath volume, so exempt the namespace ${this.name} from that policy.`,
        );
      await sleep(500);
    }
  }

  /** Starts the relay, and agents on these machines. */
  async start(machines: readonly string[], signal: AbortSignal): Promise<Relay> {
    using _ = waitingFor(`the agents and the relay to start in the namespace ${this.name}`);
    await this.requireAdmission(machines[0] ?? '');
    await this.#pods.start();
    const relay = this.#startPod(
      this.#relayManifest(machines[0] ?? ''),
      'relay',
      () => new Relay(this.#kubectl, this.name, 'relay'),
      signal,
    );
    // Wait for every start to settle before throwing, so that no pod is created after the caller has cleaned up.
    const results = await Promise.allSettled([relay, ...machines.map((machine) => this.agentOn(machine, signal))]);
    for (const result of results) if (result.status === 'rejected') throw result.reason;
    return await relay;
  }

  /**
   * Returns the agent on a machine, and starts it on first use. An agent may have to start during a run, because a
   * replacement pod of the store can be scheduled on another machine.
   */
  agentOn(machine: string, signal?: AbortSignal): Promise<Agent> {
    const name = `agent-${this.#agents.size + 1}`;
    const connect = (): Agent => new Agent(this.#kubectl, this.name, name, machine);
    const agent = this.#agents.get(machine) ?? this.#startPod(this.#agentPod(name, machine), 'agent', connect, signal);
    this.#agents.set(machine, agent);
    return agent;
  }

  /** Returns the first problem that would keep an agent from injecting a partition, or null. */
  async checkFirewalls(): Promise<FirewallProblem | null> {
    const problems = await Promise.all([...this.#agents.values()].map(async (agent) => (await agent).checkFirewall()));
    return problems.find((problem) => problem !== null) ?? null;
  }

  disconnect(): void {
    this.#isClosed = true;
    this.#pods.close();
    for (const program of this.#programs) program.close();
  }

  /** Deletes the pods of the agents and the relay. Each agent undoes its faults as its pod is deleted. */
  async deletePods(): Promise<void> {
    await this.#kubectl.run(['delete', 'pods', `--namespace=${this.name}`, `--selector=${temporary}`, '--wait=false']);
    // Poll, because kubectl's own wait can outlast the timeout of a call, and does not say which pod it waits for.
    const path = `${pathOf(this.name, 'pods')}?labelSelector=${encodeURIComponent(temporary)}`;
    let left: readonly Pod[] = [];
    const areGone = await poll(deletionTimeoutMs, async () => {
      await sleep(500);
      left = (await this.#kubectl.get<List<Pod>>(path)).items;
      return left.length === 0 || null;
    });
    if (areGone === null)
      throw new HarnessError(
        `Kubernetes has not deleted ${left.map(({ metadata }) => metadata.name).join(', ')} in the namespace ${this.name}.`,
      );
  }

  async remove(): Promise<void> {
    using _ = waitingFor(`the pods in the namespace ${this.name} to be deleted`);
    await this.deletePods();
    if ((await this.#findNamespace())?.metadata.labels?.[temporary] === undefined)
      await this.#kubectl.run([
        'delete',
        'configmap',
        recordName,
        `--namespace=${this.name}`,
        '--ignore-not-found',
        '--wait=false',
      ]);
    else await this.#kubectl.run(['delete', 'namespace', this.name, '--ignore-not-found']);
  }

  #findNamespace(): Promise<Resource | null> {
    return this.#kubectl.find(`/api/v1/namespaces/${this.name}`);
  }

  #busy(): UsageError {
    return new UsageError(
      `Another run of harness is using the namespace ${this.#target.namespace}. Wait for it to end.`,
    );
  }

  async #startPod<T extends Agent | Relay>(
    manifest: Manifest,
    kind: 'agent' | 'relay',
    connect: () => T,
    signal?: AbortSignal,
  ): Promise<T> {
    await this.#kubectl.create([manifest]);
    const find = (): Pod | undefined =>
      this.#pods.items.find(({ metadata }) => metadata.name === manifest.metadata.name);
    const isRunning = (): boolean => runningContainers(find()).size > 0;
    await poll(
      startTimeoutMs,
      () => isRunning() || explainFailure(find()) !== null || this.#isClosed || signal?.aborted === true || null,
    );
    signal?.throwIfAborted();
    const advice = `docs/guides/kubernetes.md says what its image needs. To use another one, add --${kind}-image IMAGE.`;
    if (!isRunning() || this.#isClosed) {
      const why = explainFailure(find()) ?? `it is still pending after ${startTimeoutMs / 1000} s`;
      throw new UsageError(`The ${kind} of harness did not start: ${why}. ${advice}`);
    }
    const connection = connect();
    this.#programs.push(connection.program);
    await connection.program.connected(connectTimeoutMs).catch((error: unknown) => {
      throw new UsageError(`${clauseOf(error)}. ${advice}`);
    });
    return connection;
  }

  #metadata(name: string): Manifest['metadata'] {
    return { name, namespace: this.name, labels };
  }

  #manifest(
    name: string,
    machine: string,
    container: object,
    { volumes = [], ...spec }: { readonly hostPID?: true; readonly volumes?: readonly object[] },
  ): Manifest {
    // Do not let a service mesh add its proxy.
    const annotations = { 'sidecar.istio.io/inject': 'false', 'linkerd.io/inject': 'disabled' };
    return {
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { ...this.#metadata(name), annotations },
      spec: {
        ...spec,
        nodeName: machine,
        tolerations: [{ operator: 'Exists' }],
        restartPolicy: 'OnFailure',
        activeDeadlineSeconds: maxLifetimeSeconds,
        terminationGracePeriodSeconds: 10,
        automountServiceAccountToken: false,
        volumes: [{ name: 'state', emptyDir: {} }, ...volumes],
        containers: [{ name: 'main', imagePullPolicy: 'IfNotPresent', ...container }],
      },
    };
  }

  #agentPod(name: string, machine: string): Manifest {
    const container = {
      image: this.#target.agentImage ?? defaultImages.agent,
      command: agentCommand('watch'),
      env: [programEntry(readAgentScript())],
      securityContext: { privileged: true, runAsUser: 0 },
      volumeMounts: [stateMount, { name: 'cgroups', mountPath: '/machine/cgroup' }],
    };
    const volumes = [{ name: 'cgroups', hostPath: { path: '/sys/fs/cgroup' } }];
    return this.#manifest(name, machine, container, { hostPID: true, volumes });
  }

  #relayManifest(machine: string): Manifest {
    const container = {
      image: this.#target.relayImage ?? defaultImages.relay,
      command: ['node', '-e', escapeDollars(readRelayProgram('watch'))],
      env: [programEntry(readRelayProgram('serve'))],
      securityContext: { runAsUser: 65_534, allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } },
      volumeMounts: [stateMount],
    };
    return this.#manifest('relay', machine, container, {});
  }
}

interface Manifest {
  readonly apiVersion: 'v1';
  readonly kind: 'Pod';
  readonly metadata: {
    readonly name: string;
    readonly namespace: string;
    readonly labels: object;
    readonly annotations?: object;
  };
  readonly spec: object;
}

const stateMount = { name: 'state', mountPath: '/state' };

/** Kubernetes would expand `$(NAME)` and `$$` in a command or in the value of a variable. */
const escapeDollars = (text: string): string => text.replaceAll('$', '$$$$');

const programEntry = (text: string): object => ({ name: programVariable, value: escapeDollars(text) });

/** Whether an agent or relay pod has exited or cannot start, so that no active run can be using it. */
const isIdle = (pod: Pod): boolean => hasEnded(pod) || explainFailure(pod) !== null;

/** Returns why the pod will not run, or null if it is running or may still start. */
function explainFailure(pod: Pod | undefined): string | null {
  if (pod !== undefined && hasEnded(pod)) return pod.status.message ?? 'it has exited';
  const { reason = 'ContainerCreating', message = reason } = statusesOf(pod)[0]?.state?.waiting ?? {};
  return reason === 'ContainerCreating' ? null : clauseOf(message);
}
