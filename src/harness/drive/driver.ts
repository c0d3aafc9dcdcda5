/**
 * Drives a cluster through the phases of a run: setup, the main phase, an optional liveness phase, healing, recovery,
 * the final reads, the comparison of replicas, and the end mark.
 *
 * The driver uses only callbacks and the cluster's clock, so the same code drives simulations and real processes. Every
 * wait has a deadline; a missed deadline adds a note to the history.
 */
import { type Cancel, type Duration, type Instant, inSeconds, plus, seconds, since } from '../../core/time.ts';
import type { Cluster, World } from '../../environments/environment.ts';
import type { Faults } from '../../environments/faults.ts';
import { Agreement } from './agreement.ts';
import { Breaking } from './breaking.ts';
import type { Drive } from './drive-plan.ts';
import { FinalPhase } from './final-phase.ts';
import { type Guard, guardedFaults, guardedWorld } from './guarded.ts';
import { agreementLimit } from './converge-limit.ts';
import type { Journal } from '../results/journal.ts';
import { LeaderWatch } from './leader-watch.ts';
import { Liveness } from './liveness.ts';
import { MajorityWatch } from './majority-watch.ts';
import { type Mark, markEvent } from '../results/marks.ts';
import { News } from './news.ts';
import { type Operations, operationsOf } from './operations.ts';
import { inspectsIn, finalLimit, healLimit, quiesceLimit, setupLimit, tick, tickIn } from './pace.ts';
import { type Test, canPeek } from '../plan/plan.ts';
import { mainPhaseLength } from '../plan/scheduled-faults.ts';
import type { Phase, Progress } from './progress.ts';
import { dutyToServe, recoversWithin } from './recovery.ts';
import { scheduleOf } from './schedule-of.ts';
import { overrun } from './step-budget.ts';
import { Standstill } from './standstill.ts';
import { ViolationWatch } from '../judge/violation-watch.ts';

/** The state machine of one run. `drive` starts it, and closes it after the cluster has stopped. */
export class Driver {
  readonly #test: Test;
  readonly #cluster: Cluster;
  readonly #world: World;
  readonly #journal: Journal;
  readonly #signal: AbortSignal;
  readonly #onProgress: (progress: Progress) => void;
  readonly #news: News;
  readonly #watch: LeaderWatch;
  readonly #operations: Operations;
  readonly #breaking: Breaking;
  readonly #faults: Faults;
  #liveness: Liveness | null = null;
  readonly #finish: () => void;
  #phase: Phase = 'setup';
  #deadline: Instant;
  readonly #standstill: Standstill;
  readonly #violations: ViolationWatch;
  #ticks = 0;
  #interrupted = false;
  #mustRecover = false;
  #final: FinalPhase | null = null;
  /** Timers must be canceled, or they keep a real process alive. */
  #cancelLimit: Cancel = () => {};
  #cancelTick: Cancel = () => {};
  #agreement: Agreement | null = null;
  /** Counts down from 2 as the operations and the faults of the main phase finish. Healing ends at 0. */
  #pending = 0;

  constructor({ test, cluster, journal, signal, onProgress }: Drive, safe: Guard, finish: () => void) {
    const [faults, world] = [guardedFaults(cluster, safe), guardedWorld(cluster, safe)];
    this.#faults = faults;
    this.#test = test;
    this.#cluster = cluster;
    this.#world = world;
    this.#journal = journal;
    this.#signal = signal;
    this.#onProgress = onProgress ?? (() => {});
    this.#finish = finish;
    this.#standstill = new Standstill(world.now(), tick);
    this.#violations = new ViolationWatch(test, () => journal.events);
    this.#deadline = plus(world.now(), setupLimit);
    this.#news = new News(cluster, (mark) => this.#mark(mark));
    this.#watch = this.#makeWatch();
    this.#operations = this.#makeOperations();
    const [schedule, clients] = [scheduleOf(test, cluster.nodes), this.#operations];
    const finished = (): void => this.#endMainAfter(seconds(0));
    this.#breaking = new Breaking({ schedule, world, faults, clients, finished, mark: (mark) => this.#mark(mark) });
  }

  begin(): void {
    this.#tick();
  }

  /**
   * Writes the last findings and the end mark. Call it after the cluster has stopped, when all node exits are known.
   */
  close(): void {
    this.#news.report();
    const { counters } = this.#watch;
    if (counters !== null) this.#mark({ mark: 'counters', counters });
    this.#mark({ mark: 'phase', phase: 'end', interrupted: this.#interrupted, trace: this.#cluster.trace() });
    this.#journal.flush();
    if (this.#journal.failure !== null)
      this.#mark({ mark: 'note', text: `The saved history is incomplete. ${this.#journal.failure}` });
  }

  #makeWatch(): LeaderWatch {
    const { nodes } = this.#cluster;
    const majority = new MajorityWatch({
      nodes,
      operationTimeout: this.#test.plan.operationTimeout,
      active: () => (this.#phase === 'main' ? this.#breaking.active : []),
      mark: (mark) => this.#mark(mark),
    });
    return new LeaderWatch(
      nodes,
      this.#faults,
      ({ node, term }) => this.#mark({ mark: 'leader', node, term }),
      (node, leads) => majority.inspected(this.#world.now(), node, leads),
    );
  }

  #makeOperations(): Operations {
    return operationsOf(this.#test, this.#cluster.nodes, {
      world: this.#world,
      append: (entry) => this.#violations.note(this.#journal.append(entry), this.#world.now()),
      finding: (text) => this.#find('client', '', this.#world.now(), text),
      ended: (operation) => {
        this.#breaking.ended(operation);
        this.#liveness?.ended(operation);
        this.#final?.ended(operation);
      },
    });
  }

  #mark(mark: Mark): Instant {
    const now = this.#world.now();
    this.#journal.append(markEvent(now, mark));
    return now;
  }

  #enter(phase: Exclude<Phase, 'setup' | 'end'>, limit: Duration, more: { readonly violated?: true } = {}): void {
    this.#phase = phase;
    this.#deadline = plus(this.#world.now(), limit);
    this.#mark({ mark: 'phase', phase, ...more });
  }

  #tick(): void {
    this.#extendDeadlines();
    this.#operations.sweep();
    if (inspectsIn(this.#phase, this.#ticks++)) this.#watch.poll();
    this.#interrupted ||= this.#news.reportInterruption(this.#signal);
    this.#news.report();
    this.#journal.flush();
    this.#report();
    // End early if the history cannot be saved, except in simulation: those runs are short and must stay deterministic.
    if (this.#news.environmentFailed || (this.#journal.failure !== null && this.#test.plan.environment !== 'sim')) {
      this.#interrupted = true;
      this.#end();
    } else this.#advance();
    if (this.#phase !== 'end') this.#cancelTick = this.#world.after(tickIn(this.#phase), () => this.#tick());
  }

  /** Extends the deadlines by the time for which the harness was stalled. The main phase is not extended. */
  #extendDeadlines(): void {
    const lost = this.#standstill.before(this.#world.now());
    if (lost === 0 || this.#phase === 'main') return;
    this.#deadline = plus(this.#deadline, lost);
    this.#agreement?.extend(lost);
    this.#liveness?.extend(lost);
  }

  #find(kind: string, node: string, at: Instant, text: string): void {
    this.#mark({ mark: 'finding', kind, node, at, text });
  }

  #report(): void {
    const active = this.#breaking.active.map(({ nemesis, targets }) => `${nemesis} ${targets}`);
    const left = this.#phase === 'main' ? Math.max(0, inSeconds(since(this.#world.now(), this.#deadline))) : 0;
    this.#onProgress({ phase: this.#phase, counts: this.#operations.counts, active, left });
  }

  #advance(): void {
    const excess = overrun(this.#test.plan, this.#phase, this.#operations.counts, this.#cluster);
    if (excess !== null) return this.#giveUp(excess);
    const late = this.#world.now() >= this.#deadline;
    switch (this.#phase) {
      case 'setup':
        if (this.#interrupted) return this.#end();
        if (this.#isReady(late, 'The cluster was not ready when the run started')) this.#main();
        return;
      case 'main':
        if (this.#interrupted) return this.#heal();
        if (this.#violations.isViolated(this.#world.now())) return this.#heal(true);
        if (late) this.#demandProgress();
        return;
      case 'liveness':
        return this.#watchProgress();
      case 'heal':
        if (late) this.#giveUp('The faults were not healed in time');
        return;
      case 'quiesce':
        if (this.#interrupted) return this.#end();
        if (this.#isReady(late, 'The cluster did not recover in time', this.#mustRecover)) this.#readFinally();
        return;
      case 'final':
        if (this.#interrupted || late) this.#stopFinal(late);
        return;
      case 'converge':
        if (this.#interrupted) return this.#end();
        if (late && this.#agreement?.goesOn !== true) this.#fail('divergence', this.#agreement?.complaint ?? null);
        return;
      case 'end':
    }
  }

  #isReady(late: boolean, complaint: string, isFinding = false): boolean {
    const state = this.#watch.ready();
    if (state.ready || !late) return state.ready;
    if (isFinding) this.#find('liveness', '', this.#world.now(), `${complaint}: ${state.why}.`);
    else this.#mark({ mark: 'note', text: `${complaint}: ${state.why}.` });
    return true;
  }

  #main(): void {
    const length = mainPhaseLength(this.#test.plan, this.#world.now());
    this.#enter('main', length);
    this.#pending = 2;
    this.#operations.begin(() => this.#settled());
    this.#breaking.begin();
    this.#endMainAfter(length);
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
  #demandProgress(): void {
    const [test, faults, breaking, world] = [this.#test, this.#faults, this.#breaking, this.#world];
    const { nodes } = this.#cluster;
    this.#liveness = Liveness.of({ test, nodes, faults, breaking, world, mark: (mark) => this.#mark(mark) });
    if (this.#liveness === null) return this.#heal();
    this.#enter('liveness', seconds(0));
    this.#liveness.begin();
  }

  #watchProgress(): void {
    const state = this.#liveness?.state(this.#interrupted);
    if (state === 'done') this.#heal();
    if (state === 'stuck') this.#giveUp('The faults were not healed in time');
  }

  /** Enters the heal phase. `violated` is set if a violation ended the main phase early. */
  #heal(violated?: true): void {
    this.#enter('heal', healLimit, violated === undefined ? {} : { violated });
    const stop = (): void => this.#operations.stop();
    if (this.#liveness !== null) return this.#liveness.heal(() => (stop(), this.#settled()));
    stop();
    this.#breaking.stop(() => this.#settled());
  }

  /** Called twice: when the operations of the main phase have completed, and when its faults have ended. */
  #settled(): void {
    if (--this.#pending === 0 && this.#phase === 'heal') this.#quiesce();
  }

  #quiesce(): void {
    const promised = recoversWithin(this.#test, this.#cluster);
    this.#mustRecover = promised !== null && this.#breaking.isHealed;
    this.#enter('quiesce', promised ?? quiesceLimit);
    this.#watch.forget();
  }

  #readFinally(): void {
    const [test, cluster, world, operations] = [this.#test, this.#cluster, this.#world, this.#operations];
    const duty = dutyToServe(test, cluster, this.#breaking);
    this.#final = new FinalPhase({ test, cluster, world, operations, duty, done: () => this.#converge() });
    this.#enter('final', this.#final.limit);
    this.#final.begin();
  }

  #converge(): void {
    if (this.#interrupted || !canPeek(this.#test.system)) return this.#end();
    const [test, world, faults, { keys }] = [this.#test, this.#world, this.#faults, this.#operations];
    this.#enter('converge', agreementLimit(test, keys.length));
    const [nodes, mustAgree] = [this.#cluster.nodes, this.#mustRecover];
    const [mark, done] = [(text: Mark) => this.#mark(text), () => this.#end()];
    this.#agreement = new Agreement({ test, nodes, keys, world, faults, mustAgree, mark, done });
  }

  #stopFinal(late: boolean): void {
    const complaint = late ? (this.#final?.complaint() ?? null) : null;
    if (complaint !== null) return this.#fail('liveness', complaint);
    // During retries no note is needed: the coverage check reports the reads that never succeeded.
    if (late && this.#final?.isRetrying !== true)
      this.#mark({ mark: 'note', text: 'The final reads did not finish in time.' });
    this.#deadline = plus(this.#world.now(), finalLimit);
    this.#final?.stop();
  }

  /** Records a finding, unless `text` is null, and ends the run. */
  #fail(kind: string, text: string | null): void {
    if (text !== null) this.#find(kind, '', this.#world.now(), text);
    this.#end();
  }

  #giveUp(complaint: string): void {
    this.#mark({ mark: 'note', text: `${complaint}.` });
    this.#end();
  }

  #end(): void {
    if (this.#phase === 'end') return;
    this.#phase = 'end';
    this.#cancelLimit();
    this.#cancelTick();
    this.#final?.close();
    this.#agreement?.stop();
    this.#operations.close();
    this.#breaking.close();
    this.#report();
    this.#finish();
  }
}
