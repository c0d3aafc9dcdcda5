/**
 * Opens TCP connections inside the cluster, through one `kubectl exec` into a pod of harness. `kubectl port-forward`
 * would end whenever the store's container exits.
 */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Duplex } from 'node:stream';
import { fileURLToPath } from 'node:url';
import type { Endpoint } from '../../protocol/store-node.ts';
import type { Kubectl } from './kubectl.ts';
import { type Multiplexer, multiplex } from './relay-pod/multiplexer.ts';
import { RemoteProgram, programVariable } from './remote-program.ts';

/** Returns the text of a program in `relay-pod/`. Each is bundled into one script, because the pod has only Node. */
export function readRelayProgram(name: 'serve' | 'watch'): string {
  // Tests run this module from `src`, and the bundles are only in `dist`.
  const folder = dirname(fileURLToPath(new URL('./relay.js', import.meta.url))).replace(
    /(?:[\\/]dist)?([\\/]src[\\/]environments[\\/]kubernetes)$/,
    '/dist$1',
  );
  return readFileSync(join(folder, 'relay-pod', `${name}-bundle.cjs`), 'utf8');
}

export class Relay {
  readonly program: RemoteProgram<Multiplexer>;

  constructor(kubectl: Kubectl, namespace: string, pod: string) {
    this.program = new RemoteProgram({
      kubectl,
      namespace,
      pod,
      command: ['node', '-e', `eval(process.env.${programVariable})`],
      title: 'its relay',
      open: (from, to) => multiplex(from, to),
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
