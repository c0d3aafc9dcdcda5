/**
 * Schedules faults: decides when each one begins and ends, and records the results. Each selected nemesis has its own
 * lane (lane.ts), except for strikes (strike-lane.ts, shift-lane.ts). The lanes start one after the other, so that
 * their faults overlap; faults that hit the same nodes are held together.
 *
 * The schedule is a synchronous machine that only asks for effects, so the same code runs in a
 * simulation and against real processes. On `stop`, it ends every fault before it is done.
 */
import { invariant } from '../core/errors.ts';
import type { NodeId } from '../core/ids.ts';
import type { Inspection } from '../core/inspection.ts';
import type { Random } from '../core/random.ts';
import { Serial } from '../core/serial.ts';
import { milliseconds, nanoseconds, plus, seconds, type Duration, type Instant } from '../core/time.ts';
import type { Result, Trigger, FaultId } from '../environments/faults.ts';
import { noLimits } from './bounds.ts';
import { type FaultLane, type Served, earlier } from './fault-lane.ts';
import { Lane } from './lane.ts';
import type { Assumptions } from './nemesis.ts';
import type { NemesisSelection } from './selection.ts';
import type { Shared } from './schedule-state.ts';
import { type ScriptedFault, ScriptedLane } from './scripted-lane.ts';
import { ShiftLane, type Shifts } from './shift-lane.ts';
import { StrikeLane } from './strike-lane.ts';
import { overlap } from './targets.ts';
import type { ScheduleEffects } from './fault-record.ts';

export interface SchedulePlan {
  readonly selections: readonly NemesisSelection[];
  readonly nodes: readonly NodeId[];
  /** The average duration of a fault, and also of the pause before the next one. */
  readonly interval: Duration;
  readonly random: Random;
  /** Timeout for inspecting the nodes (default 500 ms). */
  readonly inspectTimeout?: Duration;
  /** Timeout for `begin` and `end` in the environment (default 25 s). */
  readonly answerTimeout?: Duration;
  /** Limits for the faults (default: none). */
  readonly assumes?: Assumptions;
  /** Whether a node is stopped while it is no member, as those of existing stores are (default: it runs on). */
  readonly stopsRemoved?: boolean;
  /** The variants that wait while no node leads, such as `kill:primary` (default: none). */
  readonly awaitsLeader?: readonly string[];
  /** Nemeses that support it inject short faults in quick succession (default: none does). */
  readonly strikes?: Strikes | undefined;
  /** Returns the exact faults for a schedule that starts at that instant (default: the selected nemeses decide). */
  readonly script?: ((start: Instant) => readonly ScriptedFault[]) | undefined;
}

export interface Strikes {
  /** The longest timeout of the system. */
  readonly pace: Duration;
  /** How long after the start strikes may begin. */
  readonly within: Duration;
  /** If set, they are shifts (shift-lane.ts). Default: they come in bursts. */
  readonly shifts?: Shifts;
}

export type ScheduleInput =
  /** The first tick starts the schedule; later ones answer `wakeAt`. Additional ticks are harmless. */
  | { readonly kind: 'tick' }
  | { readonly kind: 'inspected'; readonly round: number; readonly node: NodeId; readonly answer: Result<Inspection> }
  | { readonly kind: 'moment'; readonly round: number; readonly nodes: readonly NodeId[] }
  | { readonly kind: 'cued'; readonly cue: Trigger }
  | { readonly kind: 'begun'; readonly id: FaultId; readonly answer: Result<string> }
  | { readonly kind: 'ended'; readonly id: FaultId; readonly answer: Result<string> }
  | ({ readonly kind: 'served' } & Served)
  /** Ends every fault and begins no new ones. */
  | { readonly kind: 'stop' };

export class Schedule {
  readonly #plan: SchedulePlan;
  readonly #shared: Shared;
  readonly #serial: Serial<ScheduleInput, ScheduleEffects>;
  /** Null before the first step. */
  #lanes: readonly FaultLane[] | null = null;
  #stage: 'running' | 'stopping' | 'done' = 'running';
  #armed: Instant | null = null;

  constructor(plan: SchedulePlan) {
    const { nodes, interval, inspectTimeout = milliseconds(500), answerTimeout = seconds(25) } = plan;
    const { assumes = noLimits, stopsRemoved = false, awaitsLeader = [] } = plan;
    invariant(interval > 0 && nodes.length > 0, () => `interval ${interval}, ${nodes.length} nodes`);
    let rounds = 0;
    let faults = 0;
    this.#plan = plan;
    this.#shared = {
      nodes,
      interval,
      inspectTimeout,
      answerTimeout,
      assumes,
      stopsRemoved,
      awaitsLeader,
      active: new Map(),
      nextRound: () => ++rounds,
      nextFault: () => ++faults,
    };
    this.#serial = new Serial((now, input, effects) => this.#take(now, input, effects));
  }

  /** Number of faults that were requested and are not proved to have ended. */
  get active(): number {
    return this.#shared.active.size;
  }

  /** Whether it needs the input `served`. */
  get followsClients(): boolean {
    return this.#plan.strikes?.shifts !== undefined;
  }

  step(now: Instant, input: ScheduleInput, effects: ScheduleEffects): void {
    this.#serial.step(now, input, effects);
  }

  #take(now: Instant, input: ScheduleInput, effects: ScheduleEffects): void {
    this.#lanes ??= this.#begin(now);
    for (const lane of this.#lanes) dispatch(lane, now, input, effects);
    if (input.kind === 'begun') keepTogether(this.#lanes.filter(isFlexible), input.id, this.#shared.nodes.length);
    if (input.kind === 'ended' && input.answer.ok) this.#shared.active.delete(input.id);
    if (input.kind === 'stop' && this.#stage === 'running') this.#stage = 'stopping';
    // A real timer may fire slightly early. In that case it is requested again.
    if (input.kind === 'tick') this.#armed = null;
    for (const lane of this.#lanes) if (lane.until !== null && lane.until <= now) lane.expire(now, effects);
    this.#arm(effects);
  }

  /** The first fault begins a third of an interval after the start, so that short runs have faults, too. */
  #begin(now: Instant): readonly FaultLane[] {
    const { selections, interval, random, strikes, script } = this.#plan;
    if (script !== undefined) return [new ScriptedLane(script(now), this.#shared)];
    const striking = strikes === undefined ? [] : selections.filter(({ nemesis }) => nemesis.strike !== undefined);
    const breaking = selections.filter((selection) => selection.variants.length > 0 && !striking.includes(selection));
    const lanes = breaking.map((selection, index) => {
      const first = nanoseconds(Math.ceil(interval / 3 + (interval * index) / breaking.length));
      return new Lane(selection, this.#shared, random.fork(selection.nemesis.name), plus(now, first));
    });
    if (strikes === undefined || striking.length === 0) return lanes;
    const { pace, within, shifts } = strikes;
    const plan = {
      selections: striking,
      pace,
      first: plus(now, nanoseconds(Math.ceil(pace / 2))),
      until: plus(now, within),
    };
    if (shifts !== undefined)
      return [...lanes, new ShiftLane({ ...plan, ...shifts }, this.#shared, random.fork('shifts'))];
    return [...lanes, new StrikeLane(plan, this.#shared, random.fork('strikes'))];
  }

  #arm(effects: ScheduleEffects): void {
    let next: Instant | null = null;
    for (const { until } of this.#lanes ?? []) next = earlier(next, until);
    if (next !== null && next !== this.#armed) {
      this.#armed = next;
      effects.wakeAt(next);
    }
    if (next !== null || this.#stage !== 'stopping') return;
    this.#stage = 'done';
    effects.done();
  }
}

/**
 * If a new fault hits the same nodes as a held one, extends the held one until the new one ends. Otherwise they would
 * only overlap by chance, and mostly for less time than a cluster needs to react: electing a new leader takes seconds.
 */
function keepTogether(lanes: readonly FaultLane[], id: FaultId, count: number): void {
  const latest = lanes.find(({ hits }) => hits.held?.fault.id === id)?.hits.held ?? null;
  if (latest === null) return;
  for (const { hits } of lanes) {
    const { held } = hits;
    if (held !== null && overlap(held.fault.nodes, latest.fault.nodes, count)) hits.holdUntil(latest.until);
  }
}

const isFlexible = (lane: FaultLane): boolean => lane.isFlexible === true;

function dispatch(lane: FaultLane, now: Instant, input: ScheduleInput, effects: ScheduleEffects): void {
  switch (input.kind) {
    case 'inspected':
      return lane.inspected?.(now, input.round, input.node, input.answer, effects);
    case 'moment':
      return lane.moment?.(now, input.round, input.nodes, effects);
    case 'cued':
      return lane.cued?.(now, input.cue, effects);
    case 'served':
      return lane.served?.(now, input, effects);
    case 'begun':
      return lane.hits.begun(now, input.id, input.answer, effects);
    case 'ended':
      return lane.hits.ended(now, input.id, input.answer, effects);
    case 'stop':
      return lane.stop(now, effects);
    case 'tick':
      return undefined;
  }
}
