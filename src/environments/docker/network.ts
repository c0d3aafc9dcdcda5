import { createSocket } from 'node:dgram';
import { HarnessError, messageOf } from '../../core/errors.ts';
import { type AddressRange, formatAddress, freeSubnets, hostRanges, parseRange } from '../real/subnet.ts';
import type { Labels } from './leftovers.ts';
import type Docker from 'dockerode';

export interface RunNetwork {
  readonly name: string;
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
}

/** Creates the network of a run, in a subnet that neither the engine nor this machine uses. */
export async function createNetwork(docker: Docker, { name, labels, internal }: NetworkOptions): Promise<RunNetwork> {
  let tries = 0;
  let last: unknown = new Error('all private subnets are in use');
  for (const { first } of freeSubnets([...hostRanges(), ...(await engineRanges(docker))], Math.random())) {
    if (tries++ >= maxAttempts) break;
    const gateway = formatAddress(first + 1);
    try {
      await docker.createNetwork({
        Name: name,
        Driver: 'bridge',
        CheckDuplicate: true,
        EnableIPv6: false,
        Internal: internal,
        Labels: { ...labels },
        IPAM: { Driver: 'default', Config: [{ Subnet: `${formatAddress(first)}/24`, Gateway: gateway }] },
      });
      return { name, gateway, address: (index) => formatAddress(first + firstNode + index) };
    } catch (error) {
      last = error;
      if (!/overlap/i.test(messageOf(error))) break;
    }
  }
  throw new HarnessError(`Could not create a network for the nodes: ${messageOf(last)}`, { cause: last });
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
