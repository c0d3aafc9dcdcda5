/** TCP probes that show whether a link is open and how fast it is. */
import { type AddressInfo, connect, createServer } from 'node:net';

/** `refused` shows that packets pass in both directions. `silent` means that nothing came back. */
export type DialResult = 'connected' | 'refused' | 'silent';

/** Attempts a connection, waiting up to `within` milliseconds. */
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
    // A refusal shows that the host was reached. Other errors do not.
    socket.on('error', ({ code }: NodeJS.ErrnoException) =>
      finish(code === 'ECONNREFUSED' || code === 'ECONNRESET' ? 'refused' : 'silent'),
    );
  });
}

export interface Push {
  readonly host: string;
  readonly port: number;
  readonly bytes: number;
  /** The timeout in milliseconds. */
  readonly within: number;
}

type UnixPush = Pick<Push, 'bytes' | 'within'> & { readonly path: string };

/** The ping of a peer link (see node/peer-link.ts). */
const ping = 'ping\n';
const answerBytes = 'pong\n'.length;

/**
 * Sends `bytes` bytes of padding that end with a ping. Returns the milliseconds from the first byte to the pong, or
 * null if no pong arrives. The padding consists of empty lines, which nodes ignore. Padding with pings would not work,
 * because a node drops pongs when its output buffer is full.
 */
export function push({ bytes, within, ...target }: Push | UnixPush): Promise<number | null> {
  return new Promise((resolve) => {
    const payload = '\n'.repeat(Math.max(0, bytes - ping.length)) + ping;
    let startedAt = 0;
    let received = 0;
    const socket = connect({ ...target, noDelay: true });
    const finish = (took: number | null): void => {
      clearTimeout(timer);
      socket.destroy();
      resolve(took);
    };
    const timer = setTimeout(() => finish(null), within);
    socket.on('connect', () => {
      startedAt = performance.now();
      socket.write(payload);
    });
    socket.on('data', (chunk: Buffer) => {
      received += chunk.length;
      if (received >= answerBytes) finish(performance.now() - startedAt);
    });
    socket.on('error', () => finish(null));
    socket.on('close', () => finish(null));
  });
}

/**
 * Starts a server that answers the probes of `push` with a pong, as a built-in node does. Stores do not answer these
 * probes, so this server answers in their place. It listens on any free port until the process exits. Resolves to that
 * port.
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
