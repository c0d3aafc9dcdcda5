/**
 * Finds an unused subnet for a run's network. A container engine rejects only subnets that overlap its own networks, so
 * the host's routes are checked too. Reusing a routed subnet, such as that of a VPN or a virtual machine, would cut the
 * host off from that subnet.
 */
import { readFileSync } from 'node:fs';
import { networkInterfaces } from 'node:os';
import ipaddr from 'ipaddr.js';
import { ignoreErrors } from '../../core/errors.ts';

/** The addresses from `first` to `last`, as unsigned 32-bit numbers. */
export interface AddressRange {
  readonly first: number;
  readonly last: number;
}

/** Private ranges (RFC 1918) far from Docker's own pools, with the benchmarking range (RFC 2544) as a last resort. */
const pools = ['10.213.0.0/16', '10.77.0.0/16', '172.30.0.0/16', '192.168.192.0/18', '198.18.0.0/15'];
const subnetSize = 256;

/** Parses a range such as `10.0.0.0/8`, or a single address. Returns null for anything but IPv4. */
export function parseRange(cidr: string): AddressRange | null {
  const text = cidr.includes('/') ? cidr : `${cidr}/32`;
  if (!ipaddr.IPv4.isValidCIDR(text)) return null;
  return {
    first: toNumber(ipaddr.IPv4.networkAddressFromCIDR(text)),
    last: toNumber(ipaddr.IPv4.broadcastAddressFromCIDR(text)),
  };
}

const toNumber = (address: ipaddr.IPv4): number => Buffer.from(address.toByteArray()).readUInt32BE();

export const formatAddress = (address: number): string => ipaddr.IPv4.parse(String(address)).toString();

/**
 * Yields every free subnet of 256 addresses. `where` is a fraction from 0 to 1 that sets the starting point within each
 * pool. Pass a random value, so that concurrent runs are unlikely to choose the same subnet.
 */
export function* freeSubnets(taken: readonly AddressRange[], where: number): Generator<AddressRange> {
  const candidates = pools.flatMap((pool) => {
    const { first, last } = parseRange(pool) as AddressRange;
    const all = Array.from({ length: (last + 1 - first) / subnetSize }, (_, index) => first + index * subnetSize);
    const start = Math.floor(where * all.length);
    return [...all.slice(start), ...all.slice(0, start)];
  });
  for (const first of candidates) {
    const last = first + subnetSize - 1;
    if (!taken.some((range) => range.first <= last && first <= range.last)) yield { first, last };
  }
}

/** Returns the ranges of all interfaces and routes of this machine, except the default route. */
export function hostRanges(): readonly AddressRange[] {
  const own = Object.values(networkInterfaces())
    .flatMap((addresses) => addresses ?? [])
    .map(({ cidr }) => (cidr === null ? null : parseRange(cidr)));
  return [...own, ...routes()].filter((range) => range !== null);
}

/**
 * Reads the routing table, in which destination and mask are little-endian hexadecimal numbers (see proc(5)). Returns
 * no routes on systems without /proc.
 */
function routes(): readonly (AddressRange | null)[] {
  const table = ignoreErrors(() => readFileSync('/proc/net/route', 'utf8')) ?? '';
  return table
    .split('\n')
    .slice(1)
    .map((line) => line.split('\t'))
    .filter((fields) => fields.length > 7 && fields[7] !== '00000000')
    .map((fields) => {
      const first = fromLittleEndian(fields[1] ?? '');
      const size = 2 ** 32 - fromLittleEndian(fields[7] ?? '');
      return { first, last: first + size - 1 };
    });
}

const fromLittleEndian = (hex: string): number => Buffer.from(hex, 'hex').readUInt32LE();
