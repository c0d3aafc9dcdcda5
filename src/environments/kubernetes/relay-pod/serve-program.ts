/** The program that serves one session in the relay's pod. It opens the connections that its standard input asks for. */
import { writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import type { Endpoint } from '../../../protocol/store-node.ts';
import { heartbeatFile } from './heartbeat-file.ts';
import { multiplex } from './multiplexer.ts';

const maxSilenceMs = 10_000;
const connectTimeoutMs = 5_000;

const silence = setTimeout(() => process.exit(), maxSilenceMs);
process.stdin.on('end', () => process.exit());

multiplex(process.stdin, process.stdout, {
  onHeartbeat() {
    silence.refresh();
    writeFileSync(heartbeatFile, '');
  },
  onOpen(request, stream, accept) {
    const { host, port } = JSON.parse(request) as Endpoint;
    const socket = connect({ host, port, allowHalfOpen: true, noDelay: true }, () => {
      clearTimeout(timeout);
      accept();
    });
    const timeout = setTimeout(() => socket.destroy(new Error(`connect ETIMEDOUT ${host}:${port}`)), connectTimeoutMs);
    socket.on('error', (error) => stream.destroy(error));
    stream.on('error', () => socket.destroy());
    socket.pipe(stream).pipe(socket);
  },
});
