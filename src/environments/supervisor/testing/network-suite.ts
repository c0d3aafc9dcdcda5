/** The tests of the supervisor's sockets and namespaces. */
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, realpathSync } from 'node:fs';
import { createServer } from 'node:net';
import { constants } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { beforeAll, describe, expect, it } from 'vitest';
import { instant } from '../../../core/time.ts';
import { needs } from '../../testing/needs.ts';
import { Supervisor } from '../supervised-process.ts';
import { type RequestEvent, type ResponseEvent, eventKinds, standardStreams } from '../supervisor-channel.ts';
import { whyNoServers } from './facilities.ts';
import type { Runner } from './supervisor-suite.ts';

const event = (kind: number, number: number, data: string | Buffer = ''): RequestEvent => ({ kind, number, data });

/**
 * Returns a fake network that connects a program to itself. It is a function that maps each event from the program to
 * the events that the program receives as a result.
 */
function loopback(): (sent: ResponseEvent) => RequestEvent[] {
  const listeners = new Map<string | undefined, number>();
  const peers = new Map<number, number>();
  return ({ kind, number, bytes }) => {
    const [address, port] = bytes.toString().split(' ');
    if (kind === eventKinds.listen) listeners.set(port, number);
    if (kind === eventKinds.connect) {
      if (!listeners.has(port)) return [event(eventKinds.connected, number, `${constants.errno.ECONNREFUSED}`)];
      peers.set(number, number + 1).set(number + 1, number);
      return [
        event(eventKinds.accept, number + 1, `${listeners.get(port)} ${bytes.toString()}`),
        event(eventKinds.connected, number, '0'),
      ];
    }
    const peer = peers.get(number);
    if (peer === undefined || kind === eventKinds.options || kind === eventKinds.window) return [];
    if (kind !== eventKinds.data) return [event(eventKinds.shutdown, peer)];
    return [
      address === 'reset'
        ? event(eventKinds.reset, number, `${constants.errno.ECONNRESET}`)
        : event(kind, peer, Buffer.from(bytes)),
    ];
  };
}

interface Result {
  /** The lines of standard output, followed by the fatal signal if there is one. */
  readonly lines: readonly string[];
  readonly executed: readonly string[];
}

function runToEnd(supervisor: Supervisor): Result {
  const route = loopback();
  const executed: string[] = [];
  let stdout = '';
  let input: RequestEvent[] = [];
  for (let now: number | null = 0; now !== null;) {
    const { events, next, end } = supervisor.step({ monotonic: instant(now), wall: instant(now) }, input);
    input = events.flatMap(route);
    for (const { kind, number, bytes } of events) {
      if (kind === eventKinds.executed) executed.push(bytes.toString());
      if (kind === eventKinds.data && number === standardStreams.stdout) stdout += bytes.toString();
    }
    if (end !== null) stdout += end.kind === 'exit' ? (end.signal ?? '') : JSON.stringify(end);
    now = end === null && input.length > 0 ? now + 5e6 : next;
  }
  supervisor.stop();
  return { lines: stdout.trim().split('\n'), executed };
}

const wouldBlock = 'Resource temporarily unavailable';
const connecting = ['connect: Operation now in progress', 'early events: 0', `early write: ${wouldBlock}`];

const scenarios = {
  addresses: [
    'taken: Address already in use',
    'foreign: Cannot assign requested address',
    'refused: Connection refused',
    'retried: 0',
    'local: 10.0.0.7:32769',
    'peer: 10.0.0.7:80',
    'accepted: 10.0.0.7:32769',
    'options: 2 6 1',
    'listens again: 1',
  ],
  nonblocking: [...connecting, 'writable: Success', ...connecting, 'error: Connection refused'],
  transfer: [
    'sent: 1048576',
    'after shutdown: Broken pipe',
    'received: 1048576',
    'difference: 0',
    'reply: 2',
    `timeout: ${wouldBlock}`,
    'seconds: 3',
  ],
  reset: ['read: Connection reset by peer', 'read: 0', 'write: Broken pipe', 'SIGPIPE'],
  identity: [
    'node@n7 1000:1000',
    'n7: 10.0.0.7:80',
    'n8: 10.0.0.8:80',
    'localhost: 127.0.0.1:80',
    'seconds: 0',
    'lo: 127.0.0.1:0',
    'lo:0: 10.0.0.7:0',
    'netlink port is fixed: 1',
    'UDP: 1',
  ],
};

export function describeNetwork({ probe, launcher }: Runner): void {
  const path = (): string => join(dirname(probe()), 'network-probe');
  const newDirectory = (): string => mkdtempSync(`${path()}-`);
  const run = (scenario: string, directory = newDirectory(), preemption = 0): Result => {
    const numbers = { random: 1, pid: 0, cpuLimitMs: 60_000, memoryLimitMib: 2048 };
    const settings = [event(eventKinds.network, preemption, '10.0.0.7 n7\n10.0.0.8 n8')];
    return runToEnd(new Supervisor(launcher(), { path: path(), args: [scenario], directory }, numbers, settings));
  };

  describe('a program with a network', needs(whyNoServers), () => {
    beforeAll(() => {
      execFileSync('cc', [fileURLToPath(new URL('./network-probe.c', import.meta.url)), '-w', '-o', path()]);
    });

    it.each(Object.entries(scenarios))('sees sockets behave as in Linux in the scenario %s', (scenario, lines) => {
      expect(run(scenario).lines).toEqual(lines);
    });

    it('keeps a connection until the last process has closed it, and reports each executable', () => {
      expect(run('inherit')).toEqual({
        lines: ['read: 5', 'read: 0'],
        executed: [realpathSync(path()), realpathSync('/bin/sh'), expect.stringMatching(/^\//)],
      });
    });

    it('is preempted at system calls only on request, and at the same ones in each run', () => {
      const [never, first, again] = [0, 5, 5].map((period) => run('interleave', newDirectory(), period).lines[0]);
      expect(never).toMatch(/^(p+c+|c+p+)$/);
      expect(first).toMatch(/(p+c+){3}/);
      expect(again).toBe(first);
    });

    it('reaches its own Unix sockets, but no others', async () => {
      const directory = newDirectory();
      const server = createServer().listen(join(directory, 'outside'));
      try {
        await once(server, 'listening');
        expect(run('local', directory).lines).toEqual(['own: 2', 'exists: 1', 'outside: No such file or directory']);
      } finally {
        server.close();
      }
    });
  });
}
