/**
 * Injects and heals partitions with iptables rules in the pods, and confirms with probes that they take effect. The
 * rules are updated whenever pods or Services change.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { HarnessError, clauseOf } from '../../core/errors.ts';
import { pluralize } from '../../core/format.ts';
import type { NodeId } from '../../core/ids.ts';
import type { Endpoint } from '../../protocol/store-node.ts';
import { parseSockets } from '../discovery/sockets.ts';
import type { FaultId, Link } from '../faults.ts';
import type { NodePod } from './node-pod.ts';
import { type Service, addressesOf, declaredPorts } from './objects.ts';
import { type Cut, listRules, serviceAddresses } from './partition-rules.ts';
import type { Session } from './session.ts';
import { type SocketCounters, findLeak, listThirdAddresses, parseCounters } from './socket-counters.ts';

/** How often the rules are reinstalled. As a safeguard, they expire in the kernel 20 s after the last renewal. */
const renewalMs = 4_000;
/**
 * The delay between installing the rules and first reading the sockets' byte counters. Without it, data that arrived
 * just before the partition could be counted later, and be mistaken for a leak.
 */
const settleMs = 200;

interface Probe {
  readonly from: NodePod;
  /** The target's name in messages, such as `n2` or `the API server`. It also identifies a probe across restarts. */
  readonly title: string;
  readonly target: Endpoint;
  /** Set if the target is a pod. */
  readonly to?: NodePod;
}

interface Partition {
  readonly pairs: readonly (readonly [NodePod, NodePod])[];
  /** The nodes that are also cut off from the control plane, with the ports on which they listen. */
  readonly isolated: ReadonlyMap<NodePod, readonly number[]>;
  /** The probes that got through before the partition. A NetworkPolicy may block the others. */
  wereOpen: ReadonlySet<string>;
  sockets: ReadonlyMap<NodePod, readonly SocketCounters[]>;
  /** Set if the rules were missing for part of the partition. The text explains why. */
  lapse?: string;
}

export class Partitions {
  readonly #session: Session;
  readonly #nodes: ReadonlyMap<NodeId, NodePod>;
  readonly #apiServers: readonly Endpoint[];
  readonly #active = new Map<FaultId, Partition>();
  /** The rules that each pod has, by its uid. */
  readonly #installed = new Map<string, string>();
  readonly #machineAddresses = new Map<string, readonly string[]>();
  readonly #timer = setInterval(() => this.#update(true), renewalMs).unref();
  #updates: Promise<unknown> = Promise.resolve();
  #isolations = 0;

  constructor(session: Session, nodes: ReadonlyMap<NodeId, NodePod>, apiServers: readonly Endpoint[]) {
    this.#session = session;
    this.#nodes = nodes;
    this.#apiServers = apiServers;
    session.namespace.onChange(() => this.#update(false));
  }

  /** Installs a partition, confirms that it blocks traffic, and returns the evidence as text. */
  async inject(id: FaultId, cut: readonly Link[]): Promise<string> {
    const pairs = cut.map(([from, to]) => [this.#nodes.get(from), this.#nodes.get(to)] as [NodePod, NodePod]);
    const partition: Partition = {
      pairs,
      isolated: await this.#chooseIsolated(pairs),
      wereOpen: new Set(),
      sockets: new Map(),
    };
    partition.wereOpen = new Set((await this.#probe(this.#listProbes(partition))).map(titleOf));
    this.#active.set(id, partition);
    await this.#apply(false);
    await sleep(settleMs);
    partition.sockets = await this.#readSockets(partition);
    await this.#confirm(partition);
    const names = [...partition.isolated.keys()].map(({ node }) => node).join(', ');
    const probes = pluralize(this.#listProbes(partition).length, 'connection attempt');
    return `${probes} timed out, and no connection carried data${names && `; ${names} also lost the API server and any operator`}`;
  }

  /** Confirms that the partition has lasted, and removes it. */
  async heal(id: FaultId): Promise<string> {
    const partition = this.#active.get(id);
    if (partition === undefined) return 'no rule was installed';
    const problem = await this.#confirm(partition).then(() => null, clauseOf);
    this.#active.delete(id);
    await this.#apply(false);
    if (problem !== null) throw new HarnessError(`the partition did not last: ${problem}`);
    return await this.#confirmHealed(partition);
  }

  async close(): Promise<void> {
    clearInterval(this.#timer);
    this.#active.clear();
    await this.#apply(false);
  }

  /**
   * Chooses the nodes that this partition also cuts off from the control plane (the API server and any operator), and
   * returns them with their ports. The control plane often decides which node leads. Such a store fails over only if
   * its leader also loses the control plane.
   *
   * Only a minority that is cut off from all other nodes is chosen. Of the partitions that have such a minority, only
   * every second one includes the control plane, starting with the first.
   */
  async #chooseIsolated(pairs: Partition['pairs']): Promise<Partition['isolated']> {
    const all = [...this.#nodes.values()];
    const sideOf = (node: NodePod): readonly NodePod[] =>
      all.filter((other) => !pairs.some(([from, to]) => from === node && to === other));
    const minority = all.filter(
      (node) =>
        2 * sideOf(node).length < all.length &&
        sideOf(node).every((other) => sideOf(other).length === sideOf(node).length && sideOf(other).includes(node)),
    );
    if (minority.length === 0 || this.#isolations++ % 2 === 1) return new Map();
    return new Map(await Promise.all(minority.map(readPorts)));
  }

  #update(renews: boolean): void {
    const hasRules = ({ pod }: NodePod): boolean => Boolean(this.#installed.get(pod?.metadata.uid ?? ''));
    if (this.#active.size === 0 && ![...this.#nodes.values()].some(hasRules)) return;
    this.#apply(renews).catch((error: unknown) => {
      for (const partition of this.#active.values()) partition.lapse ??= clauseOf(error);
    });
  }

  /**
   * Brings the rules of all pods up to date. With `renews`, unchanged rules are reinstalled too, so that they do not
   * expire. Calls are queued, and each computes its rules only when its turn comes.
   */
  async #apply(renews: boolean): Promise<void> {
    const update = this.#updates.then(async () => {
      const results = await Promise.allSettled([...this.#nodes.values()].map((node) => this.#applyTo(node, renews)));
      for (const result of results) if (result.status === 'rejected') throw result.reason;
    });
    this.#updates = update.catch(() => null);
    await update;
  }

  async #applyTo(node: NodePod, renews: boolean): Promise<void> {
    const reached = await node.reach();
    if (reached === null) return;
    const { uid, agent } = reached;
    const rules = listRules(await this.#cutOf(node)).join('\n');
    if (rules === (this.#installed.get(uid) ?? '') && (rules === '' || !renews)) return;
    // Until the agent has answered, the rules are unknown.
    this.#installed.set(uid, '?');
    const answer = await (rules === ''
      ? agent.call('unblock', uid)
      : agent.call('block', uid, Buffer.from(rules).toString('base64')));
    if (answer !== null) this.#installed.set(uid, rules);
  }

  async #cutOf(node: NodePod): Promise<Cut> {
    const { namespace, agents } = this.#session;
    const partitions = [...this.#active.values()];
    const cut = partitions.flatMap(({ pairs }) => pairs.flatMap(([from, to]) => (from === node ? to : [])));
    const peers = [...new Set(cut)].flatMap(({ pod }) => pod ?? []);
    const services = [...new Set(peers.flatMap((pod) => namespace.servicesOf(pod)))];
    const ports = partitions.flatMap(({ isolated }) => isolated.get(node) ?? []);
    if (!partitions.some(({ isolated }) => isolated.has(node))) return { peers, services };
    const side = [...this.#nodes.values()]
      .filter((other) => !cut.includes(other))
      .flatMap(({ pod }) => addressesOf(pod));
    // Source NAT may give the relay the address of its machine.
    const relay = [...addressesOf(agents.relayPod), agents.relayPod?.status.hostIP ?? []].flat();
    const allowed = [...new Set([...side, ...relay, ...(await this.#addressesOfMachine(node))])];
    return { peers, services, controlPlane: { apiServers: this.#apiServers, ports, allowed } };
  }

  /** Returns the addresses from which the kubelet may send its probes, including those of the loopback interface. */
  async #addressesOfMachine(node: NodePod): Promise<readonly string[]> {
    const reached = await node.reach();
    const machine = reached?.pod.spec.nodeName ?? '';
    const read = async () =>
      [...((await reached?.agent.call('addresses')) ?? '').matchAll(/ inet6? ([^/ ]+)/gi)].map(
        ([, address = '']) => address,
      );
    const addresses = this.#machineAddresses.get(machine) ?? (await read());
    this.#machineAddresses.set(machine, addresses);
    // Leave out the addresses of Services. IPVS assigns them to every machine, but no packet is sent from them.
    const services = this.#session.namespace.services.flatMap(serviceAddresses);
    return addresses.filter((address) => !services.includes(address) && !/^fe80:/i.test(address));
  }

  #listProbes({ pairs, isolated }: Partition): readonly Probe[] {
    const { namespace } = this.#session;
    // Probe a Service only if all of its nodes are on the other side of the partition. Otherwise the probe could reach
    // a pod on the sender's own side, because an eBPF network plugin may translate the Service's address before
    // iptables sees the packet.
    const leadsOnlyAcross = (from: NodePod, service: Service): boolean =>
      [...this.#nodes.values()].every(
        (node) =>
          !namespace.servicesOf(node.pod).includes(service) || pairs.some((one) => one[0] === from && one[1] === node),
      );
    const probes = pairs.flatMap(([from, to]) => [
      ...addressesOf(to.pod).map((host, index) => ({
        from,
        to,
        title: `${to.node}${index === 0 ? '' : ` (${host})`}`,
        target: { host, port: to.port },
      })),
      ...namespace.servicesOf(to.pod).flatMap((service) => {
        const [host] = serviceAddresses(service);
        const port = service.spec.ports?.find(({ protocol }) => protocol === 'TCP')?.port;
        return host === undefined || port === undefined || !leadsOnlyAcross(from, service)
          ? []
          : { from, title: `the Service ${service.metadata.name}`, target: { host, port } };
      }),
    ]);
    const ofApi = [...isolated.keys()].flatMap((from) =>
      this.#apiServers.slice(0, 1).map((target) => ({ from, title: 'the API server', target })),
    );
    return [...new Map([...probes, ...ofApi].map((probe) => [titleOf(probe), probe])).values()];
  }

  /** Returns the probes that got through. */
  async #probe(probes: readonly Probe[]): Promise<readonly Probe[]> {
    const isOpen = async ({ from, target }: Probe): Promise<boolean> => {
      const reached = await from.reach();
      return (await reached?.agent.call('probe', reached.uid, target.host, target.port)) === 'open';
    };
    const results = await Promise.all(probes.map(isOpen));
    return probes.filter((_, index) => results[index]);
  }

  async #readSockets({ pairs }: Partition): Promise<Partition['sockets']> {
    return new Map(await Promise.all([...new Set(pairs.flat())].map(readCounters)));
  }

  /** Throws if two running pods cannot connect, although they could before the partition. */
  async #confirmHealed(partition: Partition): Promise<string> {
    const listDue = (): readonly Probe[] =>
      this.#listProbes(partition).filter(
        (probe) =>
          this.#active.size === 0 &&
          partition.wereOpen.has(titleOf(probe)) &&
          probe.from.isRunning &&
          probe.to?.isRunning,
      );
    for (let attempt = 1; ; attempt++) {
      const open = (await this.#probe(listDue())).map(titleOf);
      const blocked = listDue().find((probe) => !open.includes(titleOf(probe)));
      if (blocked === undefined)
        return `the rules were removed${open.length === 0 ? '' : `, and ${pluralize(open.length, 'connection attempt')} got through`}`;
      if (attempt === 5) throw new HarnessError(`${blocked.from.node} still cannot connect to ${blocked.title}`);
    }
  }

  /** Throws unless new connections fail, and no established one has carried data since the rules were installed. */
  async #confirm(partition: Partition): Promise<void> {
    if (partition.lapse !== undefined) throw new HarnessError(partition.lapse);
    // A pod that is being replaced has no rules for a moment. If a probe gets through, therefore, update the rules and
    // probe again before reporting a failure.
    const isOpen = async () => (await this.#apply(false), await this.#probe(this.#listProbes(partition)));
    const [open] = (await isOpen()).length === 0 ? [] : await isOpen();
    if (open !== undefined) throw new HarnessError(`${open.from.node} can still connect to ${open.title}`);
    const later = await this.#readSockets(partition);
    for (const [one, other] of partition.pairs) {
      const third = [...this.#nodes.values()].filter((node) => node !== one && node !== other).map(({ pod }) => pod);
      const unrelated = new Set([
        ...listThirdAddresses([one.pod, other.pod], third, (pod) => this.#session.namespace.servicesOf(pod)),
        ...addressesOf(this.#session.agents.relayPod),
        ...this.#apiServers.map(({ host }) => host),
        '127.0.0.1',
        '::1',
      ]);
      const samplesOf = (node: NodePod) => [partition.sockets.get(node) ?? [], later.get(node) ?? []] as const;
      const via = findLeak(samplesOf(one), samplesOf(other), unrelated);
      if (via !== null) throw new HarnessError(`${one.node} still exchanges data with ${other.node} through ${via}`);
    }
  }
}

const titleOf = ({ from, title }: Probe): string => `${from.node} ${title}`;

async function readPorts(node: NodePod): Promise<readonly [NodePod, readonly number[]]> {
  const reached = await node.reach();
  const { listening } = parseSockets((await reached?.agent.call('sockets', reached.uid)) ?? '');
  return [node, [...new Set([...listening, ...declaredPorts(node.lastPod)])]];
}

async function readCounters(node: NodePod): Promise<readonly [NodePod, readonly SocketCounters[]]> {
  const reached = await node.reach();
  return [node, parseCounters((await reached?.agent.call('counters', reached.uid)) ?? '')];
}
