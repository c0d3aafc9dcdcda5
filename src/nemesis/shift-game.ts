/**
 * The moves of the shifts, and the reactions between them. The cluster sets the tempo: the next move comes when a few writes
 * have succeeded, or at a cue. Moves are timed in steps of the nodes, so that they fall between any two messages, however
 * fast the network is.
 */
import type { NodeId } from '../core/ids.ts';
import { isLeading } from '../core/inspection.ts';
import type { Random } from '../core/random.ts';
import { type Duration, type Instant, microseconds, nanoseconds, plus } from '../core/time.ts';
import type { Trigger } from '../environments/faults.ts';
import { Agenda } from './agenda.ts';
import { type Served, earlier } from './fault-lane.ts';
import type { ScheduleEffects } from './fault-record.ts';
import type { NemesisView } from './nemesis.ts';
import { ShiftClients } from './shift-clients.ts';
import type { ShiftFaults } from './shift-faults.ts';
import { type Gambit, coup, rematch, restoration, schism } from './shift-gambits.ts';
import { type Means, type Move, type Position, drawMove, faultOf, truce } from './shift-moves.ts';
import { ShiftProgress } from './shift-progress.ts';
import type { Sightings } from './shift-sightings.ts';
import { type ShiftStyle, drawShiftStyle } from './shift-style.ts';
import { type Tempo, drawTempo } from './shift-tempo.ts';
import type { StrikePlan } from './strike-lane.ts';
import { primary } from './targets.ts';

type GamePlan = StrikePlan & { readonly moves: number };

/** What brings the next move before `due`. `volleys`: how many more may be sent for the writes. */
type Awaited =
  | ({ readonly kind: 'tempo'; readonly volleys: number } & Pick<Tempo, 'writes' | 'atTakeover' | 'atCandidacy'>)
  | { readonly kind: 'steps' | 'nothing' };

/** How long things take in the simulation, at most. */
const takes = {
  /** Until a request of a client has arrived. */
  request: microseconds(300),
  /** Until the faults that a move has ended are over, and the nodes that it has restarted are up. */
  move: microseconds(700),
  /** Until what a step has sent leaves its node. */
  sync: microseconds(1000),
};
const atOnce = nanoseconds(0);

export class ShiftGame {
  readonly #plan: GamePlan;
  readonly #faults: ShiftFaults;
  readonly #sightings: Sightings;
  readonly #random: Random;
  /** Of the run. */
  readonly #usual: ShiftStyle;
  /** Until the next move. */
  #style: ShiftStyle;
  /** What is left of it for the next moves. */
  #gambit: Gambit = [];
  readonly #clients: ShiftClients;
  readonly #progress: ShiftProgress;
  readonly #agenda = new Agenda();
  #awaited: Awaited = { kind: 'nothing' };
  #due: Instant;
  #cued: readonly NodeId[] = [];
  #prodAt: Instant | null = null;
  #members: readonly NodeId[];
  /** Whether the last move was only a request of an operator. */
  #hasAsked = false;

  constructor(now: Instant, plan: GamePlan, faults: ShiftFaults, sightings: Sightings, random: Random) {
    this.#plan = plan;
    this.#faults = faults;
    this.#sightings = sightings;
    this.#random = random;
    const isChanging = plan.selections.some(({ nemesis }) => nemesis.shifts?.request !== undefined);
    const kind = !sightings.hasLeaders ? 'leaderless' : isChanging ? 'changing' : 'led';
    this.#style = this.#usual = drawShiftStyle(kind, random.fork('style'));
    this.#clients = new ShiftClients(sightings, () => faults.away, this.#style, random);
    this.#progress = new ShiftProgress(now, plan.pace);
    this.#due = now;
    this.#members = sightings.nodes;
  }

  /** The number of moves so far. */
  get made(): number {
    return this.#progress.made;
  }

  /** When the next move is due. */
  get due(): Instant {
    return this.#due;
  }

  get until(): Instant | null {
    return earlier(earlier(this.#due, this.#prodAt), this.#agenda.until);
  }

  begin(effects: ScheduleEffects): void {
    effects.lull(this.#plan.until);
    effects.watchCues(this.#style.reflexes);
  }

  expire(now: Instant, effects: ScheduleEffects): void {
    this.#agenda.expire(now, effects);
    if (this.#prodAt === null || this.#prodAt > now) return;
    this.#prodAt = this.#after(now, 0.2 + 0.6 * this.#random.unit());
    this.#clients.prod(effects);
  }

  /** `inspections`: of the nodes that have just answered. */
  move(now: Instant, inspections: NemesisView['inspections'], effects: ScheduleEffects): void {
    const [faults, random] = [this.#faults, this.#random];
    const isInGambit = this.#gambit.length > 0;
    this.#follow(this.#gambit);
    const position = this.#position(now, inspections);
    const leader = primary(position.view);
    this.#progress.noteMove(now);
    this.#cued = [];
    const frozen = faults.vacate('freeze');
    if (frozen !== null) this.#agenda.add(plus(now, takes.move), (at, next) => faults.hits.release(at, frozen, next));
    const asks = !isInGambit && !this.#hasAsked && leader !== null && random.chance(0.7 * this.#style.request);
    this.#hasAsked = asks && faults.request(now, effects) && random.chance(0.7);
    if (this.#hasAsked) return this.#interrupt(now, effects);
    // A fault that needs a working cluster, such as a change of members, gets one before its time is over.
    const move = faults.hits.isAnswerLate(now) ? truce : drawMove(position);
    this.#carryOut(now, move, leader !== null && position.cued.includes(leader), effects);
    this.#tempt(now, move.leader === 'goes' ? leader : null, isInGambit, effects);
    const { within, callsAfter, ...tempo } = drawTempo(move, position.progress === 'stuck', this.#style, random);
    this.#awaited = { kind: 'tempo', ...tempo, volleys: Number.isFinite(tempo.writes) ? 2 * tempo.writes + 2 : 1 };
    this.#due = this.#after(now, within);
    this.#prodAt = callsAfter === null ? null : this.#after(now, callsAfter);
  }

  cued(now: Instant, cue: Trigger, effects: ScheduleEffects): void {
    const [awaited, random] = [this.#awaited, this.#random];
    const soon = (): Duration => (random.chance(0.5) ? atOnce : takes.sync);
    if ((cue.kind === 'setback' || cue.kind === 'rarity') && this.#progress.at(now) === 'stuck') return;
    switch (cue.kind) {
      case 'turn': {
        const { node, before, after } = cue;
        if (isLeading(before)) return;
        if (isLeading(after)) return this.#welcome(now, node, effects);
        const isAwaited = awaited.kind === 'tempo' && awaited.atCandidacy && after.term !== before.term;
        if (!isAwaited || !random.chance(0.7)) return;
        this.#gambit = rematch;
        return this.#moveAfter(now, atOnce, [node]);
      }
      case 'counted':
        return awaited.kind === 'steps' ? this.#moveAfter(now, soon(), cue.nodes) : undefined;
      case 'setback':
        return random.chance(0.3) ? this.#moveAfter(now, soon(), cue.nodes) : undefined;
      case 'rarity':
        return cue.draw < 0.3 ? this.#moveAfter(now, soon(), cue.nodes) : this.#restart(now, cue.nodes.slice(0, 1));
    }
  }

  served(now: Instant, served: Served, effects: ScheduleEffects): void {
    const [awaited, clients] = [this.#awaited, this.#clients];
    if (served.result === 'seen') clients.confirm(effects, served);
    if (served.result === 'seen' || served.result === 'unread') return;
    if (served.result === 'changed') {
      this.#progress.noteWrite(now);
      // A frozen node wakes up with the read waiting, and before it can hear of the write.
      if (clients.witness(effects, served))
        this.#agenda.add(plus(now, takes.request), (at, next) => this.#faults.replace(at, 'freeze', null, next));
    }
    if (awaited.kind !== 'tempo') return;
    const writes = awaited.writes - (served.result === 'changed' ? 1 : 0);
    if (writes === 0) return this.#finishWrites(now, effects);
    const goesOn = clients.countEnded() && awaited.volleys > 0;
    this.#awaited = { ...awaited, writes, volleys: awaited.volleys - (goesOn ? 1 : 0) };
    if (goesOn) clients.volley(effects);
  }

  #follow([first, ...rest]: Gambit): void {
    this.#style = { ...this.#usual, ...first };
    this.#gambit = rest;
  }

  #position(now: Instant, inspections: NemesisView['inspections']): Position {
    const means = this.#faults.means(inspections);
    this.#members = this.#membersIn(means);
    return {
      ...means,
      style: this.#style,
      made: this.made,
      overdue: 2 * (this.made + 1) < this.#plan.moves ? [] : this.#faults.unused,
      progress: this.#progress.at(now),
      away: this.#faults.away,
      members: this.#members,
      cued: this.#cued,
    };
  }

  /** As the leader shows them, or else the last one did. */
  #membersIn({ view }: Means): readonly NodeId[] {
    const leader = primary(view);
    const shown = leader === null ? undefined : view.inspections.get(leader);
    return (shown && view.membership?.members(shown)) ?? this.#members;
  }

  /** `isGreeted`: a request may be on its way to the leader, which should take it before it freezes. */
  #carryOut(now: Instant, move: Move, isGreeted: boolean, effects: ScheduleEffects): void {
    const faults = this.#faults;
    for (const place of ['sideline', 'lag'] as const)
      if (move[place] !== undefined) faults.replace(now, place, move[place], effects);
    for (const { fault, lasts } of move.brief) faults.begin(now, fault, this.#after(now, lasts), effects);
    const at = plus(now, isGreeted && move.leader === 'goes' ? takes.request : atOnce);
    if (move.freeze !== null) this.#agenda.add(at, (then, next) => faults.replace(then, 'freeze', move.freeze, next));
  }

  /** Gives nodes without a majority something to do. `deposed`: the leader, if it has just gone away. */
  #tempt(now: Instant, deposed: NodeId | null, isInGambit: boolean, effects: ScheduleEffects): void {
    const [{ away }, random] = [this.#faults, this.#random];
    const orphaned = deposed === null ? (this.#sightings.hasLeaders ? [] : away) : [deposed];
    if (orphaned.length > 0 && random.chance(this.#style.orphans)) this.#clients.orphans(effects, orphaned);
    const isAsked = orphaned.length > 0 || (isInGambit && away.length === 0);
    if (isAsked && random.chance(this.#style.request)) this.#faults.request(now, effects);
  }

  /** The next move comes while the request of an operator spreads. */
  #interrupt(now: Instant, effects: ScheduleEffects): void {
    this.#due = this.#after(now, 0.5);
    this.#prodAt = this.#after(now, 0.02 + 0.1 * this.#random.unit());
    this.#countSteps(2, effects);
  }

  #welcome(now: Instant, leader: NodeId, effects: ScheduleEffects): void {
    const [awaited, style, random] = [this.#awaited, this.#style, this.#random];
    if (random.chance(style.greets)) this.#clients.greet(effects, leader);
    else this.#prodAt = this.#after(now, 0.05 + 0.2 * random.unit());
    if (random.chance(style.request)) this.#faults.request(now, effects);
    // A second leader of a term is left to write, so that clients can see what comes of it.
    if (awaited.kind !== 'tempo' || !awaited.atTakeover || this.#sightings.isSecondLeader(leader)) return;
    if (random.chance(style.instant)) return this.#moveAfter(now, atOnce, [leader]);
    if (random.chance(0.6)) return this.#countSteps(3, effects);
    this.#awaited = { kind: 'steps' };
    effects.countSteps({ steps: 1 + random.below(2), changesOf: leader });
  }

  /** The move comes in a calm moment, or in the middle of a heartbeat, a read or more writes. */
  #finishWrites(now: Instant, effects: ScheduleEffects): void {
    const random = this.#random;
    if (random.chance(this.#style.calm)) {
      if (this.#gambit.length === 0) this.#gambit = this.#drawGambit();
      return this.#moveAfter(now, random.chance(0.5) ? takes.request : this.#times(0.3 * random.unit()), []);
    }
    this.#countSteps(2, effects);
    const kind = random.unit();
    if (kind < 0.3) this.#prodAt = null;
    else if (kind < 0.5) this.#clients.look(effects);
    else this.#clients.volley(effects);
  }

  #drawGambit(): Gambit {
    const random = this.#random;
    const members = this.#membersIn(this.#faults.means());
    if (random.chance(this.#style.schisms)) return members.length < this.#sightings.nodes.length ? restoration : schism;
    return random.chance(this.#style.coups) ? coup : [];
  }

  /** Mostly after the node has sent what the step caused, so that it forgets what others rely on. */
  #restart(now: Instant, nodes: readonly NodeId[]): void {
    this.#agenda.add(plus(now, this.#random.chance(0.8) ? takes.sync : atOnce), (at, effects) => {
      const fault = faultOf('restart', nodes, this.#faults.means());
      if (fault !== null) this.#faults.begin(at, fault, at, effects);
    });
  }

  /** The next move comes within so many steps for each node. */
  #countSteps(perNode: number, effects: ScheduleEffects): void {
    this.#awaited = { kind: 'steps' };
    effects.countSteps({ steps: 1 + this.#random.below(perNode * this.#sightings.nodes.length), changesOf: null });
  }

  #moveAfter(now: Instant, delay: Duration, cued: readonly NodeId[]): void {
    if (this.#awaited.kind === 'nothing') return;
    this.#awaited = { kind: 'nothing' };
    this.#due = plus(now, delay);
    this.#cued = cued;
  }

  #after(now: Instant, times: number): Instant {
    return plus(now, this.#times(times));
  }

  #times(times: number): Duration {
    return nanoseconds(Math.ceil(times * this.#plan.pace));
  }
}
