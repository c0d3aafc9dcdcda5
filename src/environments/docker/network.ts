import { createSocket } from 'node:dgram';
import { HarnessError, UsageError, messageOf } from '../../core/errors.ts';
import { type AddressRange, formatAddress, freeSubnets, hostRanges, parseRange } from '../real/subnet.ts';
import type { Labels } from '../container-engine/leftovers.ts';
import type Docker from 'dockerode';

export interface RunNetwork {
  readonly name: string;
  /** The range of its addresses, in CIDR notation. */
  readonly subnet: string;
  readonly gateway: string;
  /** The fixed address of the node with this index. */
  address(index: number): string;
}

/** Retries are needed because another process may take a subnet between our check and our request. */
const maxAttempts = 20;
/** The offset of the first node's address in the subnet. */
const firstNode = 10;

export interface NetworkOptions {
  readonly name: string;
  readonly labels: Labels;
  /**
   * Whether the network is isolated from other networks. The engine's host can still reach the nodes, but ports cannot
   * be published.
   */
  readonly internal: boolean;
  /** The subnet that static addresses require, in CIDR notation. Default: any free subnet. */
  readonly subnet?: { readonly range: string; readonly gateway: string | undefined };
}

/** Creates the network of a run, in a subnet that neither the engine nor this machine uses. */
export async function createNetwork(docker: Docker, options: NetworkOptions): Promise<RunNetwork> {
  const { name, subnet } = options;
  const taken = [...hostRanges(), ...(await engineRanges(docker))];
  if (subnet !== undefined) {
    const { first, last } = parseRange(subnet.range) as AddressRange;
    if (taken.some((range) => range.first <= last && first <= range.last))
      throw new UsageError(
        `The static addresses of the Compose file need the subnet ${subnet.range}, which is in use. If your own project or another test has it, stop that first (docker compose down).`,
      );
    const { gateway = formatAddress(first + 1) } = subnet;
    await createBridge(docker, options, subnet.range, gateway);
    return { name, subnet: subnet.range, gateway, address: (index) => formatAddress(first + 2 + index) };
  }
  let tries = 0;
  let last: unknown = new Error('all private subnets are in use');
  for (const { first } of freeSubnets(taken, Math.random())) {
    if (tries++ >= maxAttempts) break;
    const gateway = formatAddress(first + 1);
    try {
      const range = `${formatAddress(first)}/24`;
      await createBridge(docker, options, range, gateway);
      return { name, subnet: range, gateway, address: (index) => formatAddress(first + firstNode + index) };
    } catch (error) {
      last = error;
      if (!/overlap/i.test(messageOf(error))) break;
    }
  }
  throw new HarnessError(`Could not create a network for the nodes: ${messageOf(last)}`, { cause: last });
}

async function createBridge(docker: Docker, options: NetworkOptions, subnet: string, gateway: string): Promise<void> {
  await docker.createNetwork({
    Name: options.name,
    Driver: 'bridge',
    CheckDuplicate: true,
    EnableIPv6: false,
    Internal: options.internal,
    Labels: { ...options.labels },
    IPAM: { Driver: 'default', Config: [{ Subnet: subnet, Gateway: gateway }] },
  });
}

async function engineRanges(docker: Docker): Promise<readonly AddressRange[]> {
  const networks = await docker.listNetworks();
  return networks
    .flatMap(({ IPAM: ipam }) => ipam?.Config ?? [])
    .map(({ Subnet: subnet }) => (subnet === undefined ? null : parseRange(subnet)))
    .filter((range) => range !== null);
}

/**
 * Reports whether the address belongs to this machine, by trying to bind a socket to it. Listing the network interfaces
 * would not work, because the list omits a bridge that has no containers.
 */
export function isOwnAddress(address: string): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = createSocket('udp4');
    const finish = (own: boolean): void => {
      socket.close();
      resolve(own);
    };
    socket.once('error', () => finish(false));
    socket.bind({ address, port: 0, exclusive: true }, () => finish(true));
  });
}
