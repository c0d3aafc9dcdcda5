/** Test connections, which show whether a link is open and how fast it is. */
import type { AddressInfo } from 'node:net';
import { connect, createServer } from 'node:net';

/** `refused`: the connection was refused, so both directions are open. `silent`: there was no answer. */
export type DialResult = 'connected' | 'refused' | 'silent';

/** Milliseconds. */
export function dial(host: string, port: number, within: number): Promise<DialResult> {
  return new Promise((resolve) => {
    const socket = connect({ host, port });
    const finish = (dialled: DialResult): void => {
      clearTimeout(timer);
      socket.destroy();
      resolve(dialled);
    };
    const timer = setTimeout(() => finish('silent'), within);
    socket.on('connect', () => finish('connected'));
    // A refusal proves that the host was reached. Other errors do not.
    socket.on('error', ({ code }: NodeJS.ErrnoException) =>
      finish(code === 'ECONNREFUSED' || code === 'ECONNRESET' ? 'refused' : 'silent'),
    );
  });
}

export interface Push {
  readonly host: string;
  readonly port: number;
  readonly bytes: number;
  /** Milliseconds. */
  readonly within: number;
}

/** The ping of a link (runtimes/real/peer-link.ts), and the length of its answer. */
const ping = 'ping\n';
const answerBytes = 'pong\n'.length;

/**
 * Sends this many bytes with a ping at the end. Returns the time from the first byte to the answer in milliseconds, or
 * null if there is no answer. The bytes before the ping are empty lines, which nodes ignore. Thousands of pings would
 * not work, because a node leaves some unanswered if its output buffer is full.
 */
export function push({ host, port, bytes, within }: Push): Promise<number | null> {
  return new Promise((resolve) => {
    const volley = '\n'.repeat(Math.max(0, bytes - ping.length)) + ping;
    let begun = 0;
    let heard = 0;
    const socket = connect({ host, port, noDelay: true });
    const finish = (took: number | null): void => {
      clearTimeout(timer);
      socket.destroy();
      resolve(took);
    };
    const timer = setTimeout(() => finish(null), within);
    socket.on('connect', () => {
      begun = performance.now();
      socket.write(volley);
    });
    socket.on('data', (chunk: Buffer) => {
      heard += chunk.length;
      if (heard >= answerBytes) finish(performance.now() - begun);
    });
    socket.on('error', () => finish(null));
    socket.on('close', () => finish(null));
  });
}

/**
 * Answers pushes as our nodes do, for services, which speak another language. Resolves to its port, any free one. Ends
 * with the process.
 */
export function answerPushes(host: string): Promise<number> {
  return new Promise((resolve, reject) => {
    const server = createServer((socket) => {
      let end = '';
      socket.on('data', (chunk: Buffer) => {
        end = (end + chunk.toString('latin1')).slice(-ping.length);
        if (end === ping) socket.write('pong\n');
      });
      socket.on('error', () => {});
    });
    server.on('error', reject);
    server.listen({ host, port: 0 }, () => resolve((server.address() as AddressInfo).port)).unref();
  });
}
