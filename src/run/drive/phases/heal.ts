/** The heal phase stops the clients and ends all faults, and waits until both are done. */
import { traitsOf } from '../../../core/environment-traits.ts';
import { ofKind } from '../../../core/observed/observations.ts';
import { nanoseconds } from '../../../core/time.ts';
import { maxPodRestart } from '../../../protocol/store-timing.ts';
import { maxQuietPointTime } from '../../plan/convergence-wait.ts';
import { scriptIn } from '../../plan/plan.ts';
import { healLimit } from '../time-limits.ts';
import { RunPhase } from './phase.ts';
import { loadOf } from '../../plan/load.ts';

export class HealPhase extends RunPhase {
  #pending = 2;

  start(): void {
    const { test, player, operations, injector, livenessStage, isViolated } = this.run;
    const { plan } = test;
    const limit = traitsOf(plan.environment).restartsKilledNodes
      ? maxPodRestart
      : nanoseconds(Math.max(healLimit, 1.5 * plan.operationTimeout, maxQuietPointTime(test)));
    this.run.enter('heal', limit, isViolated ? { violated: true } : {});
    operations.whenIdle(() => this.#settle());
    const stop = (): void => (player ?? operations).stop();
    if (livenessStage !== null) return livenessStage.heal(() => (stop(), this.#settle()));
    stop();
    injector.stop(() => this.#settle());
  }

  advance(): void {
    const { isLate, interrupted, test, injector } = this.run;
    if (isLate) this.go.end({ kind: 'late-healing' });
    // A quiet point can take minutes, so an interrupted run ends without waiting for it.
    else if (interrupted && loadOf(test).checksRecovery && injector.active.length === 0) this.go.end();
  }

  /** Called twice: when the operations of the main phase have completed, and when its faults have ended. */
  #settle(): void {
    const { test, cluster, phase } = this.run;
    if (--this.#pending > 0 || phase !== 'heal') return;
    // End the run if a program or a store has failed with a stall, because waiting again for its recovery would waste CPU time.
    const isOver =
      scriptIn(test.plan)?.ending.kind === 'stop' ||
      (test.plan.stallTime !== undefined && this.run.hasFailedWith('liveness'));
    const unstarted = ofKind(cluster.store?.recoveringNodes() ?? [], 'unstarted');
    if (isOver && !unstarted.some(({ exits }) => exits > 0)) this.go.end();
    else this.go.next();
  }
}
