/**
 * Tracks faults through their life cycle: inject, hold until the planned end, heal. Every request to the environment
 * has a timeout. Tracked faults may overlap.
 */
import { type Instant, inMilliseconds, plus } from '../../core/time.ts';
import type { Result, FaultId } from '../../environments/faults.ts';
import type { FaultRecord, ScheduleEffects } from './fault-record.ts';
import type { PlannedFault } from '../../nemesis/nemesis.ts';
import type { SchedulerContext } from './scheduler-context.ts';

/** A fault that has been requested and has not ended yet. `until` is the deadline of its current stage. */
type TrackedFault = { readonly fault: FaultRecord; readonly until: Instant } & (
  | { readonly stage: 'starting'; readonly endTime: (startedAt: Instant) => Instant }
  | { readonly stage: 'holding' }
  | { readonly stage: 'ending' }
);

export class FaultTracker {
  readonly #context: SchedulerContext;
  readonly #afterStart: (now: Instant) => void;
  readonly #afterEnd: (now: Instant, fault: FaultRecord) => void;
  #tracked: readonly TrackedFault[] = [];
  #stopping = false;

  /** `afterStart` and `afterEnd` are called when the injection and the healing of a fault complete or time out. */
  constructor(
    context: SchedulerContext,
    afterStart: (now: Instant) => void,
    afterEnd: (now: Instant, fault: FaultRecord) => void,
  ) {
    this.#context = context;
    this.#afterStart = afterStart;
    this.#afterEnd = afterEnd;
  }

  /** The next deadline, or null if no fault is tracked. */
  get until(): Instant | null {
    let next: Instant | null = null;
    for (const { until } of this.#tracked) if (next === null || until < next) next = until;
    return next;
  }

  /** The first fault in the `holding` stage and its planned end, or null if there is none. */
  get held(): { readonly until: Instant; readonly fault: FaultRecord } | null {
    return this.#tracked.find(({ stage }) => stage === 'holding') ?? null;
  }

  /** Whether some request to the environment has been pending for more than a quarter of its timeout. */
  isResultLate(now: Instant): boolean {
    return this.#tracked.some(
      ({ stage, until }) => stage !== 'holding' && until - now < 0.75 * this.#context.resultTimeout,
    );
  }

  /** Returns null if the fault has ended or belongs to another scheduler. */
  stageOf(id: FaultId | undefined): TrackedFault['stage'] | null {
    return this.#tracked.find(({ fault }) => fault.id === id)?.stage ?? null;
  }

  /** Extends every fault in the `holding` stage until at least `at`. */
  holdUntil(at: Instant): void {
    this.#tracked = this.#tracked.map((entry) =>
      entry.stage === 'holding' && entry.until < at ? { ...entry, until: at } : entry,
    );
  }

  /** Requests the injection of a fault. `endTime` computes when to heal it from the time at which it took effect. */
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

  /** Heals a fault early. If its injection is still pending, the fault is healed as soon as that completes. */
  release(now: Instant, id: FaultId, effects: ScheduleEffects): void {
    const entry = this.#tracked.find(({ fault }) => fault.id === id);
    if (entry?.stage === 'holding') this.#end(now, entry, effects);
    if (entry?.stage === 'starting') this.#replace(entry, { ...entry, endTime: (startedAt) => startedAt });
  }

  /** Heals every fault early, as `release` does. */
  releaseAll(now: Instant, effects: ScheduleEffects): void {
    for (const { fault } of this.#tracked) this.release(now, fault.id, effects);
  }

  /** Heals every fault. Faults whose injection is still pending are healed as soon as it completes. */
  stop(now: Instant, effects: ScheduleEffects): void {
    this.#stopping = true;
    for (const entry of this.#tracked) if (entry.stage === 'holding') this.#end(now, entry, effects);
  }

  /** Advances every fault whose deadline has passed. */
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
    this.#afterStart(now);
  }

  onEnded(now: Instant, id: FaultId, healed: Result<string>, effects: ScheduleEffects): void {
    const entry = this.#tracked.find(({ fault }) => fault.id === id);
    if (entry?.stage !== 'ending') return;
    this.#replace(entry, null);
    this.#afterEnd(now, entry.fault);
    effects.record('ended', { ...entry.fault, endedAt: now, healed });
  }

  #end(now: Instant, entry: TrackedFault, effects: ScheduleEffects): void {
    const fault = { ...entry.fault, endAt: now };
    this.#replace(entry, { stage: 'ending', fault, until: plus(now, this.#context.resultTimeout) });
    effects.record('end', fault);
    effects.end(fault.id);
  }

  #replace(old: TrackedFault, entry: TrackedFault | null): void {
    const index = this.#tracked.indexOf(old);
    if (index >= 0)
      this.#tracked = entry === null ? this.#tracked.toSpliced(index, 1) : this.#tracked.with(index, entry);
  }

  #timeoutError(): Result<string> {
    return { ok: false, error: `no response within ${inMilliseconds(this.#context.resultTimeout)} ms` };
  }
}
