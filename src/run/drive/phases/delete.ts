/**
 * Deletes every second key from before the second recovery, if the workload has deletes. A file that a crash has left
 * behind may bring these keys back. The other keys stay, so that the final reads can still show their loss.
 */
import { plus } from '../../../core/time.ts';
import { readAt } from '../../../generators/final-reads.ts';
import { homeOf } from '../../../generators/interpreter.ts';
import { processId } from '../../../core/ids.ts';
import { finalLimit } from '../time-limits.ts';
import { RunPhase } from './phase.ts';

/** With more old keys than twice this number, the deleted ones are further apart. */
const maxDeletes = 50;

export class DeletePhase extends RunPhase {
  start(): void {
    const { run } = this;
    const { plan, workload } = run.test;
    if (!workload.functions(plan.workloadOptions).includes('delete')) return this.go.next();
    const keys = run.oldKeys ?? [];
    const stride = Math.max(2, Math.ceil(keys.length / maxDeletes));
    const deletes = keys
      .filter((_, index) => index % stride === 0)
      .map((key, index) => ({ node: homeOf(processId(index), plan.nodes), call: { f: 'delete', key, value: null } }))
      .filter(({ call }) => workload.accepts?.(call) === true);
    run.deadline = plus(run.world.now(), finalLimit);
    run.operations.runGenerator(readAt(deletes), this.go.next);
  }

  advance(): void {
    if (this.run.interrupted) this.go.end();
    else if (this.run.isLate) this.run.operations.stop();
  }
}
