/**
 * Strikes: short faults in quick succession, one at a time or several in a burst, mostly at the leader. Faults that last as long as
 * people break things reach few of the states that exist only for a moment, such as a leader that is cut off just after
 * it has answered. All times are multiples of `pace`, the longest timeout of the system.
 */
import type { NodeId } from '../core/ids.ts';
import type { Inspection } from '../core/inspection.ts';
import type { Random } from '../core/random.ts';
import { type Duration, type Instant, nanoseconds, plus } from '../core/time.ts';
import type { Result } from '../environments/faults.ts';
import { excess } from './bounds.ts';
import { type FaultLane, earlier } from './fault-lane.ts';
import type { ScheduleEffects } from './fault-record.ts';
import { Hits } from './hits.ts';
import type { NemesisView, PlannedFault } from './nemesis.ts';
import type { NemesisSelection } from './selection.ts';
import { type StrikeStyle, drawStyle } from './strike-style.ts';
import type { Shared } from './schedule-state.ts';
import { primary } from './targets.ts';

export interface StrikePlan {
  readonly selections: readonly NemesisSelection[];
  readonly pace: Duration;
  readonly first: Instant;
  /** From then on, no strike begins. */
  readonly until: Instant;
}

interface Next {
  readonly stage: 'pausing' | 'inspecting';
  readonly until: Instant;
  readonly burst: Burst;
}

/** Strikes that follow each other closely. */
interface Burst {
  /** The number of strikes that are still to come. */
  readonly left: number;
  /** The nodes of the strike before; empty for the first. */
  readonly partner: readonly NodeId[];
}

/** In multiples of the pace. */
const shortest = 0.05;

export class StrikeLane implements FaultLane {
  readonly hits: Hits;
  readonly #plan: StrikePlan;
  readonly #shared: Shared;
  readonly #random: Random;
  readonly #style: StrikeStyle;
  /** Whether every nemesis has had its turn. Until then, strikes are short, so that none is missing in the end. */
  #isEveryOneSeen = false;
  /** Those that have not had their turn. */
  #turns: readonly NemesisSelection[] = [];
  #next: Next | null;
  #round = 0;
  /** The last call for a moment. */
  #awaited = 0;
  #hasBackground = false;
  #inspections = new Map<NodeId, Inspection>();

  constructor(plan: StrikePlan, shared: Shared, random: Random) {
    this.#plan = plan;
    this.#shared = shared;
    this.hits = new Hits(shared);
    this.#random = random;
    this.#style = drawStyle(random.fork('style'));
    this.#next = { stage: 'pausing', until: plan.first, burst: this.#fresh() };
  }

  get until(): Instant | null {
    return earlier(this.hits.until, this.#next?.until ?? null);
  }

  stop(now: Instant, effects: ScheduleEffects): void {
    this.#next = null;
    this.hits.stop(now, effects);
  }

  expire(now: Instant, effects: ScheduleEffects): void {
    this.hits.expire(now, effects);
    const next = this.#next;
    if (next === null || next.until > now) return;
    if (next.stage === 'pausing') this.#inspect(now, next, effects);
    else this.#strike(now, next, effects);
  }

  inspected(_now: Instant, round: number, node: NodeId, answer: Result<Inspection>): void {
    if (round === this.#round && answer.ok) this.#inspections.set(node, answer.value);
  }

  /** Strikes as soon as the pause allows, at one of these nodes. */
  moment(now: Instant, round: number, nodes: readonly NodeId[]): void {
    if (round !== this.#awaited || this.#next?.stage !== 'pausing') return;
    this.#next = { stage: 'pausing', until: now, burst: { ...this.#next.burst, partner: nodes } };
  }

  /** Nodes that are well answer at once; the others must not hold up the strike. */
  #inspect(now: Instant, { burst }: Next, effects: ScheduleEffects): void {
    this.#round = this.#shared.nextRound();
    this.#inspections = new Map();
    this.#next = { stage: 'inspecting', until: plus(now, this.#times(0.002)), burst };
    for (const node of this.#shared.nodes) effects.inspect(this.#round, node);
  }

  #strike(now: Instant, { burst }: Next, effects: ScheduleEffects): void {
    const { active, nodes, assumes } = this.#shared;
    const random = this.#random;
    const view = { nodes, inspections: this.#inspections, active: [...active.values()], random, assumes };
    if (!this.#hasBackground) this.#beginBackground(now, view, effects);
    const drawn = this.#draw(view, burst.partner);
    if (drawn === null) return this.#pause(now, 0.2, this.#fresh(), effects);
    const { nemesis, planned } = drawn;
    const isQuick = planned.fault.kind === 'kill' && random.chance(this.#style.quickRestarts);
    const lasts = isQuick ? shortest : this.#drawLength();
    const rest = this.#isEveryOneSeen ? 0.2 + 1.3 * random.unit() : 0.2;
    const left = burst.left - 1;
    // Within a burst, short distances are as likely as long ones.
    if (left > 0) this.#pause(now, 0.01 * 150 ** random.unit(), { left, partner: planned.nodes }, effects);
    else this.#pause(now, lasts + rest, this.#fresh(), effects);
    const until = plus(now, this.#times(lasts));
    this.hits.begin(now, { nemesis, variant: 'strike', ...planned }, () => until, effects);
  }

  /** Every nemesis has its turn, as long as the fault stays within the assumptions. */
  #draw(
    view: NemesisView,
    partner: readonly NodeId[],
  ): { readonly nemesis: string; readonly planned: PlannedFault } | null {
    const { selections, pace } = this.#plan;
    // Other strikes may be in the way of a nemesis that has not had its first turn. Then it waits for their end.
    const mayWait = !this.#isEveryOneSeen && view.active.some(({ fault }) => fault.kind !== 'packets');
    const rest = mayWait ? [] : selections.filter((selection) => !this.#turns.includes(selection));
    for (const selection of [...this.#turns, ...view.random.shuffle(rest)]) {
      const { nemesis, variants } = selection;
      const planned = nemesis.strike?.(aim(view, partner), view, { pace, variants }) ?? null;
      if (planned === null || this.#exceeds(view, planned)) continue;
      const left = this.#turns.length === 0 ? view.random.shuffle(selections) : this.#turns;
      this.#turns = left.filter((one) => one !== selection);
      this.#isEveryOneSeen ||= this.#turns.length === 0;
      return { nemesis: nemesis.name, planned };
    }
    return null;
  }

  #exceeds({ assumes, active, nodes }: NemesisView, { fault }: PlannedFault): boolean {
    return excess(assumes, [...active.map((one) => one.fault), fault], nodes) !== null;
  }

  #fresh(): Burst {
    return { left: this.#style.burst, partner: [] };
  }

  /** Until then, or until the moment that the next strike waits for. */
  #pause(now: Instant, times: number, burst: Burst, effects: ScheduleEffects): void {
    const until = plus(now, this.#times(times));
    this.#next = until < this.#plan.until ? { stage: 'pausing', until, burst } : null;
    if (this.#next === null || !this.#random.chance(this.#style.moments)) return;
    this.#awaited = this.#shared.nextRound();
    effects.awaitMoment?.(this.#awaited, this.#random.fork(`moment ${this.#awaited}`));
  }

  #beginBackground(now: Instant, view: NemesisView, effects: ScheduleEffects): void {
    this.#hasBackground = true;
    if (!this.#style.background) return;
    const { selections, pace, until: last } = this.#plan;
    // It ends early, so that operations succeed without a fault.
    const until = plus(now, nanoseconds(Math.ceil(0.8 * (last - now))));
    for (const { nemesis, variants } of selections) {
      const planned = nemesis.background?.(view, { pace, variants });
      if (planned === undefined) continue;
      this.hits.begin(now, { nemesis: nemesis.name, variant: 'background', ...planned }, () => until, effects);
    }
  }

  /** Short ones are as likely as long ones. */
  #drawLength(): number {
    const longest = this.#isEveryOneSeen ? this.#style.longest : Math.min(1, this.#style.longest);
    return shortest * (longest / shortest) ** this.#random.unit();
  }

  #times(times: number): Duration {
    return nanoseconds(Math.ceil(times * this.#plan.pace));
  }
}

/** Mostly the leader, and often the same node twice. */
function aim(view: NemesisView, partner: readonly NodeId[]): NodeId {
  const { nodes, random, inspections } = view;
  const kind = random.unit();
  if (partner.length > 0 && kind < 0.4) return random.pick(partner);
  const leader = primary(view);
  if (leader !== null && kind < 0.7) return leader;
  if (kind < 0.85) {
    const roles = [...new Set([...inspections.values()].flatMap(({ role }) => role ?? []))];
    const role = roles.length === 0 ? null : random.pick(roles);
    const holders = nodes.filter((node) => inspections.get(node)?.role === role);
    if (holders.length > 0) return random.pick(holders);
  }
  return random.pick(nodes);
}
