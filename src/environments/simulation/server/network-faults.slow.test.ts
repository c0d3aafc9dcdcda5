/** Small Python programs on two nodes show the effects of network faults. They print the second of each result. */
import { describe, expect, it } from 'vitest';
import type { NodeId } from '../../../core/ids.ts';
import { seeded } from '../../../core/random.ts';
import { milliseconds, seconds } from '../../../core/time.ts';
import { whyNoServers } from '../../supervisor/testing/facilities.ts';
import { needs } from '../../testing/needs.ts';
import { SimulatedNetwork, reliableProfile } from '../runtime/network.ts';
import { Timeline } from '../runtime/timeline.ts';
import type { StreamHost } from './host-links.ts';
import { ScratchFolder } from '../disk/scratch-folder.ts';
import { Streams } from './streams.ts';
import { SupervisedHost } from './testing/supervised-host.ts';

const n1 = 'n1' as NodeId;
const n2 = 'n2' as NodeId;
const clientHost = { name: n1, address: '10.0.0.1', isNode: true };
const serverHost = { name: n2, address: '10.0.0.2', isNode: true };

const prelude = `from _socket import *
from time import monotonic, sleep
import errno
start = monotonic()
def show(call, *args):
    try: result = call(*args)
    except OSError as error: result = errno.errorcode[error.errno]
    print(round(monotonic() - start), result, flush=True)
`;
const accept = "l = socket(AF_INET6); l.bind(('::', 80)); l.listen(); s = socket(fileno=l._accept()[0])\n";
const connect = "s = socket(); sleep(0.1); s.connect((b'n2', 80))\n";
const idle = `${accept}sleep(9999)`;
const read = 'show(s.recv, 9)';

type Fault = 'kill' | 'powerOff' | 'restart' | 'cutRequests' | 'cutReplies' | 'heal';

/** Returns the lines of the client, then those of the server. The faults are keyed by their second. */
function run(client: string, server: string, faults: Record<number, Fault>, profile = reliableProfile): string[] {
  const timeline = new Timeline();
  const scratch = new ScratchFolder();
  const network = new SimulatedNetwork(timeline, seeded(1), profile, () => {});
  const streams = new Streams({
    hosts: [clientHost, serverHost],
    timeline,
    network,
    messages: undefined,
    onData: () => {},
  });
  const start = (host: StreamHost, code: string): SupervisedHost =>
    new SupervisedHost(
      { path: '/usr/bin/env', args: ['python3', '-Sc', prelude + code], directory: scratch.subfolder(host.name) },
      { host, timeline, streams, seed: 1 },
    );
  const programs = [start(clientHost, client), start(serverHost, server)];
  const inject = (fault: Fault): void => {
    if (fault === 'powerOff') streams.powerOff(serverHost);
    if (fault === 'powerOff' || fault === 'kill') programs[1]?.stop();
    if (fault === 'restart') streams.attach(serverHost, () => {});
    if (fault === 'cutRequests') network.cut(n1, n2);
    if (fault === 'cutReplies') network.cut(n2, n1);
    if (fault !== 'heal') return;
    network.restore(n1, n2);
    network.restore(n2, n1);
  };
  for (const [second, fault] of Object.entries(faults)) timeline.after(seconds(Number(second)), () => inject(fault));
  while (timeline.advance(seconds(2000)));
  for (const program of programs) program.stop();
  scratch.remove();
  return programs.flatMap(({ output }) => output.split('\n').slice(0, -1));
}

describe('a simulated network', needs(whyNoServers), () => {
  const write = "sleep(2); s.send(b'a')";
  const keepalive = `s.setsockopt(SOL_SOCKET, SO_KEEPALIVE, 1)
for option in TCP_KEEPIDLE, TCP_KEEPINTVL, TCP_KEEPCNT: s.setsockopt(SOL_TCP, option, 5)`;
  const off = { 1: 'powerOff' } as const;
  const reboot = { 1: 'powerOff', 8: 'restart' } as const;

  it.each([
    ['closes a connection at a kill', '', { 1: 'kill' }, ["1 b''"]],
    ['resets a connection with unread data at a kill', write, { 3: 'kill' }, ['3 ECONNRESET']],
    ['leaves an idle connection half-open after a power loss', '', reboot, []],
    ['resets a half-open connection at a retransmission', write, reboot, ['8 ECONNRESET']],
    ['resets a half-open connection at a keepalive probe', keepalive, reboot, ['10 ECONNRESET']],
    [
      'resets a half-open connection with a closed window',
      'show(s.sendall, bytes(10**6))',
      reboot,
      ['8 ECONNRESET', "8 b''"],
    ],
    ['keeps a connection whose keepalive probes are answered', keepalive, { 1: 'cutReplies', 22: 'heal' }, []],
    ['gives up after the last keepalive probe', keepalive, off, ['30 ETIMEDOUT']],
    [
      'gives up after TCP_USER_TIMEOUT',
      `s.setsockopt(SOL_TCP, TCP_USER_TIMEOUT, 6900); ${write}`,
      off,
      ['9 ETIMEDOUT'],
    ],
    ['gives up at the retransmission limit', write, off, ['927 ETIMEDOUT']],
  ] as const)('%s', (_, code, faults, lines) => {
    expect(run(`${connect}${code}\n${read}`, idle, faults)).toEqual(lines);
  });

  it('delivers data through a one-way partition until the missing acknowledgments stall the sender', () => {
    const lines = run(`${connect}${write}; ${write}`, `${accept}${read}; ${read}`, { 1: 'cutReplies', 8: 'heal' });
    expect(lines).toEqual(["2 b'a'", "8 b'a'"]);
  });

  it('blocks a sender until its peer reads', () => {
    const reader = `${accept}sleep(5); show(len, s.recv(10**7, MSG_WAITALL))`;
    expect(run(`${connect}show(s.send, bytes(10**6))`, reader, {})).toEqual(['5 1000000', '5 1000000']);
  });

  it('fills the send buffer during a partition', () => {
    const sender = `${connect}s.setsockopt(SOL_SOCKET, SO_SNDBUF, 5000); sleep(2)
for flags in MSG_DONTWAIT, MSG_DONTWAIT, 0: show(s.send, bytes(30000), flags)`;
    expect(run(sender, idle, { 1: 'cutRequests', 8: 'heal' })).toEqual(['2 10000', '2 EAGAIN', '8 30000']);
  });

  const udp = "s = socket(type=SOCK_DGRAM); s.bind(('', 80))\n";

  it('loses, duplicates and reorders datagrams', () => {
    const profile = {
      ...reliableProfile,
      delay: [milliseconds(1), milliseconds(9)] as const,
      loss: 0.2,
      duplication: 0.2,
    };
    const sender = `${udp}sleep(1)\nfor n in range(50): s.sendto(bytes([n]), (b'n2', 80))`;
    const numbers = run(sender, `${udp}while True: print(s.recv(9)[0], flush=True)`, {}, profile).map(Number);
    expect(new Set(numbers).size).toBeLessThan(Math.min(50, numbers.length));
    expect(numbers).not.toEqual(numbers.toSorted((one, other) => one - other));
  });

  it.each([
    ['refuses a datagram to a closed port', {}, ['2 ECONNREFUSED']],
    ['refuses a datagram to a killed node', { 1: 'kill' }, ['2 ECONNREFUSED']],
    ['drops a datagram to a node without power', off, []],
  ] as const)('%s', (_, faults, lines) => {
    expect(run(`${udp}s.connect((b'n2', 80)); ${write}; ${read}`, idle, faults)).toEqual(lines);
  });
});
