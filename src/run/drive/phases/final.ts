/** The final phase makes the workload's final reads, and then checks that a store's acknowledged data is readable. */
import { type Duration, instant, plus } from '../../../core/time.ts';
import { finalReadsBound } from '../../plan/convergence-wait.ts';
import { scriptIn } from '../../plan/plan.ts';
import { FinalReads } from '../checks/final-reads.ts';
import type { EndedOperation } from '../operations.ts';
import { finalLimit } from '../time-limits.ts';
import { RunPhase } from './phase.ts';

export class FinalPhase extends RunPhase {
  /** The final reads in progress. Null once the durability check has started. */
  #reads: FinalReads | null = null;

  start(): void {
    const { test, world, operations, injector, player, recoveryLimit, recovery } = this.run;
    // Skip the final reads if a scripted run has failed with a stall. They would take long and add nothing to a shrunk run.
    if (player !== null && test.plan.stopsEarly === true && this.run.hasFailedWith('liveness')) return this.go.end();
    if (scriptIn(test.plan)?.ending.kind === 'stop') return this.go.end();
    const ruling = this.run.rulings.on('final-reads');
    const done = (): void => this.#checkDurability();
    this.#reads = new FinalReads({ test, world, operations, ruling, exempt: injector.exempt, done });
    const timeLeft = recovery?.hasRecovered === true ? recoveryLimit - recovery.downFor : 0;
    const bound = finalReadsBound(test);
    this.run.enter('final', Math.max(this.#reads.limit, timeLeft) as Duration, bound === undefined ? {} : { bound });
    this.run.convergenceWait = bound ?? null;
    this.#reads.start();
  }

  advance(): void {
    const { run } = this;
    const { isLate } = run;
    const reads = this.#reads;
    if (!run.interrupted && !isLate) return;
    if (reads === null) return this.go.end();
    const violation = isLate ? reads.describeViolation(run.injector.isHealed) : null;
    if (violation !== null) {
      run.addStall(violation);
      if (run.hasFailedWith('liveness')) return this.go.end();
    }
    // Note the timeout unless only retries remain. The coverage check already reports reads that never succeeded.
    if (isLate && !reads.isRetrying) run.observe({ kind: 'late-final-reads', ...run.measuredLimit });
    run.deadline = plus(run.world.now(), finalLimit);
    reads.stop();
  }

  override ended(operation: EndedOperation): void {
    this.#reads?.ended(operation);
  }

  override close(): void {
    this.#reads?.close();
  }

  #checkDurability(): void {
    const { durability = null, hasRecovered = false } = this.run.recovery ?? {};
    if (durability === null || this.run.interrupted) return this.go.next();
    this.#reads = null;
    this.run.deadline = instant(Infinity);
    durability.checkReads(this.run.enteredAt, hasRecovered, () =>
      this.run.hasFailedWith('unreadable') ? this.go.end() : this.go.next(),
    );
  }
}
