/**
 * The code of the supervised process that runs a store's definition, including its clients. The process opens the same
 * connections as the control node of a real cluster, and exchanges lines of JSON with `StoreClients` in the harness.
 */
import { createInterface } from 'node:readline';
import { isUsageError, messageOf } from '../../../core/errors.ts';
import type { NodeId } from '../../../core/ids.ts';
import { memberAddresses } from '../../../protocol/members.ts';
import type { MemberOrigin } from '../../../protocol/origin.ts';
import type { SystemOptions } from '../../../protocol/protocol.ts';
import { launchNode, portsOf, projectOf } from '../../../protocol/store-accessors.ts';
import type { LaunchContext, NodeLaunch, NodeAddresses } from '../../../protocol/store-node.ts';
import type { StoreSystem } from '../../../protocol/system.ts';
import type { ClientId, RequestBody, ResponseBody } from '../../../protocol/wire.ts';
import type { Address } from '../../os/address.ts';
import { realClock } from '../../os/clock.ts';
import type { ClientConnection, Deployment } from '../../environment.ts';
import { compiledModules } from '../../../core/compiled-modules.ts';
import { isControlClient } from '../../stores/control.ts';
import { RealWorld } from '../../stores/real-world.ts';
import { storeChannels } from '../../stores/store-channel.ts';
import { locateNodes } from '../../stores/store-start.ts';
import { seedRandomFunctions } from './client-randomness.ts';
import { assignAddresses, describeServer } from '../../../protocol/server-addresses.ts';

export interface HostSettings {
  readonly system: string;
  readonly source: Deployment['source'];
  /** The Compose project or the pods that the store consists of. Undefined if the store is defined in another way. */
  readonly members: MemberOrigin | undefined;
  readonly options: SystemOptions;
  readonly seed: number;
  /** The IP address of each node. */
  readonly addresses: { readonly [node: NodeId]: string };
  /** The working directory and the environment of harness, which the definition may read. */
  readonly directory: string;
  readonly variables: NodeJS.ProcessEnv;
  /** The entries of `compiledModules` in harness. */
  readonly modules: readonly (readonly [key: string, code: string])[];
}

export interface LaunchRequest {
  readonly node: NodeId;
  readonly life: number;
  /** Replaces the usual path of `me.folder`. */
  readonly folder: string | undefined;
  /** The members that the node has rejoined, if it has been removed before. */
  readonly joined?: readonly NodeId[] | undefined;
  readonly upgradeFrom?: LaunchContext['upgradeFrom'];
}

export type HostRequest =
  /** Must be the first request. */
  | { readonly kind: 'load'; readonly settings: HostSettings }
  | ({ readonly kind: 'launch' } & LaunchRequest)
  | {
      readonly kind: 'request';
      readonly client: ClientId;
      readonly attempt: number;
      readonly node: NodeId;
      readonly body: RequestBody;
    }
  | { readonly kind: 'close'; readonly client: ClientId }
  | { readonly kind: 'measure' };

/** The response to `load`, `launch` or `measure`. */
export type HostAnswer =
  | { readonly kind: 'loaded' }
  | { readonly kind: 'launched'; readonly launch: NodeLaunch }
  /** The longest time for which the clients have blocked the event loop, since the first call of the workload if any. */
  | { readonly kind: 'measured'; readonly blockedMs: number }
  | { readonly kind: 'failed'; readonly error: string };

export type HostOutcome = { readonly client: ClientId; readonly attempt: number } & (
  | { readonly kind: 'reply'; readonly body: ResponseBody }
  | { readonly kind: 'undeliverable'; readonly when: 'before' | 'after'; readonly why: string }
);

export type HostMessage =
  | HostAnswer
  | HostOutcome
  /** The client has thrown an error that the user must fix. */
  | { readonly kind: 'mistake'; readonly error: string }
  | { readonly kind: 'operations'; readonly operations: readonly string[] };

/**
 * Precedes each message to the harness on standard output. It distinguishes messages from anything that the store's
 * definition prints there.
 */
export const messageMarker = '\u001E';

/** The path of a node's folder, as its programs see it. */
const nodeFolder = '/dev/shm/node';

/**
 * Garbage is collected after this many requests. A collection can delay a client by a timer tick, so its timing must be
 * deterministic. If the heap size triggered it, a run would depend on the environment variables and paths of harness.
 */
const requestsPerCollection = 256;

const emit = (message: HostMessage): void => void process.stdout.write(`${messageMarker}${JSON.stringify(message)}\n`);

/** Serves the requests on standard input. */
export function serveClients(load: (settings: HostSettings) => Promise<StoreSystem>): void {
  let host: ClientHost | undefined;
  let requests = 0;
  const start = async (settings: HostSettings): Promise<void> => {
    seedRandomFunctions(settings.seed);
    process.chdir(settings.directory);
    Object.assign(process.env, settings.variables);
    for (const [key, code] of settings.modules) compiledModules.set(key, code);
    host = new ClientHost(await load(settings), settings);
    emit({ kind: 'loaded' });
  };
  createInterface({ input: process.stdin }).on('line', (line) => {
    const request = JSON.parse(line) as HostRequest;
    requests += 1;
    if (requests % requestsPerCollection === 0) globalThis.gc?.();
    if (request.kind !== 'load') host?.handle(request);
    else start(request.settings).catch((error: unknown) => emit({ kind: 'failed', error: messageOf(error) }));
  });
}

class ClientHost {
  readonly #system: StoreSystem;
  readonly #settings: HostSettings;
  readonly #nodes: readonly NodeId[];
  readonly #world: RealWorld;
  readonly #connections = new Map<ClientId, ClientConnection>();
  readonly #folders = new Map<NodeId, string>();
  #operations: readonly string[];
  #hasWorkload = false;
  #utilization = performance.eventLoopUtilization();
  /** The blocked time less the idle time since, and the maximum of that. */
  #blockedMs = { current: 0, max: 0 };

  constructor(system: StoreSystem, settings: HostSettings) {
    this.#system = system;
    this.#settings = settings;
    this.#operations = system.operations;
    this.#nodes = Object.keys(settings.addresses) as NodeId[];
    const addressOf = (node: NodeId): Address => ({
      kind: 'tcp',
      host: this.#ip(node),
      port: portsOf(system, node).clients,
    });
    const described = this.#nodes.map((node) => this.#describe(node));
    const project = projectOf(system);
    const { servers } = assignAddresses(this.#nodes.length, project);
    const aliases =
      project &&
      memberAddresses(
        project,
        (node) => portsOf(system, node).clients,
        (service, port) => ({ host: servers[project.services.indexOf(service)] ?? '', port }),
      );
    const locations = locateNodes(described, addressOf, aliases);
    const folderOf = (node: NodeId): string | undefined => this.#folders.get(node);
    const channels = storeChannels(
      system,
      addressOf,
      () => ({ options: settings.options, run: 'sim', log: '/dev/stderr', ...locations, folderOf }),
      (error) => emit({ kind: 'mistake', error: error.message }),
      this.#nodes,
    );
    this.#world = new RealWorld(realClock(Date.now()), channels);
  }

  handle(request: Exclude<HostRequest, { kind: 'load' }>): void {
    this.#measure();
    if (request.kind === 'measure') return emit({ kind: 'measured', blockedMs: this.#blockedMs.max });
    if (request.kind === 'request' && !this.#hasWorkload && !isControlClient(request.client)) {
      this.#hasWorkload = true;
      this.#blockedMs = { current: 0, max: 0 };
    }
    if (request.kind === 'launch') return emit(this.#launch(request));
    if (request.kind === 'request')
      return this.#connection(request.client).request(request.attempt, request.node, request.body);
    this.#connections.get(request.client)?.close();
    this.#connections.delete(request.client);
  }

  /** Computing takes no virtual time, so the event loop is active only while a client sleeps or waits for a program. */
  #measure(): void {
    const previous = this.#utilization;
    this.#utilization = performance.eventLoopUtilization();
    const { active, idle } = performance.eventLoopUtilization(this.#utilization, previous);
    const { current, max } = this.#blockedMs;
    this.#blockedMs = { current: Math.max(0, current + active - idle), max: Math.max(max, current + active) };
  }

  #launch({ node: self, life, folder: directory = nodeFolder, joined, upgradeFrom }: LaunchRequest): HostAnswer {
    this.#folders.set(self, directory);
    try {
      const launch = launchNode(this.#system, {
        self,
        life,
        nodes: joined ?? this.#nodes,
        joins: joined !== undefined,
        upgradeFrom,
        options: this.#settings.options,
        directory,
        addressOf: (node) => this.#ip(node),
        clientOf: (node) => this.#describe(node).client,
        peerOf: (node) => this.#describe(node).peer,
      });
      return { kind: 'launched', launch };
    } catch (error) {
      const cause = isUsageError(error) ? '' : `The definition of ${this.#system.name} failed for ${self}: `;
      return { kind: 'failed', error: `${cause}${messageOf(error)}` };
    }
  }

  #connection(client: ClientId): ClientConnection {
    const connection =
      this.#connections.get(client) ??
      this.#world.connect(client, {
        reply: (attempt, body) => {
          const { operations } = this.#system;
          if (operations.join() !== this.#operations.join()) emit({ kind: 'operations', operations });
          this.#operations = operations;
          emit({ kind: 'reply', client, attempt, body });
        },
        undeliverable: (attempt, when, why) => emit({ kind: 'undeliverable', client, attempt, when, why }),
      });
    this.#connections.set(client, connection);
    return connection;
  }

  #describe(name: NodeId): NodeAddresses {
    return describeServer(this.#system, name, this.#ip(name));
  }

  #ip(node: NodeId): string {
    return this.#settings.addresses[node] ?? '';
  }
}
