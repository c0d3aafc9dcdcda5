/**
 * Drives a cluster through the phases of a run: setup, the main phase, an optional liveness phase, healing, recovery,
 * the final reads, the comparison of replicas, and the end mark.
 *
 * The driver uses only callbacks and the cluster's clock, so the same code drives simulations and real processes. Every
 * wait has a deadline; a missed deadline adds a note to the history.
 */
import { traitsOf } from '../../core/environment-traits.ts';
import type { Observation } from '../../core/observed/observations.ts';
import { type Cancel, plus, seconds } from '../../core/time.ts';
import { capabilitiesOf } from '../../protocol/system-capabilities.ts';
import { type Guard, guard } from './guard.ts';
import { PauseDetector } from './pause-detector.ts';
import { ConvergePhase } from './phases/converge.ts';
import { recordEnd } from './phases/end.ts';
import { FinalPhase } from './phases/final.ts';
import { HealPhase } from './phases/heal.ts';
import { LivenessPhase } from './phases/liveness.ts';
import { MainPhase } from './phases/main.ts';
import type { Transitions } from './phases/phase.ts';
import { QuiescePhase } from './phases/quiesce.ts';
import { SetupPhase } from './phases/setup.ts';
import { ProgressMeter } from './progress-meter.ts';
import { type DriveOptions, RunState } from './run-state.ts';
import { shouldInspect, tick, tickInterval } from './time-limits.ts';
import { checkStepBudget } from './step-budget.ts';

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
  driver?.close();
}

/** Connects the phases in their order. */
function createPhases(run: RunState, end: Transitions['end'], advance: () => void) {
  const setup: SetupPhase = new SetupPhase(run, { end, next: () => main.start() });
  const main: MainPhase = new MainPhase(run, {
    end,
    next: () => liveness.start(),
    heal: (violated) => heal.start(null, violated),
    drained: () => heal.settle(),
    advance,
  });
  const liveness: LivenessPhase = new LivenessPhase(run, { end, next: () => heal.start(liveness.round) });
  const heal: HealPhase = new HealPhase(run, { end, next: () => quiesce.start() });
  const quiesce: QuiescePhase = new QuiescePhase(run, { end, next: () => final.start(quiesce) });
  const final: FinalPhase = new FinalPhase(run, { end, next: () => converge.start(liveness.round) });
  const converge: ConvergePhase = new ConvergePhase(run, { end, next: () => end() });
  return { setup, main, liveness, heal, quiesce, final, converge };
}

/** Polls the cluster at a fixed interval, and advances the current phase on each of these ticks. */
class Driver {
  readonly #options: DriveOptions;
  readonly #finish: () => void;
  readonly #run: RunState;
  readonly #phases: ReturnType<typeof createPhases>;
  readonly #pauses: PauseDetector;
  readonly #progress = new ProgressMeter();
  #ticks = 0;
  #cancelTick: Cancel = () => {};

  constructor(options: DriveOptions, safe: Guard, finish: () => void) {
    this.#options = options;
    this.#finish = finish;
    this.#pauses = new PauseDetector(options.cluster.world.now(), tick);
    this.#run = new RunState(options, safe, {
      startMain: () => void (this.#run.phase === 'setup' && this.#phases.main.start()),
      endMain: () => this.#phases.liveness.start(),
      scheduleFinished: (isStalled) => this.#phases.main.endAfter(seconds(0), isStalled),
      operationEnded: (operation) => {
        this.#progress.ended(this.#run.world.now(), operation);
        this.#phases.liveness.round?.ended(operation);
        this.#phases.final.reads?.ended(operation);
      },
    });
    this.#phases = createPhases(this.#run, this.#end.bind(this), () => this.#advance());
  }

  start(): void {
    if (this.#run.cluster.simulation?.hasFailedStart === true) return this.#phases.setup.recordFailedStart();
    this.#run.player?.start();
    this.#tick();
  }

  close(): void {
    recordEnd(this.#run, this.#phases.quiesce.listAbandonedRestarts(), this.#options);
  }

  #tick(): void {
    const run = this.#run;
    const { test, cluster, watches, events, journal } = run;
    watches.versions.poll();
    this.#extendDeadlines();
    run.operations.sweep();
    if (shouldInspect(run.phase, this.#ticks++)) watches.leaders.poll();
    run.interrupted ||= events.reportInterruption(this.#options.signal);
    events.report();
    journal.flush();
    this.#options.onProgress?.(this.#progress.measure(run));
    // End early if the history cannot be saved, except in simulation: those runs are short and must stay deterministic.
    if (events.environmentFailed || (journal.failure !== null && !traitsOf(test.plan.environment).isDeterministic)) {
      run.interrupted = true;
      this.#end();
    } else if (capabilitiesOf(test.system).endsAtFinding && cluster.findings().length > 0) this.#end();
    else this.#advance();
    if (run.phase !== 'end') this.#cancelTick = run.world.after(tickInterval(run.phase), () => this.#tick());
  }

  /** Extends the deadlines by the time for which the harness was paused. The main phase is not extended. */
  #extendDeadlines(): void {
    const [run, pause] = [this.#run, this.#pauses.measure(this.#run.world.now())];
    if (pause === 0 || run.phase === 'main') return;
    run.deadline = plus(run.deadline, pause);
    this.#phases.converge.check?.extend(pause);
    this.#phases.liveness.round?.extend(pause);
  }

  #advance(): void {
    const { test, phase, operations, cluster, world, watches, injector } = this.#run;
    const excess = checkStepBudget(test.plan, phase, operations.counts, cluster, this.#phases.liveness.round?.progress);
    if (excess !== null) return this.#end(excess);
    watches.timing?.advance(world.now(), () => watches.leaders.ready(injector.corrupted).ready);
    if (phase !== 'end') this.#phases[phase].advance();
  }

  #end(why?: Observation): void {
    const [run, { main, quiesce, final, converge }] = [this.#run, this.#phases];
    if (why !== undefined) run.observe(why);
    if (run.phase === 'end') return;
    run.phase = 'end';
    main.close();
    this.#cancelTick();
    final.reads?.close();
    quiesce.durability?.close();
    converge.check?.stop();
    run.watches.writers?.close();
    run.operations.close();
    run.injector.close();
    this.#options.onProgress?.(this.#progress.measure(run));
    this.#finish();
  }
}
