import { execa } from 'execa';
import { bundledPath } from '../os/compiled-path.ts';
import type { EngineLocation } from '../container-engine/engine-location.ts';
import { withTimeout } from '../os/timeouts.ts';
import type { ProcessIdentity } from '../real/process-table.ts';

/** Something that must not outlive the harness. */
export type Resource =
  | { readonly kind: 'process'; readonly process: ProcessIdentity }
  /** A file or folder. */
  | { readonly kind: 'path'; readonly path: string }
  | { readonly kind: 'cgroup'; readonly path: string }
  /**
   * The containers, networks and volumes of a run. `location` identifies the engine, because the janitor might find a
   * different engine if it searched for one.
   */
  | { readonly kind: 'containers'; readonly run: string; readonly location: EngineLocation }
  /**
   * An active fault, which is healed by calling `script` with `args`. `pid` is the process of the script call that
   * injects the fault, which may still be running.
   */
  | { readonly kind: 'fault'; readonly script: string; readonly args: readonly string[]; readonly pid: number | null };

/** Registers a resource under a name, or unregisters it if `resource` is null. */
export interface JanitorMessage {
  readonly name: string;
  readonly resource: Resource | null;
}

/** How long to wait for a janitor to exit before killing it. */
const timeoutMs = 2_000;

/** Limits restarts of a janitor that keeps dying. */
const maxRespawns = 100;

/**
 * Controls a janitor, a process that briefly outlives the harness and cleans up after it. Each resource to clean up
 * is registered with a one-line message. If the janitor dies, it is restarted.
 */
export class Janitor {
  /** The resources by name. They are resent to a restarted janitor. */
  readonly #registered = new Map<string, Resource>();
  #spawned = 1;
  #closing = false;
  #process = this.#spawn();

  get pid(): number | undefined {
    return this.#process.pid;
  }

  register(name: string, resource: Resource): void {
    this.#registered.set(name, resource);
    this.#write({ name, resource });
  }

  /** Unregisters a resource. Must be called once the resource is gone. */
  forget(name: string): void {
    this.#registered.delete(name);
    this.#write({ name, resource: null });
  }

  /** Stops the janitor by closing its input, as the death of the harness would. */
  async close(): Promise<void> {
    this.#closing = true;
    this.#process.stdin.end();
    await withTimeout(timeoutMs, this.#process);
    this.#process.kill('SIGKILL');
  }

  #write(message: JanitorMessage): void {
    this.#process.stdin.write(`${JSON.stringify(message)}\n`);
  }

  #spawn(): ReturnType<typeof spawn> {
    const child = spawn();
    // Ignore write errors, which occur if the janitor has just died. The messages are resent to the restarted janitor.
    child.stdin.on('error', () => {});
    void child.then(() => {
      if (this.#closing || this.#spawned >= maxRespawns) return;
      this.#spawned++;
      this.#process = this.#spawn();
      for (const [name, resource] of this.#registered) this.#write({ name, resource });
    });
    return child;
  }
}

/** Starts the process in a separate process group, so that Ctrl-C in a terminal does not reach it. */
const spawn = () =>
  execa(process.execPath, [bundledPath('janitor-program')], {
    stdin: 'pipe',
    stdout: 'ignore',
    stderr: 'ignore',
    detached: true,
    cleanup: false,
    reject: false,
  });
