/**
 * Full and slow disks for nodes of a store, each of which has a disk of its own. A store that ends because its disk is full is
 * not to blame. It is started again when the disk has room, as its operators would do.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { messageOf } from '../../core/errors.ts';
import type { NodeId } from '../../core/ids.ts';
import { inMilliseconds } from '../../core/time.ts';
import {
  combineResults,
  failure,
  success,
  type Result,
  type DiskProblem,
  type Fault,
  type FaultId,
} from '../faults.ts';
import type { Control } from '../real/control.ts';
import type { FaultHandler } from '../real/real-faults.ts';
import type { RealNode } from '../real/real-node.ts';
import { poll } from '../real/timeouts.ts';
import type { NodeDisk } from './node-disk.ts';

export interface DiskParts {
  readonly disks: ReadonlyMap<
    NodeId,
    Pick<NodeDisk, 'fill' | 'requireFull' | 'isFilled' | 'makeRoom' | 'slowDown' | 'timeSyncs'>
  >;
  readonly nodes: ReadonlyMap<NodeId, Pick<RealNode, 'isAlive' | 'settle'>>;
  readonly control: Pick<Control, 'inspect'>;
  /** Milliseconds until a node must serve again. One that does not is restarted, and has as long again. */
  readonly recoveryMs?: number;
}

const defaultRecoveryMs = 7_000;
/** Milliseconds between two attempts. */
const retryEvery = 200;

export class DiskFaults implements FaultHandler {
  readonly #parts: DiskParts;
  /** Nodes that had a full disk and have not served since. `down`: one that is being restarted. */
  readonly #suffering = new Map<NodeId, 'up' | 'down'>();

  constructor(parts: DiskParts) {
    this.#parts = parts;
  }

  isDown(node: NodeId): boolean {
    return this.#suffering.get(node) === 'down';
  }

  mayExit(node: NodeId): boolean {
    return this.#suffering.has(node);
  }

  async inject(_id: FaultId, fault: Fault): Promise<Result<string>> {
    return await this.#each(fault, async (node, trouble) => {
      const disk = this.#disk(node);
      if (trouble.type === 'slow') return await this.#slowDown(node, inMilliseconds(trouble.sync));
      if (trouble.type !== 'full') throw new Error(`${trouble.type} is possible in the simulation only`);
      this.#suffering.set(node, 'up');
      await disk.fill();
      return `the disk of ${node} is full: ${await disk.requireFull()}`;
    });
  }

  async checkActive(_id: FaultId, fault: Fault): Promise<Result<string>> {
    return await this.#each(fault, async (node, trouble) => {
      if (trouble.type === 'slow') return await this.#timed(node, inMilliseconds(trouble.sync));
      if (trouble.type === 'full' && !this.#disk(node).isFilled()) throw new Error('somebody else has made room');
      return '';
    });
  }

  async heal(_id: FaultId, fault: Fault): Promise<Result<string>> {
    return await this.#each(fault, async (node, trouble) => {
      const disk = this.#disk(node);
      if (trouble.type === 'slow') {
        disk.slowDown(null);
        const took = await disk.timeSyncs(1);
        return `the disk of ${node} has no limit any more: a sync took ${took.toFixed(0)} ms`;
      }
      if (trouble.type !== 'full') return 'nothing was changed';
      await disk.makeRoom();
      const how = await this.#recover(node);
      this.#suffering.delete(node);
      return `the disk of ${node} has room again, and the node ${how}`;
    });
  }

  async #slowDown(node: NodeId, sync: number): Promise<string> {
    this.#disk(node).slowDown(1000 / sync);
    return await this.#timed(node, sync);
  }

  /** The kernel lets a few writes pass at once and then none for a while, so only many of them show the limit. */
  async #timed(node: NodeId, sync: number): Promise<string> {
    const count = Math.max(2, Math.ceil(500 / sync));
    const took = await this.#disk(node).timeSyncs(count);
    const text = `${count} syncs on the disk of ${node} took ${took.toFixed(0)} ms`;
    if (took < 0.7 * count * sync) throw new Error(`${text}, and should take at least ${count * sync} ms`);
    return text;
  }

  /** Some stores end when their disk is full, and others go on without serving until they are restarted. */
  async #recover(node: NodeId): Promise<string> {
    if (await this.#serves(node)) return 'serves';
    await this.#restart(node);
    return (await this.#serves(node)) ? 'serves after a restart' : 'was restarted';
  }

  async #serves(node: NodeId): Promise<boolean> {
    const { nodes, control, recoveryMs = defaultRecoveryMs } = this.#parts;
    const seen = await poll(recoveryMs, async () => {
      try {
        if (nodes.get(node)?.isAlive !== true) await this.#restart(node);
        await control.inspect(node);
        return true;
      } catch {
        await sleep(retryEvery);
        return null;
      }
    });
    return seen === true;
  }

  /** A node that has exited is started again only after it was declared down. */
  async #restart(node: NodeId): Promise<void> {
    const target = this.#parts.nodes.get(node);
    this.#suffering.set(node, 'down');
    await target?.settle();
    this.#suffering.set(node, 'up');
    await target?.settle();
  }

  #disk(node: NodeId): ReturnType<DiskParts['disks']['get']> & object {
    const disk = this.#parts.disks.get(node);
    if (disk === undefined) throw new Error(`${node} has no disk of its own`);
    return disk;
  }

  async #each(fault: Fault, act: (node: NodeId, trouble: DiskProblem) => Promise<string>): Promise<Result<string>> {
    if (fault.kind !== 'disk') return failure(`${fault.kind} is no fault of disks`);
    const { nodes, trouble } = fault;
    return combineResults(
      await Promise.all(
        nodes.map((node) =>
          act(node, trouble).then(success, (error: unknown) => failure(`${node}: ${messageOf(error)}`)),
        ),
      ),
    );
  }
}
