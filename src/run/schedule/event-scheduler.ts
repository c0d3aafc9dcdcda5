/**
 * Injects one fault in each round of a workload that has rounds. The workload asks for the fault with a quiet point. The
 * clients then wait until the fault has healed, unless the round is one that keeps sending commands.
 */
import type { Random } from '../../core/random.ts';
import { type Instant, nanoseconds, plus } from '../../core/time.ts';
import type { NemesisView, PlannedFault } from '../../nemesis/nemesis.ts';
import type { DumpRequest } from '../../core/store-commands.ts';
import type { ScheduleEffects } from './fault-record.ts';
import { VariantBag, fitsActiveFaults } from './periodic-scheduler.ts';
import { type CompletedOperation, FaultScheduler } from './scheduler.ts';
import type { SchedulerContext } from './scheduler-context.ts';
import { type NemesisSelection, callsAdmin } from './selection.ts';

type Event = NonNullable<DumpRequest['event']>;

type Stage = { readonly until: Instant } & (
  | { readonly kind: 'inspecting'; readonly event: Event }
  | { readonly kind: 'loading' | 'resuming' }
);

/**
 * The probability that a fault between two quiet points lasts long enough for a failover. The others end at once, because
 * waiting costs time and finds little.
 */
const longProbability = 0.2;

/**
 * After this fraction of a round's load time, the clients pause until the fault has healed. Otherwise the next rounds
 * could pass without a fault of their own.
 */
const loadShare = 0.9;

/** A fault of the disk or of packets has an effect only while commands are sent. */
const needsLoad = ({ nemesis }: NemesisSelection): boolean =>
  nemesis.needs.some((kind) => kind === 'disk' || kind === 'packets');

export class EventScheduler extends FaultScheduler<Stage> {
  protected override readonly endsAtLastResponse = true;
  /** The nemeses, each with its variants. The one that has waited longest for its turn comes first. */
  #queue: readonly { readonly selection: NemesisSelection; readonly bag: VariantBag }[];

  constructor(selections: readonly NemesisSelection[], context: SchedulerContext, random: Random) {
    super(context, random);
    this.#queue = random.shuffle(selections).map((selection, index) => ({
      selection,
      bag: new VariantBag(selection.variants, random.fork(`bag ${index}`)),
    }));
  }

  override onOperation(now: Instant, { event }: CompletedOperation, effects: ScheduleEffects): void {
    if (event === undefined || this.isStopped || this.until !== null) return;
    this.#holdClients(now, effects);
    this.stage = { kind: 'inspecting', event, until: plus(now, this.context.inspectTimeout) };
    this.round.open(effects);
  }

  protected endStage(now: Instant, stage: Stage, effects: ScheduleEffects): void {
    this.stage = null;
    if (stage.kind === 'loading') return this.#holdClients(now, effects);
    const fault = stage.kind === 'inspecting' ? this.#plan(stage.event, this.closeRound()) : undefined;
    if (stage.kind === 'inspecting' && fault !== undefined) {
      const duration = this.#drawDuration(stage.event, fault.selection);
      this.tracker.start(now, fault.planned, (startedAt) => plus(startedAt, nanoseconds(Math.ceil(duration))), effects);
      if (stage.event === 'quiet') return;
      this.stage = { kind: 'loading', until: plus(now, nanoseconds(Math.ceil(loadShare * stage.event))) };
    }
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

  #plan(event: Event, view: NemesisView) {
    const candidates = this.#queue.filter(({ selection }) => event !== 'quiet' || !needsLoad(selection));
    // Rounds with commands are rarer, so the nemeses that need them go first.
    for (const entry of candidates.toSorted(
      (one, other) => Number(needsLoad(other.selection)) - Number(needsLoad(one.selection)),
    )) {
      const { selection, bag } = entry;
      const dealt = bag.deal((variant): PlannedFault | null => {
        const planned = variant.plan(view);
        return planned !== null && fitsActiveFaults(planned.fault, this.context, selection.exceedsAssumptions !== true)
          ? planned
          : null;
      });
      if (dealt === null) continue;
      this.#queue = [...this.#queue.filter((other) => other !== entry), entry];
      return { selection, planned: { nemesis: selection.nemesis.name, variant: dealt.variant.name, ...dealt.planned } };
    }
    return undefined;
  }

  /** A fault under load heals in the first half of that load, so that the recovery meets commands too. */
  #drawDuration(event: Event, selection: NemesisSelection): number {
    if (callsAdmin(selection)) return 0;
    if (event !== 'quiet') return (this.random.unit() * event) / 2;
    // A fault that does not stop a node needs some time to have any effect.
    const isLong = this.random.chance(longProbability) || !selection.nemesis.needs.includes('kill');
    return isLong ? this.context.interval : 0;
  }
}
