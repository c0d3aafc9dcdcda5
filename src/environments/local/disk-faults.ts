/**
 * Injects full and slow disks into the nodes of a store, each of which has its own disk. A store that exits because its
 * disk is full is not at fault. It is restarted once the disk has space again, as an operator would do.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Circumstance } from '../../core/observed/exits.ts';
import { formatElapsed } from '../../core/time-format.ts';
import type { NodeId } from '../../core/ids.ts';
import { inMilliseconds } from '../../core/time.ts';
import { failure, onEachNode, success, type Result, type DiskProblem, type Fault, type FaultId } from '../faults.ts';
import type { Control } from '../stores/control.ts';
import type { FaultHandler } from '../real/real-faults.ts';
import type { RealNode } from '../real/real-node.ts';
import { poll } from '../os/timeouts.ts';
import type { NodeDisk } from './node-disk.ts';

export interface DiskParts {
  readonly disks: ReadonlyMap<
    NodeId,
    Pick<NodeDisk, 'fill' | 'requireFull' | 'isFilled' | 'freeSpace' | 'slowDown' | 'timeSyncs'>
  >;
  readonly nodes: ReadonlyMap<NodeId, Pick<RealNode, 'isAlive' | 'settle'>>;
  readonly control: Pick<Control, 'inspect'>;
  /** How long to wait for a node to serve again. On timeout, the node is restarted and gets the same time once more. */
  readonly recoveryMs?: number;
}

const defaultRecoveryMs = 7_000;
const retryIntervalMs = 200;

export class DiskFaults implements FaultHandler {
  readonly #parts: DiskParts;
  /** The nodes that have not served since their disk was full. A node's value is `down` while it is being restarted. */
  readonly #affected = new Map<NodeId, 'up' | 'down'>();

  constructor(parts: DiskParts) {
    this.#parts = parts;
  }

  isDown(node: NodeId): boolean {
    return this.#affected.get(node) === 'down';
  }

  circumstanceOf(node: NodeId): Circumstance | undefined {
    return this.#affected.has(node) ? 'disk-error' : undefined;
  }

  async inject(_id: FaultId, fault: Fault): Promise<Result<string>> {
    return await this.#each(fault, async (node, problem) => {
      const disk = this.#disk(node);
      if (problem.type === 'slow') return await this.#slowDown(node, inMilliseconds(problem.sync));
      if (problem.type !== 'full') throw new Error(`disk:${problem.type} is supported only in the simulation`);
      this.#affected.set(node, 'up');
      await disk.fill();
      return `the disk of ${node} is full: ${await disk.requireFull()}`;
    });
  }

  async checkActive(_id: FaultId, fault: Fault): Promise<Result<string>> {
    return await this.#each(fault, async (node, problem) => {
      if (problem.type === 'slow') return await this.#confirmSlow(node, inMilliseconds(problem.sync));
      if (problem.type === 'full' && !this.#disk(node).isFilled()) throw new Error('disk space was freed externally');
      return '';
    });
  }

  async heal(_id: FaultId, fault: Fault): Promise<Result<string>> {
    return await this.#each(fault, async (node, problem) => {
      const disk = this.#disk(node);
      if (problem.type === 'slow') {
        disk.slowDown(null);
        const took = await disk.timeSyncs(1);
        return `the disk of ${node} is no longer throttled: a sync took ${formatElapsed(took * 1e6)}`;
      }
      if (problem.type !== 'full') return 'nothing was changed';
      await disk.freeSpace();
      const how = await this.#recover(node);
      this.#affected.delete(node);
      return `the disk of ${node} has free space again, and the node ${how}`;
    });
  }

  async #slowDown(node: NodeId, sync: number): Promise<string> {
    this.#disk(node).slowDown(1000 / sync);
    return await this.#confirmSlow(node, sync);
  }

  /**
   * Confirms a slow disk by timing several syncs. The kernel allows writes in bursts, so one sync would not show the
   * limit.
   */
  async #confirmSlow(node: NodeId, sync: number): Promise<string> {
    const count = Math.max(2, Math.ceil(500 / sync));
    const took = await this.#disk(node).timeSyncs(count);
    const text = `${count} syncs on the disk of ${node} took ${formatElapsed(took * 1e6)}`;
    if (took < 0.7 * count * sync) throw new Error(`${text} (expected at least ${formatElapsed(count * sync * 1e6)})`);
    return text;
  }

  /**
   * Makes a node serve again after its disk was full. This may need a restart: some stores exit when their disk is
   * full, and others hang.
   */
  async #recover(node: NodeId): Promise<string> {
    if (await this.#serves(node)) return 'is serving';
    await this.#restart(node);
    return (await this.#serves(node)) ? 'is serving after a restart' : 'was restarted';
  }

  async #serves(node: NodeId): Promise<boolean> {
    const { nodes, control, recoveryMs = defaultRecoveryMs } = this.#parts;
    const seen = await poll(recoveryMs, async () => {
      try {
        if (nodes.get(node)?.isAlive !== true) await this.#restart(node);
        await control.inspect(node);
        return true;
      } catch {
        await sleep(retryIntervalMs);
        return null;
      }
    });
    return seen === true;
  }

  /** Restarts a node. Even a node that has already exited must be marked as down before it can start again. */
  async #restart(node: NodeId): Promise<void> {
    const target = this.#parts.nodes.get(node);
    this.#affected.set(node, 'down');
    await target?.settle();
    this.#affected.set(node, 'up');
    await target?.settle();
  }

  #disk(node: NodeId): ReturnType<DiskParts['disks']['get']> & object {
    const disk = this.#parts.disks.get(node);
    if (disk === undefined) throw new Error(`${node} has no dedicated disk`);
    return disk;
  }

  async #each(fault: Fault, act: (node: NodeId, problem: DiskProblem) => Promise<string>): Promise<Result<string>> {
    if (fault.kind !== 'disk') return failure(`${fault.kind} is not a disk fault`);
    return await onEachNode(fault.nodes, (node) => act(node, fault.trouble).then(success));
  }
}
