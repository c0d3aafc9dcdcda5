/** The connection to a namespace for one run, for discovery or for a cleanup. */
import { UsageError, clauseOf } from '../../core/errors.ts';
import { nodeNames } from '../../core/ids.ts';
import { addSecrets } from '../../core/secrets.ts';
import { listSecrets } from '../../protocol/members.ts';
import type { SystemOptions } from '../../protocol/protocol.ts';
import type { MemberEntry } from '../../protocol/member-entries.ts';
import type { StoreSystem } from '../../protocol/system.ts';
import { poll, withTimeout } from '../os/timeouts.ts';
import { bypassProxy } from '../real/proxy-bypass.ts';
import type { NodeLocations } from '../stores/store-start.ts';
import type { Agent } from './agent.ts';
import { AgentNamespace, type RunRecord } from './agent-namespace.ts';
import { type PodSettings, createReader, readSettings } from './credentials.ts';
import { Gateway } from './gateway.ts';
import type { Kubectl } from './kubectl.ts';
import { type Pod, runningContainers } from './objects.ts';
import type { Relay } from './relay.ts';
import { StoreNamespace } from './store-namespace.ts';

const tearDownTimeoutMs = 30_000;
/** How long the API server may still show a container that has exited. */
const statusDelayMs = 15_000;

export class Session {
  readonly record: RunRecord;
  readonly agents: AgentNamespace;
  readonly namespace: StoreNamespace;
  readonly relay: Relay;
  readonly gateway: Gateway;
  readonly #restoreProxy = bypassProxy(['127.0.0.1'], process.env);

  private constructor(
    record: RunRecord,
    agents: AgentNamespace,
    namespace: StoreNamespace,
    relay: Relay,
    gateway: Gateway,
  ) {
    this.record = record;
    this.agents = agents;
    this.namespace = namespace;
    this.relay = relay;
    this.gateway = gateway;
  }

  /**
   * Claims the namespace, and starts the agents, the relay and the gateway. With `resumes`, the session takes over the
   * record of an earlier run instead of creating one, and keeps that record if it fails to start.
   */
  static async open(
    kubectl: Kubectl,
    record: RunRecord,
    pods: ReadonlyMap<string, Pod>,
    signal: AbortSignal,
    { resumes = false }: { readonly resumes?: boolean } = {},
  ): Promise<Session> {
    const { target } = record;
    const settings = await readAllSettings(kubectl, record, pods);
    const agents = new AgentNamespace(kubectl, target);
    await (resumes ? agents.deletePods() : agents.claim(record));
    let namespace: StoreNamespace | undefined;
    try {
      const machines = [...new Set([...pods.values()].flatMap(({ spec }) => spec.nodeName ?? []))];
      const relay = await agents.start(machines, signal);
      namespace = await StoreNamespace.watch(kubectl, target.namespace, pods);
      const resolver = await (await agents.agentOn(machines[0] ?? '')).call('resolver');
      namespace.domain = /^search .*\ssvc\.(\S+)/im.exec(resolver ?? '')?.[1] ?? namespace.domain;
      const gateway = new Gateway(namespace, relay, settings);
      await gateway.start();
      return new Session(record, agents, namespace, relay, gateway);
    } catch (error) {
      namespace?.close();
      agents.disconnect();
      await (resumes ? agents.deletePods() : agents.remove()).catch((failure: unknown) =>
        process.emitWarning(clauseOf(failure)),
      );
      throw error;
    }
  }

  /** Returns the member's current pod with the agent of its machine, or null if it has no running pod. */
  async reach(member: string): Promise<{ readonly pod: Pod; readonly uid: string; readonly agent: Agent } | null> {
    const pod = this.namespace.members.podOf(member);
    if (pod?.spec.nodeName === undefined) return null;
    return { pod, uid: pod.metadata.uid, agent: await this.agents.agentOn(pod.spec.nodeName) };
  }

  /** Opens a local port for each entry's client port, and returns the nodes' addresses. The first entry becomes n1. */
  async locate(entries: readonly (MemberEntry & { readonly port: number })[]): Promise<NodeLocations['nodes']> {
    const locate = async (name: (typeof names)[number], index: number) => {
      const { name: member, port } = entries[index] as (typeof entries)[number];
      const pod = this.namespace.members.lastPodOf(member);
      // A pod has a DNS name only if it belongs to a headless Service. Otherwise, use its IP address.
      const host = pod.spec.subdomain === undefined ? pod.status.podIP : this.namespace.hostsOfPod(pod)[0];
      return {
        name,
        client: `${host}:${port}`,
        peer: `${host}:${port}`,
        ...(await this.gateway.openPort(member, port)),
      };
    };
    const names = nodeNames(entries.length);
    return await Promise.all(names.map(locate));
  }

  /**
   * Checks that the agent can find the member's pod. Otherwise, every fault would wrongly report that the pod has just
   * exited.
   * @throws UsageError if Kubernetes shows a container as running, but the agent cannot find its processes or its
   * cgroup freezer.
   */
  async requireVisible(member: string): Promise<void> {
    const reached = await this.reach(member);
    const [id] = runningContainers(reached?.pod).values();
    if (reached === null || id === undefined) return;
    const answers = await Promise.all([reached.agent.call('sockets', reached.uid), reached.agent.call('frozen', id)]);
    const hasExited = () => ![...runningContainers(this.namespace.members.podOf(member)).values()].includes(id) || null;
    if (!answers.includes(null) || (await poll(statusDelayMs, hasExited)) === true) return;
    throw new UsageError(
      `The agent on ${reached.pod.spec.nodeName} cannot find the cgroups of the pod ${member}, so no fault would take effect. Static pods, virtual clusters and sandboxed runtimes are not supported.`,
    );
  }

  /**
   * Removes the run's data from the store, trying each entry until one succeeds. Returns null on success, and otherwise
   * the message of the last error.
   */
  async tearDown(
    given: StoreSystem,
    options: SystemOptions,
    entries: Parameters<Session['locate']>[0],
  ): Promise<string | null> {
    if (given.tearDown === undefined) return null;
    const system = this.gateway.adapt(given);
    const nodes = await this.locate(entries);
    let why: string | null = 'no port of the store is known';
    for (const { name, host, port } of nodes) {
      const opened = system.connect(host, port, { node: name, nodes, options, run: this.record.run });
      const done = opened.then((connection) => system.tearDown?.(connection)).then(() => '', clauseOf);
      why = (await withTimeout(tearDownTimeoutMs, done)) ?? `no answer within ${tearDownTimeoutMs / 1000} s`;
      opened.then((connection) => connection.close()).catch(() => null);
      if (why === '') return null;
    }
    return why;
  }

  /**
   * Disconnects, and deletes the agents and the relay. If `isClean` is false, the run's record is kept, so that
   * `harness clean` or the next run can finish the cleanup.
   */
  async close(isClean: boolean): Promise<void> {
    this.#restoreProxy();
    this.gateway.close();
    this.namespace.close();
    this.agents.disconnect();
    await (isClean ? this.agents.remove() : this.agents.deletePods());
  }
}

async function readAllSettings(
  kubectl: Kubectl,
  { target }: RunRecord,
  pods: ReadonlyMap<string, Pod>,
): Promise<ReadonlyMap<string, PodSettings>> {
  const read = createReader(kubectl, target.namespace);
  const all = await Promise.all(
    [...pods].map(async ([name, pod]) => [name, await readSettings(pod, target, read)] as const),
  );
  addSecrets(listSecrets(all.map(([, settings]) => settings)));
  return new Map(all);
}
