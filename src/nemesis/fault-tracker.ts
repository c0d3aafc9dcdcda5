/** Faults on their way: each is begun, held until its time, and ended, with a deadline for every answer. They may overlap. */
import { type Instant, inMilliseconds, plus } from '../core/time.ts';
import type { Result, FaultId } from '../environments/faults.ts';
import type { FaultRecord, ScheduleEffects } from './fault-record.ts';
import type { PlannedFault } from './nemesis.ts';
import type { SchedulerContext } from './schedule-state.ts';

/** A fault from its request until the answer to its end. `until`: the deadline of the stage. */
type TrackedFault = { readonly fault: FaultRecord; readonly until: Instant } & (
  | { readonly stage: 'starting'; readonly endTime: (startedAt: Instant) => Instant }
  | { readonly stage: 'holding' }
  | { readonly stage: 'ending' }
);

export class FaultTracker {
  readonly #context: SchedulerContext;
  readonly #afterEnd: (now: Instant) => void;
  #tracked: readonly TrackedFault[] = [];
  #stopping = false;

  /** `onEnded`: called when a fault has ended, or gave no answer to its end. */
  constructor(context: SchedulerContext, afterEnd: (now: Instant) => void = () => {}) {
    this.#context = context;
    this.#afterEnd = afterEnd;
  }

  /** The next deadline. Null if there is no fault. */
  get until(): Instant | null {
    return this.#tracked.length === 0 ? null : (Math.min(...this.#tracked.map(({ until }) => until)) as Instant);
  }

  /** A fault that is being held, and until when. Null if there is none. */
  get held(): { readonly until: Instant; readonly fault: FaultRecord } | null {
    return this.#tracked.find(({ stage }) => stage === 'holding') ?? null;
  }

  /** Whether some fault has waited for an answer for more than a quarter of the time that it may. */
  isResultLate(now: Instant): boolean {
    return this.#tracked.some(
      ({ stage, until }) => stage !== 'holding' && until - now < 0.75 * this.#context.resultTimeout,
    );
  }

  /** Null if the fault is over, or belongs to another lane. */
  stageOf(id: FaultId | undefined): TrackedFault['stage'] | null {
    return this.#tracked.find(({ fault }) => fault.id === id)?.stage ?? null;
  }

  /** Extends the hold of the faults that are being held to at least this instant. */
  holdUntil(at: Instant): void {
    this.#tracked = this.#tracked.map((entry) =>
      entry.stage === 'holding' && entry.until < at ? { ...entry, until: at } : entry,
    );
  }

  /** `endOf`: when the fault should end, from the instant at which it has begun. */
  start(
    now: Instant,
    planned: PlannedFault & { readonly nemesis: string; readonly variant: string },
    endTime: (startedAt: Instant) => Instant,
    effects: ScheduleEffects,
  ): FaultId {
    const { active, resultTimeout } = this.#context;
    const pending = { startedAt: null, confirmation: null, endAt: null, endedAt: null, healed: null };
    const id = this.#context.nextFault();
    const { nemesis, variant, ...rest } = planned;
    const fault = { id, nemesis, variant, ...rest, startAt: now, ...pending };
    active.set(id, { id, nemesis, fault: planned.fault, nodes: planned.nodes });
    this.#tracked = [...this.#tracked, { stage: 'starting', fault, until: plus(now, resultTimeout), endTime }];
    effects.record('begin', fault);
    effects.start(id, planned.fault);
    return id;
  }

  /** Ends a fault before its time. If it has not begun yet, it ends after the answer. */
  release(now: Instant, id: FaultId, effects: ScheduleEffects): void {
    const entry = this.#tracked.find(({ fault }) => fault.id === id);
    if (entry?.stage === 'holding') this.#end(now, entry, effects);
    if (entry?.stage === 'starting') this.#replace(entry, { ...entry, endTime: (startedAt) => startedAt });
  }

  /** Ends every fault. One that has not begun yet ends after the answer. */
  stop(now: Instant, effects: ScheduleEffects): void {
    this.#stopping = true;
    for (const entry of this.#tracked) if (entry.stage === 'holding') this.#end(now, entry, effects);
  }

  /** To be called when a deadline has passed. */
  expire(now: Instant, effects: ScheduleEffects): void {
    for (const entry of this.#tracked.filter(({ until }) => until <= now)) {
      if (entry.stage === 'starting') this.onStarted(now, entry.fault.id, this.#timeoutError(), effects);
      else if (entry.stage === 'holding') this.#end(now, entry, effects);
      else this.onEnded(now, entry.fault.id, this.#timeoutError(), effects);
    }
  }

  onStarted(now: Instant, id: FaultId, confirmation: Result<string>, effects: ScheduleEffects): void {
    const entry = this.#tracked.find(({ fault }) => fault.id === id);
    if (entry?.stage !== 'starting') return;
    const fault = { ...entry.fault, startedAt: now, confirmation };
    const held = { stage: 'holding', fault, until: entry.endTime(now) } as const;
    this.#replace(entry, held);
    effects.record('begun', fault);
    if (this.#stopping || held.until <= now) this.#end(now, held, effects);
  }

  onEnded(now: Instant, id: FaultId, healed: Result<string>, effects: ScheduleEffects): void {
    const entry = this.#tracked.find(({ fault }) => fault.id === id);
    if (entry?.stage !== 'ending') return;
    this.#replace(entry, null);
    this.#afterEnd(now);
    effects.record('ended', { ...entry.fault, endedAt: now, healed });
  }

  #end(now: Instant, entry: TrackedFault, effects: ScheduleEffects): void {
    const fault = { ...entry.fault, endAt: now };
    this.#replace(entry, { stage: 'ending', fault, until: plus(now, this.#context.resultTimeout) });
    effects.record('end', fault);
    effects.end(fault.id);
  }

  #replace(old: TrackedFault, entry: TrackedFault | null): void {
    this.#tracked = this.#tracked.flatMap((one) => (one !== old ? [one] : entry === null ? [] : [entry]));
  }

  #timeoutError(): Result<string> {
    return { ok: false, error: `no answer within ${inMilliseconds(this.#context.resultTimeout)} ms` };
  }
}
