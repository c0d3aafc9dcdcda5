/** Runs a built-in system as local processes, with a proxy on every link between them. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, basename } from 'node:path';
import { type NodeId, nodeId } from '../../core/ids.ts';
import type { Address } from '../os/address.ts';
import type { Deployment } from '../environment.ts';
import type { FaultKind } from '../faults.ts';
import { linkName, openLinks } from '../link-evidence.ts';
import { buildNodeConfig } from '../real/build-node-config.ts';
import { PacketFaults, type Shaper } from '../real/packet-faults.ts';
import type { CommonParts } from '../real/real-cluster.ts';
import type { FaultHandler } from '../real/real-faults.ts';
import { push } from '../real/tcp-probes.ts';
import { temporaryError } from '../os/temporary-folder.ts';
import { Links } from './links.ts';
import { LocalPlatform } from './local-platform.ts';
import type { ProcessLauncher } from './process-launcher.ts';

export class ProtocolPlatform extends LocalPlatform {
  readonly links: Links;
  readonly #program: ProgramSnapshot;

  constructor(deployment: Deployment, program: ProgramSnapshot) {
    super(deployment, requiredOpenFiles(deployment));
    this.#program = program;
    this.links = new Links();
  }

  addressOf(node: NodeId): Address {
    return { kind: 'unix', path: this.#socket(node, 'clients') };
  }

  createLauncher(name: NodeId, folder: string): ProcessLauncher {
    const program = this.#program.pathIn(this.folder);
    return this.launcher(name, folder, (incarnation) => {
      const directory = join(folder, 'data');
      const config = buildNodeConfig(this.deployment, {
        self: name,
        life: incarnation,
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

  extraHandlers({ nodes, isCut }: CommonParts): ReadonlyMap<FaultKind, FaultHandler> {
    const sidecars = new Map(this.deployment.nodes.map((node) => [node, this.#createShaper(node)]));
    return new Map([['packets', new PacketFaults({ sidecars, nodes, isCut, port: null })]]);
  }

  /**
   * Creates the shaper for a node's outgoing links. The links are Unix sockets, so a node's name serves as its address,
   * and ports are ignored.
   */
  #createShaper(from: NodeId): Shaper {
    return {
      address: from,
      answering: async () => 0,
      shape: async (rules) => {
        const delayTo = (to: NodeId) =>
          this.links.delay([from, to], rules.find(({ host }) => host === to)?.delay ?? null);
        await Promise.all(this.deployment.nodes.filter((to) => to !== from).map(delayTo));
      },
      push: async (to, _port, bytes, within) => ({
        took: await push({ path: this.#linkSocket(from, nodeId(to)), bytes, within }),
        carried: null,
      }),
    };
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

/**
 * Returns the number of file descriptors that the harness needs. Each link takes a listener and two connections, and
 * each client may connect to every node.
 */
function requiredOpenFiles({ nodes, clients = 0 }: Deployment): number {
  const links = nodes.length * (nodes.length - 1);
  return 3 * links + (clients + 2) * nodes.length + spareFiles;
}

/** Extra file descriptors for the worker thread, pipes to processes, and briefly opened files. */
const spareFiles = 30;

/**
 * A snapshot of the node program, taken when the environment is opened. In a checkout, another command may recompile
 * the program during a run. Without the snapshot, a restarted node would run newer code than the other nodes and the
 * clients.
 */
export class ProgramSnapshot {
  readonly #path: string;
  /**
   * The contents of the program and its source map, keyed by destination file name. Empty for a multi-file program,
   * which is not copied.
   */
  readonly #files: ReadonlyMap<string, Buffer>;

  /** Only programs named `*-bundle.js` are copied, because only they consist of a single file. */
  constructor(path: string) {
    this.#path = path;
    const files = path.endsWith('-bundle.js') ? [path, `${path}.map`].filter((file) => existsSync(file)) : [];
    this.#files = new Map(files.map((file) => [basename(file).replace('.js', '.mjs'), readFileSync(file)]));
  }

  /** Returns the path that nodes should run. It is valid once `writeTo` has been called with the same folder. */
  pathIn(folder: string): string {
    return this.#files.size === 0 ? this.#path : join(folder, basename(this.#path).replace('.js', '.mjs'));
  }

  writeTo(folder: string): void {
    for (const [name, content] of this.#files) writeFileSync(join(folder, name), content);
  }
}
