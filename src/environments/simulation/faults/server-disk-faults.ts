/**
 * Disk faults of servers and node programs.
 *
 * A server may exit after a failed write or sync. That is not a finding, and the server is restarted a second later, as
 * a process supervisor would do. Other servers keep running but disable their storage for good. A surviving server is
 * therefore restarted too, once the fault has been healed and the server has had time to write again.
 *
 * Some servers rarely write, or never sync. If the server makes no call in time, a probe confirms the fault instead, and
 * the evidence says so.
 */
import { formatElapsed } from '../../../core/time-format.ts';
import type { NodeId } from '../../../core/ids.ts';
import { type Cancel, type Duration, milliseconds, nanoseconds, seconds } from '../../../core/time.ts';
import { describePowerLosses, listDataLosses } from '../disk/power-loss.ts';
import { type NodeDisks, type TimedCall, syncTime } from '../disk/server-disk.ts';
import { type DiskProblem, type Done, type Fault, type FaultId, failure, success } from '../../faults.ts';
import type { NodeFaults } from './node-faults.ts';
import { type FaultHandler, type SimulatedParts, collectResults, endedEarly, getNode } from './parts.ts';

type DiskFault = Extract<Fault, { kind: 'disk' }>;

const restartDelay = seconds(1);

const errorNames = { write: 'ENOSPC', sync: 'EIO' } as const;

export class ServerDiskFaults implements FaultHandler<DiskFault> {
  readonly #parts: SimulatedParts;
  readonly #disks: NodeDisks;
  readonly #nodes: NodeFaults;
  /** How long to wait for the server to write or sync. */
  readonly #callTimeout: Duration;
  /** The functions that undo each active fault. */
  readonly #cancels = new Map<FaultId, readonly Cancel[]>();
  /** For each node, the latest fault that made one of its disk calls fail. */
  readonly #causes = new Map<NodeId, FaultId>();

  constructor(parts: SimulatedParts, disks: NodeDisks, nodes: NodeFaults) {
    this.#parts = parts;
    this.#disks = disks;
    this.#nodes = nodes;
    this.#callTimeout = parts.quickChecks === true ? milliseconds(200) : seconds(1);
  }

  inject(id: FaultId, { nodes, trouble }: DiskFault, done: Done<string>): void {
    const one = collectResults(nodes.length, done);
    const cancels = nodes.map((node) => {
      if (trouble.type === 'slow') return this.#slowDown(node, trouble.sync, one);
      if (trouble.type === 'torn') return this.#tear(id, node, one);
      return this.#fail(id, node, trouble.type === 'full' ? 'write' : 'sync', one);
    });
    this.#cancels.set(id, cancels);
  }

  heal(id: FaultId, { nodes, trouble }: DiskFault, done: Done<string>): void {
    const confirmed = collectResults(nodes.length, (lasted) => {
      for (const cancel of this.#cancels.get(id) ?? []) cancel();
      this.#cancels.delete(id);
      const one = collectResults(nodes.length, (healed) => done(endedEarly(lasted) ?? healed));
      for (const node of nodes) this.#confirmHealed(id, node, trouble, one);
    });
    for (const node of nodes) {
      if (trouble.type === 'full') this.#confirmFailing(node, 'write', '', confirmed);
      else confirmed(success(''));
    }
  }

  /** Must be called when a fault has made a call of the node fail. */
  blame(id: FaultId, node: NodeId): void {
    this.#causes.set(node, id);
  }

  /** Whether a fault has made a disk call of the node's current incarnation fail. */
  hasFailed(node: NodeId): boolean {
    return this.#causes.has(node) && this.#disks.disk(node).hasFailed;
  }

  /** Restarts a node that has exited after such a failure. */
  restartLater(node: NodeId): void {
    const id = this.#causes.get(node) as FaultId;
    this.#nodes.keepDown(id, node);
    this.#parts.timeline.after(restartDelay, () => this.#nodes.release(id, [node], () => {}));
  }

  #slowDown(node: NodeId, sync: Duration, done: Done<string>): Cancel {
    const cancel = this.#disks.disk(node).slowDown(sync);
    this.#timeSync(node, (took) =>
      done((took >= sync ? success : failure)(`a sync on ${node} takes ${formatElapsed(took)}`)),
    );
    return cancel;
  }

  #tear(id: FaultId, node: NodeId, done: Done<string>): Cancel {
    const { timeline } = this.#parts;
    const disk = this.#disks.disk(node);
    const cutPower = (when: string): void => {
      cancel();
      // Defer the kill, because a write is reported in the middle of the server's step.
      timeline.after(nanoseconds(0), () => {
        this.#disks.powerOff?.(node);
        this.#nodes.kill(id, node);
        const losses = [disk.losePower('tear')];
        done(success(`the power of ${node} was cut ${when}; ${describePowerLosses(losses)}`, listDataLosses(losses)));
      });
    };
    const cancels = [
      disk.watchWrites(() => cutPower('during a write')),
      timeline.after(this.#callTimeout, () => cutPower(`after ${formatElapsed(this.#callTimeout)} without a write`)),
    ];
    const cancel = (): void => {
      for (const one of cancels) one();
    };
    return cancel;
  }

  /** Fails all writes that need space, or the next sync. */
  #fail(id: FaultId, node: NodeId, call: TimedCall, done: Done<string>): Cancel {
    let isWaiting = true;
    const cancel = this.#disks.disk(node).fail(call, () => {
      this.blame(id, node);
      if (call === 'sync') cancel();
      // Defer the result, because this may be the middle of the server's step.
      const result = success(`a ${call} of ${node} failed with ${errorNames[call]}`);
      if (isWaiting) this.#parts.timeline.after(nanoseconds(0), () => done(result));
      isWaiting = false;
    });
    this.#parts.timeline.after(this.#callTimeout, () => {
      if (!isWaiting) return;
      const silence = `, but the server ${call === 'write' ? 'needed no space' : 'attempted none'} within ${formatElapsed(this.#callTimeout)}`;
      this.#confirmFailing(node, call, silence, (result) => {
        if (isWaiting) done(result);
        isWaiting = false;
      });
    });
    return cancel;
  }

  #confirmFailing(node: NodeId, call: TimedCall, remark: string, done: Done<string>): void {
    this.#disks.disk(node).probe(call, (hasFailed) => {
      if (hasFailed) done(success(`a ${call} on ${node} fails with ${errorNames[call]}${remark}`));
      else done(failure(`a ${call} on ${node} succeeded`));
    });
  }

  #confirmHealed(id: FaultId, node: NodeId, trouble: DiskProblem, done: Done<string>): void {
    const disk = this.#disks.disk(node);
    if (trouble.type === 'slow') {
      if (disk.slowness > 0) return done(success(`${node}'s disk is still slowed by another fault`));
      return this.#timeSync(node, (took) =>
        done((took <= syncTime[1] ? success : failure)(`a sync on ${node} takes ${formatElapsed(took)}`)),
      );
    }
    if (trouble.type === 'torn') return this.#restart(id, node, 'restarted from disk', done);
    const call = trouble.type === 'full' ? 'write' : 'sync';
    disk.probe(call, (hasFailed) => {
      if (hasFailed && !disk.isFailing(call)) return done(failure(`a ${call} on ${node} still fails`));
      const words = hasFailed ? 'is still affected by another disk fault' : `can ${call} again`;
      const restart = (): void => {
        if (disk.hasFailed) this.#nodes.kill(id, node);
        const state = getNode(this.#parts, node).running ? words : `restarted, and ${words}`;
        this.#restart(id, node, [state, disk.dropCache() ?? []].flat().join('; '), done);
      };
      if (!disk.hasFailed || !getNode(this.#parts, node).running) restart();
      else this.#parts.timeline.after(this.#callTimeout, restart);
    });
  }

  #restart(id: FaultId, node: NodeId, words: string, done: Done<string>): void {
    this.#nodes.release(id, [node], () => this.#nodes.confirmResponding([node], words, done));
  }

  #timeSync(node: NodeId, done: (took: number) => void): void {
    const { timeline } = this.#parts;
    const startedAt = timeline.now();
    this.#disks.disk(node).probe('sync', () => done(timeline.now() - startedAt));
  }
}
