/** In the main phase, the clients run the workload while the nemeses inject and heal faults. */
import { type Cancel, type Duration, type Instant, nanoseconds, plus, seconds } from '../../../core/time.ts';
import { hasFixedFaults } from '../../plan/plan.ts';
import { mainPhaseLength } from '../../plan/scheduled-faults.ts';
import { checkGroupTargets } from '../../schedule/named-targets.ts';
import { MainExtension } from './main-extension.ts';
import { RunPhase } from './phase.ts';
import { loadOf } from '../../plan/load.ts';

export class MainPhase extends RunPhase {
  readonly #extension = new MainExtension(this.run.test, this.run.injector);
  #cancelLimit: Cancel = () => {};
  #isStalled = false;

  start(): void {
    const { test, cluster, world, watches, operations, injector, journal, player, director } = this.run;
    // Validate the groups that faults target only if the cluster is ready. Until then, it may not have reported all of
    // its groups.
    if (watches.leaders.ready().ready)
      checkGroupTargets(
        test.selections.flatMap(({ variants }) => variants),
        watches.groups.names,
      );
    const length = mainPhaseLength(test.plan, world.now());
    this.run.enter('main', length);
    operations.start(() => {
      // The workload has played its last round. The faults of a schedule still get their time.
      if (loadOf(test).endsItself && this.run.phase === 'main' && !hasFixedFaults(test.plan))
        this.endAfter(seconds(0), true);
    });
    injector.start();
    if (player === null) this.endAfter(length);
    else player.start('main');
    const poll = () => operations.poll();
    const isOver = () => this.run.phase !== 'main';
    const countSteps = (): number => cluster.virtualTime?.trace().events ?? 0;
    director?.direct({ test, world, injector, journal, countSteps, poll, isOver, endMain: this.go.next });
  }

  advance(): void {
    const { run } = this;
    const { world, watches } = this.run;
    const { timeLimit } = this.run.test.plan;
    // A store that has turned out to be slow gets a longer phase. The length is 0 if the phase must end at once.
    const length = watches.timing?.mainLength(world.now()) ?? timeLimit;
    if (length === 0 || length > timeLimit) run.deadline = plus(run.enteredAt, length);
    run.isViolated = !run.interrupted && watches.violations.isViolated(world.now());
    if (run.interrupted || run.isViolated || this.#isStalled || this.#isCut()) return this.go.next();
    if (!run.isLate || run.player !== null || run.suspicion?.isOpen === true) return;
    if (!this.#extension.continues(world.now(), run.journal.events, watches.timing)) this.go.next();
  }

  #isCut(): boolean {
    const { test, world, enteredAt, cut, suspicion, pendingDifference } = this.run;
    // Ending the phase now would leave a possible failure undecided.
    if (suspicion?.isOpen === true || pendingDifference !== undefined) return false;
    const elapsed = nanoseconds(world.now() - enteredAt);
    return elapsed >= (test.plan.cutAt ?? cut?.poll(elapsed) ?? Infinity);
  }

  /** With `isStalled`, the phase is not extended, so that the liveness phase sees the faults that are active now. */
  endAfter(time: Duration, isStalled = false): void {
    const { run } = this;
    this.#isStalled = isStalled;
    this.#cancelLimit();
    run.deadline = Math.min(run.deadline, plus(run.world.now(), time)) as Instant;
    this.#cancelLimit = run.world.after(time, this.go.advance);
  }

  override close(): void {
    this.#cancelLimit();
  }
}
