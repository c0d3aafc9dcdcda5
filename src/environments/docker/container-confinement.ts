/**
 * Confines a run in containers: cuts its containers off from other hosts, and allows or blocks the client's
 * connections.
 */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { UsageError, clauseOf, ignoreErrors } from '../../core/errors.ts';
import type { ComposeService } from '../../protocol/compose-project.ts';
import { noPort } from '../../protocol/members.ts';
import type { ClientRoute } from '../../protocol/store-node.ts';
import type { BlockedAttempts } from '../blocked-attempts.ts';
import type { Address } from '../os/address.ts';
import type { RunContext } from './node-containers.ts';
import type { Sidecar } from './sidecar/sidecar.ts';

export interface RunningContainers {
  /** Returns the sidecars, which own the network namespaces, by the name of their node or service. */
  listSidecars(): ReadonlyMap<string, Sidecar>;
  listClientPorts(): readonly number[];
  /** Returns the addresses at which this machine reaches the nodes. */
  listEndpoints(): readonly Address[];
}

export class ContainerConfinement {
  readonly #context: RunContext;
  readonly #blocked: BlockedAttempts;
  readonly #containers: RunningContainers;
  #cut: Promise<void> | undefined;

  constructor(context: RunContext, blocked: BlockedAttempts, containers: RunningContainers) {
    this.#context = context;
    this.#blocked = blocked;
    this.#containers = containers;
    blocked.collect = () => this.#collect();
  }

  /** Installs the firewall rules in every sidecar. Only the first call has an effect. */
  readonly cutOff = (): Promise<void> => (this.#cut ??= this.#cutOff());

  async #cutOff(): Promise<void> {
    const { subnet, gateway } = this.#context.network();
    const clientPorts = [...new Set(this.#containers.listClientPorts())].filter((port) => port !== noPort);
    const sidecars = [...this.#containers.listSidecars().values()];
    await Promise.all(sidecars.map((one) => one.cutOff({ subnet, gateway, clientPorts }))).catch((cause: unknown) => {
      throw new UsageError(
        `No command was sent. The workload deletes data, and its containers could not be cut off from your other servers: ${clauseOf(cause)}.`,
        { cause },
      );
    });
  }

  readonly routeClient: ClientRoute = (address) => {
    const { system } = this.#context.deployment;
    const isAllowed =
      [...this.#containers.listSidecars().values()].some((sidecar) => address.startsWith(`${sidecar.address}:`)) ||
      this.#containers.listEndpoints().some((one) => one.kind === 'tcp' && address === `${one.host}:${one.port}`) ||
      (system.kind === 'store' && system.clientMayReach?.includes(address) === true);
    if (!isAllowed) this.#blocked.add({ kind: 'connection', target: address, by: 'the client' });
    return isAllowed ? 'direct' : 'blocked';
  };

  /** Adds the connections that the containers have tried. A sidecar that is gone has none to report. */
  async #collect(): Promise<void> {
    if (this.#cut === undefined) return;
    for (const [by, sidecar] of this.#containers.listSidecars())
      for (const target of await sidecar.listBlocked().catch(() => []))
        this.#blocked.add({ kind: 'connection', target, by });
  }
}

/**
 * Refuses a read-only bind mount that contains a Unix socket. Such a mount is not copied, so the socket leads to a
 * server outside the run, and no firewall rule blocks it.
 * @throws UsageError
 */
export function requireNoSockets({ service, mounts }: ComposeService): void {
  for (const mount of mounts) {
    if (mount.kind !== 'bind' || !mount.isReadOnly) continue;
    const [socket] = findSockets(mount.source);
    if (socket !== undefined)
      throw new UsageError(
        `No command was sent. The workload deletes data, and ${service} could reach a server outside the run through the socket ${socket}. Remove the mount of ${mount.source} in a second file (--compose compose.yaml,test.yaml).`,
      );
  }
}

/** A folder that cannot be read is skipped. */
function* findSockets(folder: string): Generator<string> {
  for (const entry of ignoreErrors(() => readdirSync(folder, { withFileTypes: true })) ?? []) {
    if (entry.isSocket()) yield join(folder, entry.name);
    else if (entry.isDirectory()) yield* findSockets(join(folder, entry.name));
  }
}
