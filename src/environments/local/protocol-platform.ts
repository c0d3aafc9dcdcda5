/** Processes of our own systems, with a proxy on every link between them. */
import { dirname, join } from 'node:path';
import type { NodeId } from '../../core/ids.ts';
import type { Address } from '../../runtimes/real/address.ts';
import type { Deployment } from '../environment.ts';
import { linkName, openLinks } from '../link-evidence.ts';
import { buildNodeConfig } from '../real/build-node-config.ts';
import { temporaryError } from '../real/temporary-folder.ts';
import type { KeptProgram } from './kept-program.ts';
import { Links } from './links.ts';
import { LocalPlatform } from './local-platform.ts';
import type { ProcessLauncher } from './process-launcher.ts';

export class ProtocolPlatform extends LocalPlatform {
  readonly links: Links;
  readonly #program: KeptProgram;

  constructor(deployment: Deployment, program: KeptProgram) {
    super(deployment, openFilesOf(deployment));
    this.#program = program;
    this.links = new Links();
  }

  addressOf(node: NodeId): Address {
    return { kind: 'unix', path: this.#socket(node, 'clients') };
  }

  createLauncher(name: NodeId, folder: string): ProcessLauncher {
    const program = this.#program.pathIn(this.folder);
    return this.launcher(name, folder, (life) => {
      const directory = join(folder, 'data');
      const config = buildNodeConfig(this.deployment, {
        self: name,
        life,
        epoch: this.epoch,
        listen: { peers: `unix:${this.#socket(name, 'peers')}`, clients: `unix:${this.#socket(name, 'clients')}` },
        peer: (other) => `unix:${this.#linkSocket(name, other)}`,
        directory,
      });
      return { command: [process.execPath, program, JSON.stringify(config)], directory, needs: program };
    });
  }

  async prepare(): Promise<void> {
    try {
      this.#program.writeTo(this.folder);
    } catch (error) {
      throw temporaryError(error, dirname(this.folder));
    }
    const pairs = openLinks(this.deployment.nodes, () => false);
    await this.links.open(
      pairs.map(([from, to]) => ({
        name: linkName([from, to]),
        listen: this.#linkSocket(from, to),
        target: this.#socket(to, 'peers'),
      })),
    );
  }

  protected closeLinks(): unknown {
    return this.links.close();
  }

  #socket(node: NodeId, of: 'peers' | 'clients'): string {
    return join(this.folder, `${node}.${of}`);
  }

  #linkSocket(from: NodeId, to: NodeId): string {
    return join(this.folder, `${from}-${to}`);
  }
}

/** Each link needs a listener and two connections in harness, and each client may connect to every node. */
function openFilesOf({ nodes, clients = 0 }: Deployment): number {
  const links = nodes.length * (nodes.length - 1);
  return 3 * links + (clients + 2) * nodes.length + spareFiles;
}

/** For the worker thread, pipes to processes, and files that are open briefly. */
const spareFiles = 30;
