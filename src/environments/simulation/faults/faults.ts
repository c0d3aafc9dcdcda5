/**
 * Dispatches the simulation's faults by kind. A fault is confirmed by observing its effect, not by checking the
 * injector's own state. The evidence is lost probes, an unanswered request, or a comparison with the control clock.
 */
import { type Circumstance, type NodeExit, judgeExit, withCircumstances } from '../../../core/observed/exits.ts';
import type { Inspection } from '../../../core/inspection.ts';
import type { NodeId } from '../../../core/ids.ts';
import type { ObservationOf } from '../../../core/observed/observations.ts';
import type { Random } from '../../../core/random.ts';
import { milliseconds, nanoseconds } from '../../../core/time.ts';
import type { Json } from '../../../core/json.ts';
import type { SimulatedNode } from '../runtime/node.ts';
import {
  type Countdown,
  type Trigger,
  type Done,
  type Fault,
  type FaultId,
  type FaultKind,
  type Faults,
  type StallWatch,
  failure,
  isMessageFault,
  isThreadStall,
} from '../../faults.ts';
import { ActiveFaults } from '../../active-faults.ts';
import type { Membership } from '../../membership.ts';
import { AdminCalls } from '../../stores/admin-calls.ts';
import type { StoreMembership } from '../../stores/store-membership.ts';
import { ClockFaults } from './clock-faults.ts';
import { DiskFaults } from './disk-faults.ts';
import { LinkFaults } from './link-faults.ts';
import { NodeFaults } from './node-faults.ts';
import { PacketFaults } from './packet-faults.ts';
import type { FaultHandler, SimulatedParts } from './parts.ts';
import { MessageFaults } from './message-faults.ts';
import { ServerDiskFaults } from './server-disk-faults.ts';
import { createServerMembership } from './server-membership.ts';
import { CallFaults, isCallFault } from './call-faults.ts';

type Handlers = { readonly [K in FaultKind]: FaultHandler<Extract<Fault, { kind: K }>> };

export const simulatedFaultKinds: ReadonlySet<FaultKind> = new Set([
  'partition',
  'kill',
  'pause',
  'clock',
  'packets',
  'disk',
  'membership',
]);

/** A node's disk counts as idle if its last write lags behind another node's by more than this. */
const maxWriteLag = milliseconds(500);

const refuse = (_id: FaultId, _fault: Fault, done: Done<string>): void => done(failure('only stores have this fault'));
const onlyForStores: FaultHandler<Fault> = { inject: refuse, heal: refuse };

export class SimulatedFaults implements Faults {
  readonly kinds: ReadonlySet<FaultKind> = simulatedFaultKinds;
  readonly #parts: SimulatedParts;
  readonly #active: ActiveFaults;
  readonly #nodes: NodeFaults;
  /** Undefined unless the nodes keep real files. */
  readonly #serverDisks: ServerDiskFaults | undefined;
  readonly #calls: CallFaults | undefined;
  readonly #messages: MessageFaults | undefined;
  readonly #serverMembers: StoreMembership | undefined;
  readonly #handlers: Handlers;

  constructor(parts: SimulatedParts, membership: (faults: Pick<Faults, 'inspect'>) => Membership) {
    this.#parts = parts;
    this.#active = new ActiveFaults(parts.nodes);
    this.#nodes = new NodeFaults(parts);
    this.#serverDisks = parts.disks && new ServerDiskFaults(parts, parts.disks, this.#nodes);
    const blame = (id: FaultId, node: NodeId): void => this.#serverDisks?.blame(id, node);
    this.#calls = parts.disks && new CallFaults(parts, parts.disks, this.#nodes, blame);
    this.#messages = parts.servers && new MessageFaults(parts.timeline, parts.servers, this.#nodes);
    this.#serverMembers =
      parts.servers && createServerMembership(parts, parts.servers, this.#nodes, () => this.#active.size > 0);
    const admin = parts.servers && new AdminCalls(parts.servers.world);
    const members =
      this.#serverMembers ??
      membership({ inspect: (node, done) => this.#nodes.query(node, (it) => it.inspect(), done) });
    this.#handlers = {
      partition: new LinkFaults(parts),
      kill: this.#nodes,
      pause: this.#nodes,
      corrupt: this.#nodes,
      clock: new ClockFaults(parts),
      packets: new PacketFaults(parts),
      disk: this.#serverDisks ?? new DiskFaults(parts, this.#nodes),
      admin:
        admin === undefined
          ? onlyForStores
          : { inject: (_id, fault, done) => admin.inject(fault, done), heal: (_id, _fault, done) => admin.heal(done) },
      membership: {
        inject: (_id, fault, done) => members.inject(fault, done),
        heal: (_id, fault, done) => members.heal(fault, done),
      },
    };
  }

  /** The nodes that a fault has affected during the first start. */
  get affectedAtStart(): readonly NodeId[] {
    return this.#calls?.affectedAtStart ?? [];
  }

  /** A thread stall counts only once it holds a thread, because a script injects it earlier than the recorded run did. */
  get isAnyInEffect(): boolean {
    return this.#active.size > (this.#parts.servers?.stalls.waiting ?? 0);
  }

  inject(id: FaultId, fault: Fault, done: Done<string>): void {
    const added = this.#active.add(id, fault);
    if (!added.ok) return done(added);
    this.#handlerFor(fault).inject(id, fault, done);
  }

  heal(id: FaultId, done: Done<string>): void {
    const removed = this.#active.remove(id);
    if (!removed.ok) return done(removed);
    this.#handlerFor(removed.value).heal(id, removed.value, done);
  }

  /**
   * Must be called when a node's program has exited. Arranges a restart if a fault or a restart policy calls for one.
   * Returns the exit with its circumstances, and the id of the last fault that has affected a message.
   */
  exited(node: NodeId, exit: NodeExit): Pick<ObservationOf<'exit'>, 'exit' | 'fault'> & { readonly restarts: boolean } {
    const { servers } = this.#parts;
    const fault = this.#messages?.last;
    const known: Circumstance[] = servers?.recoveries.isRecovering(node) === true ? ['restart'] : [];
    const restart = (...more: readonly Circumstance[]) => ({
      exit: withCircumstances(exit, ...known, ...more),
      ...(fault !== undefined && { fault }),
      restarts: true,
    });
    this.#calls?.exited(node, exit);
    if (fault !== undefined) {
      known.push('message-fault');
      servers?.recoveries.expectRecovery(node);
    }
    if (this.#serverDisks?.hasFailed(node) === true) known.push('disk-error');
    // A membership change starts its node itself.
    const change = this.#serverMembers?.circumstanceOf(node);
    if (change !== undefined) return restart(change);
    if (known.includes('disk-error')) return (this.#serverDisks?.restartLater(node), restart());
    const stalled = withCircumstances(exit, ...(servers?.stalls.exited(node, exit) ?? []));
    if (stalled.circumstances.length > 0) {
      if (judgeExit(stalled) === 'fails') return { exit: stalled, restarts: false };
      servers?.recoveries.expectRecovery(node);
    }
    const planned = servers?.recoveries.planRestart(node, exit, this.#active.size > 0) ?? null;
    if (planned === null) return { exit, restarts: false };
    this.#nodes.restartAfter(planned.delay, node);
    return restart(...stalled.circumstances, ...planned.circumstances);
  }

  inspect(node: NodeId, done: Done<Inspection>): void {
    const { servers } = this.#parts;
    const report: Done<Inspection> = (result) =>
      done(result.ok && servers !== undefined ? servers.status(node) : result);
    this.#nodes.query(node, (it) => this.#inspectWithDisk(it), report, true);
  }

  awaitInput(random: Random, done: (nodes: readonly NodeId[]) => void): void {
    this.#parts.inputWaiter.await(random, this.#afterStep(done));
  }

  watchTriggers(favoured: number, done: (trigger: Trigger) => void): void {
    this.#parts.triggers.watch(favoured, this.#afterStep(done));
  }

  watchStalls(watch: StallWatch | null): void {
    this.#parts.servers?.stalls.watch(watch);
  }

  countSteps(countdown: Countdown): void {
    this.#parts.triggers.count(countdown);
  }

  peek(node: NodeId, key: string, done: Done<Json | undefined>): void {
    if (this.#parts.servers !== undefined) return this.#parts.servers.ask((control) => control.peek(node, key), done);
    // Wrap the value in an object, so that null can mean that the node is down. A bare null is also the value of a key
    // that was never written.
    const held = (it: SimulatedNode): { readonly value: Json | undefined } | null =>
      it.inspect() === null ? null : { value: it.peek(key) };
    this.#nodes.query(node, held, (result) => done(result.ok ? { ok: true, value: result.value.value } : result), true);
  }

  version(node: NodeId, done: Done<string>): void {
    this.#parts.servers?.ask((control) => control.version(node, { reconnects: true }), done);
  }

  #inspectWithDisk(node: SimulatedNode): Inspection | null {
    const inspection = node.inspect();
    for (const { lastWriteAt } of this.#parts.nodes.values())
      if (lastWriteAt - node.lastWriteAt > maxWriteLag) return inspection && { ...inspection, idleDisk: true };
    return inspection;
  }

  /** Defers the callback until the current step has finished, so that no fault hits a node in the middle of a step. */
  #afterStep<T>(done: (seen: T) => void): typeof done {
    return (seen) => void this.#parts.timeline.after(nanoseconds(0), () => done(seen), false);
  }

  /**
   * Returns the handler for the fault's kind. The return type is widened, because TypeScript cannot infer that a
   * handler matches its member of the `Fault` union.
   */
  #handlerFor(fault: Fault): FaultHandler<Fault> {
    if (isThreadStall(fault)) return this.#parts.servers?.stalls ?? onlyForStores;
    if (isMessageFault(fault)) return this.#messages ?? onlyForStores;
    return isCallFault(fault) ? (this.#calls ?? onlyForStores) : this.#handlers[fault.kind];
  }
}
