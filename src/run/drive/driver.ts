/**
 * Drives a cluster through the phases of a run: setup, the main phase, an optional liveness phase, healing, recovery,
 * the final reads, the comparison of replicas, and the end mark.
 *
 * The driver uses only callbacks and the cluster's clock, so the same code drives simulations and real processes. Every
 * wait has a deadline; a missed deadline adds a note to the history.
 */
import { traitsOf } from '../../core/environment-traits.ts';
import { type Observation, type ObservationOf, ofKind } from '../../core/observations.ts';
import { operationsIn } from 'knossos-ts';
import type { Choices } from '../../core/choices.ts';
import { UsageError } from '../../core/errors.ts';
import type { NodeId } from '../../core/ids.ts';
import { isLeading } from '../../core/inspection.ts';
import { assertSimulation } from '../../core/errors.ts';
import { formatElapsed } from '../../core/time-format.ts';
import {
  type Cancel,
  type Duration,
  type Instant,
  inSeconds,
  instant,
  nanoseconds,
  plus,
  seconds,
  since,
} from '../../core/time.ts';
import type { Cluster, World } from '../../environments/environment.ts';
import type { Faults } from '../../environments/faults.ts';
import { renamePrimary } from '../../nemesis/target-label.ts';
import { capabilitiesOf } from '../../protocol/system-capabilities.ts';
import { type Phase, phases } from '../history/phase.ts';
import { describeWriters } from '../judge/coverage/fault-coverage.ts';
import { findKeptKeys } from '../judge/models/replicas.ts';
import { ViolationWatch } from './violation-watch.ts';
import { byzantineNodes, honestNodes } from '../plan/byzantine.ts';
import { maxPodRestart } from '../../protocol/store-timing.ts';
import { type Test, canPeek, keepsKeys, primaryTargets, scriptIn } from '../plan/plan.ts';
import { isStartFault, mainPhaseLength } from '../plan/scheduled-faults.ts';
import type { Journal } from '../history/journal.ts';
import { type Mark, type MarkOf, markEvent } from '../history/marks.ts';
import { checkGroupTargets } from '../schedule/named-targets.ts';
import { checkFailovers } from '../script/recorded-failure.ts';
import type { ScriptRecorder } from '../script/recorder.ts';
import { type Position, faultsIn } from '../plan/script.ts';
import { ConvergenceCheck } from './convergence.ts';
import type { Director } from './director.ts';
import { DurabilityCheck, owesFullRecovery } from './durability.ts';
import { EventRecorder } from './event-recorder.ts';
import { FaultInjector, createSchedule } from './fault-injector.ts';
import { FinalPhase } from './final-phase.ts';
import { GroupWatch } from './group-watch.ts';
import { type Guard, guard, guardedFaults, guardedWorld } from './guard.ts';
import { LeaderWatch, MajorityWatch } from './leader-watch.ts';
import { Liveness } from './liveness.ts';
import { MainExtension } from './main-extension.ts';
import { type Operations, createOperations } from './operations.ts';
import { PauseDetector } from './pause-detector.ts';
import { finalLimit, healLimit, readyLimit, shouldInspect, tick, tickInterval } from './phases.ts';
import type { Progress } from './progress.ts';
import { agreementLimit, isRealStore, recoversWithin, servingRequirement, settlesWithin } from '../plan/recovery.ts';
import { watchRoles } from './role-watch.ts';
import { type PlayerTargets, ScriptPlayer } from './script-player.ts';
import { checkStepBudget } from './step-budget.ts';
import { TermWatch } from './term-watch.ts';
import { TimingWatch } from './timing-watch.ts';
import { Tour } from './tour.ts';
import { VersionWatch } from './version-watch.ts';
import { WriterWatch } from './writer-watch.ts';

export interface DriveOptions {
  readonly test: Test;
  readonly cluster: Cluster;
  readonly journal: Journal;
  /** The source of the simulation's random choices. Must be the same object that the cluster was deployed with. */
  readonly choices?: Choices | undefined;
  readonly recorder?: ScriptRecorder | undefined;
  readonly director?: Director | undefined;
  /** Remarks that the store's client has made. The driver records them in the history. */
  readonly remarks?: readonly string[] | undefined;
  /** Aborting heals the faults and ends the run early. */
  readonly signal: AbortSignal;
  /** Called about every 100 ms of cluster time. */
  readonly onProgress?: ((progress: Progress) => void) | undefined;
}

/**
 * Drives a cluster through one run, and resolves when the end mark is in the journal. An error in the harness itself
 * ends the run and rejects the promise.
 */
export async function drive(options: DriveOptions): Promise<void> {
  const failures: unknown[] = [];
  let driver: Driver | undefined;
  await options.cluster.run((finish) => {
    const safe = guard((error) => {
      failures.push(error);
      options.journal.flush();
      finish();
    });
    safe(() => {
      driver = new Driver(options, safe, finish);
      driver.start();
    })();
  });
  if (failures.length > 0) throw failures[0];
  driver?.close(options.remarks ?? []);
}

/** The state machine of one run. `drive` starts it, and closes it after the cluster has stopped. */
class Driver {
  readonly #test: Test;
  readonly #cluster: Cluster;
  readonly #world: World;
  readonly #journal: Journal;
  readonly #signal: AbortSignal;
  readonly #onProgress: (progress: Progress) => void;
  readonly #events: EventRecorder;
  readonly #groups = new GroupWatch((mark) => this.#mark(mark));
  readonly #terms: TermWatch;
  readonly #versions: VersionWatch;
  /** Undefined unless the system is a store. */
  readonly #timing: TimingWatch | undefined;
  /** Detects whether the store has several writers and no leader. Undefined if the system is not a store. */
  readonly #writers: WriterWatch | undefined;
  /** The member ids that the nodes of a store have reported, by node and id. */
  readonly #members = new Map<string, Mark>();
  readonly #watch: LeaderWatch;
  readonly #operations: Operations;
  readonly #injector: FaultInjector;
  readonly #extension: MainExtension;
  readonly #faults: Faults;
  readonly #recorder: ScriptRecorder | undefined;
  /** Null unless the run follows a script. */
  readonly #player: ScriptPlayer | null;
  readonly #director: Director | undefined;
  /** The current round of the liveness phase. */
  #liveness: Liveness | null = null;
  #tour: Tour | null = null;
  readonly #finish: () => void;
  #phase: Phase = 'setup';
  #enteredAt: Instant;
  #deadline: Instant;
  readonly #pauses: PauseDetector;
  readonly #violations: ViolationWatch;
  #ticks = 0;
  /**
   * When the last successful operation completed, and the last of all. Before any success, `ok` is the first
   * completion.
   */
  readonly #last = { ok: Infinity, any: 0 };
  #interrupted = false;
  #mustRecover = false;
  /** The claimed time within which `System.atRest` must hold. Null until that claim applies. */
  #settlesWithin: Duration | null = null;
  #hasStalled = false;
  #hasRecovered = false;
  /** The recovery time that a real store has already used. It is subtracted from the deadline of the final reads. */
  #downFor = 0;
  /** The recovery limit from which the deadline of the phase `quiesce` was last computed. */
  #quiesceLimit = Infinity;
  /** Whether the store's `afterRestart` function missed the deadline for recovery. */
  #hasLateRestart = false;
  #final: FinalPhase | null = null;
  /** Null until the faults have healed, and unless the system is a store. */
  #durability: DurabilityCheck | null = null;
  /** Cancels the time-limit timer. A pending timer would keep a real process alive. */
  #cancelLimit: Cancel = () => {};
  #cancelTick: Cancel = () => {};
  #convergence: ConvergenceCheck | null = null;
  /**
   * Counts down from 2: once when the operations of the main phase have completed, and once when its faults have ended.
   * The heal phase ends at 0.
   */
  #pending = 0;

  constructor(options: DriveOptions, safe: Guard, finish: () => void) {
    const { test, cluster, journal, choices, recorder, signal, onProgress } = options;
    const [faults, world] = [guardedFaults(cluster, safe), guardedWorld(cluster, safe)];
    this.#faults = faults;
    this.#test = test;
    this.#cluster = cluster;
    this.#world = world;
    this.#journal = journal;
    this.#recorder = recorder;
    this.#director = options.director;
    this.#signal = signal;
    this.#onProgress = onProgress ?? (() => {});
    this.#finish = finish;
    this.#pauses = new PauseDetector(world.now(), tick);
    this.#violations = new ViolationWatch(test, () => journal.events);
    this.#timing = cluster.world.timing && new TimingWatch(test, cluster.world.timing, world.now());
    this.#enteredAt = world.now();
    this.#deadline = plus(world.now(), this.#recoveryLimit);
    this.#events = new EventRecorder(cluster, (mark) => this.#mark(mark));
    this.#terms = new TermWatch(test.system.kind, honestNodes(test), test.system.vocabulary?.term);
    const versioned = test.plan.upgradeFrom === undefined ? [] : cluster.nodes;
    this.#versions = new VersionWatch(versioned, faults, (mark) => this.#phase === 'end' || this.#mark(mark));
    if (test.system.kind === 'store')
      this.#writers = new WriterWatch(test.system, world, (writers, group) => this.#declareLeaderless(writers, group));
    this.#watch = this.#makeWatch();
    this.#player = this.#makePlayer(safe);
    this.#operations = this.#makeOperations(choices);
    const [schedule, clients] = [createSchedule(test, cluster.nodes, this.#timing), this.#operations];
    const finished = (): void => this.#endMainAfter(seconds(0));
    this.#injector = new FaultInjector({
      schedule,
      world,
      faults,
      clients,
      finished,
      mark: (mark) => this.#mark(mark),
    });
    this.#extension = new MainExtension(test, this.#injector);
  }

  start(): void {
    if (this.#cluster.simulation?.hasFailedStart === true) return this.#recordStartFaults();
    this.#player?.start();
    this.#tick();
  }

  /**
   * Writes the last findings and the end mark. Call it after the cluster has stopped, when all node exits are known.
   */
  close(remarks: readonly string[]): void {
    // An interrupted simulation may stop before its next tick, so check for an interruption here too.
    if (this.#phase !== 'end') this.#interrupted ||= this.#events.reportInterruption(this.#signal);
    this.#events.report();
    const { simulation, virtualTime } = this.#cluster;
    const trace = virtualTime?.trace() ?? null;
    const final = this.#cluster.finalObservations();
    const warnings = [...this.#terms.warnings, ...ofKind(final, 'node-warning').map(({ warning }) => warning)];
    this.#events.record([
      ...this.#pendingRestarts().filter(({ node }) => this.#hasLateRestart || this.#injector.corrupted.has(node)),
      ...warnings
        .toSorted((one, other) => one.at - other.at)
        .map((warning) => ({ kind: 'node-warning', warning }) as const),
      ...remarks.map((text) => ({ kind: 'store-remark', text }) as const),
      ...final.filter(({ kind }) => kind !== 'node-warning'),
    ]);
    for (const member of this.#members.values()) this.#mark(member);
    if (this.#timing !== undefined) this.#mark(this.#timing.toMark());
    const counters = simulation?.counters() ?? this.#watch.counters;
    if (counters !== null) this.#mark({ mark: 'counters', counters });
    const roles = simulation?.roleChanges() ?? [];
    if (this.#recorder !== undefined) this.#recorder.roles = roles;
    const failover = checkFailovers(scriptIn(this.#test.plan), roles);
    const ending = { interrupted: this.#interrupted, trace, ...failover, ...this.#events.summarize() };
    this.#mark({ mark: 'phase', phase: 'end', ...ending });
    this.#journal.flush();
    if (this.#journal.failure !== null) this.#observe({ kind: 'unsaved-history', error: this.#journal.failure });
  }

  /** How long the cluster may take to become ready, unless it claims a time. */
  get #recoveryLimit(): Duration {
    return this.#timing?.deadlines.recovery ?? readyLimit;
  }

  /** Puts the faults that have ended the start into the history. Those of a schedule are due at once. */
  #recordStartFaults(): void {
    const script = scriptIn(this.#test.plan);
    this.#injector.start();
    for (const { id, nemesis, variant, targets, nodes, fault } of script === undefined ? [] : faultsIn(script))
      if (isStartFault(fault)) this.#injector.order({ id, inject: { nemesis, variant, targets, nodes, fault } });
  }

  #makeWatch(): LeaderWatch {
    const { nodes } = this.#cluster;
    // A majority is not enough for progress if some of its nodes are Byzantine.
    const areAllHonest = byzantineNodes(this.#test).length === 0;
    const majority = new MajorityWatch({
      nodes,
      servers: nodes.filter((node) => this.#test.system.servesClients?.(node) !== false),
      groups: this.#groups,
      operationTimeout: this.#test.plan.operationTimeout,
      active: () => (this.#phase === 'main' && areAllHonest ? this.#injector.active : []),
      mark: (mark) => this.#mark(mark),
    });
    const recordRole = isRealStore(this.#test) ? watchRoles((mark) => this.#mark(mark)) : undefined;
    return new LeaderWatch(
      nodes,
      this.#faults,
      (leader) => this.#mark({ mark: 'leader', ...leader }),
      (node, inspection) => {
        this.#groups.inspected(node, inspection);
        recordRole?.(node, inspection);
        this.#timing?.inspected(node, inspection);
        if (inspection !== null) this.#writers?.inspected(node, inspection);
        const id = inspection?.memberId;
        if (id !== undefined) this.#members.set(`${node} ${id}`, { mark: 'member', node, id });
        this.#terms.inspected(this.#world.now(), node, inspection);
        majority.inspected(this.#world.now(), node, inspection !== null && isLeading(inspection));
      },
    );
  }

  #declareLeaderless(writers: readonly NodeId[], group: string | undefined): void {
    const { leaderless } = this.#watch;
    if (leaderless.has(group)) return;
    leaderless.add(group);
    this.#cluster.store?.declareLeaderless(group);
    this.#mark({ mark: 'leaderless', writers, ...(group === undefined ? {} : { group }) });
    const [target] = this.#writers?.isBeforeFaults === true ? primaryTargets(this.#test) : [];
    if (target !== undefined && this.#groups.names.every((name) => leaderless.has(name)))
      throw new UsageError(
        `${target} cannot apply, because the store has no leader: ${describeWriters(writers)}. Choose a target other than primary.`,
      );
  }

  #makePlayer(safe: Guard): ScriptPlayer | null {
    const script = scriptIn(this.#test.plan);
    if (script === undefined) return null;
    const targets: PlayerTargets = {
      poll: safe(() => this.#operations.poll()),
      order: safe((order) => this.#injector.order(order)),
      startMain: safe(() => void (this.#phase === 'setup' && this.#main())),
      endMain: safe(() => this.#startLiveness()),
    };
    return new ScriptPlayer(script, this.#cluster.virtualTime?.sequencer, targets, this.#recorder?.adapter);
  }

  #makeOperations(choices: Choices | undefined): Operations {
    const hooks: Parameters<typeof createOperations>[2] = {
      world: this.#world,
      choices,
      append: (entry) => this.#violations.note(this.#journal.append(entry), this.#world.now()),
      called: (process, call) => this.#recorder?.call(this.#position(), process, call),
      finding: (text) => this.#addFinding('client', '', this.#world.now(), text),
      observe: (observation) => this.#observe(observation),
      timeouts: this.#timing?.timeouts.bind(this.#timing),
      ended: (operation) => {
        this.#timing?.ended(this.#world.now(), operation);
        this.#last.any = this.#world.now();
        if (operation.outcome.type === 'ok' || this.#last.ok === Infinity) this.#last.ok = this.#last.any;
        this.#injector.ended(operation);
        this.#liveness?.ended(operation);
        this.#final?.ended(operation);
      },
    };
    return createOperations(this.#test, this.#cluster.nodes, hooks, this.#player ?? this.#director);
  }

  #position(): Position {
    const order = this.#cluster.virtualTime?.sequencer.order ?? 0;
    return { at: this.#world.now(), ...(order === 0 ? {} : { order }) };
  }

  #mark(mark: Mark): Instant {
    const now = this.#world.now();
    this.#hasStalled ||= mark.mark === 'finding' && mark.kind === 'liveness';
    this.#terms.marked(mark);
    this.#versions.marked(mark);
    this.#writers?.marked(mark);
    this.#timing?.marked(now, mark);
    this.#recorder?.mark(this.#position(), mark);
    this.#journal.append(markEvent(now, mark));
    return now;
  }

  #enter(phase: Exclude<Phase, 'setup' | 'end'>, limit: Duration, more: { readonly violated?: true } = {}): void {
    assertSimulation(
      phases.indexOf(phase) > phases.indexOf(this.#phase),
      () => `the phase ${phase} follows ${this.#phase}`,
    );
    // The system cannot recover without its repair messages.
    if (this.#phase === 'main' && this.#test.plan.network.repairLoss !== undefined)
      this.#cluster.simulation?.stabilizeNetwork();
    this.#phase = phase;
    this.#enteredAt = this.#world.now();
    this.#deadline = plus(this.#world.now(), limit);
    this.#mark({ mark: 'phase', phase, ...more });
  }

  #tick(): void {
    this.#versions.poll();
    this.#extendDeadlines();
    this.#operations.sweep();
    if (shouldInspect(this.#phase, this.#ticks++)) this.#watch.poll();
    this.#interrupted ||= this.#events.reportInterruption(this.#signal);
    this.#events.report();
    this.#journal.flush();
    this.#report();
    // End early if the history cannot be saved, except in simulation: those runs are short and must stay deterministic.
    if (
      this.#events.environmentFailed ||
      (this.#journal.failure !== null && !traitsOf(this.#test.plan.environment).isDeterministic)
    ) {
      this.#interrupted = true;
      this.#end();
    } else if (capabilitiesOf(this.#test.system).endsAtFinding && this.#cluster.findings().length > 0) this.#end();
    else this.#advance();
    if (this.#phase !== 'end') this.#cancelTick = this.#world.after(tickInterval(this.#phase), () => this.#tick());
  }

  /** Lengthens the main phase if the store has turned out to be slow, and shortens the waits if a node has exited. */
  #followTiming(): void {
    const now = this.#world.now();
    this.#timing?.advance(now, () => this.#watch.ready(this.#injector.corrupted).ready);
    const length = (this.#phase === 'main' ? this.#timing?.mainLength(now) : null) ?? this.#test.plan.timeLimit;
    if (length === 0 || length > this.#test.plan.timeLimit) this.#deadline = plus(this.#enteredAt, length);
    if (this.#phase !== 'quiesce' || this.#timing?.hasLostNode !== true || this.#recoveryLimit >= this.#quiesceLimit)
      return;
    this.#quiesceLimit = this.#recoveryLimit;
    this.#deadline = instant(
      Math.min(this.#deadline, Math.max(this.#enteredAt + this.#quiesceLimit, now + readyLimit)),
    );
  }

  /** Extends the deadlines by the time for which the harness was paused. The main phase is not extended. */
  #extendDeadlines(): void {
    const pause = this.#pauses.measure(this.#world.now());
    if (pause === 0 || this.#phase === 'main') return;
    this.#deadline = plus(this.#deadline, pause);
    this.#convergence?.extend(pause);
    this.#liveness?.extend(pause);
  }

  #observe(observation: Observation): void {
    this.#events.record([observation]);
  }

  #addFinding(kind: string, node: string, at: Instant, text: string): void {
    this.#mark({ mark: 'finding', kind, node, at, text });
  }

  #report(): void {
    const active = this.#injector.active.map(
      ({ nemesis, targets }) => `${nemesis} ${renamePrimary(targets, this.#test.system.vocabulary)}`,
    );
    const end = this.#director === undefined ? this.#deadline : instant(Infinity);
    const left = this.#phase === 'main' ? Math.max(0, inSeconds(since(this.#world.now(), end))) : 0;
    // Once a final read has succeeded, only the failed ones are retried, so their failures are no outage.
    const isRetrying = this.#phase === 'final' && this.#last.ok > this.#enteredAt;
    const outage =
      !isRetrying && this.#last.any - this.#last.ok >= seconds(3) ? this.#describeOutage(this.#world.now()) : undefined;
    this.#onProgress({ phase: this.#phase, counts: this.#operations.counts, active, left, outage });
  }

  #describeOutage(now: Instant): Progress['outage'] {
    const exited = new Set(this.#cluster.findings().flatMap(({ kind, node }) => (kind === 'exit' ? node : [])));
    const exits = exited.size === 0 ? '' : `; ${[...exited].join(', ')} exited`;
    const text = `nothing has succeeded for ${Math.floor((now - this.#last.ok) / seconds(1))} s${exits}`;
    const afterMain = readyLimit + Math.max(0, this.#timing?.recoveryLeft(now) ?? Infinity);
    return { text, maxWait: (this.#phase === 'main' ? afterMain : Math.max(0, this.#deadline - now)) / seconds(1) };
  }

  #advance(): void {
    const excess = checkStepBudget(
      this.#test.plan,
      this.#phase,
      this.#operations.counts,
      this.#cluster,
      this.#liveness?.progress,
    );
    if (excess !== null) return this.#giveUp(excess);
    this.#followTiming();
    const late = this.#world.now() >= this.#deadline;
    switch (this.#phase) {
      case 'setup':
        if (this.#interrupted) return this.#end();
        if (this.#isReady(late, 'setup')) this.#main();
        return;
      case 'main':
        if (this.#interrupted) return this.#heal();
        if (this.#violations.isViolated(this.#world.now())) return this.#heal(true);
        if (!late || this.#player !== null) return;
        if (!this.#extension.continues(this.#world.now(), this.#journal.events, this.#timing)) this.#startLiveness();
        return;
      case 'liveness':
        return this.#checkLiveness();
      case 'heal':
        if (late) this.#giveUp({ kind: 'late-healing' });
        return;
      case 'quiesce':
        if (this.#interrupted) return this.#end();
        if (this.#awaitsStart(late) || this.#awaitsRestart(late)) return;
        if (this.#isReady(late, 'quiesce')) this.#startFinalReads();
        return;
      case 'final':
        if (this.#interrupted || late) this.#stopFinal(late);
        return;
      case 'converge':
        if (this.#interrupted) return this.#end();
        if (late && this.#convergence?.isCatchingUp !== true) this.#stopConvergence();
        return;
      case 'end':
    }
  }

  #pendingRestarts(): readonly ObservationOf<'pending-restart'>[] {
    return ofKind(this.#cluster.store?.recoveringNodes() ?? [], 'pending-restart');
  }

  #awaitsStart(late: boolean): boolean {
    const state = this.#durability?.checkStarts(late) ?? 'proceed';
    if (state === 'failed') this.#end();
    // The cluster still gets its time to recover once the node has started.
    if (state === 'wait' && late) this.#deadline = plus(this.#world.now(), this.#recoveryLimit);
    return state !== 'proceed';
  }

  #awaitsRestart(late: boolean): boolean {
    const isPending = this.#pendingRestarts().some(({ node }) => !this.#injector.corrupted.has(node));
    this.#hasLateRestart = isPending && late;
    return isPending && !late;
  }

  #isReady(late: boolean, phase: 'setup' | 'quiesce'): boolean {
    const state = this.#watch.atRest(this.#test, this.#injector.corrupted);
    this.#hasRecovered = state.ready;
    if (state.ready || !late) return state.ready;
    const { unsettled, possibleLeaders } = state;
    if (possibleLeaders !== undefined) {
      // The store may be healthy, so it is not blamed. After the setup, the operations show whether it serves.
      const hint = ` The leader may be ${possibleLeaders.join(' or ')}, which gets only faults and is not polled. Give operations to every node that can lead.`;
      if (phase === 'quiesce') this.#observe({ kind: 'not-ready', phase, why: state.why, hint });
      return true;
    }
    const { reportsRoles, advice } = capabilitiesOf(this.#test.system);
    const unshared = this.#writers?.isChecking === true ? " They were not seen to read each other's writes." : '';
    const hint = phase === 'setup' ? unshared + (this.#watch.hasUngroupedLeaders ? advice.groups : '') : '';
    if (unsettled?.ring !== undefined && phase === 'quiesce')
      this.#mark({ mark: 'broken-ring', summary: unsettled.summary, nodes: unsettled.ring });
    if (unsettled !== undefined && this.#settlesWithin !== null) {
      const text = `The cluster did not stabilize within ${formatElapsed(this.#settlesWithin)} in the final phase: ${state.why}.`;
      this.#addFinding('unsettled', '', this.#world.now(), text);
    } else if (this.#mustRecover) this.#addStall(`The cluster did not recover in time: ${state.why}.`, state.nodes);
    else if (reportsRoles) {
      const silent = state.isSilent === true && { silent: state.nodes ?? [] };
      this.#observe({ kind: 'not-ready', phase, ...this.#measuredLimit(), why: state.why, hint, ...silent });
    }
    return true;
  }

  #measuredLimit(): { readonly limit?: number } {
    return this.#timing === undefined ? {} : { limit: this.#deadline - this.#enteredAt };
  }

  #main(): void {
    // Validate the groups that faults target only if the cluster is ready. Until then, it may not have reported all of
    // its groups.
    if (this.#watch.ready().ready)
      checkGroupTargets(
        this.#test.selections.flatMap(({ variants }) => variants),
        this.#groups.names,
      );
    const length = mainPhaseLength(this.#test.plan, this.#world.now());
    this.#enter('main', length);
    this.#pending = 2;
    this.#operations.start(() => this.#settled());
    this.#injector.start();
    if (this.#player === null) this.#endMainAfter(length);
    this.#director?.direct({
      test: this.#test,
      world: this.#world,
      injector: this.#injector,
      journal: this.#journal,
      poll: () => this.#operations.poll(),
      isOver: () => this.#phase !== 'main',
      endMain: () => this.#startLiveness(),
    });
  }

  #endMainAfter(time: Duration): void {
    this.#cancelLimit();
    this.#deadline = Math.min(this.#deadline, plus(this.#world.now(), time)) as Instant;
    this.#cancelLimit = this.#world.after(time, () => this.#advance());
  }

  /**
   * Enters the liveness phase, if the run has one. Clients keep running, because the phase waits for their operations
   * to succeed.
   */
  #startLiveness(): void {
    const [test, faults, injector, world] = [this.#test, this.#faults, this.#injector, this.#world];
    const [cluster, clients, { events }] = [this.#cluster, this.#operations, this.#journal];
    const parts = { test, nodes: cluster.nodes, faults, injector, world, cluster, clients, events };
    const mark = (one: Mark): void => void this.#mark(one);
    const onStall = (one: MarkOf<'finding'>): void => (this.#tour === null ? mark(one) : this.#tour.reportStall(one));
    const options = { ...parts, mark, onStall };
    const [ending, player] = [this.#recorder?.adapter?.ending ?? scriptIn(test.plan)?.ending, this.#player];
    const first = (this.#liveness = Liveness.create(options, ending));
    if (first === null) return this.#heal();
    const onRound = (round: Liveness): void => void (this.#liveness = round);
    const script = ending === undefined || player === null ? null : { ending, player };
    const failover = this.#timing?.failover;
    this.#tour = Tour.create({ ...options, watch: this.#watch, failover, script, onRound }, first);
    this.#recorder?.liveness({ ...first.plan, ...(this.#tour !== null && { tour: true }) });
    this.#enter('liveness', seconds(0));
    first.start();
  }

  #checkLiveness(): void {
    const state = (this.#tour ?? this.#liveness)?.state(this.#interrupted);
    if (state === 'done') this.#heal();
    if (state === 'stuck') this.#giveUp({ kind: 'late-healing' });
  }

  /** Enters the heal phase. `violated` is set if a violation ended the main phase early. */
  #heal(violated?: true): void {
    const { plan } = this.#test;
    const limit = traitsOf(plan.environment).restartsKilledNodes
      ? maxPodRestart
      : nanoseconds(Math.max(healLimit, 1.5 * plan.operationTimeout));
    this.#enter('heal', limit, violated === undefined ? {} : { violated });
    const stop = (): void => (this.#player ?? this.#operations).stop();
    if (this.#liveness !== null) return this.#liveness.heal(() => (stop(), this.#settled()));
    stop();
    this.#injector.stop(() => this.#settled());
  }

  /** Called twice: when the operations of the main phase have completed, and when its faults have ended. */
  #settled(): void {
    if (--this.#pending > 0 || this.#phase !== 'heal') return;
    const { plan } = this.#test;
    // Waiting for a stalled program or store once more would cost much CPU time.
    const isOver = scriptIn(plan)?.ending.kind === 'stop' || (this.#hasStalled && plan.recoveryTime !== undefined);
    const unstarted = ofKind(this.#cluster.store?.recoveringNodes() ?? [], 'unstarted');
    if (isOver && !unstarted.some(({ exits }) => exits > 0)) this.#end();
    else this.#quiesce();
  }

  #quiesce(): void {
    const within = recoversWithin(this.#test, this.#cluster);
    this.#mustRecover = within !== null && this.#injector.isHealed;
    this.#settlesWithin = this.#injector.isHealed ? settlesWithin(this.#test, this.#cluster) : null;
    // A store's recovery may have started long before the main phase ended.
    const spent = Math.min(this.#timing?.recoveringFor(this.#world.now()) ?? 0, this.#recoveryLimit - readyLimit);
    if (!this.#cluster.virtualTime && this.#timing?.recoveryLeft(this.#world.now()) !== Infinity) this.#downFor = spent;
    this.#quiesceLimit = this.#recoveryLimit;
    this.#enter('quiesce', Math.max(within ?? this.#recoveryLimit - spent, this.#settlesWithin ?? 0) as Duration);
    this.#enteredAt = instant(this.#enteredAt - spent);
    this.#watch.reset();
    if (this.#test.system.kind === 'store')
      this.#durability = new DurabilityCheck({
        test: this.#test,
        cluster: this.#cluster,
        world: this.#world,
        operations: this.#operations,
        injector: this.#injector,
        journal: this.#journal,
        recovery: this.#recoveryLimit,
        startWithin: this.#test.system.startWithin ?? 0,
        report: (kind, node, text) => this.#addFinding(kind, node, this.#world.now(), text),
      });
  }

  #startFinalReads(): void {
    // Skip the final reads if a scripted run has stalled. They would take long and add nothing to a shrunk run.
    if (this.#hasStalled && this.#player !== null && this.#test.plan.stopsEarly === true) return this.#end();
    if (scriptIn(this.#test.plan)?.ending.kind === 'stop') return this.#end();
    const [test, cluster, world, operations] = [this.#test, this.#cluster, this.#world, this.#operations];
    const requirement = servingRequirement(test, cluster, this.#injector);
    this.#final = new FinalPhase({
      test,
      cluster,
      world,
      operations,
      requirement,
      corrupted: this.#injector.corrupted,
      done: () => this.#checkReads(),
    });
    const recovery = this.#hasRecovered ? this.#recoveryLimit - this.#downFor : 0;
    this.#enter('final', Math.max(this.#final.limit, recovery) as Duration);
    this.#final.start();
  }

  #checkReads(): void {
    if (this.#durability === null || this.#interrupted) return this.#converge();
    [this.#final, this.#deadline] = [null, instant(Infinity)];
    this.#durability.checkReads(this.#enteredAt, this.#hasRecovered, (hasFailed) =>
      hasFailed ? this.#end() : this.#converge(),
    );
  }

  #converge(): void {
    if (this.#interrupted || !canPeek(this.#test.system)) return this.#end();
    const [test, world, faults, { keys }] = [this.#test, this.#world, this.#faults, this.#operations];
    this.#enter('converge', agreementLimit(test, keys.length));
    const [nodes, mustAgree] = [
      honestNodes(test).filter((node) => !this.#injector.corrupted.has(node)),
      this.#mustRecover || this.#owesConvergence,
    ];
    const kept = keepsKeys(test) ? findKeptKeys(operationsIn(this.#journal.events)) : [];
    const [mark, done] = [(entry: Mark) => this.#mark(entry), () => this.#end()];
    this.#convergence = new ConvergenceCheck({ test, nodes, keys, kept, world, faults, mustAgree, mark, done });
  }

  /** Whether the run leaves a store no excuse for replicas that differ. */
  get #owesConvergence(): boolean {
    const [test, cluster, { events }] = [this.#test, this.#cluster, this.#journal];
    // Only the liveness phase stabilizes the network. A script lists its own disturbances.
    const isStable = this.#liveness === null ? this.#player !== null : this.#liveness.unhealed === 0;
    const areAllUp = this.#injector.isHealed && cluster.store?.recoveringNodes().length === 0;
    return test.plan.recoveryTime !== undefined && isStable && areAllUp && owesFullRecovery({ test, cluster, events });
  }

  #stopConvergence(): void {
    const { omission = null, difference = null, divergence = null } = this.#convergence ?? {};
    if (omission !== null) this.#observe(omission);
    if (difference !== null) this.#observe(difference);
    if (divergence !== null)
      this.#mark({ mark: 'finding', kind: 'divergence', node: '', at: this.#world.now(), ...divergence });
    this.#end();
  }

  #stopFinal(late: boolean): void {
    if (this.#final === null) return this.#end();
    const violation = late ? this.#final.describeViolation() : null;
    if (violation !== null) {
      this.#addStall(violation);
      return this.#end();
    }
    // If only retries were left at the timeout, add no note: the coverage check reports the reads that never succeeded.
    if (late && !this.#final.isRetrying) this.#observe({ kind: 'late-final-reads', ...this.#measuredLimit() });
    this.#deadline = plus(this.#world.now(), finalLimit);
    this.#final.stop();
  }

  #addStall(text: string, nodes: readonly string[] = []): void {
    this.#mark({ mark: 'finding', kind: 'liveness', node: '', at: this.#world.now(), text, nodes });
  }

  #giveUp(why: Observation): void {
    this.#observe(why);
    this.#end();
  }

  #end(): void {
    if (this.#phase === 'end') return;
    this.#phase = 'end';
    this.#cancelLimit();
    this.#cancelTick();
    this.#final?.close();
    this.#durability?.close();
    this.#convergence?.stop();
    this.#writers?.close();
    this.#operations.close();
    this.#injector.close();
    this.#report();
    this.#finish();
  }
}
