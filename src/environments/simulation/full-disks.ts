/**
 * Full disks. Until the fault is healed, every write fails and leaves nothing on disk, so earlier records stay intact.
 * A failed write crashes the node. It is restarted a second later, as a process supervisor would do, recovers from its
 * records, and crashes again at its next write.
 */
import type { NodeId } from '../../core/ids.ts';
import { type Cancel, seconds } from '../../core/time.ts';
import type { SimulatedNode } from '../../runtimes/simulated/node.ts';
import type { Result, Done, FaultId } from '../faults.ts';
import type { NodeFaults } from './node-faults.ts';
import { endedEarly, getNode, type SimulatedParts } from './parts.ts';

const error = 'ENOSPC: no space is left on the disk';
const restartAfter = seconds(1);
/** How long to wait for a probe. A write takes half a second on the slowest disk. */
const timeout = seconds(1);

type Space = 'free' | 'none';

export class FullDisks {
  readonly #parts: SimulatedParts;
  readonly #nodes: NodeFaults;

  constructor(parts: SimulatedParts, nodes: NodeFaults) {
    this.#parts = parts;
    this.#nodes = nodes;
  }

  /** Fills the disk. Calls `onFailure` with the node's reaction after every failed write. */
  fill(id: FaultId, name: NodeId, node: SimulatedNode, onFailure: (answer: Result<string>) => void): Cancel {
    let full = true;
    const cancel = node.disk.fillUp(new Error(error), () => {
      if (node.running) return onFailure({ ok: false, error: `${name} kept running after a failed write (${error})` });
      this.#nodes.keepDown(id, name);
      const startAgain = (): void => this.#nodes.release(id, [name], () => {});
      // A paused node may only notice its failed write after the fault has been healed.
      if (full) this.#parts.timeline.after(restartAfter, () => full && startAgain());
      else startAgain();
      onFailure({ ok: true, value: `${name} crashed after a failed write (${error})` });
    });
    return () => {
      full = false;
      cancel();
    };
  }

  /**
   * Confirms that the disks are still full. Must be called before healing. Skips nodes that are down, because the fault
   * itself crashes them.
   */
  confirmFull(names: readonly NodeId[], done: Done<string>): void {
    this.#probe(names, (space) => {
      const empty = names.filter((name) => space.get(name) === 'free');
      if (empty.length === 0) done({ ok: true, value: '' });
      else done({ ok: false, error: `${empty.join(', ')} could write` });
    });
  }

  /**
   * Confirms that the disks accept writes again. Must be called after healing. `lasted` is the result of `confirmFull`.
   */
  confirmWritable(names: readonly NodeId[], lasted: Result<string>, started: Result<string>, done: Done<string>): void {
    if (!lasted.ok || !started.ok) return done(endedEarly(lasted) ?? started);
    this.#probe(names, (space) => {
      const full = names.filter((name) => space.get(name) === 'none' && !getNode(this.#parts, name).disk.isFull);
      if (full.length === 0) done(started);
      else done({ ok: false, error: `${full.join(', ')} still cannot write` });
    });
  }

  /**
   * Performs an empty write on the disk of each running node. Nodes whose write does not finish in time are left out of
   * the result.
   */
  #probe(names: readonly NodeId[], done: (space: ReadonlyMap<NodeId, Space>) => void): void {
    const space = new Map<NodeId, Space>();
    for (const name of names) {
      const node = getNode(this.#parts, name);
      if (node.running) node.disk.probe((failed) => void space.set(name, failed === null ? 'free' : 'none'));
    }
    this.#parts.timeline.after(timeout, () => done(space));
  }
}
