/**
 * Opens TCP connections inside the cluster, through one `kubectl exec` into a pod of harness. `kubectl port-forward`
 * would end whenever the store's container exits.
 */
import { once } from 'node:events';
import { Duplex } from 'node:stream';
import type { Endpoint } from '../../protocol/store-node.ts';
import type { Kubectl } from './kubectl.ts';
import { type Multiplexer, multiplex } from './multiplexer.ts';
import { RemoteProgram, programVariable } from './remote-program.ts';

const podHeartbeatFile = '/state/heartbeat';

/** Returns the program that serves one session. It touches a file at each heartbeat, and exits after 10 s without one. */
export const relayProgram = (heartbeatFile: string = podHeartbeatFile): string => `
const silence = setTimeout(() => process.exit(), 10000);
process.stdin.on('end', () => process.exit());
(${multiplex.toString()})(require('stream').Duplex, process.stdin, process.stdout, {
  onHeartbeat() {
    silence.refresh();
    require('fs').writeFileSync(${JSON.stringify(heartbeatFile)}, '');
  },
  onOpen(request, stream, accept) {
    const { host, port } = JSON.parse(request);
    const socket = require('net').connect({ host, port, allowHalfOpen: true, noDelay: true }, () => {
      clearTimeout(timeout);
      accept();
    });
    const timeout = setTimeout(() => socket.destroy(new Error('connect ETIMEDOUT ' + host + ':' + port)), 5000);
    socket.on('error', (error) => stream.destroy(error));
    stream.on('error', () => socket.destroy());
    socket.pipe(stream).pipe(socket);
  },
});`;

/** The main process of the relay's pod. It expires like that of an agent. */
export const relayWatchdog: readonly string[] = [
  'node',
  '-e',
  `process.on('SIGTERM', () => process.exit());
const startedAt = Date.now();
setInterval(() => {
  const last = require('fs').statSync('${podHeartbeatFile}', { throwIfNoEntry: false })?.mtimeMs;
  if (Date.now() > (last === undefined ? startedAt + 300000 : last + 30000)) process.exit();
}, 1000);`,
];

export class Relay {
  readonly program: RemoteProgram<Multiplexer>;

  constructor(kubectl: Kubectl, namespace: string, pod: string) {
    this.program = new RemoteProgram({
      kubectl,
      namespace,
      pod,
      command: ['node', '-e', `eval(process.env.${programVariable})`],
      title: 'its relay',
      open: (from, to) => multiplex(Duplex, from, to),
    });
  }

  /** Resolves once the target has accepted the connection. */
  async connect(target: Endpoint): Promise<Duplex> {
    // Waiting briefly keeps the clients from spinning during an outage.
    const stream = (await this.program.connected(200)).open(JSON.stringify(target));
    await once(stream, 'connect');
    return stream.on('error', () => {});
  }
}
