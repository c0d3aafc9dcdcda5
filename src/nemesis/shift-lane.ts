/**
 * Shifts: strikes that leave a bare majority at work, and keep changing who belongs to it. Spare replicas hide mistakes,
 * because what one node forgets, another still knows. Two bare majorities may share a single node, and then everything
 * depends on what that node has promised and kept. The cluster sets the tempo:
 * the next move comes when a few writes have succeeded, or at a cue.
 */
import type { NodeId } from '../core/ids.ts';
import type { Inspection } from '../core/inspection.ts';
import type { Random } from '../core/random.ts';
import { type Duration, type Instant, microseconds, nanoseconds, plus } from '../core/time.ts';
import type { Answer, FaultId } from '../environments/faults.ts';
import { excess } from './bounds.ts';
import { type FaultLane, type Served, earlier } from './fault-lane.ts';
import type { ScheduleEffects } from './fault-record.ts';
import { Hits } from './hits.ts';
import type { Shared } from './schedule-state.ts';
import { type Move, type MoveFault, type Position, drawMove } from './shift-moves.ts';
import { type ShiftStyle, drawShiftStyle } from './shift-style.ts';
import { type Tempo, drawTempo, opening } from './shift-tempo.ts';
import type { StrikePlan } from './strike-lane.ts';

export interface Shifts {
  readonly moves: number;
  /** The functions of the workload. Each should succeed before the first move, the only time without a fault. */
  readonly functions: readonly string[];
}

/** `tempo` counts down. `cued`: see `Position`. */
type Next = { readonly until: Instant; readonly cued: readonly NodeId[] } & (
  | { readonly stage: 'waiting'; readonly tempo: Tempo; readonly silentUntil: Instant }
  | { readonly stage: 'due' | 'inspecting' }
);

/** After so many operations in a row that changed nothing, clients rest: more of them would show nothing new. */
const mostIdle = 6;

export class ShiftLane implements FaultLane {
  readonly hits: Hits;
  readonly #plan: StrikePlan & Shifts;
  readonly #shared: Shared;
  readonly #random: Random;
  readonly #style: ShiftStyle;
  readonly #unserved: Set<string>;
  /** The nemeses that have had a fault. */
  readonly #used = new Set<string>();
  /** The faults that last until a move replaces them. */
  readonly #standing = new Map<'sideline' | 'lag', { readonly id: FaultId; readonly nodes: readonly NodeId[] }>();
  #next: Next | null;
  #made = 0;
  #idle = 0;
  #isCalm = false;
  #changedAt: Instant;
  #round = 0;
  #inspections = new Map<NodeId, Inspection>();

  constructor(plan: StrikePlan & Shifts, shared: Shared, random: Random) {
    this.#plan = plan;
    this.#shared = shared;
    this.hits = new Hits(shared);
    this.#random = random;
    this.#style = drawShiftStyle(random.fork('style'));
    this.#changedAt = plan.first;
    this.#unserved = new Set(plan.functions);
    this.#next = {
      stage: 'waiting',
      until: plus(plan.first, this.#times(opening.within)),
      tempo: opening,
      silentUntil: plan.first,
      cued: [],
    };
  }

  get until(): Instant | null {
    return earlier(this.hits.until, this.#next?.until ?? null);
  }

  stop(now: Instant, effects: ScheduleEffects): void {
    this.#next = null;
    effects.lull(now);
    this.hits.stop(now, effects);
  }

  expire(now: Instant, effects: ScheduleEffects): void {
    this.hits.expire(now, effects);
    const next = this.#next;
    if (next === null || next.until > now) return;
    if (next.stage === 'inspecting') return this.#move(now, next.cued, effects);
    if (this.#made < this.#plan.moves) return this.#inspect(now, next.cued, effects);
    this.#next = null;
    effects.finished();
  }

  inspected(_now: Instant, round: number, node: NodeId, answer: Answer<Inspection>): void {
    if (round === this.#round && answer.ok) this.#inspections.set(node, answer.value);
  }

  /** Moves at once, before the step is on disk, or when some of its consequences have spread. */
  moment(now: Instant, round: number, cued: readonly NodeId[], effects: ScheduleEffects): void {
    if (round !== this.#round || this.#next?.stage !== 'waiting') return;
    if (this.#next.tempo.cueBrings === 'clients') {
      this.#next = { ...this.#next, silentUntil: now, tempo: { ...this.#next.tempo, cueBrings: 'move' } };
      effects.awaitCue?.(round, { kind: 'setback' });
      return effects.lull(now);
    }
    const later = this.#random.chance(0.65) ? 0 : 0.003 * 20 ** this.#random.unit();
    this.#next = { stage: 'due', until: plus(now, this.#times(later)), cued };
  }

  served(now: Instant, { f, result }: Served, effects: ScheduleEffects): void {
    const next = this.#next;
    if (result !== 'none') this.#unserved.delete(f);
    if (result === 'changed') this.#changedAt = now;
    if (next?.stage !== 'waiting') return;
    this.#idle = result === 'changed' ? 0 : this.#idle + 1;
    let { writes, witnesses } = next.tempo;
    if (writes <= 0) witnesses--;
    if (result === 'changed') writes--;
    const isDue = writes <= 0 && witnesses <= 0 && (this.#made > 0 || this.#unserved.size === 0);
    if (isDue) return this.#finishWaiting(now, effects);
    this.#next = { ...next, tempo: { ...next.tempo, writes, witnesses } };
    if (now < next.silentUntil) return;
    if (result === 'changed') effects.lull(now);
    else if (this.#idle % mostIdle === 0) effects.lull(plus(now, this.#times(0.4 * this.#random.unit())));
  }

  /** Before a lull, the operations in flight get time to end. */
  #finishWaiting(now: Instant, effects: ScheduleEffects): void {
    this.#isCalm = this.#random.chance(this.#style.lulls);
    this.#next = { stage: 'due', until: plus(now, this.#times(this.#isCalm ? 0.5 : 0)), cued: [] };
    if (this.#isCalm) effects.lull(this.#plan.until);
  }

  /** Nodes that are well answer at once; the others must not hold up the move. */
  #inspect(now: Instant, cued: readonly NodeId[], effects: ScheduleEffects): void {
    this.#round = this.#shared.nextRound();
    this.#inspections = new Map();
    this.#next = { stage: 'inspecting', until: plus(now, microseconds(1)), cued };
    for (const node of this.#shared.nodes) effects.inspect(this.#round, node);
  }

  #move(now: Instant, cued: readonly NodeId[], effects: ScheduleEffects): void {
    // A fault that needs a working cluster, such as a change of members, gets one before its time is over.
    const move = this.hits.isAnswerLate(now)
      ? { sideline: null, lag: null, brief: [] }
      : drawMove(this.#position(now, cued));
    this.#made++;
    for (const part of ['sideline', 'lag'] as const) {
      const [fault, before] = [move[part], this.#standing.get(part)];
      if (fault === undefined) continue;
      this.#standing.delete(part);
      const id = fault && this.#begin(now, fault, this.#plan.until, effects);
      if (fault !== null && id !== null) this.#standing.set(part, { id, nodes: fault.nodes });
      if (before !== undefined) this.hits.release(now, before.id, effects);
    }
    for (const { fault, lasts } of move.brief) this.#begin(now, fault, plus(now, this.#times(lasts)), effects);
    this.#wait(now, move, effects);
  }

  #position(now: Instant, cued: readonly NodeId[]): Position {
    const { active, nodes, assumes } = this.#shared;
    const { selections, pace, moves } = this.#plan;
    const [style, made] = [this.#style, this.#made];
    const view = { nodes, inspections: this.#inspections, active: [...active.values()], random: this.#random, assumes };
    const isStuck = cued.length === 0 && now - this.#changedAt > this.#times(6);
    const overdue = 2 * made < moves - 1 ? [] : selections.filter(({ nemesis }) => !this.#used.has(nemesis.name));
    return {
      view,
      selections,
      pace,
      style,
      made,
      overdue,
      isStuck,
      away: this.#standing.get('sideline')?.nodes ?? [],
      cued,
    };
  }

  /** Null if the fault would go beyond the assumptions. At their limit, the nodes that are away must first come back. */
  #begin(now: Instant, planned: MoveFault, until: Instant, effects: ScheduleEffects): FaultId | null {
    const { active, nodes, assumes } = this.#shared;
    const faults = [...active.values(), planned].map(({ fault }) => fault);
    if (excess(assumes, faults, nodes) !== null) return null;
    this.#used.add(planned.nemesis);
    return this.hits.begin(now, planned, () => until, effects);
  }

  /** Draws what brings the next move. */
  #wait(now: Instant, move: Move, effects: ScheduleEffects): void {
    const tempo = drawTempo(move, this.#isCalm, this.#style, this.#random);
    this.#isCalm = false;
    const silentUntil = plus(now, this.#times(tempo.lull));
    this.#next = { stage: 'waiting', until: plus(now, this.#times(tempo.within)), tempo, silentUntil, cued: [] };
    this.#idle = 0;
    effects.lull(silentUntil);
    effects.awaitCue?.(this.#round, tempo.cue);
  }

  #times(times: number): Duration {
    return nanoseconds(Math.ceil(times * this.#plan.pace));
  }
}
