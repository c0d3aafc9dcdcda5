/** Controls a network sidecar: manages its container and sends requests to the program inside. */
import { createInterface } from 'node:readline';
import type Docker from 'dockerode';
import { HarnessError, ignoreErrors } from '../../../core/errors.ts';
import type { ClockSkew, FaultId } from '../../faults.ts';
import { withTimeout } from '../../os/timeouts.ts';
import { type ContainerStreams, attach } from '../container-streams.ts';
import { NetworkRequests } from '../../real/network-requests.ts';
import type { OwnNetwork } from './cut-off.ts';
import type { AssertionBatch, SidecarCapabilities, SidecarMessage, SidecarReport, SidecarRequest } from './protocol.ts';

/**
 * The container's entry point. The sidecar program's arguments are appended to it. At first the container runs only a
 * shell, which keeps the network namespace alive and starts twenty times faster than the program. Before the first
 * request, the harness sends an empty line, which makes the shell exec the program.
 */
export const sidecarEntrypoint: readonly string[] = [
  '/bin/sh',
  '-c',
  'read -r line && exec "$@"',
  'sidecar',
  '/usr/local/bin/node',
  '/harness/dist/src/environments/docker/sidecar/sidecar-program.js',
];

/** The timeout for the sidecar's response. It must exceed the timeout of a `dial` request. */
const timeoutMs = 8_000;

export interface TunnelEnd {
  readonly data: (chunk: Buffer) => void;
  readonly closed: () => void;
}

export interface TunnelChannel {
  readonly send: (chunk: Buffer) => void;
  readonly close: () => void;
}

interface PendingRequest {
  readonly resolve: (value: unknown) => void;
  readonly reject: (error: Error) => void;
}

export class Sidecar extends NetworkRequests {
  readonly id: string;
  /** The IP address that the sidecar shares with its node. */
  readonly address: string;
  readonly #container: Docker.Container;
  readonly #name: string;
  readonly #streams: ContainerStreams;
  readonly #waiting = new Map<number, PendingRequest>();
  readonly #tunnels = new Map<number, TunnelEnd>();
  #requests = 0;
  #stderr = '';
  /** Whether the shell was asked to start the program. */
  #isProgramStarted = false;
  #gone = false;
  /** Resolves when the connection to the sidecar has closed. */
  readonly ended: Promise<void>;

  private constructor(name: string, address: string, container: Docker.Container, streams: ContainerStreams) {
    super();
    this.#name = name;
    this.id = container.id;
    this.#container = container;
    this.address = address;
    this.#streams = streams;
    createInterface({ input: streams.stdout }).on('line', (line) => this.#handleLine(line));
    streams.stderr.on('data', (chunk: Buffer) => (this.#stderr = (this.#stderr + chunk.toString()).slice(-2_000)));
    streams.stdin.on('error', () => {});
    this.ended = streams.ended.then(() => this.#end());
  }

  /** Creates the container. It has no network until it is started. */
  static async create(
    docker: Docker,
    name: string,
    address: string,
    options: Docker.ContainerCreateOptions,
  ): Promise<Sidecar> {
    const container = await docker.createContainer({ ...options, name });
    return new Sidecar(name, address, container, await attach(docker, container));
  }

  async start(): Promise<void> {
    await this.#container.start();
  }

  /** Throws if the connection to the sidecar has closed. */
  assertConnected(): void {
    if (this.#gone) throw this.#exitError();
  }

  /**
   * Reports whether the container is running, even if the attached connection has closed. Rejects if the engine does
   * not respond.
   */
  async isRunning(): Promise<boolean> {
    return (await this.#container.inspect()).State.Running;
  }

  async capabilities(): Promise<SidecarCapabilities> {
    return (await this.request({ kind: 'capabilities' })) as SidecarCapabilities;
  }

  /** Returns the lines of /proc/net/tcp and /proc/net/tcp6 in the node's network namespace. */
  async sockets(): Promise<string> {
    return (await this.request({ kind: 'sockets' })) as string;
  }

  async cutOff(network: OwnNetwork): Promise<void> {
    await this.request({ kind: 'cut-off', ...network });
  }

  async listBlocked(): Promise<readonly string[]> {
    return (await this.request({ kind: 'blocked' })) as readonly string[];
  }

  async write(path: string, text: string): Promise<void> {
    await this.request({ kind: 'write', path, text });
  }

  async share(path: string): Promise<void> {
    await this.request({ kind: 'share', path });
  }

  async followAssertions(writers: { readonly [folder: string]: string }): Promise<void> {
    await this.request({ kind: 'follow-assertions', writers });
  }

  async takeAssertions(isLast: boolean): Promise<readonly AssertionBatch[]> {
    return (await this.request({ kind: 'take-assertions', isLast })) as readonly AssertionBatch[];
  }

  async skew(fault: FaultId, skew: ClockSkew | null): Promise<void> {
    await this.request({ kind: 'skew', fault, skew });
  }

  /** Returns the wall clock of the engine's host, in milliseconds since the Unix epoch. */
  async clock(): Promise<number> {
    return (await this.request({ kind: 'clock' })) as number;
  }

  async ahead(): Promise<number> {
    return (await this.request({ kind: 'ahead' })) as number;
  }

  /** Opens a tunnel to a port of the node. Incoming data is passed to `end` until `end.closed` is called. */
  tunnel(port: number, end: TunnelEnd): TunnelChannel {
    const channel = ++this.#requests;
    this.#tunnels.set(channel, end);
    this.#write({ kind: 'open', channel, host: this.address, port });
    return {
      send: (chunk) => this.#write({ kind: 'data', channel, base64: chunk.toString('base64') }),
      close: () => {
        if (this.#tunnels.delete(channel)) this.#write({ kind: 'close', channel });
      },
    };
  }

  close(): void {
    this.#streams.close();
  }

  #write(message: SidecarMessage): void {
    if (!this.#isProgramStarted) this.#streams.stdin.write('\n');
    this.#isProgramStarted = true;
    this.#streams.stdin.write(`${JSON.stringify(message)}\n`);
  }

  protected async request(request: SidecarRequest): Promise<unknown> {
    this.assertConnected();
    const id = ++this.#requests;
    const answered = new Promise<unknown>((resolve, reject) => {
      this.#waiting.set(id, { resolve, reject });
      this.#write({ ...request, id });
    });
    const settled = await withTimeout(
      timeoutMs,
      answered.then((value) => ({ value })),
    );
    this.#waiting.delete(id);
    if (settled === null)
      throw new HarnessError(
        `The network sidecar ${this.#name} did not respond within ${timeoutMs / 1000} s (${request.kind})`,
      );
    return settled.value;
  }

  #handleLine(line: string): void {
    const answer = ignoreErrors(() => JSON.parse(line) as SidecarReport);
    if (answer === null) return;
    if ('channel' in answer) return this.#handleTunnelMessage(answer);
    const waiting = this.#waiting.get(answer.id);
    if (answer.ok) waiting?.resolve(answer.value);
    else waiting?.reject(new HarnessError(`${this.#name}: ${answer.error}`));
  }

  #handleTunnelMessage(message: Extract<SidecarReport, { channel: number }>): void {
    const end = this.#tunnels.get(message.channel);
    if (message.kind === 'data') return end?.data(Buffer.from(message.base64, 'base64'));
    this.#tunnels.delete(message.channel);
    end?.closed();
  }

  #end(): void {
    this.#gone = true;
    for (const { closed } of this.#tunnels.values()) closed();
    this.#tunnels.clear();
    for (const { reject } of this.#waiting.values()) reject(this.#exitError());
    this.#waiting.clear();
  }

  #exitError(): HarnessError {
    const why = this.#stderr.trim();
    return new HarnessError(`The network sidecar ${this.#name} has exited${why === '' ? '' : `: ${why}`}`);
  }
}
