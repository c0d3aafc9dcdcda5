/** Observes the running containers or pods of a store, and tries the store's client on their ports. */
import { UsageError, clauseOf, isUsageError } from '../../core/errors.ts';
import type { NodeId } from '../../core/ids.ts';
import { type Candidate, type Member, memberAddresses, noPort } from '../../protocol/members.ts';
import type { SystemOptions } from '../../protocol/protocol.ts';
import { membersOf, projectOf } from '../../protocol/store-accessors.ts';
import type { AddressMap, ClientRoute, Endpoint, NodeConnection } from '../../protocol/store-node.ts';
import type { StoreSystem } from '../../protocol/system.ts';
import type { DiscoveryRequest } from '../environment.ts';
import { withTimeout } from '../os/timeouts.ts';
import { ClientConnections } from '../real/client-connections.ts';
import { type PermanentError, PermanentErrors } from '../stores/permanent-errors.ts';
import type { NodeLocations } from '../stores/store-start.ts';
import { type ObservedMember, mayBeJob } from './decide.ts';
import { Markers, type Target, findPair, readRequest } from './markers.ts';
import { parseSockets } from './sockets.ts';

const callTimeoutMs = 5_000;
const maxRetryDelayMs = 3_000;
const processesIntervalMs = 2_000;
/**
 * How long an unlikely port must have been open before the client is tried on it. Starting replicas open ports that
 * accept a single connection, as for Galera's state transfer, which a stray client would break.
 */
const unlikelyPortDelaysMs = { replica: 20_000, other: 2_000 };

/** The interface through which discovery reaches the containers of a Compose project, or the pods of a namespace. */
export interface RunningMembers {
  /** The id that the client uses in the names of its data. */
  readonly run: string;
  /** The file that receives the standard error of clients. */
  readonly log?: string;
  stateOf(service: Member): ObservedMember['state'];
  /** Whether the member is restarted even after it has exited with code 0. */
  restartsAlways(service: Member): boolean;
  listProcesses(service: Member): Promise<readonly string[]>;
  /** Returns the node's /proc/net/tcp and /proc/net/tcp6, or null if they cannot be read now. */
  readSockets(node: NodeId): Promise<string | null>;
  /** Returns the IP address at which the other services reach the node. */
  addressOf(node: NodeId): string;
  /** Returns the endpoint at which clients reach the port. */
  openPort(node: NodeId, port: number): Promise<Endpoint>;
  /** Returns the endpoints that clients can use without calling `openPort`, keyed by `host:port`. */
  aliases(): AddressMap;
  /** Whether a job or a health check is pending. */
  isStarting(): Promise<boolean>;
  /** Both are set if discovery is confined; see `NodePlatform`. */
  readonly cutOff?: (() => Promise<void>) | undefined;
  readonly routeClient?: ClientRoute | undefined;
}

interface Port extends Target {
  readonly endpoint: Endpoint;
  /** When the service last started to listen on it. */
  openedAt: number;
  /** Infinity while an attempt is in progress. */
  retryAt: number;
  /** True if the client works, the error if it does not, and null before the first result. */
  result: true | string | null;
  permanent?: PermanentError | null;
}

interface Watched {
  readonly service: Member;
  readonly candidate: Candidate | undefined;
  readonly ports: Map<number, Port>;
  /** The services to which it has connected, each with the ports that it has used there. */
  readonly connectsTo: Map<string, Set<number>>;
  listening: readonly number[];
  processes: readonly string[];
}

export class Prober {
  /** Whether discovery may have left data in the store, by running the store's setup or by writing marker values. */
  hasWritten = false;
  readonly #running: RunningMembers;
  readonly #system: StoreSystem;
  readonly #options: SystemOptions;
  readonly #watched: readonly Watched[];
  readonly #markers: Markers;
  readonly #permanent: PermanentErrors;
  readonly #connections = new ClientConnections();
  #hasTriedMarkers = false;
  #processesAt = -Infinity;
  /** A mistake in the definition, which no retry can fix. */
  #usageError: unknown = null;

  constructor(running: RunningMembers, { system, options, open, start }: DiscoveryRequest) {
    this.#running = running;
    const isPending = async (): Promise<boolean> =>
      this.#watched.some((one) => mayBeJob(this.#describe(one))) || (await running.isStarting());
    this.#permanent = new PermanentErrors(system, { start, isPending });
    this.#system = this.#permanent.system;
    this.#options = options;
    this.#markers = new Markers(system);
    this.#watched = membersOf(system).map((service) => ({
      service,
      candidate: open.candidates.find(({ name }) => name === service.name),
      ports: new Map(),
      connectsTo: new Map(),
      listening: [],
      processes: [],
    }));
  }

  /** The groups of services that hold the same data. Null before `advanceMarkers`. */
  get groups(): readonly (readonly string[])[] | null {
    if (!this.#hasTriedMarkers) return null;
    const groups = this.#markers.groups(this.#targets);
    return groups.map((group) =>
      this.#watched.filter((one) => group.includes(this.#clientPort(one) as Port)).map(nameOf),
    );
  }

  async advanceMarkers(): Promise<void> {
    const targets = this.#targets;
    if (findPair(this.#system) !== undefined) await this.#running.cutOff?.();
    this.hasWritten = true;
    await this.#markers.advance(targets);
    this.#hasTriedMarkers = true;
  }

  /** Reads the state of all services, and starts the attempts that are due. It does not wait for their results. */
  async observe(): Promise<readonly ObservedMember[]> {
    const listsProcesses = performance.now() - this.#processesAt > processesIntervalMs || this.#hasTriedMarkers;
    if (listsProcesses) this.#processesAt = performance.now();
    await Promise.all(this.#watched.map((one) => this.#refresh(one, listsProcesses)));
    if (this.#usageError !== null) throw this.#usageError;
    const outside = this.#targets.length === 0 ? null : this.#connections.findOutside(this.#locate());
    if (outside !== null) throw new UsageError(outside);
    for (const one of this.#watched) for (const port of this.#duePorts(one)) void this.#try(one, port);
    return this.#watched.map((one) => this.#describe(one));
  }

  get #targets(): readonly Port[] {
    return this.#watched.flatMap((one) => this.#portsToTry(one).filter(({ result }) => result === true));
  }

  async #refresh(one: Watched, listsProcesses: boolean): Promise<void> {
    const state = this.#running.stateOf(one.service);
    if (state === 'waiting') return;
    if (listsProcesses || one.processes.length === 0)
      one.processes = state === 'running' ? await this.#running.listProcesses(one.service) : [];
    await this.#readSockets(one);
  }

  async #readSockets(one: Watched): Promise<void> {
    const { name, node } = one.service;
    if (node === null) return;
    const text = await this.#running.readSockets(node);
    if (text === null) return;
    const { listening, connections } = parseSockets(text);
    for (const other of this.#watched) {
      if (other === one || other.service.node === null) continue;
      const address = this.#running.addressOf(other.service.node);
      for (const { port, peerPort } of connections.filter(({ peer }) => peer === address))
        if (other.ports.has(peerPort)) addConnection(one, other, peerPort);
        else if (listening.includes(port)) addConnection(other, one, port);
    }
    for (const port of new Set([...listening, this.#fallbackPort(one)]))
      if (!one.ports.has(port)) one.ports.set(port, await this.#open(name, node, port));
    for (const port of one.ports.values()) if (!one.listening.includes(port.port)) port.openedAt = performance.now();
    one.listening = listening;
  }

  async #open(service: string, node: NodeId, port: number): Promise<Port> {
    const endpoint = await this.#running.openPort(node, port);
    const call: Target['call'] = (use, nodes, timeoutMs = callTimeoutMs) =>
      this.#call({ node, endpoint }, use, this.#locate(nodes), timeoutMs);
    return { service, node, port, endpoint, call, openedAt: performance.now(), retryAt: 0, result: null };
  }

  /** The port of a service that listens nowhere yet. */
  #fallbackPort({ candidate, service }: Watched): number {
    return service.ports[0] ?? candidate?.port ?? noPort;
  }

  /** Returns the listening ports, the likeliest client port first. */
  #rank({ service, candidate, listening }: Watched): readonly number[] {
    const likely = [candidate?.port ?? [], this.#system.usualPorts ?? [], service.ports].flat();
    return [...new Set([...likely.filter((port) => listening.includes(port)), ...listening])];
  }

  /** A port that the user gave, or a usual one on which the client works, makes the others irrelevant. */
  #portsToTry(one: Watched): readonly Port[] {
    const ports = this.#rank(one).flatMap((port) => one.ports.get(port) ?? []);
    if (one.candidate?.isOpen !== true) return [];
    if (one.candidate.port !== undefined) return ports.filter(({ port }) => port === one.candidate?.port);
    const usual = ports.find(({ port, result }) => result === true && this.#system.usualPorts?.includes(port));
    return usual === undefined ? ports : [usual];
  }

  #duePorts(one: Watched): readonly Port[] {
    const targets = this.#targets;
    const likely = [...(this.#system.usualPorts ?? []), ...targets.map(({ port }) => port)];
    const isReplica = this.#watched.some(
      (other) =>
        other !== one &&
        other.service.software === one.service.software &&
        other.listening.some((port) => likely.includes(port)) &&
        other.listening.some((port) => one.listening.includes(port)),
    );
    const hasAnswered = targets.some(({ service }) => service === one.service.name);
    const delay = likely.length === 0 || hasAnswered ? 0 : unlikelyPortDelaysMs[isReplica ? 'replica' : 'other'];
    const now = performance.now();
    return this.#portsToTry(one).filter(
      ({ port, result, retryAt, openedAt }) =>
        result !== true && now >= retryAt && (likely.includes(port) || now - openedAt >= delay),
    );
  }

  async #try(one: Watched, port: Port): Promise<void> {
    const check = async (connection: NodeConnection): Promise<true> => {
      await requireReady(this.#system, connection);
      // A proxy's connection to a node may last only as long as the client's, and leave no trace.
      await this.#readSockets(one);
      return true;
    };
    port.retryAt = Infinity;
    port.result = await port.call(check).catch((error: unknown) => {
      if (isUsageError(error)) this.#usageError = error;
      return clauseOf(error);
    });
    port.permanent = port.result === true ? null : await this.#permanent.find(port.endpoint);
    port.retryAt = performance.now() + Math.min(maxRetryDelayMs, (performance.now() - port.openedAt) / 4);
  }

  /** Of the ports on which the client works, prefers one that has shown a marker. */
  #clientPort(one: Watched): Port | undefined {
    const working = this.#portsToTry(one).filter(({ result }) => result === true);
    const placed = this.#markers.groups(working).flat();
    return placed.length === 0 ? working[0] : (working.find((port) => placed.includes(port)) ?? working[0]);
  }

  /** Returns the addresses for a client. Its `nodes` are these targets, or else all candidates that have started. */
  #locate(targets?: readonly Target[]): NodeLocations {
    const find = (name: string): Watched | undefined => this.#watched.find((one) => nameOf(one) === name);
    const addressOf = ({ node, port }: Target): string => `${this.#running.addressOf(node as NodeId)}:${port}`;
    const nodes = this.#watched.flatMap((one) => {
      const port = this.#clientPort(one) ?? one.ports.get(this.#rank(one)[0] ?? this.#fallbackPort(one));
      if (port === undefined || targets?.includes(port) === false) return [];
      return { name: port.node as NodeId, client: addressOf(port), peer: addressOf(port), ...port.endpoint };
    });
    const services = this.#watched.map(({ service, ports }): Member => ({
      ...service,
      ports: [...service.ports, ...ports.keys()],
    }));
    const fixed = this.#running.aliases();
    const aliases = memberAddresses(
      { services, skipped: projectOf(this.#system)?.skipped ?? [] },
      () => noPort,
      ({ name }, port) => find(name)?.ports.get(port)?.endpoint ?? fixed[`${name.toLowerCase()}:${port}`] ?? null,
    );
    const direct = this.#watched.flatMap(({ ports }) =>
      [...ports.values()].map((port) => [addressOf(port), port.endpoint]),
    );
    return { nodes, addresses: { ...fixed, ...aliases, ...Object.fromEntries(direct) } };
  }

  async #call<T>(
    { node, endpoint }: { readonly node: NodeId; readonly endpoint: Endpoint },
    use: (connection: NodeConnection) => Promise<T>,
    { nodes, addresses }: NodeLocations,
    timeoutMs: number,
  ): Promise<T> {
    const { run, log } = this.#running;
    const opened = this.#system.connect(endpoint.host, endpoint.port, {
      node,
      options: this.#options,
      run,
      ...(log !== undefined && { log }),
      nodes: nodes.map((one) => (one.name === node ? { ...one, ...endpoint } : one)),
      addresses,
      route: this.#running.routeClient,
      onConnect: (to) => this.#connections.add(to),
    });
    try {
      const done = await withTimeout(
        timeoutMs,
        opened.then(use).then((result) => ({ result })),
      );
      if (done === null) throw new Error(`no answer within ${timeoutMs / 1000} s`);
      return done.result;
    } finally {
      opened.then((connection) => connection.close()).catch(() => null);
    }
  }

  #describe(one: Watched): ObservedMember {
    const { service, candidate, processes, connectsTo } = one;
    const { name, software, entrypoint, command, dependencies } = service;
    const ports = this.#portsToTry(one);
    const working = this.#clientPort(one);
    // A port must not win only because a likelier one is slower to answer.
    const isPending = ports.slice(0, ports.indexOf(working as Port)).some(({ result }) => result === null);
    const failed = ports.find(({ result }) => typeof result === 'string');
    const state = this.#running.stateOf(service);
    return {
      name,
      service: service.service,
      software,
      command: JSON.stringify([entrypoint, command]),
      dependsOn: dependencies.map((dependency) => dependency.service),
      candidate,
      declaresPorts: service.ports.length > 0,
      restartsAlways: this.#running.restartsAlways(service),
      state: state === 'finished' && one.listening.length > 0 ? 'running' : state,
      processes,
      listening: this.#rank(one),
      connectsTo: [...connectsTo.keys()],
      accepted: this.#watched.flatMap((other) =>
        Array.from(other.connectsTo.get(name) ?? [], (port) => ({ port, from: nameOf(other) })),
      ),
      port: isPending ? undefined : working?.port,
      permanent: ports.flatMap(({ port, permanent }) => (permanent ? { port, error: permanent } : [])),
      hasUntriedPorts: ports.some(({ result }) => result === null),
      problem:
        working === undefined ? failed && `on ${failed.port}, ${failed.result}` : this.#markers.problems.get(name),
    };
  }
}

function addConnection({ connectsTo }: Watched, to: Watched, port: number): void {
  connectsTo.set(nameOf(to), new Set(connectsTo.get(nameOf(to))).add(port));
}

async function requireReady(system: StoreSystem, connection: NodeConnection): Promise<void> {
  if ((await system.isReady?.(connection)) === false) throw new Error('the ready function returned false');
  const read = findPair(system)?.[1] ?? system.operations.find((f) => f === 'listDone');
  if (read === undefined || system.hasReady === true || system.operations.includes('read')) return;
  const reply = await connection.request(readRequest(read, 'ready'));
  if (reply.type === 'error' && !('redirect' in reply)) throw new Error(reply['text'] as string);
}

const nameOf = ({ service }: Watched): string => service.name;
