/** The converge phase compares the replicas until they agree, or until its deadline. */
import { operationsIn } from 'knossos-ts';
import { findKeptKeys } from '../../judge/models/replicas.ts';
import { honestNodes } from '../../plan/byzantine.ts';
import { keepsKeys } from '../../plan/plan.ts';
import { ConvergenceCheck } from '../checks/convergence.ts';
import { Liveness } from '../checks/liveness.ts';
import { agreementLimit } from '../../plan/convergence-wait.ts';
import { RunPhase } from './phase.ts';

export class ConvergePhase extends RunPhase {
  /** Null until this phase starts. */
  check: ConvergenceCheck | null = null;

  /** `round` is the last round of the liveness phase, if the run had one. */
  start(round: Liveness | null): void {
    const { test, cluster, world, faults, operations, injector, journal, player, interrupted, mark } = this.run;
    const { keys } = operations;
    const ruling = this.run.ruleOn('convergence', {
      keys: keys.length,
      // A scripted run loses only the packets that it lists.
      isLossy: round === null && player === null,
      hasNodeDown: cluster.store?.recoveringNodes().every(({ node }) => injector.corrupted.has(node)) !== true,
      ...(round !== null && round.unhealed > 0 && { unhealed: 'other' }),
    });
    if (interrupted || ruling.mode === 'skipped') return this.go.end();
    this.run.enter('converge', agreementLimit(test, keys.length));
    const nodes = honestNodes(test).filter((node) => !injector.corrupted.has(node));
    const kept = keepsKeys(test) ? findKeptKeys(operationsIn(journal.events)) : [];
    this.check = new ConvergenceCheck({ test, nodes, keys, kept, world, faults, ruling, mark, done: this.go.next });
    this.run.convergenceWait = ruling.within ?? null;
  }

  advance(): void {
    const { run, check } = this;
    if (run.interrupted) return this.go.end();
    if (check?.isUnsupported !== true && (!run.isLate || check?.isCatchingUp === true)) return;
    const { omission = null, difference = null, divergence = null } = check ?? {};
    if (check?.isUnsupported === false) {
      run.mark(check.timeoutMark);
      run.observeHalfOpen(check.lateNodes);
    }
    if (omission !== null) run.observe(omission);
    if (difference !== null) run.observe(difference);
    if (divergence !== null)
      run.mark({ mark: 'finding', kind: 'divergence', node: '', at: run.world.now(), ...divergence });
    this.go.next();
  }
}
