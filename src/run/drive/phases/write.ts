/** Resumes the workload on new keys after a recovery, until the cluster has acknowledged some more writes. */
import { effectsOf } from 'knossos-ts';
import { nanoseconds, seconds } from '../../../core/time.ts';
import { failsDiskCalls } from '../../../environments/faults.ts';
import { finalReadsBound, maxQuietPointTime } from '../../plan/convergence-wait.ts';
import { workloadPlanOf } from '../../plan/plan.ts';
import type { EndedOperation } from '../operations.ts';
import { finalLimit } from '../time-limits.ts';
import { RunPhase } from './phase.ts';

const wantedWrites = 12;

export class WritePhase extends RunPhase {
  #writes = 0;

  start(): void {
    const { run } = this;
    const { test, operations, recoveryLimit } = run;
    run.oldKeys ??= operations.keys;
    const calls = test.workload.beforeRestart?.({
      ...workloadPlanOf(test.plan),
      convergesWithin: finalReadsBound(test),
    });
    if (calls !== undefined) {
      run.enter('resume', nanoseconds(Math.max(test.plan.timeLimit, 2 * maxQuietPointTime(test) + finalLimit)));
      return operations.runGenerator(calls, this.go.next);
    }
    run.enter('resume', nanoseconds(Math.max(finalLimit, recoveryLimit, seconds(wantedWrites / test.plan.rate))));
    // A write to an old key could hide that the next restart loses its value.
    operations.replaceKeys();
    operations.resume(() => this.#finish());
  }

  /** An operation that is in flight at the deadline ends by its own timeout. */
  advance(): void {
    if (this.run.interrupted) this.go.end();
    else if (this.run.isLate) this.run.operations.stop();
  }

  override ended({ call: { f, key, value: input }, outcome }: EndedOperation): void {
    if (outcome.type !== 'ok' || this.run.test.workload.beforeRestart !== undefined) return;
    const { readOnly, refused } = effectsOf({ f, key, input, type: 'ok', output: outcome.value });
    if (!readOnly && !refused && ++this.#writes >= wantedWrites) this.run.operations.stop();
  }

  #finish(): void {
    const { run } = this;
    if (this.#writes === 0) {
      const isExcused = run.rulings.facts.faults.some(failsDiskCalls);
      run.observe(
        isExcused
          ? { kind: 'skipped-second-recovery', why: 'no write succeeded after a disk error' }
          : { kind: 'no-more-writes', waited: run.world.now() - run.enteredAt },
      );
    }
    this.go.next();
  }
}
