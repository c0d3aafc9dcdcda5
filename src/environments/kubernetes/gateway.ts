/**
 * Forwards a local port to each port of a pod or Service, through the relay. The local port stays the same when the pod
 * is replaced.
 *
 * A local port would accept a connection even while its pod is down. The gateway therefore connects to the pod first,
 * and lets the client connect only if that succeeds.
 */
import { once } from 'node:events';
import { type AddressInfo, type Server, type Socket, createServer } from 'node:net';
import type { Duplex } from 'node:stream';
import { noPort } from '../../protocol/members.ts';
import type { AddressMap, ConnectionContext, Endpoint } from '../../protocol/store-node.ts';
import type { StoreSystem } from '../../protocol/system.ts';
import { type PortTls, detectTls } from './certificates.ts';
import type { PodSettings } from './credentials.ts';
import { declaredPorts } from './objects.ts';
import type { Relay } from './relay.ts';
import type { StoreNamespace } from './store-namespace.ts';

/** How long a connection that was opened in advance waits for its client. */
const reservationMs = 2_000;

class LocalPort {
  readonly #server: Server = createServer(
    { allowHalfOpen: true, noDelay: true },
    (socket) => void this.#forward(socket),
  );
  readonly #sockets = new Set<Socket>();
  readonly #reserved = new Set<Duplex>();
  readonly open: () => Promise<Duplex>;
  readonly endpoint: Promise<Endpoint>;

  constructor(open: () => Promise<Duplex>) {
    this.open = open;
    this.endpoint = once(this.#server.listen(0, '127.0.0.1'), 'listening').then(() => ({
      host: '127.0.0.1',
      port: (this.#server.address() as AddressInfo).port,
    }));
  }

  /**
   * Connects to the port in the cluster, and keeps the connection for the next client. A probe that connected and
   * closed again would show up in the server's log and error counters.
   */
  async reserve(): Promise<void> {
    const stream = await this.open();
    this.#reserved.add(stream.once('close', () => this.#reserved.delete(stream)));
    setTimeout(() => this.#reserved.has(stream) && stream.destroy(), reservationMs).unref();
  }

  close(): void {
    this.#server.close();
    for (const socket of this.#sockets) socket.destroy();
  }

  async #forward(socket: Socket): Promise<void> {
    this.#sockets.add(socket.on('error', () => {}).once('close', () => this.#sockets.delete(socket)));
    const [reserved] = this.#reserved;
    if (reserved !== undefined) this.#reserved.delete(reserved);
    const stream = reserved ?? (await this.open().catch(() => null));
    if (socket.destroyed) return void stream?.destroy();
    if (stream === null) return void socket.resetAndDestroy();
    socket.once('error', (error) => stream.destroy(error));
    stream.once('error', () =>
      socket.writableEnded || socket.destroyed ? socket.destroy() : socket.resetAndDestroy(),
    );
    socket.pipe(stream).pipe(socket);
  }
}

interface PodPort {
  readonly member: string;
  readonly port: number;
  readonly local: LocalPort;
  tls?: PortTls | undefined;
  /**
   * The TLS detection, in progress or finished. Until a client has connected successfully, the detection is repeated
   * after each failed connection.
   */
  detecting?: Promise<unknown> | undefined;
  hasWorked?: true;
}

export class Gateway {
  /** Maps every address in the cluster to its local port. It grows when pods get new addresses. */
  readonly addresses: { -readonly [Address in keyof AddressMap]: Endpoint } = {};
  readonly #namespace: StoreNamespace;
  readonly #relay: Relay;
  readonly #settings: ReadonlyMap<string, PodSettings>;
  /** The local ports, keyed by the `name:port` in the cluster to which they forward. */
  readonly #locals = new Map<string, LocalPort>();
  /** Keyed by the local port. */
  readonly #podPorts = new Map<number, PodPort>();

  constructor(namespace: StoreNamespace, relay: Relay, settings: ReadonlyMap<string, PodSettings>) {
    this.#namespace = namespace;
    this.#relay = relay;
    this.#settings = settings;
  }

  /** Opens the ports that the pods and Services declare. */
  async start(): Promise<void> {
    const namespace = this.#namespace;
    const { members } = namespace;
    for (const service of namespace.services)
      for (const { port } of service.spec.ports ?? []) {
        const hosts = namespace.hostsOfService(service);
        const endpoint = await this.#open(`service ${service.metadata.name}`, port, () => hosts[0]).endpoint;
        for (const host of hosts) this.addresses[`${host}:${port}`] = endpoint;
      }
    for (const name of members.names)
      for (const port of declaredPorts(members.lastPodOf(name))) await this.openPort(name, port);
    namespace.onChange(() => this.#translate());
  }

  async openPort(member: string, port: number): Promise<Endpoint> {
    const local = this.#open(member, port, () => this.#namespace.members.podOf(member)?.status.podIP);
    const endpoint = await local.endpoint;
    if (!this.#podPorts.has(endpoint.port)) this.#podPorts.set(endpoint.port, { member, port, local });
    this.#translate();
    return endpoint;
  }

  /** Returns a copy of the system whose clients receive the pods' addresses and credentials when they connect. */
  adapt(system: StoreSystem): StoreSystem {
    const context = { addresses: this.addresses, settingsOf: this.#settingsOf.bind(this) };
    const connect: StoreSystem['connect'] = async (host, port, given) => {
      const pod = this.#podPorts.get(port) as PodPort;
      const detecting = (pod.detecting ??= this.#detectTls(pod));
      try {
        await detecting;
        await pod.local.reserve();
        const connection = await system.connect(host, port, { ...given, ...context });
        pod.hasWorked = true;
        return connection;
      } catch (error) {
        if (pod.hasWorked !== true && pod.detecting === detecting) pod.detecting = undefined;
        throw error;
      }
    };
    const answerWithoutClient: StoreSystem['answerWithoutClient'] = (node, type, endpoint) => {
      const answer = system.answerWithoutClient?.(node, type, endpoint);
      const pod = this.#podPorts.get(endpoint.port);
      return type === 'harness/ready' && pod !== undefined
        ? answer?.then((reply) => this.#reach(pod).then(() => reply))
        : answer;
    };
    return { ...system, connect, answerWithoutClient };
  }

  close(): void {
    for (const local of this.#locals.values()) local.close();
  }

  async #reach({ port, local }: PodPort): Promise<void> {
    if (port !== noPort) (await local.open()).destroy();
  }

  async #detectTls(pod: PodPort): Promise<void> {
    pod.tls = await detectTls(this.#settings.get(pod.member)?.pems ?? [], pod.local.open);
  }

  #settingsOf({ port }: Endpoint): ReturnType<NonNullable<ConnectionContext['settingsOf']>> {
    const { member = '', tls } = this.#podPorts.get(port) ?? {};
    const settings = this.#settings.get(member);
    if (settings === undefined) return undefined;
    const { pems: _pems, ...variables } = settings;
    const namespace = this.#namespace;
    const pod = namespace.members.lastPodOf(member);
    const names = [
      ...namespace.hostsOfPod(pod),
      ...namespace.servicesOf(pod).flatMap((one) => namespace.hostsOfService(one)),
    ];
    return { ...variables, ...(tls && { tls: { ...tls, names } }) };
  }

  #open(name: string, port: number, findHost: () => string | undefined): LocalPort {
    const connect = async (): Promise<Duplex> => {
      const host = findHost();
      if (host === undefined) throw new Error(`connect EHOSTUNREACH: the pod ${name} has no address now`);
      return await this.#relay.connect({ host, port });
    };
    const local = this.#locals.get(`${name}:${port}`) ?? new LocalPort(connect);
    this.#locals.set(`${name}:${port}`, local);
    return local;
  }

  #translate(): void {
    for (const [local, { member, port }] of this.#podPorts) {
      const pod = this.#namespace.members.podOf(member);
      for (const host of pod === undefined ? [] : this.#namespace.hostsOfPod(pod))
        this.addresses[`${host}:${port}`] = { host: '127.0.0.1', port: local };
    }
  }
}
