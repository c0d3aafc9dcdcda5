/**
 * Injects the faults of a run. The schedule decides which faults to inject and when, the environment applies them, and
 * the journal records them.
 */
import { effectsOf } from 'knossos-ts';
import { traitsOf } from '../../core/environment-traits.ts';
import { maxPodRestart } from '../../protocol/store-timing.ts';
import { capabilitiesOf } from '../../protocol/system-capabilities.ts';
import { strictestAssumptions } from '../plan/assumptions.ts';
import { judgesLastMajority } from './supervised-liveness.ts';
import type { NodeId } from '../../core/ids.ts';
import { seeded } from '../../core/random.ts';
import { since, type Cancel, type Duration, type Instant, nanoseconds } from '../../core/time.ts';
import type { World } from '../../environments/environment.ts';
import type { ClockSkew, Result, Faults, MembershipFault } from '../../environments/faults.ts';
import type { ChurnOptions } from '../schedule/churn/scheduler.ts';
import { type FailoverOptions, lastScenarioPaces } from '../schedule/failovers/plan.ts';
import type { FaultChange, FaultRecord, ScheduleEffects } from '../schedule/fault-record.ts';
import { WaveSchedule } from '../schedule/real/wave-schedule.ts';
import {
  type FaultSchedule,
  Schedule,
  type SchedulePlan,
  type ScheduleInput,
  type ShortFaultOptions,
} from '../schedule/schedule.ts';
import type { CompletedOperation, FaultOrder } from '../schedule/scheduler.ts';
import { shortFaultStyles } from '../schedule/short-fault-style.ts';
import { type DumpRequest, readDump } from '../../core/store-commands.ts';
import { isReadOnly } from '../../protocol/key-value.ts';
import { boundedClocks } from '../plan/clocks.ts';
import { estimatePace } from '../plan/fault-pattern.ts';
import {
  type Test,
  canFollowBroadcasts,
  claimsOf,
  faultNemesisNames,
  nodesByRole,
  primaryTargets,
  hasFixedFaults,
  paceIn,
  scheduleIn,
} from '../plan/plan.ts';
import { injectedFaults } from '../plan/scheduled-faults.ts';
import type { Mark, MarkOf } from '../history/marks.ts';
import { mayHaveLastingEffect } from '../plan/recovery-policy.ts';
import type { EndedOperation, Operations } from './operations.ts';
import type { Pacing } from '../schedule/scheduler-context.ts';
import { loadOf } from '../plan/load.ts';

export interface FaultInjectorOptions extends Pick<ScheduleEffects, 'finished'> {
  readonly clients: Pick<Operations, 'pauseClients' | 'sendRequest' | 'sendCall' | 'replaceKeys'>;
  readonly schedule: FaultSchedule;
  readonly world: World;
  readonly faults: Faults;
  readonly mark: (mark: Mark) => void;
  /** Whether a removed node is stopped, as the nodes of a store are. */
  readonly stopsRemoved: boolean;
}

export class FaultInjector {
  /** The nodes that need not recover: their data was corrupted, they rightly refuse to start, or they did not rejoin. */
  readonly exempt: Set<string> = new Set();
  /**
   * The removals that a store has not undone in time. A store may refuse a change, so they do not count as unhealed.
   * Instead, the checks leave out their nodes, whose membership is indeterminate.
   */
  readonly removals: MembershipFault[] = [];
  readonly #options: FaultInjectorOptions;
  readonly #effects: ScheduleEffects;
  readonly #active = new Map<number, FaultRecord>();
  /** The skews of all clock faults so far. */
  readonly #skews: ClockSkew[] = [];
  #unhealed = 0;
  #cancelWake: Cancel = () => {};
  #closed = false;
  #isDone = false;
  #done: () => void = () => {};

  constructor(options: FaultInjectorOptions) {
    this.#options = options;
    const { faults, clients } = options;
    this.#effects = {
      start: (id, fault) => faults.inject(id, fault, (result) => this.#step({ kind: 'started', id, result })),
      end: (id) => faults.heal(id, (result) => this.#step({ kind: 'ended', id, result })),
      inspect: (requestId, node) =>
        faults.inspect(node, (result) => this.#step({ kind: 'inspected', requestId, node, result })),
      awaitInput: (requestId, random) =>
        faults.awaitInput?.(random, (nodes) => this.#step({ kind: 'nodeInput', requestId, nodes })),
      watchTriggers: (favoured) =>
        faults.watchTriggers?.(favoured, (trigger) => this.#step({ kind: 'triggered', trigger })),
      countSteps: (countdown) => faults.countSteps?.(countdown),
      watchStalls: (accepts) =>
        faults.watchStalls?.(
          accepts && {
            accepts: (candidate) => accepts(options.world.now(), candidate),
            done: (fault) => this.#step({ kind: 'stalled', fault }),
          },
        ),
      replaceKeys: () => clients.replaceKeys(),
      pauseClients: (until) => clients.pauseClients(until),
      sendRequest: (home, purpose, key) => clients.sendRequest(home, purpose, key),
      readKey: (home, key) => clients.sendCall(home, () => true, key),
      finished: options.finished,
      wakeAt: (at) => this.#wakeAt(at),
      record: (change, record) => this.#record(change, record),
      done: () => {
        this.#cancelWake();
        this.#isDone = true;
        this.#done();
      },
    };
  }

  /** The active faults, in order of injection. */
  get active(): readonly FaultRecord[] {
    return [...this.#active.values()];
  }

  /** The number of faults that have ended but are not confirmed to be healed. */
  get unhealed(): number {
    return this.#unhealed;
  }

  /** Whether every fault has ended and is confirmed to be healed. */
  get isHealed(): boolean {
    return this.#active.size === 0 && this.#unhealed === 0;
  }

  /**
   * An upper bound on how far the clock faults so far have set any node's wall clock ahead. Keys with a TTL may expire
   * that much earlier.
   */
  get clockLead(): Duration {
    const now = this.#options.world.now();
    const leads = this.#skews.map((skew) => Math.abs(skew.type === 'drift' ? skew.rate * now : skew.by));
    return nanoseconds(Math.ceil(leads.reduce((sum, lead) => sum + lead, 0)));
  }

  /** Whether a disk fault is still waiting for a node to write. */
  get awaitsWrite(): boolean {
    return this.active.some(({ fault, startedAt }) => fault.kind === 'disk' && startedAt === null);
  }

  start(): void {
    this.#options.faults.watchExpiry?.((id) => this.#step({ kind: 'expired', id }));
    this.#step({ kind: 'tick' });
  }

  /** Must be called whenever an operation completes. */
  ended(operation: EndedOperation): void {
    if (this.#options.schedule.observesOperations)
      this.#step({ kind: 'completed', ...toCompletedOperation(operation) });
  }

  /** Injects or heals a fault of a script. */
  order(order: FaultOrder): void {
    this.#step({ kind: 'order', ...order });
  }

  /**
   * Heals all faults. Calls `done` once every heal has been confirmed or has timed out. If `stop` is called again
   * before that, only the newer `done` is called.
   */
  stop(done: () => void): void {
    if (this.#isDone) return done();
    this.#done = done;
    this.#step({ kind: 'stop' });
  }

  close(): void {
    this.#closed = true;
    this.#cancelWake();
  }

  #step(input: ScheduleInput): void {
    if (!this.#closed) this.#options.schedule.step(this.#options.world.now(), input, this.#effects);
  }

  #wakeAt(at: Instant): void {
    this.#cancelWake();
    this.#cancelWake = this.#options.world.after(since(this.#options.world.now(), at), () =>
      this.#step({ kind: 'tick' }),
    );
  }

  #record(change: FaultChange, record: FaultRecord): void {
    const { id, nemesis, variant, targets, nodes, fault } = record;
    this.#active.set(id, record);
    if (change === 'begin' && fault.kind === 'clock') this.#skews.push(fault.skew);
    if (change === 'begin') return this.#options.mark({ mark: 'begin', id, nemesis, variant, targets, nodes, fault });
    const { kind } = fault;
    if (kind === 'corrupt') for (const node of fault.nodes) this.exempt.add(node);
    // A fault at one call may lose just one write, which shows only after the restart.
    if (change !== 'ended' && kind === 'disk' && fault.trouble.type === 'call') this.#options.clients.replaceKeys();
    if (change === 'end') return this.#options.mark({ mark: 'end', id, kind });
    if (change === 'ended') this.#active.delete(id);
    if (change === 'ended' && record.healed?.ok !== true) {
      if (kind === 'membership' && this.#options.stopsRemoved) {
        this.removals.push(fault);
        this.exempt.add(fault.node);
      } else this.#unhealed++;
    }
    this.#options.mark({
      mark: change,
      id,
      kind,
      ...toMarkFields(change === 'begun' ? record.confirmation : record.healed),
    });
  }
}

function toCompletedOperation({ call, outcome, node, invokedAt }: EndedOperation): CompletedOperation {
  const { f, key } = call;
  if (f === readDump) return { f, key, result: 'read-ok', request: call.value as DumpRequest };
  const effects =
    outcome.type === 'ok' ? effectsOf({ f, key, input: call.value, type: 'ok', output: outcome.value }) : null;
  const isDone = effects !== null && !effects.refused;
  if (isReadOnly(call)) return { f, key, node, result: isDone ? 'read-ok' : 'read-not-ok' };
  const wroteAfter = isDone && !effects.readOnly ? invokedAt : undefined;
  return {
    f,
    key,
    node,
    wroteAfter,
    result: isDone ? 'write-ok' : 'write-not-ok',
    isRefused: effects?.refused === true,
  };
}

const toMarkFields = (answer: Result<string> | null): Pick<MarkOf<'begun' | 'ended'>, 'held' | 'text' | 'effects'> =>
  answer === null
    ? { held: false, text: 'The environment did not respond.' }
    : answer.ok
      ? { held: true, text: answer.value, ...(answer.effects && { effects: answer.effects }) }
      : { held: false, text: answer.error };

/** Creates the fault schedule of a test. */
export function createSchedule(
  test: Test,
  nodes: readonly NodeId[],
  pacing?: Pacing,
  onScenario?: FailoverOptions['onScenario'],
): FaultSchedule {
  const { pattern } = test.plan;
  if (pattern.kind !== 'rounds')
    return new Schedule({
      ...schedulePlan(test, nodes),
      pacing,
      anyVariant: test.plan.nemeses,
      shortFaults: shortFaultOptions(test, onScenario),
      waitsForWorkload: loadOf(test).asksForFaults,
      hasQuietPeriods: needsQuietPeriods(test),
    });
  return new WaveSchedule(schedulePlan(test, nodes), {
    pattern: pattern.name,
    pace: pattern.pace ?? estimatePace(test),
    timeLimit: test.plan.timeLimit,
    style: shortFaultStyles[test.system.kind],
    hasByzantineQuorums: test.system.countByzantine !== undefined,
  });
}

const schedulePlan = (test: Test, nodes: readonly NodeId[]): SchedulePlan => ({
  selections: test.selections,
  nodes,
  roles: nodesByRole(test),
  interval: test.plan.nemesisInterval,
  ...(traitsOf(test.plan.environment).restartsKilledNodes && { resultTimeout: maxPodRestart }),
  random: seeded(test.plan.seed).fork('nemesis'),
  assumes: strictestAssumptions(claimsOf(test)),
  clocks: boundedClocks(test),
  stopsRemoved: capabilitiesOf(test.system).stopsRemovedNodes,
  awaitsLeader: primaryTargets(test),
  upgraded: new Set(),
  script: hasFixedFaults(test.plan) ? (start) => injectedFaults(test.plan, start) : undefined,
  matchesRoles: scheduleIn(test.plan)?.matchesRoles,
});

/**
 * Whether the schedule must insert fault-free periods. They are needed only with several periodic nemeses. Short faults
 * leave their own gaps, and the faults of a schedule or a script have fixed times.
 */
const needsQuietPeriods = (test: Test): boolean =>
  faultNemesisNames(test).length > 1 && test.plan.pattern.kind === 'long' && !loadOf(test).asksForFaults;

function shortFaultOptions(
  { plan, system, workload, selections }: Test,
  onScenario: FailoverOptions['onScenario'],
): ShortFaultOptions | undefined {
  const { pattern, timeLimit, workloadOptions } = plan;
  const pace = paceIn(plan);
  if (pace === undefined) return undefined;
  // With quorum churn, the fault-free period comes at the start of the main phase instead of at its end.
  const churn = {
    endsAtStall: plan.liveness && judgesLastMajority({ plan, system }),
    functions: workload.functions(workloadOptions),
    membership: churnMembership(system, plan.nodes),
    hasByzantineQuorums: system.countByzantine !== undefined,
  };
  const style = shortFaultStyles[system.kind];
  if (pattern.kind === 'churn')
    return {
      pace,
      style,
      within: timeLimit,
      churn: { transitions: pattern.changes, preset: pattern.profile, ...churn },
    };
  if (pattern.kind === 'failovers') {
    const failovers = {
      clientsPerNode: Math.ceil(plan.concurrency / plan.nodes.length),
      // Without elections, an outage is expected while the leader is away. The liveness phase is skipped after faults that
      // may have a lasting effect.
      endsAtStall:
        !pattern.needsNoElection && judgesLastMajority({ plan, system }) && !selections.some(mayHaveLastingEffect),
      needsNoElection: pattern.needsNoElection,
      repeats: pattern.scenarios,
      onScenario,
    };
    return { pace, style, failovers, within: nanoseconds(Math.max(pace, timeLimit - lastScenarioPaces * pace)) };
  }
  const quiet = style.quietPaces * pace;
  const followsBroadcasts =
    canFollowBroadcasts({ system, selections }) && seeded(plan.seed).fork('follows').chance(0.8);
  return { pace, style, followsBroadcasts, within: nanoseconds(Math.max(timeLimit / 2, timeLimit - quiet)) };
}

function churnMembership(system: Test['system'], nodes: readonly NodeId[]): ChurnOptions['membership'] {
  const membership = system.kind === 'protocol' ? system.membership : undefined;
  return (
    membership && {
      members: (inspection) => membership.members(inspection),
      fewest: membership.fewest ?? Math.ceil(nodes.length / 2),
    }
  );
}
