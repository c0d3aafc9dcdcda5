/** Injects exactly the faults of a script, at the scripted times. */
import type { Instant } from '../core/time.ts';
import type { ScheduleEffects } from './fault-record.ts';
import { FaultTracker } from './fault-tracker.ts';
import type { PlannedFault } from './nemesis.ts';
import { type FaultScheduler, earlier } from './scheduler.ts';
import type { SchedulerContext } from './scheduler-context.ts';

export interface ScriptedFault extends PlannedFault {
  readonly nemesis: string;
  readonly variant: string;
  /** When to inject the fault, measured from the start of the cluster. */
  readonly at: Instant;
  readonly until: Instant;
}

export class ScriptedScheduler implements FaultScheduler {
  readonly tracker: FaultTracker;
  /** The faults still to inject, in time order. */
  #waiting: readonly ScriptedFault[];

  constructor(faults: readonly ScriptedFault[], context: SchedulerContext) {
    this.tracker = new FaultTracker(context);
    this.#waiting = faults.toSorted((one, other) => one.at - other.at);
  }

  get until(): Instant | null {
    return earlier(this.tracker.until, this.#waiting[0]?.at ?? null);
  }

  stop(now: Instant, effects: ScheduleEffects): void {
    this.#waiting = [];
    this.tracker.stop(now, effects);
  }

  expire(now: Instant, effects: ScheduleEffects): void {
    this.tracker.expire(now, effects);
    const due = this.#waiting.filter(({ at }) => at <= now);
    this.#waiting = this.#waiting.slice(due.length);
    for (const { at: _at, until, ...planned } of due) this.tracker.start(now, planned, () => until, effects);
  }
}
