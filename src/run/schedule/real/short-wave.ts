/**
 * Runs one wave of fault bursts or quorum churn on real nodes. Their schedulers are written for the simulation, where
 * faults and inspections take no time and every step of a node is visible. This adapter provides the same conditions:
 *
 * - The schedule's clock stands still while a fault is being injected or healed, and until restarted nodes respond. A
 *   slow start or a busy machine thus shortens neither a fault nor the time to recover from it.
 * - Requests that kill, pause, restart or resume the same node run one after another, so that each can be confirmed.
 * - Inspections and role changes come from polling, and a completed operation stands in for a step of its node.
 */
import type { NodeId } from '../../../core/ids.ts';
import { type Inspection, isLeading, roleInGroups } from '../../../core/inspection.ts';
import { type Instant, instant, plus, seconds } from '../../../core/time.ts';
import { type FaultId, failure, stoppedNodes, success } from '../../../environments/faults.ts';
import type { FaultRecord, ScheduleEffects } from '../fault-record.ts';
import { Schedule, type ScheduleInput, type SchedulePlan, type ShortFaultOptions } from '../schedule.ts';

/**
 * The longest time for which the schedule's clock stands still. If the environment has not responded by then, the clock
 * resumes, so that the request can time out.
 */
const maxStandstill = seconds(25);

/**
 * How long to wait for a restarted node to respond, in multiples of the pace. The wait is limited because some stores
 * do not respond without a quorum.
 */
const maxStartPaces = 10;

interface Request {
  readonly id: FaultId;
  readonly nodes: readonly NodeId[];
  /** Null once the request has been sent. */
  send: (() => void) | null;
}

export class ShortWave {
  readonly #schedule: Schedule;
  readonly #options: ShortFaultOptions;
  readonly #group: string | undefined;
  /** The nodes that belong only to other groups. */
  readonly #otherGroups = new Set<NodeId | undefined>();
  readonly #inspections: Map<NodeId, Inspection>;
  /** The nodes that each active fault kills or pauses. */
  readonly #stopped = new Map<FaultId, readonly NodeId[]>();
  /** The restarted nodes that have not responded yet, each with its deadline. */
  readonly #starting = new Map<NodeId, Instant>();
  #requests: readonly Request[] = [];
  /** The schedule's time, which starts at 0. */
  #clock = instant(0);
  /** The real time from which the schedule's clock advances. While that clock stands still, this lies in the future. */
  #runsFrom: Instant;
  #wakeAt: Instant | null = null;
  #awaitsStep = false;

  /** With `group`, the schedule sees only the leader and the terms of that replication group. */
  constructor(
    now: Instant,
    plan: SchedulePlan & { readonly shortFaults: ShortFaultOptions },
    inspections: ReadonlyMap<NodeId, Inspection>,
    group?: string,
  ) {
    this.#schedule = new Schedule(plan);
    this.#options = plan.shortFaults;
    this.#group = group;
    this.#inspections = new Map([...inspections].map(([node, one]) => [node, restrictToGroup(one, group)]));
    this.#runsFrom = now;
    for (const [node, { groups = [] }] of inspections)
      if (groups.length > 0 && groups.every(({ name }) => name !== group)) this.#otherGroups.add(node);
  }

  /** Like `Schedule.step`, but `inspected` inputs are the results of polling. The wave stops by itself. */
  step(now: Instant, input: ScheduleInput, host: ScheduleEffects): void {
    if (now > this.#runsFrom) {
      this.#clock = instant(this.#clock + now - this.#runsFrom);
      this.#runsFrom = now;
    }
    const step = (next: ScheduleInput): void => this.#schedule.step(this.#clock, next, effects);
    const effects = this.#adaptEffects(now, host, step);
    if (input.kind === 'tick') this.#wakeAt = null;
    for (const next of this.#adaptInput(input)) step(next);
    if (this.#clock >= this.#options.within && this.#schedule.active === 0) step({ kind: 'stop' });
    this.#sendRequests(now);
    const delay = this.#wakeAt === null ? this.#options.pace : Math.max(0, this.#wakeAt - this.#clock);
    host.wakeAt(instant(this.#runsFrom + delay));
  }

  #adaptInput(input: ScheduleInput): readonly ScheduleInput[] {
    if (input.kind === 'inspected') {
      const { node, result } = input;
      const before = this.#inspections.get(node) ?? { role: 'node' };
      if (!result.ok) return (this.#inspections.delete(node), []);
      const after = restrictToGroup(result.value, this.#group);
      this.#inspections.set(node, after);
      this.#starting.delete(node);
      const isSame = before.role === after.role && before.term === after.term && isLeading(before) === isLeading(after);
      return isSame ? [] : [{ kind: 'triggered', trigger: { kind: 'turn', node, before, after } }];
    }
    if (input.kind !== 'completed') return [input];
    // Ignore operations while a fault request is pending. They may have run before the fault took effect, so they are
    // no sign of progress.
    if (this.#requests.length > 0) return [];
    // Ignore operations in other groups. Their writes would end a fault before the targeted group has failed over.
    if (this.#options.churn !== undefined && this.#schedule.active > 0 && this.#otherGroups.has(input.node)) return [];
    if (!this.#awaitsStep || input.node === undefined) return [input];
    this.#awaitsStep = false;
    return [input, { kind: 'triggered', trigger: { kind: 'counted', nodes: [input.node] } }];
  }

  #adaptEffects(now: Instant, host: ScheduleEffects, step: (input: ScheduleInput) => void): ScheduleEffects {
    const enqueue = (id: FaultId, send: () => void): void => {
      this.#requests = [...this.#requests, { id, nodes: this.#stopped.get(id) ?? [], send }];
    };
    return {
      ...host,
      start: (id, fault) => {
        this.#stopped.set(id, stoppedNodes(fault));
        enqueue(id, () => host.start(id, fault));
      },
      end: (id) => enqueue(id, () => host.end(id)),
      record: (change, fault) => {
        if (change === 'begun' || change === 'ended')
          this.#requests = this.#requests.filter(({ id }) => id !== fault.id);
        if (change === 'ended') this.#onHealed(now, fault);
        host.record(change, fault);
      },
      inspect: (requestId, node) => {
        const known = this.#isStopped(node) ? undefined : this.#inspections.get(node);
        step({
          kind: 'inspected',
          requestId,
          node,
          result: known === undefined ? failure('no response') : success(known),
        });
      },
      watchTriggers: () => {},
      countSteps: () => void (this.#awaitsStep = true),
      // Ignore the client pauses of quorum churn. They exist only to save CPU time in simulation, and would not shorten
      // a real run.
      pauseClients: (until) =>
        host.pauseClients(this.#options.churn === undefined && until > this.#clock ? plus(now, maxStandstill) : now),
      finished: () => step({ kind: 'stop' }),
      wakeAt: (at) => void (this.#wakeAt = at),
    };
  }

  #onHealed(now: Instant, { id, fault }: FaultRecord): void {
    this.#stopped.delete(id);
    if (fault.kind !== 'kill') return;
    for (const node of fault.nodes) {
      this.#inspections.delete(node);
      this.#starting.set(node, instant(now + maxStartPaces * this.#options.pace));
    }
  }

  #isStopped(node: NodeId): boolean {
    return [...this.#stopped.values()].some((nodes) => nodes.includes(node));
  }

  /**
   * Sends each queued request that shares no node with an earlier request in the queue. Also decides when the
   * schedule's clock resumes.
   */
  #sendRequests(now: Instant): void {
    const waits = [...this.#starting].flatMap(([node, until]) => (this.#isStopped(node) ? [] : until));
    if (this.#requests.length === 0) this.#runsFrom = instant(Math.max(now, ...waits));
    const busy = new Set<NodeId>();
    for (const request of this.#requests) {
      if (request.send !== null && !request.nodes.some((node) => busy.has(node))) {
        request.send();
        request.send = null;
        this.#runsFrom = plus(now, maxStandstill);
      }
      for (const node of request.nodes) busy.add(node);
    }
  }
}

function restrictToGroup(inspection: Inspection, group: string | undefined): Inspection {
  if (group === undefined) return inspection;
  const status = inspection.groups?.find(({ name }) => name === group);
  if (status === undefined) return { role: 'node', groups: [] };
  return { ...status, role: roleInGroups([status]), groups: [status] };
}
