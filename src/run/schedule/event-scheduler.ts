/**
 * Injects one fault after each quiet point that requests one. The clients then wait until the fault has healed, unless
 * the round is one that keeps sending commands.
 */
import type { NodeId } from '../../core/ids.ts';
import type { Random } from '../../core/random.ts';
import { type Instant, nanoseconds, plus } from '../../core/time.ts';
import type { NemesisVariant, NemesisView, PlannedFault } from '../../nemesis/nemesis.ts';
import { primary } from '../../nemesis/targets.ts';
import type { DumpRequest } from '../../core/store-commands.ts';
import type { ScheduleEffects } from './fault-record.ts';
import { VariantBag, fitsActiveFaults } from './periodic-scheduler.ts';
import { type CompletedOperation, FaultScheduler } from './scheduler.ts';
import type { SchedulerContext } from './scheduler-context.ts';
import { type NemesisSelection, callsAdmin } from './selection.ts';

type Event = NonNullable<DumpRequest['event']>;

interface Request {
  readonly event: Event;
  readonly lead: number;
  readonly holdsFor: number | undefined;
  readonly repeats: boolean;
}

type Stage = { readonly until: Instant } & (
  | ({ readonly kind: 'inspecting' } & Request)
  | { readonly kind: 'leading'; readonly event: Event; readonly fault: Timed }
  | { readonly kind: 'loading' | 'resuming' }
);

interface Choice {
  readonly selection: NemesisSelection;
  readonly variant: NemesisVariant;
}

type Planned = Choice & { readonly planned: PlannedFault };

/** A planned fault, and how long to hold it, in nanoseconds. */
type Timed = Planned & { readonly duration: number };

/**
 * The probability that nodes stopped between two quiet points stay down long enough for a failover. Otherwise they
 * restart at once, because waiting rarely finds a bug.
 */
const longProbability = 0.2;

/**
 * After this fraction of a round's load time, the clients pause until the fault has healed. Otherwise the next rounds
 * could pass without a fault of their own.
 */
const loadFraction = 0.9;

const hasLoad = (event: Event): event is number => typeof event === 'number';

/** A fault of the disk or of packets has an effect only while commands are sent. */
const needsLoad = ({ nemesis }: NemesisSelection): boolean =>
  nemesis.needs.some((kind) => kind === 'disk' || kind === 'packets');

export class EventScheduler extends FaultScheduler<Stage> {
  protected override readonly endsAtLastResponse = true;
  /** The nemeses, each with its variants. The one that has waited longest for its turn comes first. */
  #queue: readonly { readonly selection: NemesisSelection; readonly bag: VariantBag }[];
  /** The previous fault if it was an admin call, and the leader before that call. */
  #lastCall: { readonly choice: Choice; readonly leader: NodeId } | undefined;
  /** The admin function after which the leader was last seen to have changed. */
  #failover: Choice | undefined;
  #lastUnderLoad: Timed | undefined;
  /**
   * How many more faults were requested with commands running than with an idle client. It is negative if there were
   * fewer.
   */
  #loadSurplus = 0;

  constructor(selections: readonly NemesisSelection[], context: SchedulerContext, random: Random) {
    super(context, random);
    this.#queue = random.shuffle(selections).map((selection, index) => ({
      selection,
      bag: new VariantBag(selection.variants, random.fork(`bag ${index}`)),
    }));
  }

  override onOperation(now: Instant, { request = {} }: CompletedOperation, effects: ScheduleEffects): void {
    const { event, lead = 0, holdsFor, repeats = false } = request;
    if (event === undefined || this.isStopped || this.until !== null) return;
    this.#holdClients(now, effects);
    this.stage = { kind: 'inspecting', event, lead, holdsFor, repeats, until: plus(now, this.context.inspectTimeout) };
    this.poll.open(effects);
  }

  /** Also releases the clients, which would otherwise wait for the end of a fault that this call has already ended. */
  override stop(now: Instant, effects: ScheduleEffects): void {
    super.stop(now, effects);
    effects.pauseClients(now);
  }

  protected endStage(now: Instant, stage: Stage, effects: ScheduleEffects): void {
    this.stage = null;
    if (stage.kind === 'loading') return this.#holdClients(now, effects);
    if (stage.kind === 'leading') return this.#inject(now, stage.event, stage.fault, effects);
    const fault = stage.kind === 'inspecting' ? this.#choose(stage, this.closePoll()) : undefined;
    if (stage.kind === 'inspecting' && fault !== undefined) {
      if (stage.lead === 0) return this.#inject(now, stage.event, fault, effects);
      this.stage = { kind: 'leading', event: stage.event, fault, until: plus(now, nanoseconds(stage.lead)) };
    }
    effects.pauseClients(now);
  }

  #choose({ event, holdsFor, repeats }: Request, view: NemesisView): Timed | undefined {
    const last = this.#lastUnderLoad;
    if (repeats && last !== undefined) {
      // To reproduce a failure, the fault may have to hit the same nodes, or the same roles, such as the current leader.
      // These differ after a failover, so choose one of the two at random.
      const planned = this.random.chance(0.5) ? this.#planVariant(last, view) : null;
      return { ...last, planned: planned ?? last.planned };
    }
    const planned = this.#plan(event, view);
    const fault = planned && { ...planned, duration: this.#drawDuration(event, planned.selection, holdsFor) };
    if (hasLoad(event)) this.#lastUnderLoad = fault;
    // Do not count a requested restart, because it only follows up on an earlier fault.
    if (event !== 'restart') this.#loadSurplus += hasLoad(event) ? 1 : -1;
    return fault;
  }

  #inject(now: Instant, event: Event, fault: Timed, effects: ScheduleEffects): void {
    const named = { nemesis: fault.selection.nemesis.name, variant: fault.variant.name, ...fault.planned };
    this.tracker.start(now, named, (startedAt) => plus(startedAt, nanoseconds(Math.ceil(fault.duration))), effects);
    if (!hasLoad(event)) return;
    this.stage = { kind: 'loading', until: plus(now, nanoseconds(Math.ceil(loadFraction * event))) };
    effects.pauseClients(now);
  }

  protected override onEnded(now: Instant): void {
    if (!this.isStopped) this.stage = { kind: 'resuming', until: now };
  }

  /** Pauses the clients for as long as a fault can take. They resume as soon as it has ended. */
  #holdClients(now: Instant, effects: ScheduleEffects): void {
    const { inspectTimeout, resultTimeout, interval } = this.context;
    effects.pauseClients(plus(now, nanoseconds(inspectTimeout + 2 * resultTimeout + interval)));
  }

  #plan(event: Event, view: NemesisView): Planned | undefined {
    const leader = primary(view);
    const call = this.#lastCall;
    if (call !== undefined && leader !== null && leader !== call.leader) this.#failover = call.choice;
    const next = this.#planPreferred(event, view) ?? this.#planInTurn(event, view);
    this.#lastCall =
      next !== undefined && callsAdmin(next.selection) && leader !== null ? { choice: next, leader } : undefined;
    return next;
  }

  /** Plans the fault that the event asks for. Returns undefined if the run has no such fault. */
  #planPreferred(event: Event, view: NemesisView): Planned | undefined {
    const choice = event === 'failover' ? this.#failover : event === 'restart' ? this.#findRestart() : undefined;
    const planned = choice === undefined ? null : this.#planVariant(choice, view);
    return choice === undefined || planned === null ? undefined : { ...choice, planned };
  }

  #findRestart(): Choice | undefined {
    return this.#queue
      .filter(({ selection }) => selection.nemesis.needs.includes('kill'))
      .flatMap(({ selection }) => selection.variants.map((variant) => ({ selection, variant })))
      .find(({ variant }) => variant.name === 'all');
  }

  #planInTurn(event: Event, view: NemesisView): Planned | undefined {
    const candidates = this.#queue.filter(({ selection }) => hasLoad(event) || !needsLoad(selection));
    // Prefer disk and packet faults, which have an effect only while commands run, unless most faults so far ran with
    // commands. For a failover, prefer admin functions: try one after another until one has moved the leadership.
    const goesFirst = event === 'failover' ? callsAdmin : this.#loadSurplus <= 0 ? needsLoad : () => false;
    for (const entry of candidates.toSorted(
      (one, other) => Number(goesFirst(other.selection)) - Number(goesFirst(one.selection)),
    )) {
      const { selection, bag } = entry;
      const dealt = bag.deal((variant) => this.#planVariant({ selection, variant }, view));
      if (dealt === null) continue;
      this.#queue = [...this.#queue.filter((other) => other !== entry), entry];
      return { selection, ...dealt };
    }
    return undefined;
  }

  #planVariant({ selection, variant }: Choice, view: NemesisView): PlannedFault | null {
    const planned = variant.plan(view);
    return planned !== null && fitsActiveFaults(planned.fault, this.context, selection.exceedsAssumptions !== true)
      ? planned
      : null;
  }

  /**
   * Returns how long to hold a fault. If the client keeps sending commands, the default is at most half of the time for
   * which it sends, so that commands also arrive during the recovery.
   */
  #drawDuration(event: Event, selection: NemesisSelection, holdsFor: number | undefined): number {
    if (callsAdmin(selection)) return 0;
    if (hasLoad(event)) return holdsFor ?? (this.random.unit() * event) / 2;
    // A fault that does not stop a node needs some time to have any effect.
    const isLong = this.random.chance(longProbability) || !selection.nemesis.needs.includes('kill');
    return isLong ? this.context.interval : 0;
  }
}
