/**
 * Kills and pauses. A node stays down or paused until the last fault that requires it has ended. The proof is that the
 * node does not answer a request and does not receive a frame from a peer. It is repeated before the fault ends.
 */
import type { NodeId } from '../../core/ids.ts';
import type { Duration } from '../../core/time.ts';
import { inMilliseconds, microseconds, milliseconds } from '../../core/time.ts';
import type { SimulatedNode } from '../../runtimes/simulated/node.ts';
import type { Done, Fault, FaultId } from '../faults.ts';
import { encodeFrame } from '../../protocol/wire.ts';
import { didNotLast, type FaultHandler, nodeOf, type SimulatedParts } from './parts.ts';

type NodeFault = Extract<Fault, { kind: 'kill' | 'pause' }>;

const patient = { startDelay: milliseconds(30), timeout: milliseconds(100) };
/** A node that runs answers at once, and what a node does in a moment is enough to prove that it is silent. */
const quick = { startDelay: microseconds(100), timeout: microseconds(200) };
const mostQuestions = 5;

/** Tracks which faults affect each node. */
class Holds {
  readonly #holders = new Map<NodeId, Set<FaultId>>();

  add(node: NodeId, id: FaultId): void {
    const holders = this.#holders.get(node) ?? new Set();
    this.#holders.set(node, holders.add(id));
  }

  remove(node: NodeId, id: FaultId): void {
    this.#holders.get(node)?.delete(id);
  }

  has(node: NodeId): boolean {
    return (this.#holders.get(node)?.size ?? 0) > 0;
  }
}

export class NodeFaults implements FaultHandler<NodeFault> {
  readonly #parts: SimulatedParts;
  readonly #pace: typeof patient;
  readonly #down = new Holds();
  readonly #paused = new Holds();
  /** Negative, so that it never equals the nonce of a probe over a link. */
  #nonce = 0;

  constructor(parts: SimulatedParts) {
    this.#parts = parts;
    this.#pace = parts.quickChecks === true ? quick : patient;
  }

  inject(id: FaultId, { kind, nodes }: NodeFault, done: Done<string>): void {
    if (kind === 'kill') {
      for (const node of nodes) {
        this.keepDown(id, node);
        nodeOf(this.#parts, node).kill();
        this.#parts.clients.reset(node);
      }
      return this.#proveSilence(nodes, 'no longer run', done);
    }
    for (const node of nodes) {
      this.#paused.add(node, id);
      nodeOf(this.#parts, node).pause();
    }
    this.#proveSilence(nodes, 'are paused', done);
  }

  heal(id: FaultId, fault: NodeFault, done: Done<string>): void {
    this.#proveSilence(fault.nodes, '', (lasted) => {
      this.#undo(id, fault, (healed) => done(didNotLast(lasted) ?? healed));
    });
  }

  #undo(id: FaultId, fault: NodeFault, done: Done<string>): void {
    const { nodes } = fault;
    if (fault.kind === 'kill')
      return this.release(id, nodes, () => this.proveAnswering(nodes, 'started again and answer', done));
    for (const node of nodes) {
      this.#paused.remove(node, id);
      if (!this.#paused.has(node)) nodeOf(this.#parts, node).resume(fault.shuffles);
    }
    this.proveAnswering(nodes, 'run on and answer', done);
  }

  /** Prevents the node from being started while the fault lasts. The caller takes it down. */
  keepDown(id: FaultId, node: NodeId): void {
    this.#down.add(node, id);
  }

  /** The fault no longer keeps the nodes down. They start after a short delay, unless another fault prevents it. */
  release(id: FaultId, nodes: readonly NodeId[], then: () => void): void {
    for (const node of nodes) this.#down.remove(node, id);
    this.#parts.timeline.after(this.#pace.startDelay, () => {
      for (const node of nodes) if (!this.#down.has(node)) nodeOf(this.#parts, node).start();
      then();
    });
  }

  /** Reads something from a node. Answers with an error if the node is down, or paused until the timeout. */
  ask<T>(id: NodeId, read: (node: SimulatedNode) => T | null, done: Done<T>): void {
    let answered = false;
    const answer: Done<T> = (value) => {
      if (answered) return;
      answered = true;
      done(value);
    };
    const node = nodeOf(this.#parts, id);
    node.whenRunning(() => {
      const value = read(node);
      this.#parts.timeline.after(0 as Duration, () =>
        answer(value === null ? { ok: false, error: `${id} is down` } : { ok: true, value }),
      );
    });
    this.#parts.timeline.after(this.#pace.timeout, () => answer({ ok: false, error: `${id} did not answer` }));
  }

  #proveSilence(ids: readonly NodeId[], words: string, done: Done<string>): void {
    const nonce = --this.#nonce;
    for (const id of ids) nodeOf(this.#parts, id).receivePeer(encodeFrame(id, id, { type: 'harness/probe', nonce }));
    this.#askAll(ids, (asked) => {
      const answered = ids.filter((id) => asked.includes(id) || nodeOf(this.#parts, id).sawProbe(nonce));
      if (answered.length === 0)
        done({
          ok: true,
          value: `${ids.join(', ')} ${words}: no answer within ${inMilliseconds(this.#pace.timeout)} ms`,
        });
      else done({ ok: false, error: `${answered.join(', ')} still answered` });
    });
  }

  /**
   * All nodes without another fault must answer. They are asked several times, because a node may be about to start.
   */
  proveAnswering(ids: readonly NodeId[], words: string, done: Done<string>, left: number = mostQuestions): void {
    const free = (id: NodeId): boolean => !this.#down.has(id) && !this.#paused.has(id);
    const expected = ids.filter(free);
    if (expected.length === 0) return done({ ok: true, value: `${ids.join(', ')} stay under another fault` });
    this.#askAll(expected, (answered) => {
      const silent = expected.filter((id) => !answered.includes(id) && free(id));
      if (silent.length === 0) done({ ok: true, value: `${expected.join(', ')} ${words}` });
      else if (left > 1) this.proveAnswering(ids, words, done, left - 1);
      else done({ ok: false, error: `${silent.join(', ')} did not answer` });
    });
  }

  /** Returns the nodes that answered in time. */
  #askAll(ids: readonly NodeId[], done: (answered: readonly NodeId[]) => void): void {
    const answered: NodeId[] = [];
    let open = ids.length;
    for (const id of ids)
      this.ask(
        id,
        (node) => node.inspect(),
        (answer) => {
          if (answer.ok) answered.push(id);
          if (--open === 0) done(answered);
        },
      );
  }
}
