/**
 * Disk faults. Most of them affect the next write of the node, so they wait for one, up to a timeout. A failed write is
 * fatal to the node but not a finding, as the host defines it. When the fault ends, the node restarts with what is on
 * its disk. Only full disks (full-disks.ts) affect more than one write.
 */
import type { NodeId } from '../../core/ids.ts';
import type { Cancel, Duration } from '../../core/time.ts';
import { milliseconds, seconds } from '../../core/time.ts';
import { readRecords } from '../../protocol/record-log.ts';
import type { SimulatedNode } from '../../runtimes/simulated/node.ts';
import type { Result, Done, Fault, FaultId } from '../faults.ts';
import { FullDisks } from './full-disks.ts';
import type { NodeFaults } from './node-faults.ts';
import { type FaultHandler, gather, nodeOf, type SimulatedParts } from './parts.ts';

type DiskFault = Extract<Fault, { kind: 'disk' }>;

/** Other faults may prevent the node from writing for a while. */
const timeout = seconds(20);
/** Without faults, no sync takes longer. */
const ordinary = milliseconds(2);
const lookAgain = milliseconds(100);

const syncError = 'EIO: the disk could not sync';

export class DiskFaults implements FaultHandler<DiskFault> {
  readonly #parts: SimulatedParts;
  readonly #nodes: NodeFaults;
  readonly #full: FullDisks;
  /** By fault: how to cancel what it has set up. */
  readonly #cancels = new Map<FaultId, Cancel[]>();

  constructor(parts: SimulatedParts, nodes: NodeFaults) {
    this.#parts = parts;
    this.#nodes = nodes;
    this.#full = new FullDisks(parts, nodes);
  }

  inject(id: FaultId, { nodes, trouble }: DiskFault, done: Done<string>): void {
    const cancels: Cancel[] = [];
    this.#cancels.set(id, cancels);
    const one = gather(nodes.length, done);
    for (const name of nodes) {
      if (trouble.type === 'slow') cancels.push(this.#slow(name, trouble.sync, one));
      else if (trouble.type === 'torn') cancels.push(this.#awaitWrite(name, (node) => this.#tear(id, name, node), one));
      else if (trouble.type === 'sync-error')
        cancels.push(this.#awaitWrite(name, (node) => this.#fail(id, name, node), one));
      else cancels.push(this.#awaitWrite(name, (node) => (struck) => this.#full.fill(id, name, node, struck), one));
    }
  }

  heal(id: FaultId, fault: DiskFault, done: Done<string>): void {
    const { nodes, trouble } = fault;
    if (trouble.type !== 'full') return this.#undo(id, fault, done);
    this.#full.proveFull(nodes, (lasted) =>
      this.#undo(id, fault, (started) => this.#full.proveRoom(nodes, lasted, started, done)),
    );
  }

  #undo(id: FaultId, { nodes, trouble }: DiskFault, done: Done<string>): void {
    for (const cancel of this.#cancels.get(id) ?? []) cancel();
    this.#cancels.delete(id);
    if (trouble.type === 'slow') {
      const one = gather(nodes.length, done);
      for (const name of nodes) this.#proveSpeed(name, one);
      return;
    }
    this.#nodes.release(id, nodes, () => this.#proveStart(nodes, done));
  }

  /**
   * Sets up a fault for the next write. Answers when it was triggered, or after the timeout if the node wrote nothing.
   */
  #awaitWrite(
    name: NodeId,
    set: (node: SimulatedNode) => (sprung: (answer: Result<string>) => void) => Cancel,
    done: Done<string>,
  ): Cancel {
    let open = true;
    const settle = (answer: Result<string>): void => {
      if (!open) return;
      open = false;
      done(answer);
    };
    const cancel = set(nodeOf(this.#parts, name))(settle);
    this.#parts.timeline.after(timeout, () => {
      if (open) cancel();
      settle({ ok: false, error: `${name} wrote nothing within ${timeout / 1e9} s` });
    });
    return cancel;
  }

  #tear(id: FaultId, name: NodeId, node: SimulatedNode): (sprung: (answer: Result<string>) => void) => Cancel {
    return (sprung) =>
      node.disk.interruptNext(() => {
        this.#nodes.keepDown(id, name);
        node.kill(true);
        this.#parts.clients.reset(name);
        const { records, torn } = readRecords(node.disk.contents());
        if (!torn) return sprung({ ok: false, error: `${name} was killed in a write, and no record is torn` });
        const left = `${records.length} whole records and a torn one are on its disk`;
        sprung({ ok: true, value: `${name} was killed in the midst of a write: ${left}` });
      });
  }

  #fail(id: FaultId, name: NodeId, node: SimulatedNode): (sprung: (answer: Result<string>) => void) => Cancel {
    return (sprung) =>
      node.disk.failNext(new Error(syncError), () => {
        this.#nodes.keepDown(id, name);
        if (node.running) sprung({ ok: false, error: `a write of ${name} failed (${syncError}), and it went on` });
        else sprung({ ok: true, value: `a write of ${name} failed (${syncError}), and it went down` });
      });
  }

  #slow(name: NodeId, sync: Duration, done: Done<string>): Cancel {
    const node = nodeOf(this.#parts, name);
    let before: number | null = null;
    // The duration of a sync is determined when it begins, so this one is not slowed yet.
    this.#time(node, (took) => (before = took));
    const cancel = node.disk.slow(sync);
    this.#timeUntil(
      node,
      (took) => took >= sync && took < node.disk.slowness + ordinary,
      (took) => {
        if (took === null) return done({ ok: false, error: `no sync of ${name} was seen to take ${sync / 1e6} ms` });
        const words = before === null ? '' : ` (before: ${millis(before)})`;
        done({ ok: true, value: `a sync of ${name} takes ${millis(took)}${words}` });
      },
    );
    return cancel;
  }

  #proveSpeed(name: NodeId, done: Done<string>): void {
    const node = nodeOf(this.#parts, name);
    if (node.disk.slowness > 0) return done({ ok: true, value: `the disk of ${name} stays slow under another fault` });
    this.#timeUntil(
      node,
      (took) => took < ordinary,
      (took) => {
        if (took !== null) return done({ ok: true, value: `a sync of ${name} takes ${millis(took)} again` });
        if (!node.running || node.paused) return done({ ok: true, value: `${name} stays under another fault` });
        done({ ok: false, error: `the syncs of ${name} are still slow` });
      },
    );
  }

  #proveStart(names: readonly NodeId[], done: Done<string>): void {
    const damaged = names.filter((name) => {
      const node = nodeOf(this.#parts, name);
      return node.running && readRecords(node.disk.contents()).torn;
    });
    if (damaged.length > 0) return done({ ok: false, error: `${damaged.join(', ')} kept a torn record` });
    this.#nodes.proveAnswering(names, 'up again from what was on disk, and answering', done);
  }

  /** Measures one sync. Never answers if the node is down or dies meanwhile. */
  #time(node: SimulatedNode, done: (took: number) => void): void {
    const begun = this.#parts.timeline.now();
    if (node.running) node.disk.probe(() => done(this.#parts.timeline.now() - begun));
  }

  /** Measures syncs until one satisfies the condition. Null if none does within the timeout. */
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
      this.#parts.timeline.after(lookAgain, again);
    };
    again();
  }
}

const millis = (took: number): string => `${(took / 1e6).toFixed(1)} ms`;
