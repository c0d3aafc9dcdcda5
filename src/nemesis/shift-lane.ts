/**
 * Shifts: strikes that leave a bare majority at work, and keep changing who belongs to it. Spare replicas hide mistakes,
 * because what one node forgets, another still knows. Two bare majorities may share a single node, and then everything
 * depends on what that node has promised and kept. This lane waits until the cluster works, and then looks at the nodes
 * before each move of the game (shift-game.ts).
 */
import type { NodeId } from '../core/ids.ts';
import type { Inspection } from '../core/inspection.ts';
import type { Random } from '../core/random.ts';
import { type Instant, microseconds, nanoseconds, plus } from '../core/time.ts';
import type { Result, Trigger } from '../environments/faults.ts';
import { type FaultLane, type Served, earlier } from './fault-lane.ts';
import type { ScheduleEffects } from './fault-record.ts';
import type { Hits } from './hits.ts';
import type { NemesisView } from './nemesis.ts';
import type { Shared } from './schedule-state.ts';
import { ShiftFaults } from './shift-faults.ts';
import { ShiftGame } from './shift-game.ts';
import { Sightings } from './shift-sightings.ts';
import type { StrikePlan } from './strike-lane.ts';

export interface Shifts extends Pick<NemesisView, 'membership'> {
  readonly moves: number;
  /** The functions of the workload. Each should succeed before the first move, the only time without a fault. */
  readonly functions: readonly string[];
}

type Stage =
  /** Clients work at their own rate. */
  | { readonly kind: 'opening'; readonly until: Instant }
  | { readonly kind: 'inspecting'; readonly until: Instant; readonly round: number; readonly game: ShiftGame | null }
  | { readonly kind: 'playing'; readonly game: ShiftGame }
  | { readonly kind: 'over' };

/**
 * The first move comes after so many writes if every function has succeeded, and after `mostWrites` anyway, because some
 * functions belong to the final phase. It comes after `within` times the pace at the latest.
 */
const opening = { writes: 6, mostWrites: 40, within: 15 };

export class ShiftLane implements FaultLane {
  readonly #plan: StrikePlan & Shifts;
  readonly #shared: Shared;
  readonly #random: Random;
  readonly #sightings: Sightings;
  readonly #faults: ShiftFaults;
  readonly #unserved: Set<string>;
  #inspections = new Map<NodeId, Inspection>();
  #writes = 0;
  #stage: Stage;

  constructor(plan: StrikePlan & Shifts, shared: Shared, random: Random) {
    this.#plan = plan;
    this.#shared = shared;
    this.#random = random;
    this.#sightings = new Sightings(shared.nodes);
    this.#faults = new ShiftFaults(plan, shared, this.#sightings, random);
    this.#unserved = new Set(plan.functions);
    this.#stage = { kind: 'opening', until: plus(plan.first, nanoseconds(opening.within * plan.pace)) };
  }

  get hits(): Hits {
    return this.#faults.hits;
  }

  get until(): Instant | null {
    const stage = this.#stage;
    if (stage.kind === 'over') return this.hits.until;
    return earlier(this.hits.until, stage.kind === 'playing' ? stage.game.until : stage.until);
  }

  stop(now: Instant, effects: ScheduleEffects): void {
    this.#end(now, effects);
    this.hits.stop(now, effects);
  }

  expire(now: Instant, effects: ScheduleEffects): void {
    this.hits.expire(now, effects);
    const stage = this.#stage;
    if (stage.kind === 'opening' && stage.until <= now) this.#inspect(now, null, effects);
    if (stage.kind === 'inspecting' && stage.until <= now) this.#move(now, stage.game, effects);
    if (stage.kind !== 'playing') return;
    stage.game.expire(now, effects);
    if (stage.game.due > now) return;
    if (stage.game.made < this.#plan.moves) return this.#inspect(now, stage.game, effects);
    this.#end(now, effects);
    effects.finished();
  }

  inspected(_now: Instant, round: number, node: NodeId, answer: Result<Inspection>): void {
    if (this.#stage.kind !== 'inspecting' || this.#stage.round !== round || !answer.ok) return;
    this.#inspections.set(node, answer.value);
    this.#sightings.see(node, answer.value);
  }

  cued(now: Instant, cue: Trigger, effects: ScheduleEffects): void {
    if (cue.kind === 'turn') this.#sightings.see(cue.node, cue.after);
    if (this.#stage.kind === 'playing') this.#stage.game.cued(now, cue, effects);
  }

  served(now: Instant, served: Served, effects: ScheduleEffects): void {
    const { f, node, result } = served;
    if (result === 'seen' && node !== undefined) this.#sightings.noteRead(node);
    if (this.#stage.kind === 'playing') return this.#stage.game.served(now, served, effects);
    if (this.#stage.kind !== 'opening') return;
    if (result === 'changed') this.#writes++;
    if (result === 'changed' || result === 'seen') this.#unserved.delete(f);
    if (this.#writes >= (this.#unserved.size === 0 ? opening.writes : opening.mostWrites))
      this.#inspect(now, null, effects);
  }

  /** Nodes that are well answer at once; the others must not hold up the move. */
  #inspect(now: Instant, game: ShiftGame | null, effects: ScheduleEffects): void {
    const round = this.#shared.nextRound();
    this.#inspections = new Map();
    this.#stage = { kind: 'inspecting', until: plus(now, microseconds(1)), round, game };
    for (const node of this.#shared.nodes) effects.inspect(round, node);
  }

  #move(now: Instant, begun: ShiftGame | null, effects: ScheduleEffects): void {
    const game = begun ?? new ShiftGame(now, this.#plan, this.#faults, this.#sightings, this.#random);
    if (begun === null) game.begin(effects);
    this.#stage = { kind: 'playing', game };
    game.move(now, this.#inspections, effects);
  }

  #end(now: Instant, effects: ScheduleEffects): void {
    this.#stage = { kind: 'over' };
    effects.lull(now);
  }
}
