import { expect, test } from 'vitest';
import type { Pod, Service } from './objects.ts';
import { findLeak, listThirdAddresses, parseCounters } from './socket-counters.ts';

const socket = (local: string, remote: string, sent: number, received: number) =>
  parseCounters(
    `0      0      ${local} ${remote}\n\t cubic rto:204 bytes_sent:${sent} bytes_acked:${sent} bytes_received:${received} segs_out:9`,
  );
const client = (sent: number, received: number) => socket('10.0.1.2:40000', '10.96.0.9:80', sent, received);
const server = (sent: number, received: number) =>
  socket('[::ffff:10.0.2.2]:80', '[::ffff:10.7.0.1]:51000', sent, received);

test.each([
  ['counts that mirror each other', [server(500, 100), server(900, 200)], [], '10.96.0.9'],
  ['a connection that has stopped', [server(500, 100), server(500, 100)], [], null],
  ['a connection with other counts', [server(9000, 100), server(9900, 200)], [], null],
  ['a connection that is new', [[], server(900, 200)], [], null],
  ['a connection to a third node', [server(500, 100), server(900, 200)], ['10.7.0.1'], null],
] as const)('decides whether data leaks, given %s at the other pod', (_title, other, unrelated, via) => {
  expect(findLeak([client(101, 500), client(201, 900)], other, new Set(unrelated))).toBe(via);
});

test("a third pod's addresses include its own Service, but not a Service of all pods", () => {
  const pods: readonly (Pod | undefined)[] = [0, 1, 2].map(
    (index) => ({ status: { podIPs: [{ ip: `10.0.0.${index}` }] } }) as unknown as Pod,
  );
  const servicesOf = (pod: Pod | undefined) =>
    ['10.96.1.1', `10.96.0.${pods.indexOf(pod)}`].map((ip) => ({ spec: { clusterIPs: [ip] } }) as unknown as Service);

  expect(listThirdAddresses(pods.slice(0, 2), pods.slice(2), servicesOf)).toEqual(['10.0.0.2', '10.96.0.2']);
});
