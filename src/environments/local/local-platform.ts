/** The base of all local platforms: a temporary folder, an owner file, and a janitor that outlives the harness. */
import { existsSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import type { NodeId } from '../../core/ids.ts';
import { deletedFolder, inResultsFolder, inTemporary } from '../../core/machine-error.ts';
import { type Observation, environmentError } from '../../core/observed/observations.ts';
import { type Address, checkedSocketPath } from '../os/address.ts';
import type { Deployment } from '../environment.ts';
import { requireOpenFiles } from '../real/open-files.ts';
import { identify } from '../real/process-table.ts';
import type { NodePlatform } from '../real/real-cluster.ts';
import { Janitor } from '../janitor/janitor.ts';
import { makeTemporary } from '../os/temporary-folder.ts';
import { followMonitor } from './monitor-log.ts';
import { OwnerFile, folderPrefix } from './owners.ts';
import { type ProcessOptions, ProcessLauncher } from './process-launcher.ts';

export abstract class LocalPlatform implements NodePlatform {
  readonly title: string = 'local';
  readonly epoch: number = Date.now();
  readonly folder: string;
  readonly janitor: Pick<Janitor, keyof Janitor>;
  readonly launchers: Map<NodeId, ProcessLauncher> = new Map();
  readonly cleanupSteps: NodePlatform['cleanupSteps'];
  abstract readonly links: NodePlatform['links'];
  protected readonly deployment: Deployment;
  readonly #owner: OwnerFile;
  /** Returns why the run must end, or null. */
  checkLimits: () => string | null = () => null;
  #failure: string | null = null;
  #isClosing = false;

  /** `openFiles` is the number of file descriptors that this process needs for the cluster. */
  constructor(
    deployment: Deployment,
    openFiles: number,
    janitor: () => LocalPlatform['janitor'] = () => new Janitor(),
  ) {
    requireOpenFiles(openFiles);
    this.deployment = deployment;
    const readMonitor = deployment.blocked && followMonitor(deployment.blocked);
    if (deployment.blocked !== undefined) deployment.blocked.collect = readMonitor;
    this.folder = socketFolder(deployment.nodes);
    this.#owner = createOwnerFile(this.folder);
    this.janitor = janitor();
    for (const path of [this.folder, this.#owner.path]) this.janitor.register(path, { kind: 'path', path });
    this.cleanupSteps = [
      () => (this.#isClosing = true),
      () => readMonitor?.(),
      () => this.closeLinks(),
      () => this.janitor.close(),
      () => rmSync(this.folder, { recursive: true, force: true }),
      () => this.#owner.remove(),
    ];
  }

  abstract addressOf(node: NodeId): Address;
  abstract prepare(signal: AbortSignal): Promise<void>;
  abstract createLauncher(node: NodeId, folder: string): ProcessLauncher;
  protected abstract closeLinks(): unknown;

  /**
   * Reports a failure if the socket folder has been deleted. Without that folder, nodes cannot reconnect and would
   * appear to be at fault.
   */
  observations(): readonly Observation[] {
    if (!this.#isClosing)
      this.#failure ??= existsSync(this.folder) ? this.checkLimits() : deletedFolder(this.folder).message;
    return this.#failure === null ? [] : [environmentError(this.#failure)];
  }

  /** Registers a process to be killed when the harness dies. */
  protected own(pid: number): void {
    const process = identify(pid);
    if (process === null) return;
    this.#owner.add(process);
    this.janitor.register(String(pid), { kind: 'process', process });
  }

  protected launcher(name: NodeId, folder: string, launch: ProcessOptions['launch']): ProcessLauncher {
    const launcher = new ProcessLauncher({
      folder,
      location:
        this.deployment.directory === null ? inTemporary(this.folder) : inResultsFolder(this.deployment.directory),
      launch,
      onStarted: (process) => {
        this.#owner.add(process);
        this.janitor.register(String(process.pid), { kind: 'process', process });
      },
      onGone: (process) => {
        this.#owner.delete(process);
        this.janitor.forget(String(process.pid));
      },
    });
    this.launchers.set(name, launcher);
    return launcher;
  }
}

/** Writes the owner file. If that fails, removes the folder, because nothing else would clean it up. */
function createOwnerFile(folder: string): OwnerFile {
  try {
    return new OwnerFile(folder);
  } catch (error) {
    rmSync(folder, { recursive: true, force: true });
    throw error;
  }
}

/**
 * Creates a folder for Unix sockets inside `temporary`. Throws if the socket path of any node would exceed the length
 * limit for such paths.
 */
export function socketFolder(nodes: readonly NodeId[], temporary: string = tmpdir()): string {
  const parent = resolve(temporary);
  const longest = Math.max(...nodes.map((node) => node.length));
  // Check the longest socket path before creating anything. The longest socket name has the form `node-node` or
  // `node.clients`.
  checkedSocketPath(
    join(parent, `${folderPrefix}XXXXXX`, 'n'.repeat(Math.max(2 * longest + 1, longest + '.clients'.length))),
  );
  return makeTemporary(parent, folderPrefix);
}
