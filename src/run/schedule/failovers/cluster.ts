/**
 * The cluster as the scenarios of `--fault-pattern failovers` see and change it. At most a minority of the members is
 * *sidelined* at a time, which means cut off, paused or killed. The other members are *present*.
 */
import type { NodeId } from '../../../core/ids.ts';
import type { Random } from '../../../core/random.ts';
import type { Instant } from '../../../core/time.ts';
import type { FaultId } from '../../../environments/faults.ts';
import { others } from '../../../nemesis/grudge.ts';
import type { NemesisView, PlannedFault } from '../../../nemesis/nemesis.ts';
import { anyPrimary } from '../../../nemesis/targets.ts';
import type { FaultRecord, ScheduleEffects } from '../fault-record.ts';
import { afterPaces } from '../fault-rotation.ts';
import type { FaultTracker } from '../fault-tracker.ts';
import type { CompletedOperation } from '../scheduler.ts';
import type { NemesisSelection } from '../selection.ts';
import type { FailoverPlan } from './plan.ts';

/** The state of the scheduler at the instant at which a scenario continues. */
export interface Moment {
  readonly now: Instant;
  readonly view: NemesisView;
  readonly effects: ScheduleEffects;
}

/** A fault that a scenario forgets to heal ends after this many paces. */
const maxFaultPaces = 1000;
/** The number of recently written keys that are remembered, so that they can be read back. */
const maxWrittenKeys = 3;
/** The probability that a partition also resets the connections. Otherwise their data arrives after the healing. */
const seversProbability = 0.2;

export class FailoverCluster {
  readonly plan: FailoverPlan;
  readonly random: Random;
  /** The scheduler replaces this before a scenario continues. */
  moment: Moment;
  sidelined: readonly NodeId[] = [];
  /** The nodes most likely to lag: the last to return, or one with a slow disk or a stalled thread. */
  lagging: readonly NodeId[] = [];
  /** Whether a write has succeeded that started after the last fault was injected or healed. */
  hasWritten = false;
  /** Whether a scenario has given up waiting for such a write. */
  isStalled = false;
  /** The number of updates that the store has answered. A refused cas counts, because it usually is a log entry too. */
  updates = 0;
  /** The number of updates that the store has refused since the last successful write. */
  refusals = 0;
  /** The keys of the last acknowledged writes, latest first. */
  writtenKeys: readonly string[] = [];
  /** The fault that has ended last. */
  lastEnded: FaultRecord | null = null;
  readonly #tracker: FaultTracker;
  readonly #sidelines: Deck<NemesisSelection>;
  #sidelineFault: FaultId | null = null;
  #changedAt = 0;
  /** The node that has acknowledged the last write. If the store redirects its clients, that is the leader. */
  #writer: NodeId | undefined;

  constructor(plan: FailoverPlan, tracker: FaultTracker, moment: Moment) {
    this.plan = plan;
    this.random = moment.view.random;
    this.moment = moment;
    this.#tracker = tracker;
    const able = plan.selections.filter(({ nemesis }) => nemesis.churn?.sideline !== undefined);
    // Partitions are drawn twice as often, because a node that is cut off keeps running on stale state.
    this.#sidelines = new Deck([...able, this.partition], this.random);
  }

  get now(): Instant {
    return this.moment.now;
  }

  get partition(): NemesisSelection {
    return this.findNemesis('partition');
  }

  /** The nemesis must have been selected. */
  findNemesis(name: string): NemesisSelection {
    return this.plan.selections.find(({ nemesis }) => nemesis.name === name) as NemesisSelection;
  }

  /** The nodes that no membership change affects. */
  get members(): readonly NodeId[] {
    const { nodes, active } = this.moment.view;
    const changing = active.flatMap(({ fault }) => (fault.kind === 'membership' ? fault.node : []));
    return others(nodes, changing);
  }

  get present(): readonly NodeId[] {
    return others(this.members, this.sidelined);
  }

  /** The most members that may be sidelined at once. */
  get maxSidelined(): number {
    return Math.min(
      Math.floor((this.members.length - 1) / 2),
      Math.max(1, this.moment.view.assumes.maxDown ?? Infinity),
    );
  }

  /** Returns the present node that most likely leads. A new leader's `status` shows that only at its next poll. */
  findLeader(): NodeId {
    const { present } = this;
    const leader = anyPrimary({ ...this.moment.view, nodes: present }) ?? this.#writer;
    return leader !== undefined && present.includes(leader) ? leader : this.random.pick(present);
  }

  /** Returns `count` members, starting with `first`. Nodes in `spared` are chosen last. */
  pickNodes(count: number, first: readonly NodeId[], spared: readonly NodeId[]): readonly NodeId[] {
    const rest = others(this.random.shuffle(this.members), first);
    const last = spared.filter((node) => rest.includes(node)).toReversed();
    return [...new Set([...first, ...others(rest, spared), ...last])].slice(0, count);
  }

  after(paces: number): Instant {
    return afterPaces(this.now, paces, this.plan);
  }

  /** Sidelines these nodes, and at the same instant brings back those that were sidelined. Each nemesis takes its turn. */
  sideline(nodes: readonly NodeId[], { nemesis, variants }: NemesisSelection = this.#sidelines.draw()): void {
    const isolation = { severs: this.random.chance(seversProbability) };
    const context = { pace: this.plan.pace, variants, isolation, ...this.plan.style.context };
    const planned = nodes.length === 0 ? null : (nemesis.churn?.sideline?.(nodes, this.moment.view, context) ?? null);
    const id = planned && this.inject(nemesis.name, 'sideline', { ...planned, nodes });
    this.bringBack();
    this.#sidelineFault = id;
    this.sidelined = planned === null ? [] : nodes;
  }

  bringBack(): void {
    if (this.#sidelineFault === null) return;
    this.heal(this.#sidelineFault);
    this.#sidelineFault = null;
    this.lagging = this.sidelined;
    this.sidelined = [];
  }

  /** Injects a fault that lasts until `heal` is called. */
  inject(nemesis: string, variant: string, planned: PlannedFault): FaultId {
    const end = this.after(maxFaultPaces);
    this.#noteChange();
    return this.#tracker.start(this.now, { nemesis, variant, ...planned }, () => end, this.moment.effects);
  }

  /** Heals a fault. If the fault has not been confirmed yet, it is healed right after its confirmation. */
  heal(id: FaultId): void {
    this.#noteChange();
    this.#tracker.release(this.now, id, this.moment.effects);
  }

  /** Whether the environment has answered the injection of the fault, with a confirmation or an error. */
  hasStarted(id: FaultId): boolean {
    return this.#tracker.stageOf(id) !== 'starting';
  }

  hasEnded(id: FaultId): boolean {
    return this.#tracker.stageOf(id) === null;
  }

  /** Makes up to `count` idle clients of the node send a write. */
  sendWrites(node: NodeId, count: number): void {
    for (let sent = 0; sent < count; sent++) this.moment.effects.sendRequest(node, 'write');
  }

  /** Stops or resumes the calls that the clients make at their own rate. */
  setClientsPaused(arePaused: boolean): void {
    this.moment.effects.pauseClients(arePaused ? this.after(maxFaultPaces) : this.now);
  }

  /** Must be called when a client operation completes. */
  onOperation({ key, node, result, isRefused, wroteAfter }: CompletedOperation): void {
    if (result === 'write-ok' || isRefused === true) this.updates++;
    if (isRefused === true) this.refusals++;
    if (result !== 'write-ok') return;
    this.refusals = 0;
    this.#writer = node;
    this.hasWritten ||= (wroteAfter ?? -1) >= this.#changedAt;
    this.writtenKeys = [...new Set([key, ...this.writtenKeys])].slice(0, maxWrittenKeys);
  }

  #noteChange(): void {
    this.#changedAt = this.now;
    this.hasWritten = false;
    this.isStalled = false;
  }
}

/** Draws items in a random order, and repeats none before it has drawn them all. A short run then covers each item. */
export class Deck<T> {
  readonly #items: readonly T[];
  readonly #random: Random;
  #left: T[] = [];

  constructor(items: readonly T[], random: Random) {
    this.#items = items;
    this.#random = random;
  }

  draw(): T {
    if (this.#left.length === 0) this.#left = [...this.#random.shuffle(this.#items)];
    return this.#left.pop() as T;
  }
}
