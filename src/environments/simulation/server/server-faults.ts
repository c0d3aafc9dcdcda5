/** The actions that fault handlers take on a store's servers, their disks and their connections. */
import { join } from 'node:path';
import { messageOf, assertSimulation } from '../../../core/errors.ts';
import type { NodeId } from '../../../core/ids.ts';
import { type Cancel, type Duration, seconds } from '../../../core/time.ts';
import { isUnchangedCopy } from '../disk/copied-files.ts';
import { unlockDirectories } from '../disk/power-loss.ts';
import { ServerDisk } from '../disk/server-disk.ts';
import type { ServerParts } from './server-parts.ts';
import { Streams } from './streams.ts';
import { type Corruption, type Result, defaultStop, describeStop, failure, success } from '../../faults.ts';
import { observeShutdown } from '../../program-error.ts';
import { corruptFolder } from '../../corruption.ts';

export class ServerFaults {
  readonly #parts: ServerParts;

  constructor(parts: ServerParts) {
    this.#parts = parts;
  }

  /** Stops the node gracefully, and reports the outcome as the end of the sentence "n2 ...". */
  terminate(node: NodeId, done: (outcome: string) => void): void {
    const { timeline } = this.#parts;
    const server = this.#parts.server(node);
    const { machine } = server;
    if (machine === null) return done('was already down');
    let cancel: Cancel | undefined;
    const finishAfter = (delay: Duration, hasExited: boolean): void => {
      cancel?.();
      cancel = timeline.after(delay, () => {
        if (server.machine !== machine) return done('was killed by another fault after SIGTERM');
        this.#parts.node(node).stop(describeStop(hasExited));
        done(describeStop(hasExited));
      });
    };
    finishAfter(defaultStop.gracePeriod, false);
    machine.terminate((ending, output) => {
      const crash = observeShutdown(node, timeline.now(), ending, output);
      if (crash !== null) this.#parts.onExit(crash);
      finishAfter(seconds(0), true);
    });
  }

  /** Must be called before a node is killed to simulate a power loss, so that its connections are left half-open. */
  powerOff(node: NodeId): void {
    this.#parts.streams.powerOff(this.#parts.server(node).host);
  }

  disk(node: NodeId): ServerDisk {
    return this.#parts.server(node).disk;
  }

  /** Damages a file of a node that is down. */
  corrupt(node: NodeId, corruption: Corruption): Result<string> {
    const { folder, disk, container, provided, machine } = this.#parts.server(node);
    assertSimulation(machine === null, () => `a file of ${node} is corrupted while the node is running`);
    const isData = (path: string): boolean =>
      !provided.has(path) && (container === undefined || !isUnchangedCopy(path));
    this.#parts.server(node).recovery = null;
    // Flush first, so that no later power loss undoes writes to the damaged file.
    disk.flush();
    if (container !== undefined) unlockDirectories(folder);
    try {
      const { evidence } = corruptFolder(folder, corruption, (path) => isData(join(folder, path)));
      this.#parts.timeline.trace(node, 'corrupt', evidence);
      return success(`${node}: ${evidence}`);
    } catch (error) {
      return failure(messageOf(error));
    }
  }

  resetConnections(one: NodeId, other: NodeId): void {
    this.#parts.streams.resetBetween(this.#parts.server(one).host, this.#parts.server(other).host);
  }

  /** Resets all connections except those of the clients, and returns their number. */
  resetAllConnections(): number {
    return this.#parts.streams.resetServices(this.#parts.clientHost);
  }

  watchMessages(...[watcher]: Parameters<Streams['watch']>): Cancel {
    return this.#parts.streams.watch(watcher);
  }
}
