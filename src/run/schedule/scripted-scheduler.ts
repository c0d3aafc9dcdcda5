/** Injects exactly the given faults: those of a schedule at their times, and those of a script when ordered. */
import type { NodeId } from '../../core/ids.ts';
import type { Inspection } from '../../core/inspection.ts';
import { type Instant, instant, plus } from '../../core/time.ts';
import type { FaultId, Result } from '../../environments/faults.ts';
import type { ScheduleEffects } from './fault-record.ts';
import { FaultTracker } from './fault-tracker.ts';
import { type RecordedFault, RoleMapping } from './role-mapping.ts';
import { type FaultOrder, type FaultScheduler, earlier } from './scheduler.ts';
import type { SchedulerContext } from './scheduler-context.ts';

export interface ScriptedFault extends RecordedFault {
  readonly nemesis: string;
  /** When to inject the fault, measured from the start of the cluster. */
  readonly at: Instant;
  readonly until: Instant;
}

interface InspectionRound {
  readonly round: number;
  readonly until: Instant;
  readonly pending: Set<NodeId>;
  readonly inspections: Map<NodeId, Inspection>;
}

/** The end of a fault that lasts until it is healed by an order, or until the end of the main phase. */
export const openEnd: Instant = instant(Number.MAX_SAFE_INTEGER);

export class ScriptedScheduler implements FaultScheduler {
  readonly tracker: FaultTracker;
  readonly #context: SchedulerContext;
  /** Null if faults hit the nodes that the script names. */
  readonly #roles: RoleMapping | null;
  /** The faults still to inject, in time order. */
  #waiting: readonly ScriptedFault[];
  /** Set while faults that are due wait for the nodes to report their roles. */
  #inspecting: InspectionRound | null = null;
  readonly #ordered = new Map<number, FaultId>();

  /** With `matchesRoles`, faults hit the nodes that have the recorded roles when the fault starts. */
  constructor(faults: readonly ScriptedFault[], context: SchedulerContext, matchesRoles = false) {
    this.tracker = new FaultTracker(context);
    this.#context = context;
    this.#roles = matchesRoles ? new RoleMapping() : null;
    this.#waiting = faults.toSorted((one, other) => one.at - other.at);
  }

  get until(): Instant | null {
    return earlier(this.tracker.until, this.#inspecting?.until ?? this.#waiting[0]?.at ?? null);
  }

  onOrder(now: Instant, { id, inject }: FaultOrder, effects: ScheduleEffects): void {
    const started = this.#ordered.get(id);
    if (started !== undefined) this.tracker.release(now, started, effects);
    else if (inject !== null)
      this.#ordered.set(
        id,
        this.tracker.start(now, inject, () => openEnd, effects),
      );
  }

  stop(now: Instant, effects: ScheduleEffects): void {
    this.#waiting = [];
    this.#inspecting = null;
    this.tracker.stop(now, effects);
  }

  expire(now: Instant, effects: ScheduleEffects): void {
    this.tracker.expire(now, effects);
    if ((this.#inspecting?.until ?? this.#waiting[0]?.at ?? Infinity) > now) return;
    if (this.#roles === null || this.#inspecting !== null) this.#startDue(now, effects);
    else this.#inspect(now, effects);
  }

  onInspection(now: Instant, round: number, node: NodeId, result: Result<Inspection>, effects: ScheduleEffects): void {
    if (this.#inspecting?.round !== round) return;
    if (result.ok) this.#inspecting.inspections.set(node, result.value);
    this.#inspecting.pending.delete(node);
    if (this.#inspecting.pending.size === 0) this.#startDue(now, effects);
  }

  /** Skips killed and paused nodes, because waiting for them would delay the fault. */
  #inspect(now: Instant, effects: ScheduleEffects): void {
    const { nodes, active, inspectTimeout } = this.#context;
    const stopped = [...active.values()].flatMap(({ fault }) =>
      fault.kind === 'kill' || fault.kind === 'pause' ? fault.nodes : [],
    );
    const running = nodes.filter((node) => !stopped.includes(node));
    if (running.length === 0) return this.#startDue(now, effects);
    const round = this.#context.nextRound();
    this.#inspecting = { round, until: plus(now, inspectTimeout), pending: new Set(running), inspections: new Map() };
    for (const node of running) effects.inspect(round, node);
  }

  #startDue(now: Instant, effects: ScheduleEffects): void {
    const { nodes, active } = this.#context;
    const inspections = this.#inspecting?.inspections ?? new Map<NodeId, Inspection>();
    this.#inspecting = null;
    const due = this.#waiting.filter(({ at }) => at <= now);
    this.#waiting = this.#waiting.slice(due.length);
    for (const scripted of due) {
      const { at: _at, primary: _primary, until, ...planned } = scripted;
      const renamed = this.#roles?.apply(scripted, { nodes, inspections, active: [...active.values()] });
      this.tracker.start(now, { ...planned, ...renamed }, () => until, effects);
    }
  }
}
