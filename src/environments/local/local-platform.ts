/**
 * What all clusters of local processes have in common: a folder, an owner file, and a supervisor that outlives harness.
 */
import { existsSync, rmSync } from 'node:fs';
import type { NodeId } from '../../core/ids.ts';
import { deletedFolder, inResultsFolder, inTemporary } from '../../core/machine-error.ts';
import type { Address } from '../../runtimes/real/address.ts';
import type { Deployment } from '../environment.ts';
import { requireOpenFiles } from '../real/open-files.ts';
import { identify } from '../real/process-table.ts';
import type { NodePlatform } from '../real/real-cluster.ts';
import { Supervisor } from '../real/supervisor.ts';
import { OwnerFile } from './owners.ts';
import { type ProcessOptions, ProcessLauncher } from './process-launcher.ts';
import { socketFolder } from './socket-folder.ts';

export abstract class LocalPlatform implements NodePlatform {
  readonly title: string = 'local';
  readonly epoch: number = Date.now();
  readonly folder: string;
  readonly supervisor: Supervisor;
  readonly launchers: Map<NodeId, ProcessLauncher> = new Map();
  readonly cleanupSteps: NodePlatform['cleanupSteps'];
  abstract readonly links: NodePlatform['links'];
  protected readonly deployment: Deployment;
  readonly #owner: OwnerFile;
  #isDeleted = false;
  #isClosing = false;

  /** `openFiles`: the number of files that this process needs for the cluster. */
  constructor(deployment: Deployment, openFiles: number) {
    requireOpenFiles(openFiles);
    this.deployment = deployment;
    this.folder = socketFolder(deployment.nodes);
    this.#owner = ownerOf(this.folder);
    this.supervisor = new Supervisor(new URL('./supervisor-program.js', import.meta.url));
    for (const path of [this.folder, this.#owner.path]) this.supervisor.register(path, { kind: 'remove', path });
    this.cleanupSteps = [
      () => (this.#isClosing = true),
      () => this.closeLinks(),
      () => this.supervisor.close(),
      () => rmSync(this.folder, { recursive: true, force: true }),
      () => this.#owner.remove(),
    ];
  }

  abstract addressOf(node: NodeId): Address;
  abstract prepare(signal: AbortSignal): Promise<void>;
  abstract createLauncher(node: NodeId, folder: string): ProcessLauncher;
  protected abstract closeLinks(): unknown;

  /** Checks that the folder of the sockets still exists. Without it, nodes cannot reconnect and would seem to fail. */
  failures(): readonly string[] {
    if (!this.#isClosing && !existsSync(this.folder)) this.#isDeleted = true;
    return this.#isDeleted ? [deletedFolder(this.folder).message] : [];
  }

  /** Has the process killed when harness dies. */
  protected own(pid: number): void {
    const process = identify(pid);
    if (process === null) return;
    this.#owner.add(process);
    this.supervisor.register(String(pid), { kind: 'started', process });
  }

  protected launcher(name: NodeId, folder: string, launch: ProcessOptions['launch']): ProcessLauncher {
    const launcher = new ProcessLauncher({
      folder,
      place: this.deployment.directory === null ? inTemporary(this.folder) : inResultsFolder(this.deployment.directory),
      launch,
      onStarted: (process) => {
        this.#owner.add(process);
        this.supervisor.register(String(process.pid), { kind: 'started', process });
      },
      onGone: (process) => {
        this.#owner.delete(process);
        this.supervisor.forget(String(process.pid), { kind: 'gone', process });
      },
    });
    this.launchers.set(name, launcher);
    return launcher;
  }
}

/** Writes the owner file. If that fails, removes the folder, because nothing else would clean it up. */
function ownerOf(folder: string): OwnerFile {
  try {
    return new OwnerFile(folder);
  } catch (error) {
    rmSync(folder, { recursive: true, force: true });
    throw error;
  }
}
