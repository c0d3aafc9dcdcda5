/**
 * Kills, pauses, and the corruption of killed servers.
 * A node stays down or paused until the last fault that affects it is healed. A fault is confirmed
 * when the node neither responds to a request nor receives a frame from a peer. The check is repeated before healing.
 */
import type { NodeId } from '../../../core/ids.ts';
import { type Duration, inMilliseconds, microseconds, milliseconds } from '../../../core/time.ts';
import { describePowerLosses, listDataLosses } from '../disk/power-loss.ts';
import type { SimulatedNode } from '../runtime/node.ts';
import { type Done, type Fault, type FaultId, combineResults, failure, success, upgradedNodes } from '../../faults.ts';
import { encodeFrame } from '../../../protocol/wire.ts';
import { collectResults, endedEarly, type FaultHandler, getNode, type SimulatedParts } from './parts.ts';

type NodeFault = Extract<Fault, { kind: 'kill' | 'pause' | 'corrupt' }>;

const normalTiming = { startDelay: milliseconds(30), timeout: milliseconds(100) };
/**
 * The timing of a quick check. A running node responds immediately in the simulation, so a very short timeout suffices.
 */
const quickTiming = { startDelay: microseconds(100), timeout: microseconds(200) };
const maxAttempts = 5;

/** Tracks which faults affect each node. */
class FaultsByNode {
  readonly #faults = new Map<NodeId, Set<FaultId>>();

  add(node: NodeId, id: FaultId): void {
    const faults = this.#faults.get(node) ?? new Set();
    this.#faults.set(node, faults.add(id));
  }

  remove(node: NodeId, id: FaultId): void {
    this.#faults.get(node)?.delete(id);
  }

  has(node: NodeId): boolean {
    return (this.#faults.get(node)?.size ?? 0) > 0;
  }
}

export class NodeFaults implements FaultHandler<NodeFault> {
  readonly #parts: SimulatedParts;
  readonly #timing: typeof normalTiming;
  readonly #down = new FaultsByNode();
  readonly #paused = new FaultsByNode();
  /** The nodes whose data was corrupted. They may exit at any time. */
  readonly #corrupted = new Set<NodeId>();
  /** The nonce of the latest probe. It counts down, so that it never collides with the nonce of a link probe. */
  #nonce = 0;

  constructor(parts: SimulatedParts) {
    this.#parts = parts;
    this.#timing = parts.quickChecks === true ? quickTiming : normalTiming;
  }

  inject(id: FaultId, fault: NodeFault, done: Done<string>): void {
    const { nodes } = fault;
    if (fault.kind === 'corrupt') {
      const results = nodes.map((node) => {
        this.kill(id, node);
        this.#corrupted.add(node);
        return this.#parts.servers?.faults.corrupt(node, fault) ?? failure('only stores have this fault');
      });
      return done(combineResults(results));
    }
    if (fault.kind === 'kill') {
      const { disks, servers } = this.#parts;
      for (const node of upgradedNodes(fault)) servers?.launcher.upgrade(node);
      if (fault.graceful === true) return this.#terminate(id, nodes, done);
      if (fault.power === true) for (const node of nodes) disks?.powerOff?.(node);
      for (const node of nodes) this.kill(id, node);
      if (fault.power !== true || disks === undefined) return this.#confirmSilent(nodes, 'killed', done);
      const losses = nodes.map((node) => disks.disk(node).losePower('random'));
      const lost = success(describePowerLosses(losses), listDataLosses(losses));
      return this.#confirmSilent(nodes, 'lost power', (silent) => done(combineResults([silent, lost])));
    }
    for (const node of nodes) {
      this.#paused.add(node, id);
      getNode(this.#parts, node).pause();
    }
    this.#confirmSilent(nodes, 'paused', done);
  }

  heal(id: FaultId, fault: NodeFault, done: Done<string>): void {
    this.#confirmSilent(fault.nodes, '', (lasted) => {
      this.#undo(id, fault, (healed) => done(endedEarly(lasted) ?? healed));
    });
  }

  #terminate(id: FaultId, nodes: readonly NodeId[], done: Done<string>): void {
    const { servers } = this.#parts;
    if (servers === undefined) return done(failure('only stores have this fault'));
    const report = collectResults(nodes.length, (stopped) =>
      this.#confirmSilent(nodes, '', (silent) => done(silent.ok ? stopped : silent)),
    );
    for (const node of nodes) {
      this.keepDown(id, node);
      servers.faults.terminate(node, (outcome) => {
        this.kill(id, node);
        report(success(`${node} ${outcome}`));
      });
    }
  }

  #undo(id: FaultId, fault: NodeFault, done: Done<string>): void {
    const { nodes } = fault;
    if (fault.kind !== 'pause')
      return this.release(id, nodes, () => this.confirmResponding(nodes, this.#describeRunning('restarted'), done));
    for (const node of nodes) {
      this.#paused.remove(node, id);
      if (!this.#paused.has(node)) getNode(this.#parts, node).resume(fault.shuffles);
    }
    this.confirmResponding(nodes, this.#describeRunning('resumed'), done);
  }

  /**
   * Returns the evidence text for `confirmResponding`. The text does not say that a server is "responding". A server
   * may still be recovering, so the check sends no request to servers.
   */
  #describeRunning(action: string): string {
    return this.#parts.servers === undefined ? `${action} and responding` : action;
  }

  /** Kills the node, and keeps it down until `release`. */
  kill(id: FaultId, node: NodeId): void {
    this.keepDown(id, node);
    getNode(this.#parts, node).kill();
    this.#parts.clients.reset(node);
  }

  /** Prevents the node from restarting while the fault is active. The caller must take the node down. */
  keepDown(id: FaultId, node: NodeId): void {
    this.#down.add(node, id);
    if (!this.#corrupted.has(node)) this.#parts.servers?.recoveries.expectRecovery(node);
  }

  /** Undoes `keepDown`. The nodes restart after a short delay, unless another fault keeps them down. */
  release(id: FaultId, nodes: readonly NodeId[], then: () => void): void {
    for (const node of nodes) this.#down.remove(node, id);
    this.#parts.timeline.after(this.#timing.startDelay, () => {
      for (const node of nodes) if (!this.#down.has(node)) getNode(this.#parts, node).start();
      then();
    });
  }

  /** Restarts an exited node after `delay`. The restart is skipped if a fault is keeping the node down at that time. */
  restartAfter(delay: Duration, node: NodeId): void {
    this.#parts.timeline.after(delay, () => this.#down.has(node) || getNode(this.#parts, node).start());
  }

  /**
   * Reads a value from a node. Fails if the node is down, or stays paused until the timeout. Set `isPassive` for
   * queries by the control node, which scripts do not record.
   */
  query<T>(id: NodeId, read: (node: SimulatedNode) => T | null, done: Done<T>, isPassive = false): void {
    let responded = false;
    const report: Done<T> = (value) => {
      if (responded) return;
      responded = true;
      done(value);
    };
    const node = getNode(this.#parts, id);
    const { timeline } = this.#parts;
    node.whenRunning(() => {
      const value = read(node);
      const respond = (): void => report(value === null ? { ok: false, error: `${id} is down` } : { ok: true, value });
      timeline.after(0 as Duration, respond, !isPassive);
    }, isPassive);
    timeline.after(this.#timing.timeout, () => report({ ok: false, error: `${id} did not respond` }), !isPassive);
  }

  #confirmSilent(ids: readonly NodeId[], words: string, done: Done<string>): void {
    const nonce = --this.#nonce;
    for (const id of ids) getNode(this.#parts, id).receivePeer(encodeFrame(id, id, { type: 'harness/probe', nonce }));
    this.#inspectAll(ids, (inspected) => {
      const responded = ids.filter((id) => inspected.includes(id) || getNode(this.#parts, id).sawProbe(nonce));
      if (responded.length === 0)
        done({
          ok: true,
          value: `${ids.join(', ')} ${words}: no response within ${inMilliseconds(this.#timing.timeout)} ms`,
        });
      else done({ ok: false, error: `${responded.join(', ')} still responded` });
    });
  }

  /**
   * Confirms that the nodes respond, except for nodes that another fault affects. Retries, because a node may be about
   * to start.
   */
  confirmResponding(ids: readonly NodeId[], words: string, done: Done<string>, left: number = maxAttempts): void {
    const free = (id: NodeId): boolean => !this.#down.has(id) && !this.#paused.has(id);
    const expected = ids.filter(free);
    if (expected.length === 0) return done({ ok: true, value: `${ids.join(', ')} still affected by another fault` });
    this.#inspectAll(expected, (responded) => {
      // Do not require a response from a server that exits while restarting. It is judged at the end of the run.
      const exiting =
        this.#parts.servers?.recoveries.unstartedNodes().flatMap(({ node, exits }) => (exits > 0 ? node : [])) ?? [];
      const silent = expected.filter((id) => ![...responded, ...exiting, ...this.#corrupted].includes(id) && free(id));
      if (silent.length === 0) done({ ok: true, value: `${expected.join(', ')} ${words}` });
      else if (left > 1) this.confirmResponding(ids, words, done, left - 1);
      else done({ ok: false, error: `${silent.join(', ')} did not respond` });
    });
  }

  /** Reports the nodes that responded in time. */
  #inspectAll(ids: readonly NodeId[], done: (responded: readonly NodeId[]) => void): void {
    const responded: NodeId[] = [];
    let open = ids.length;
    for (const id of ids)
      this.query(
        id,
        (node) => node.inspect(),
        (result) => {
          if (result.ok) responded.push(id);
          if (--open === 0) done(responded);
        },
      );
  }
}
