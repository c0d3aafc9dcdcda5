/**
 * Full disks. Every write fails until the fault ends and leaves nothing on disk, so earlier records stay intact. A
 * failed write is fatal to the node. It is restarted a second later, as a supervisor would do, reads its records, and
 * crashes again at its next write.
 */
import type { NodeId } from '../../core/ids.ts';
import { type Cancel, seconds } from '../../core/time.ts';
import type { SimulatedNode } from '../../runtimes/simulated/node.ts';
import type { Result, Done, FaultId } from '../faults.ts';
import type { NodeFaults } from './node-faults.ts';
import { didNotLast, nodeOf, type SimulatedParts } from './parts.ts';

const error = 'ENOSPC: no space is left on the disk';
const restartAfter = seconds(1);
/** A write takes half a second on the slowest disk. */
const timeout = seconds(1);

type Room = 'room' | 'none';

export class FullDisks {
  readonly #parts: SimulatedParts;
  readonly #nodes: NodeFaults;

  constructor(parts: SimulatedParts, nodes: NodeFaults) {
    this.#parts = parts;
    this.#nodes = nodes;
  }

  /** `struck` is called after every failed write, with the reaction of the node. */
  fill(id: FaultId, name: NodeId, node: SimulatedNode, struck: (answer: Result<string>) => void): Cancel {
    let full = true;
    const cancel = node.disk.fillUp(new Error(error), () => {
      if (node.running) return struck({ ok: false, error: `a write of ${name} failed (${error}), and it went on` });
      this.#nodes.keepDown(id, name);
      const startAgain = (): void => this.#nodes.release(id, [name], () => {});
      // A paused node may only learn after the end of the fault that its write has failed.
      if (full) this.#parts.timeline.after(restartAfter, () => full && startAgain());
      else startAgain();
      struck({ ok: true, value: `a write of ${name} failed (${error}), and it went down` });
    });
    return () => {
      full = false;
      cancel();
    };
  }

  /**
   * Must be called before the fault is undone. Nodes that are down are skipped, because the fault itself causes that.
   */
  proveFull(names: readonly NodeId[], done: Done<string>): void {
    this.#probe(names, (rooms) => {
      const empty = names.filter((name) => rooms.get(name) === 'room');
      if (empty.length === 0) done({ ok: true, value: '' });
      else done({ ok: false, error: `${empty.join(', ')} could write` });
    });
  }

  /** Must be called after the fault was undone. `lasted` is the answer of `proveFull`. */
  proveRoom(names: readonly NodeId[], lasted: Result<string>, started: Result<string>, done: Done<string>): void {
    if (!lasted.ok || !started.ok) return done(didNotLast(lasted) ?? started);
    this.#probe(names, (rooms) => {
      const full = names.filter((name) => rooms.get(name) === 'none' && !nodeOf(this.#parts, name).disk.isFull);
      if (full.length === 0) done(started);
      else done({ ok: false, error: `${full.join(', ')} still cannot write` });
    });
  }

  /**
   * Performs an empty write on the disk of each running node. Nodes that do not finish in time are missing in the
   * result.
   */
  #probe(names: readonly NodeId[], done: (rooms: ReadonlyMap<NodeId, Room>) => void): void {
    const rooms = new Map<NodeId, Room>();
    for (const name of names) {
      const node = nodeOf(this.#parts, name);
      if (node.running) node.disk.probe((failed) => void rooms.set(name, failed === null ? 'room' : 'none'));
    }
    this.#parts.timeline.after(timeout, () => done(rooms));
  }
}
