/**
 * Injects exactly the given faults. The faults of a schedule file start at their recorded times, and those of a script
 * start when a `FaultOrder` arrives.
 */
import { type Instant, instant, plus, seconds } from '../../core/time.ts';
import type { Random } from '../../core/random.ts';
import { type FaultId, isMessageFault, stoppedNodes } from '../../environments/faults.ts';
import type { ScheduleEffects } from './fault-record.ts';
import { type RecordedFault, RoleMapping } from './role-mapping.ts';
import { type FaultOrder, FaultScheduler } from './scheduler.ts';
import type { SchedulerContext } from './scheduler-context.ts';

export interface ScriptedFault extends RecordedFault {
  readonly nemesis: string;
  /** When to inject the fault, measured from the start of the cluster. */
  readonly at: Instant;
  readonly until: Instant;
}

/** While `inspecting`, the faults that are due wait for the nodes to report their roles. */
interface Stage {
  readonly kind: 'waiting' | 'inspecting';
  readonly until: Instant | null;
}

/**
 * The end time of a fault with no planned end. Such a fault lasts until a `FaultOrder` heals it, or until the main
 * phase ends.
 */
export const openEnd: Instant = instant(Number.MAX_SAFE_INTEGER);

/**
 * How long before the end of a `hold` fault the clients resume. They are paused for the earlier part of the hold,
 * because their calls are costly, and leases expire even if the clients are idle.
 */
const activeEndOfHold = seconds(3);

export class ScriptedScheduler extends FaultScheduler<Stage> {
  protected override readonly endsAtLastResponse = true;
  /**
   * Maps the recorded nodes to the nodes that now have their roles. Null if faults hit the nodes that the script names.
   */
  readonly #roles: RoleMapping | null;
  /** The faults still to inject, in time order. */
  #waiting: readonly ScriptedFault[];
  readonly #ordered = new Map<number, FaultId>();

  /** With `matchesRoles`, faults hit the nodes that have the recorded roles when the fault starts. */
  constructor(faults: readonly ScriptedFault[], context: SchedulerContext, random: Random, matchesRoles = false) {
    super(context, random);
    this.#roles = matchesRoles ? new RoleMapping() : null;
    this.#waiting = faults.toSorted((one, other) => one.at - other.at);
    this.stage = { kind: 'waiting', until: this.#waiting[0]?.at ?? null };
  }

  override onOrder(now: Instant, { id, inject }: FaultOrder, effects: ScheduleEffects): void {
    const started = this.#ordered.get(id);
    if (started !== undefined) this.tracker.release(now, started, effects);
    else if (inject !== null)
      this.#ordered.set(
        id,
        this.tracker.start(now, inject, () => openEnd, effects),
      );
  }

  protected endStage(now: Instant, stage: Stage, effects: ScheduleEffects): void {
    if (this.#roles === null || stage.kind === 'inspecting') this.#startDue(now, effects);
    else this.#inspect(now, effects);
  }

  /** Inspects the nodes. Skips killed and paused nodes, because waiting for them would delay the fault. */
  #inspect(now: Instant, effects: ScheduleEffects): void {
    const { nodes, active, inspectTimeout } = this.context;
    const stopped = [...active.values()].flatMap(({ fault }) => stoppedNodes(fault));
    const running = nodes.filter((node) => !stopped.includes(node));
    if (running.length === 0) return this.#startDue(now, effects);
    this.stage = { kind: 'inspecting', until: plus(now, inspectTimeout) };
    this.poll.open(effects, running);
  }

  #startDue(now: Instant, effects: ScheduleEffects): void {
    const { nodes, active } = this.context;
    const inspections = this.poll.close();
    const due = this.#waiting.filter(({ at }) => at <= now);
    this.#waiting = this.#waiting.slice(due.length);
    this.stage = { kind: 'waiting', until: this.#waiting[0]?.at ?? null };
    for (const scripted of due) {
      const { at: _at, primary: _primary, until, ...planned } = scripted;
      const renamed = this.#roles?.apply(scripted, { nodes, inspections, active: [...active.values()] });
      const onConfirmed = (): Instant => {
        const { fault } = planned;
        if (isMessageFault(fault) && fault.weather.effect === 'hold' && until !== openEnd)
          effects.pauseClients(instant(until - activeEndOfHold));
        return until;
      };
      this.tracker.start(now, { ...planned, ...renamed }, onConfirmed, effects);
    }
  }
}
