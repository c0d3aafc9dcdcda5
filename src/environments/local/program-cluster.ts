/**
 * Runs node programs on real time. All their messages pass through the harness, so they use the network and the faults
 * of the simulation, and need no privileges.
 */
import type { AssertionLog } from '../assertions/assertion-log.ts';
import { LocalAssertions } from './local-assertions.ts';
import { PipedProcess } from './piped-process.ts';
import type { ProgramLaunch } from '../program-process.ts';
import type { Cluster, Deployment } from '../environment.ts';
import { requireOpenFiles } from '../real/open-files.ts';
import { takeProcessStacks } from '../real/process-stacks.ts';
import { findDescendants, identify, killProcess } from '../real/process-table.ts';
import { Janitor } from '../janitor/janitor.ts';
import { SimulatedCluster } from '../simulation/cluster.ts';
import type { ProgramLauncher } from '../simulation/program/programs.ts';

const pipesPerNode = 3;

export function deployPrograms(deployment: Deployment, signal: AbortSignal): Promise<Cluster> {
  requireOpenFiles(pipesPerNode * deployment.nodes.length);
  return SimulatedCluster.deploy(deployment, { kind: 'real', launcher: new PipedLauncher() }, signal);
}

/** A `PipedProcess` that, when stopped, also kills the descendants that have left the program's process group. */
class ProcessTree extends PipedProcess {
  readonly identity = this.pid === undefined ? null : identify(this.pid);

  takeStacks(): Promise<string> {
    return takeProcessStacks(this.identity, () => {
      const { stdout, stderr } = this.takeOutput();
      return stdout + stderr;
    });
  }

  override stop(): void {
    const descendants = this.identity === null ? [] : findDescendants(this.identity);
    super.stop();
    for (const descendant of descendants) killProcess(descendant);
  }
}

class PipedLauncher implements ProgramLauncher {
  readonly #janitor = new Janitor();
  readonly #exits: Promise<void>[] = [];
  #assertions: LocalAssertions | undefined;

  start(launch: ProgramLaunch, _seeds: unknown, wake: () => void): PipedProcess {
    const piped = new ProcessTree(launch, wake);
    const process = piped.identity;
    if (process === null) return piped;
    const name = String(process.pid);
    this.#janitor.register(name, { kind: 'process', process });
    this.#exits.push(piped.exited.then(() => this.#janitor.forget(name)));
    return piped;
  }

  collectAssertions(node: string, log: AssertionLog): Pick<ProgramLaunch, 'variables'> {
    this.#assertions ??= new LocalAssertions(log, this.#janitor);
    return { variables: this.#assertions.open(node) };
  }

  finishAssertions(): void {
    this.#assertions?.finish();
  }

  async close(): Promise<void> {
    await Promise.all(this.#exits);
    this.#assertions?.close();
    await this.#janitor.close();
  }
}
