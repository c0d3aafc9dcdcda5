/** Faults on their way: each is begun, held until its time, and ended, with a deadline for every answer. They may overlap. */
import { type Instant, inMilliseconds, plus } from '../core/time.ts';
import type { Result, FaultId } from '../environments/faults.ts';
import type { FaultRecord, ScheduleEffects } from './fault-record.ts';
import type { PlannedFault } from './nemesis.ts';
import type { Shared } from './schedule-state.ts';

/** A fault from its request until the answer to its end. `until`: the deadline of the stage. */
type Hit = { readonly fault: FaultRecord; readonly until: Instant } & (
  | { readonly stage: 'beginning'; readonly endOf: (begunAt: Instant) => Instant }
  | { readonly stage: 'holding' }
  | { readonly stage: 'ending' }
);

export class Hits {
  readonly #shared: Shared;
  readonly #onEnded: (now: Instant) => void;
  #hits: readonly Hit[] = [];
  #stopping = false;

  /** `onEnded`: called when a fault has ended, or gave no answer to its end. */
  constructor(shared: Shared, onEnded: (now: Instant) => void = () => {}) {
    this.#shared = shared;
    this.#onEnded = onEnded;
  }

  /** The next deadline. Null if there is no fault. */
  get until(): Instant | null {
    return this.#hits.length === 0 ? null : (Math.min(...this.#hits.map(({ until }) => until)) as Instant);
  }

  /** A fault that is being held, and until when. Null if there is none. */
  get held(): { readonly until: Instant; readonly fault: FaultRecord } | null {
    return this.#hits.find(({ stage }) => stage === 'holding') ?? null;
  }

  /** Whether some fault has waited for an answer for more than a quarter of the time that it may. */
  isAnswerLate(now: Instant): boolean {
    return this.#hits.some(
      ({ stage, until }) => stage !== 'holding' && until - now < 0.75 * this.#shared.answerTimeout,
    );
  }

  /** Null if the fault is over, or belongs to another lane. */
  stageOf(id: FaultId | undefined): Hit['stage'] | null {
    return this.#hits.find(({ fault }) => fault.id === id)?.stage ?? null;
  }

  /** Extends the hold of the faults that are being held to at least this instant. */
  holdUntil(at: Instant): void {
    this.#hits = this.#hits.map((hit) => (hit.stage === 'holding' && hit.until < at ? { ...hit, until: at } : hit));
  }

  /** `endOf`: when the fault should end, from the instant at which it has begun. */
  begin(
    now: Instant,
    planned: PlannedFault & { readonly nemesis: string; readonly variant: string },
    endOf: (begunAt: Instant) => Instant,
    effects: ScheduleEffects,
  ): FaultId {
    const { active, answerTimeout } = this.#shared;
    const unanswered = { begunAt: null, proof: null, endAt: null, endedAt: null, healed: null };
    const id = this.#shared.nextFault();
    const { nemesis, variant, ...rest } = planned;
    const fault = { id, nemesis, variant, ...rest, beginAt: now, ...unanswered };
    active.set(id, { id, nemesis, fault: planned.fault, nodes: planned.nodes });
    this.#hits = [...this.#hits, { stage: 'beginning', fault, until: plus(now, answerTimeout), endOf }];
    effects.record('begin', fault);
    effects.begin(id, planned.fault);
    return id;
  }

  /** Ends a fault before its time. If it has not begun yet, it ends after the answer. */
  release(now: Instant, id: FaultId, effects: ScheduleEffects): void {
    const hit = this.#hits.find(({ fault }) => fault.id === id);
    if (hit?.stage === 'holding') this.#end(now, hit, effects);
    if (hit?.stage === 'beginning') this.#replace(hit, { ...hit, endOf: (begunAt) => begunAt });
  }

  /** Ends every fault. One that has not begun yet ends after the answer. */
  stop(now: Instant, effects: ScheduleEffects): void {
    this.#stopping = true;
    for (const hit of this.#hits) if (hit.stage === 'holding') this.#end(now, hit, effects);
  }

  /** To be called when a deadline has passed. */
  expire(now: Instant, effects: ScheduleEffects): void {
    for (const hit of this.#hits.filter(({ until }) => until <= now)) {
      if (hit.stage === 'beginning') this.begun(now, hit.fault.id, this.#noAnswer(), effects);
      else if (hit.stage === 'holding') this.#end(now, hit, effects);
      else this.ended(now, hit.fault.id, this.#noAnswer(), effects);
    }
  }

  begun(now: Instant, id: FaultId, proof: Result<string>, effects: ScheduleEffects): void {
    const hit = this.#hits.find(({ fault }) => fault.id === id);
    if (hit?.stage !== 'beginning') return;
    const fault = { ...hit.fault, begunAt: now, proof };
    const held = { stage: 'holding', fault, until: hit.endOf(now) } as const;
    this.#replace(hit, held);
    effects.record('begun', fault);
    if (this.#stopping || held.until <= now) this.#end(now, held, effects);
  }

  ended(now: Instant, id: FaultId, healed: Result<string>, effects: ScheduleEffects): void {
    const hit = this.#hits.find(({ fault }) => fault.id === id);
    if (hit?.stage !== 'ending') return;
    this.#replace(hit, null);
    this.#onEnded(now);
    effects.record('ended', { ...hit.fault, endedAt: now, healed });
  }

  #end(now: Instant, hit: Hit, effects: ScheduleEffects): void {
    const fault = { ...hit.fault, endAt: now };
    this.#replace(hit, { stage: 'ending', fault, until: plus(now, this.#shared.answerTimeout) });
    effects.record('end', fault);
    effects.end(fault.id);
  }

  #replace(old: Hit, hit: Hit | null): void {
    this.#hits = this.#hits.flatMap((one) => (one !== old ? [one] : hit === null ? [] : [hit]));
  }

  #noAnswer(): Result<string> {
    return { ok: false, error: `no answer within ${inMilliseconds(this.#shared.answerTimeout)} ms` };
  }
}
