import { type Socket, connect } from 'node:net';

export interface Endpoint {
  readonly host: string;
  readonly port: number;
}

const connectTimeoutMs = 2_000;

/** Opens a TCP connection to check that a node is running. Returns null if it is not accepted in time. */
export async function openConnection({ host, port }: Endpoint): Promise<Socket | null> {
  const socket = connect({ host, port });
  const opened = await new Promise<boolean>((resolve) => {
    socket.setTimeout(connectTimeoutMs, () => resolve(false));
    socket.once('connect', () => resolve(true));
    // This listener also keeps later socket errors from crashing the process.
    socket.on('error', () => resolve(false));
  });
  socket.setTimeout(0);
  if (opened) return socket.resume();
  socket.destroy();
  return null;
}

export async function acceptsConnections(endpoint: Endpoint): Promise<boolean> {
  const socket = await openConnection(endpoint);
  socket?.destroy();
  return socket !== null;
}
