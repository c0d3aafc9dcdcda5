/**
 * Disk faults. Most of them affect the node's next write, so injecting them waits for a write, up to a timeout. A
 * failed write crashes the node, but the host does not count the crash as a finding. When the fault is healed, the node
 * restarts from the contents of its disk. Only a full disk affects more than one write.
 */
import { formatElapsed } from '../../../core/time-format.ts';
import { pluralize } from '../../../core/format.ts';
import type { NodeId } from '../../../core/ids.ts';
import { type Cancel, type Duration, milliseconds, seconds } from '../../../core/time.ts';
import { readRecords } from '../../../protocol/record-log.ts';
import type { SimulatedNode } from '../runtime/node.ts';
import type { Result, Done, Fault, FaultId } from '../../faults.ts';
import type { NodeFaults } from './node-faults.ts';
import { type FaultHandler, collectResults, getNode, type SimulatedParts, endedEarly } from './parts.ts';

type DiskFault = Extract<Fault, { kind: 'disk' }>;

/** How long to wait for a write. Other faults may keep the node from writing for a while. */
const timeout = seconds(20);
/** An upper bound on the duration of a sync without faults. */
const maxNormalSync = milliseconds(2);
const pollInterval = milliseconds(100);

const syncError = 'EIO: the disk could not sync';

export class DiskFaults implements FaultHandler<DiskFault> {
  readonly #parts: SimulatedParts;
  readonly #nodes: NodeFaults;
  readonly #full: FullDisks;
  /** The functions that undo each active fault. */
  readonly #cancels = new Map<FaultId, Cancel[]>();

  constructor(parts: SimulatedParts, nodes: NodeFaults) {
    this.#parts = parts;
    this.#nodes = nodes;
    this.#full = new FullDisks(parts, nodes);
  }

  inject(id: FaultId, { nodes, trouble }: DiskFault, done: Done<string>): void {
    const cancels: Cancel[] = [];
    this.#cancels.set(id, cancels);
    const one = collectResults(nodes.length, done);
    for (const name of nodes) {
      if (trouble.type === 'slow') cancels.push(this.#slow(name, trouble.sync, one));
      else if (trouble.type === 'torn') cancels.push(this.#awaitWrite(name, (node) => this.#tear(id, name, node), one));
      else if (trouble.type === 'sync-error')
        cancels.push(this.#awaitWrite(name, (node) => this.#fail(id, name, node), one));
      else cancels.push(this.#awaitWrite(name, (node) => (fired) => this.#full.fill(id, name, node, fired), one));
    }
  }

  heal(id: FaultId, fault: DiskFault, done: Done<string>): void {
    const { nodes, trouble } = fault;
    if (trouble.type !== 'full') return this.#undo(id, fault, done);
    this.#full.confirmFull(nodes, (lasted) =>
      this.#undo(id, fault, (started) => this.#full.confirmWritable(nodes, lasted, started, done)),
    );
  }

  #undo(id: FaultId, { nodes, trouble }: DiskFault, done: Done<string>): void {
    for (const cancel of this.#cancels.get(id) ?? []) cancel();
    this.#cancels.delete(id);
    if (trouble.type === 'slow') {
      const one = collectResults(nodes.length, done);
      for (const name of nodes) this.#confirmSpeed(name, one);
      return;
    }
    this.#nodes.release(id, nodes, () => this.#confirmRestart(nodes, done));
  }

  /**
   * Arms a fault for the next write, and calls `done` when the fault fires. If the node writes nothing before the
   * timeout, `done` gets an error.
   */
  #awaitWrite(
    name: NodeId,
    set: (node: SimulatedNode) => (fired: (result: Result<string>) => void) => Cancel,
    done: Done<string>,
  ): Cancel {
    let open = true;
    const settle = (result: Result<string>): void => {
      if (!open) return;
      open = false;
      done(result);
    };
    const cancel = set(getNode(this.#parts, name))(settle);
    this.#parts.timeline.after(timeout, () => {
      if (open) cancel();
      settle({ ok: false, error: `${name} wrote nothing within ${timeout / 1e9} s` });
    });
    return cancel;
  }

  #tear(id: FaultId, name: NodeId, node: SimulatedNode): (fired: (result: Result<string>) => void) => Cancel {
    return (fired) =>
      node.disk.interruptNext(() => {
        this.#nodes.keepDown(id, name);
        node.kill(true);
        this.#parts.clients.reset(name);
        const { records, torn } = readRecords(node.disk.contents());
        if (!torn) return fired({ ok: false, error: `${name} was killed during a write, but no record is torn` });
        const left = `its disk has ${pluralize(records.length, 'complete record')} and a torn one`;
        fired({ ok: true, value: `${name} was killed during a write: ${left}` });
      });
  }

  #fail(id: FaultId, name: NodeId, node: SimulatedNode): (fired: (result: Result<string>) => void) => Cancel {
    return (fired) =>
      node.disk.failNext(new Error(syncError), () => {
        this.#nodes.keepDown(id, name);
        if (node.running) fired({ ok: false, error: `${name} kept running after a failed write (${syncError})` });
        else fired({ ok: true, value: `${name} crashed after a failed write (${syncError})` });
      });
  }

  #slow(name: NodeId, sync: Duration, done: Done<string>): Cancel {
    const node = getNode(this.#parts, name);
    let before: number | null = null;
    // Time a baseline sync. The fault that is injected next does not slow it down, because a sync's duration is fixed
    // when the sync starts.
    this.#time(node, (took) => (before = took));
    const cancel = node.disk.slow(sync);
    this.#timeUntil(
      node,
      (took) => took >= sync && took < node.disk.slowness + maxNormalSync,
      (took) => {
        if (took === null) return done({ ok: false, error: `no sync on ${name} took ${formatElapsed(sync)}` });
        const text = before === null ? '' : ` (before: ${formatElapsed(before)})`;
        done({ ok: true, value: `a sync on ${name} takes ${formatElapsed(took)}${text}` });
      },
    );
    return cancel;
  }

  #confirmSpeed(name: NodeId, done: Done<string>): void {
    const node = getNode(this.#parts, name);
    if (node.disk.slowness > 0) return done({ ok: true, value: `${name}'s disk is still slowed by another fault` });
    this.#timeUntil(
      node,
      (took) => took < maxNormalSync,
      (took) => {
        if (took !== null) return done({ ok: true, value: `a sync on ${name} takes ${formatElapsed(took)} again` });
        if (!node.running || node.paused)
          return done({ ok: true, value: `${name} is still affected by another fault` });
        done({ ok: false, error: `syncs on ${name} are still slow` });
      },
    );
  }

  #confirmRestart(names: readonly NodeId[], done: Done<string>): void {
    const damaged = names.filter((name) => {
      const node = getNode(this.#parts, name);
      return node.running && readRecords(node.disk.contents()).torn;
    });
    if (damaged.length > 0) return done({ ok: false, error: `${damaged.join(', ')} kept a torn record` });
    this.#nodes.confirmResponding(names, 'restarted from disk and responding', done);
  }

  /** Measures one sync. Never calls `done` if the node is down or crashes during the sync. */
  #time(node: SimulatedNode, done: (took: number) => void): void {
    const startedAt = this.#parts.timeline.now();
    if (node.running) node.disk.probe(() => done(this.#parts.timeline.now() - startedAt));
  }

  /** Measures syncs until one satisfies the condition. Reports null if none does within the timeout. */
  #timeUntil(node: SimulatedNode, isWanted: (took: number) => boolean, done: (took: number | null) => void): void {
    const deadline = this.#parts.timeline.now() + timeout;
    let open = true;
    const settle = (took: number | null): void => {
      if (!open) return;
      open = false;
      done(took);
    };
    const again = (): void => {
      if (!open) return;
      if (this.#parts.timeline.now() >= deadline) return settle(null);
      this.#time(node, (took) => isWanted(took) && settle(took));
      this.#parts.timeline.after(pollInterval, again);
    };
    again();
  }
}

const noSpaceError = 'ENOSPC: no space is left on the disk';
const restartAfter = seconds(1);
/** How long to wait for a probe. A write takes half a second on the slowest disk. */
const probeTimeout = seconds(1);

type Space = 'free' | 'none';

/**
 * Injects full disks. Until the fault is healed, every write fails and leaves nothing on disk, so earlier records stay
 * intact. A failed write crashes the node. The node is restarted a second later, as a process supervisor would do. It
 * then recovers from its records, and crashes again at its next write.
 */
class FullDisks {
  readonly #parts: SimulatedParts;
  readonly #nodes: NodeFaults;

  constructor(parts: SimulatedParts, nodes: NodeFaults) {
    this.#parts = parts;
    this.#nodes = nodes;
  }

  /** Fills the disk. After every failed write, calls `onFailure` with a description of how the node reacted. */
  fill(id: FaultId, name: NodeId, node: SimulatedNode, onFailure: (result: Result<string>) => void): Cancel {
    let full = true;
    const cancel = node.disk.fillUp(new Error(noSpaceError), () => {
      if (node.running)
        return onFailure({ ok: false, error: `${name} kept running after a failed write (${noSpaceError})` });
      this.#nodes.keepDown(id, name);
      const startAgain = (): void => this.#nodes.release(id, [name], () => {});
      // If the fault has already been healed, restart the node at once. This can happen because a paused node notices
      // its failed write late.
      if (full) this.#parts.timeline.after(restartAfter, () => full && startAgain());
      else startAgain();
      onFailure({ ok: true, value: `${name} crashed after a failed write (${noSpaceError})` });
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
    this.#parts.timeline.after(probeTimeout, () => done(space));
  }
}
