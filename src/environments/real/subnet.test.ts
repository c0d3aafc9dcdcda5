import { describe, expect, test } from 'vitest';
import type { AddressRange } from './subnet.ts';
import { formatAddress, freeSubnets, hostRanges, parseRange } from './subnet.ts';

const range = (cidr: string): AddressRange => parseRange(cidr) as AddressRange;

const firstFree = (taken: readonly string[], where = 0): string | null => {
  for (const { first, last } of freeSubnets(taken.map(range), where))
    return `${formatAddress(first)}-${formatAddress(last)}`;
  return null;
};

describe('a subnet for a run', () => {
  test('is the first unused block of 256 addresses', () => {
    expect(firstFree([])).toBe('10.213.0.0-10.213.0.255');
    expect(firstFree(['10.213.0.0/24'])).toBe('10.213.1.0-10.213.1.255');
  });

  test('does not overlap any route, whether smaller or larger', () => {
    expect(firstFree(['10.213.0.255/32', '10.213.1.0/25', '10.213.2.128/30'])).toBe('10.213.3.0-10.213.3.255');
    expect(firstFree(['10.0.0.0/8'])).toBe('172.30.0.0-172.30.0.255');
    expect(firstFree(['10.0.0.0/8', '172.16.0.0/12', '192.168.0.0/16'])).toBe('198.18.0.0-198.18.0.255');
    expect(firstFree(['0.0.0.0/0'])).toBeNull();
  });

  test('is searched from the given starting point, wrapping around', () => {
    expect(firstFree([], 0.5)).toBe('10.213.128.0-10.213.128.255');
    expect(firstFree(['10.213.128.0/17'], 0.5)).toBe('10.213.0.0-10.213.0.255');
  });
});

test('parseRange returns the network that contains the address, and null for anything but IPv4', () => {
  expect(range('192.0.2.77/24')).toEqual(range('192.0.2.0/24'));
  expect(range('192.0.2.77')).toEqual({ first: 3221226061, last: 3221226061 });
  expect(['fd00::2/64', '192.0.2.300', '192.0.2.0/33', ''].map(parseRange)).toEqual([null, null, null, null]);
});

test('hostRanges includes the loopback network', () => {
  const loopback = range('127.0.0.1/8');
  expect(hostRanges()).toContainEqual(loopback);
});
