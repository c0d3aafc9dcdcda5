/** The state that all phases of a run share: the clients, the fault injector, the watches and the current deadline. */
import type { Observation } from '../../core/observed/observations.ts';
import type { Choices } from '../../core/choices.ts';
import type { NodeExit } from '../../core/observed/exits.ts';
import { type Duration, type Instant, plus } from '../../core/time.ts';
import type { Cluster, World } from '../../environments/environment.ts';
import type { Faults } from '../../environments/faults.ts';
import type { Phase } from '../history/phase.ts';
import { type Test, scriptIn } from '../plan/plan.ts';
import type { Journal } from '../history/journal.ts';
import { type Mark, type MarkOf, markEvent } from '../history/marks.ts';
import { hasUnexcusedFinding, hasViolatedProperty } from '../judge/judge-run.ts';
import type { ScriptRecorder } from '../script/recorder.ts';
import type { Position } from '../plan/script.ts';
import { exitFindings } from '../../report/failure-id.ts';
import type { Cut } from './cut.ts';
import type { Director } from './director.ts';
import { EventRecorder } from './event-recorder.ts';
import { readDump } from '../../core/store-commands.ts';
import { capabilitiesOf } from '../../protocol/system-capabilities.ts';
import type { ClusterState } from '../facts/recovery-facts.ts';
import type { DurabilityCheck } from './checks/durability.ts';
import type { Liveness } from './checks/liveness.ts';
import { FaultInjector, createSchedule } from './fault-injector.ts';
import { type Guard, guardedFaults, guardedWorld } from './guard.ts';
import { type EndedOperation, type Operations, createOperations } from './operations.ts';
import { withoutClockFaults } from './omitted-clock-faults.ts';
import { readyLimit } from './time-limits.ts';
import type { Progress } from './progress.ts';
import { Rulings } from './rulings.ts';
import type { Player, PlayerTargets } from './player.ts';
import { ScriptPlayer } from './script-player.ts';
import { SequencePlayer } from './sequence-player.ts';
import { Watches } from './watches/watches.ts';
import { loadOf } from '../plan/load.ts';
import type { Suspicion } from '../../generators/workload.ts';

export interface DriveOptions {
  readonly test: Test;
  readonly cluster: Cluster;
  readonly journal: Journal;
  /** The source of the simulation's random choices. Must be the same object that the cluster was deployed with. */
  readonly choices?: Choices | undefined;
  readonly recorder?: ScriptRecorder | undefined;
  readonly director?: Director | undefined;
  readonly cut?: Cut | undefined;
  readonly omitsClockFaults?: true | undefined;
  /** Remarks that the store's client has made. The driver records them in the history. */
  readonly remarks?: readonly string[] | undefined;
  /** Aborting heals the faults and ends the run early. */
  readonly signal: AbortSignal;
  /** Called about every 100 ms of cluster time. */
  readonly onProgress?: ((progress: Progress) => void) | undefined;
}

/** The callbacks through which a script, the schedule of faults and the clients reach the driver. */
interface RunHooks extends Pick<PlayerTargets, 'startMain' | 'endMain'> {
  readonly scheduleFinished: (isStalled?: boolean) => void;
  readonly operationEnded: (operation: EndedOperation) => void;
}

/** What a quiesce phase has found out about the cluster's recovery. */
export interface Recovery {
  hasRecovered: boolean;
  /**
   * How long a store that runs in real time had already been recovering when the phase started. The final phase
   * subtracts this from the recovery time that it allows.
   */
  downFor: number;
  /** Null unless the system is a store. */
  durability: DurabilityCheck | null;
  /** Whether the store's `afterRestart` function missed the deadline. */
  hasLateRestart: boolean;
}

export class RunState {
  readonly test: Test;
  readonly cluster: Cluster;
  readonly world: World;
  readonly faults: Faults;
  readonly journal: Journal;
  readonly recorder: ScriptRecorder | undefined;
  readonly director: Director | undefined;
  readonly cut: Cut | undefined;
  readonly events: EventRecorder;
  readonly watches: Watches;
  /** The name of a key or table in which the dumps differ, while the workload `commands` still waits for them to agree. */
  pendingDifference: string | undefined;
  /** What the workload has seen that may be a failure. */
  suspicion: Suspicion | undefined;
  /** Null unless the run follows a script. */
  readonly player: Player | null;
  readonly operations: Operations;
  readonly injector: FaultInjector;
  readonly rulings: Rulings;
  /**
   * The latest stage of the liveness phase, or null if the run has had no such phase. There are several stages only if
   * the phase cuts off each leader in turn (see checks/tour.ts).
   */
  livenessStage: Liveness | null = null;
  /** The result of the latest quiesce phase. */
  recovery: Recovery | null = null;
  /** The keys that the clients had used when the second recovery started. Null before that. */
  oldKeys: readonly string[] | null = null;
  /** An id that no fault of the run has had so far. */
  nextFaultId = 1;
  phase: Phase = 'setup';
  enteredAt: Instant;
  deadline: Instant;
  /** The longest time for which the current phase waits for the replicas to converge. Null if it does not wait for that. */
  convergenceWait: Duration | null = null;
  interrupted = false;
  /** Whether a violation has ended the main phase early. */
  isViolated = false;
  readonly #findingKinds = new Set<string>();
  /** Whether a node has exited since `mayEndAtExit` last checked the history. */
  #hasNewExit = false;

  constructor(options: DriveOptions, safe: Guard, hooks: RunHooks) {
    const { test, cluster, journal, choices, recorder, director } = options;
    const guarded = guardedFaults(cluster, safe);
    const world = guardedWorld(cluster, safe);
    const { mark } = this;
    const faults = options.omitsClockFaults ? withoutClockFaults(guarded, world) : guarded;
    this.test = test;
    this.cluster = cluster;
    this.world = world;
    this.faults = faults;
    this.journal = journal;
    this.recorder = recorder;
    this.director = director;
    this.cut = options.cut;
    this.rulings = new Rulings(test, () => this.#readClusterState());
    this.events = new EventRecorder(cluster, mark);
    this.watches = new Watches(this);
    this.enteredAt = world.now();
    this.deadline = plus(world.now(), this.recoveryLimit);
    this.player = this.#createPlayer(safe, hooks);
    this.operations = this.#createOperations(choices, hooks);
    const schedule = createSchedule(test, cluster.nodes, this.watches.timing, (one) => recorder?.scenarios.push(one));
    const clients = this.operations;
    const stopsRemoved = capabilitiesOf(test.system).stopsRemovedNodes;
    const finished = hooks.scheduleFinished;
    this.injector = new FaultInjector({ schedule, world, faults, clients, stopsRemoved, finished, mark });
  }

  get isLate(): boolean {
    return this.world.now() >= this.deadline;
  }

  /** How long the cluster may take to become ready, unless the system claims a recovery time. */
  get recoveryLimit(): Duration {
    return this.watches.timing?.deadlines.recovery ?? readyLimit;
  }

  /** Returns the current phase's time limit, to spread into an observation. Empty unless the system is a store. */
  get measuredLimit(): { readonly limit?: number } {
    return this.watches.timing === undefined ? {} : { limit: this.deadline - this.enteredAt };
  }

  /** Whether the history has a finding, such as a crash. The judge may still excuse it. */
  get hasFinding(): boolean {
    return this.#findingKinds.size > 0;
  }

  /** Whether the run has a finding of this kind that the judge will not excuse. Only then may it skip a check. */
  hasFailedWith(kind: 'liveness' | 'no-restart' | 'unreadable'): boolean {
    return this.#findingKinds.has(kind) && hasUnexcusedFinding({ test: this.test, events: this.journal.events }, kind);
  }

  /**
   * Whether to end the run now, because a node has crashed and nothing excuses that. Only the workloads `commands` and
   * `races` end this early. The run goes on while a fault is active, and a replay first makes all the calls of its
   * script.
   */
  mayEndAtExit(): boolean {
    const { test, injector, player, journal } = this;
    const hasCallsLeft = player?.isExhausted === false && test.plan.stopsEarly !== true;
    if (!this.#hasNewExit || !loadOf(test).endsAtFailure || injector.active.length > 0 || hasCallsLeft) return false;
    this.#hasNewExit = false;
    return hasUnexcusedFinding({ test, events: journal.events }, ...exitFindings);
  }

  /** Appends a mark to the history and returns its time. */
  readonly mark = (mark: Mark): Instant => {
    const now = this.world.now();
    if (mark.mark === 'finding') this.#findingKinds.add(mark.kind);
    this.#hasNewExit ||= mark.mark === 'finding' || (mark.mark === 'observation' && mark.observation.kind === 'exit');
    if (mark.mark === 'begin') this.nextFaultId = Math.max(this.nextFaultId, mark.id + 1);
    this.rulings.marked({ index: this.journal.events.length, at: now, mark });
    this.watches.marked(now, mark);
    this.recorder?.mark(this.#position(), mark);
    this.journal.append(markEvent(now, mark));
    if (mark.mark === 'finding' && mark.kind === 'liveness') this.observeHalfOpen(mark.nodes);
    this.player?.advance?.();
    return now;
  };

  enter(
    phase: Exclude<Phase, 'setup' | 'end'>,
    limit: Duration,
    more: Pick<MarkOf<'phase'>, 'violated' | 'bound'> = {},
  ): void {
    // Stop dropping repair messages after the main phase, because the system cannot recover without them.
    if (this.phase === 'main' && this.test.plan.network.repairLoss !== undefined)
      this.cluster.simulation?.stabilizeNetwork();
    this.phase = phase;
    this.convergenceWait = null;
    this.enteredAt = this.world.now();
    this.deadline = plus(this.world.now(), limit);
    this.mark({ mark: 'phase', phase, ...more });
  }

  observe(observation: Observation): void {
    this.events.record([observation]);
  }

  addFinding(kind: string, node: string, text: string, exit?: NodeExit): void {
    this.mark({ mark: 'finding', kind, node, at: this.world.now(), text, ...(exit && { exit }) });
  }

  addStall(text: string, nodes: readonly string[] = []): void {
    this.mark({ mark: 'finding', kind: 'liveness', node: '', at: this.world.now(), text, nodes });
  }

  /** Records one half-open connection for each pair of nodes that includes a stuck one. By default, all count as stuck. */
  observeHalfOpen(stuck: readonly string[] = []): void {
    const all = this.cluster.simulation?.listHalfOpen() ?? [];
    const relevant = all.filter(({ node, peer }) => stuck.length === 0 || stuck.includes(node) || stuck.includes(peer));
    this.events.record([...new Map(relevant.map((one) => [`${one.node} ${one.peer}`, one])).values()]);
  }

  #readClusterState(): ClusterState {
    const { cluster, injector } = this;
    const recovering = cluster.store?.recoveringNodes() ?? [];
    return {
      isRealTime: cluster.virtualTime === undefined,
      hasFindings: cluster.findings().length > 0,
      hasNodeDown: recovering.some(({ node }) => !injector.exempt.has(node)),
      hasPendingRestart: recovering.some(({ kind }) => kind === 'pending-restart'),
      keys: this.operations.keys.length,
      usualRecovery: this.recoveryLimit,
    };
  }

  #createPlayer(safe: Guard, { startMain, endMain }: RunHooks): Player | null {
    const script = scriptIn(this.test.plan);
    if (script === undefined) return null;
    const targets: PlayerTargets = {
      poll: safe(() => this.operations.poll()),
      order: safe((order) => this.injector.order(order)),
      startMain: safe(startMain),
      endMain: safe(endMain),
    };
    if (script.isSequential === true) {
      const after = this.world.after.bind(this.world);
      return new SequencePlayer(script, { after, activeFaults: () => this.injector.active }, targets);
    }
    return new ScriptPlayer(script, this.cluster.virtualTime?.sequencer, targets, this.recorder?.adapter);
  }

  #createOperations(choices: Choices | undefined, { operationEnded }: RunHooks): Operations {
    const { world } = this;
    const { timing, violations, disks } = this.watches;
    const { timeouts } = loadOf(this.test);
    const hooks: Parameters<typeof createOperations>[2] = {
      world,
      choices,
      append: (entry) => violations.note(this.journal.append(entry), world.now()),
      called: (process, call) => this.recorder?.call(this.#position(), process, call),
      finding: (text) => this.addFinding('client', '', text),
      observe: (observation) => this.observe(observation),
      clockLead: () => this.injector.clockLead,
      hasFailed: () => hasViolatedProperty(this.test, this.journal.events),
      onSuspicion: (suspicion) => void (this.suspicion = suspicion),
      showDifference: (object) => void (this.pendingDifference = object),
      timeouts: timeouts === undefined ? timing?.timeouts.bind(timing) : (call) => timeouts(this.test.plan, call),
      ended: (operation) => {
        // A quiet point consists of many requests and pauses, so it says nothing about the store's latency.
        if (operation.call.f !== readDump) timing?.ended(world.now(), operation);
        disks?.ended(operation);
        this.injector.ended(operation);
        this.player?.ended?.();
        operationEnded(operation);
      },
    };
    return createOperations(this.test, this.cluster.nodes, hooks, this.player ?? this.director);
  }

  #position(): Position {
    const order = this.cluster.virtualTime?.sequencer.order ?? 0;
    return { at: this.world.now(), ...(order === 0 ? {} : { order }) };
  }
}
