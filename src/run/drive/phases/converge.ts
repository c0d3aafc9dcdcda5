/** The converge phase compares the replicas until they agree, or until its deadline. */
import { operationsIn } from 'knossos-ts';
import { findKeptKeys } from '../../judge/models/replicas.ts';
import { honestNodes } from '../../plan/byzantine.ts';
import { canPeek, keepsKeys } from '../../plan/plan.ts';
import { ConvergenceCheck } from '../checks/convergence.ts';
import { owesFullRecovery } from '../checks/durability.ts';
import { Liveness } from '../checks/liveness.ts';
import { agreementLimit } from '../../plan/convergence-wait.ts';
import { RunPhase } from './phase.ts';
import type { QuiescePhase } from './quiesce.ts';

export class ConvergePhase extends RunPhase {
  /** Null until this phase starts. */
  check: ConvergenceCheck | null = null;

  /** `round` is the last round of the liveness phase, if the run had one. */
  start({ mustRecover }: Pick<QuiescePhase, 'mustRecover'>, round: Liveness | null): void {
    const { test, world, faults, operations, injector, journal, interrupted, mark } = this.run;
    if (interrupted || !canPeek(test.system)) return this.go.end();
    const { keys } = operations;
    this.run.enter('converge', agreementLimit(test, keys.length));
    const nodes = honestNodes(test).filter((node) => !injector.corrupted.has(node));
    const mustAgree = mustRecover || this.#owesConvergence(round);
    const kept = keepsKeys(test) ? findKeptKeys(operationsIn(journal.events)) : [];
    this.check = new ConvergenceCheck({ test, nodes, keys, kept, world, faults, mustAgree, mark, done: this.go.next });
    this.run.convergenceWait = this.check.bound ?? agreementLimit(test, keys.length);
  }

  advance(): void {
    const { run, check } = this;
    if (run.interrupted) return this.go.end();
    if (check?.isUnsupported !== true && (!run.isLate || check?.isCatchingUp === true)) return;
    const { omission = null, difference = null, divergence = null } = check ?? {};
    if (check?.isUnsupported === false) run.mark(check.timeoutMark);
    if (omission !== null) run.observe(omission);
    if (difference !== null) run.observe(difference);
    if (divergence !== null)
      run.mark({ mark: 'finding', kind: 'divergence', node: '', at: run.world.now(), ...divergence });
    this.go.next();
  }

  /**
   * Whether a correct store must have converged: all nodes are up, the network is stable, and no fault did lasting
   * harm.
   */
  #owesConvergence(round: Liveness | null): boolean {
    const {
      test,
      cluster,
      journal: { events },
      injector,
      player,
    } = this.run;
    // Random packet loss stops only in a liveness phase. A scripted run loses only the packets that it lists.
    const isStable = round === null ? player !== null : round.unhealed === 0;
    const areAllUp =
      injector.isHealed && cluster.store?.recoveringNodes().every(({ node }) => injector.corrupted.has(node)) === true;
    return test.plan.recoveryTime !== undefined && isStable && areAllUp && owesFullRecovery({ test, cluster, events });
  }
}
