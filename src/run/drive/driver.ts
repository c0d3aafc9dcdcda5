/**
 * Drives a cluster through the phases that steps.ts lists, and writes the end mark.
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
import { recordEnd } from './phases/end.ts';
import { MainPhase } from './phases/main.ts';
import type { RunPhase } from './phases/phase.ts';
import { recordFailedStart } from './phases/setup.ts';
import { ProgressMeter } from './progress-meter.ts';
import { type DriveOptions, RunState } from './run-state.ts';
import { shouldInspect, tick, tickInterval } from './time-limits.ts';
import { checkStepBudget } from './step-budget.ts';
import { listPhases } from './steps.ts';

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

/** Polls the cluster at a fixed interval, and advances the current phase on each of these ticks. */
class Driver {
  readonly #options: DriveOptions;
  readonly #finish: () => void;
  readonly #run: RunState;
  readonly #upcoming: ReturnType<typeof listPhases>;
  /** The phases so far. The last is the current one. */
  readonly #phases: RunPhase[] = [];
  readonly #pauses: PauseDetector;
  readonly #progress = new ProgressMeter();
  #ticks = 0;
  #cancelTick: Cancel = () => {};

  constructor(options: DriveOptions, safe: Guard, finish: () => void) {
    this.#options = options;
    this.#finish = finish;
    this.#pauses = new PauseDetector(options.cluster.world.now(), tick);
    this.#run = new RunState(options, safe, {
      startMain: () => void (this.#run.phase === 'setup' && this.#next()),
      endMain: () => void (this.#run.phase === 'main' && this.#next()),
      scheduleFinished: (isStalled) =>
        this.#phases.find((phase) => phase instanceof MainPhase)?.endAfter(seconds(0), isStalled),
      operationEnded: (operation) => {
        this.#progress.ended(this.#run.world.now(), operation);
        this.#phases.at(-1)?.ended(operation);
      },
    });
    this.#upcoming = listPhases(this.#run);
  }

  start(): void {
    if (this.#run.cluster.simulation?.hasFailedStart === true) return recordFailedStart(this.#run);
    this.#next();
    this.#tick();
  }

  close(): void {
    recordEnd(this.#run, this.#options);
  }

  #next(): void {
    if (this.#run.phase === 'end') return;
    const Phase = this.#upcoming.next().value;
    if (Phase === undefined) return this.#end();
    const phase: RunPhase = new Phase(this.#run, {
      next: () => void (this.#phases.at(-1) === phase && this.#next()),
      end: (why) => this.#end(why),
      advance: () => this.#advance(),
    });
    this.#phases.push(phase);
    phase.start();
  }

  #tick(): void {
    const run = this.#run;
    const { test, cluster, watches, events, journal } = run;
    watches.versions.poll();
    this.#extendDeadlines();
    run.operations.timeOutHungCalls();
    if (shouldInspect(test, run.phase, this.#ticks++)) watches.leaders.poll();
    run.interrupted ||= events.reportInterruption(this.#options.signal);
    events.report();
    journal.flush();
    this.#options.onProgress?.(this.#progress.measure(run));
    // End early if the history cannot be saved, except in simulation: those runs are short and must stay deterministic.
    if (events.environmentFailed || (journal.failure !== null && !traitsOf(test.plan.environment).isDeterministic)) {
      run.interrupted = true;
      this.#end();
    } else if (capabilitiesOf(test.system).endsAtFinding && cluster.findings().length > 0) this.#end();
    else if (run.mayEndAtExit()) this.#end();
    else this.#advance();
    if (run.phase !== 'end') this.#cancelTick = run.world.after(tickInterval(run.phase), () => this.#tick());
  }

  /** Extends the deadlines by the time for which the harness was paused. The main phase is not extended. */
  #extendDeadlines(): void {
    const run = this.#run;
    const pause = this.#pauses.measure(this.#run.world.now());
    if (pause === 0 || run.phase === 'main') return;
    run.deadline = plus(run.deadline, pause);
    this.#phases.at(-1)?.extend(pause);
  }

  #advance(): void {
    const { test, phase, operations, cluster, world, watches, injector, livenessStage } = this.#run;
    const excess = checkStepBudget(test.plan, phase, operations.counts, cluster, livenessStage?.progress);
    if (excess !== null) return this.#end(excess);
    watches.timing?.advance(world.now(), () => watches.leaders.ready(injector.exempt).ready);
    if (phase !== 'end') this.#phases.at(-1)?.advance();
  }

  #end(why?: Observation): void {
    const run = this.#run;
    if (why !== undefined) run.observe(why);
    if (run.phase === 'end') return;
    run.phase = 'end';
    this.#cancelTick();
    for (const phase of this.#phases) phase.close();
    run.watches.writers?.close();
    run.operations.close();
    run.injector.close();
    this.#options.onProgress?.(this.#progress.measure(run));
    this.#finish();
  }
}
