/** The converge phase compares the replicas until they agree, or until its deadline. */
import { operationsIn } from 'knossos-ts';
import type { Duration } from '../../../core/time.ts';
import { findKeptKeys } from '../../judge/models/replicas.ts';
import { honestNodes } from '../../plan/byzantine.ts';
import { keepsKeys } from '../../plan/plan.ts';
import { ConvergenceCheck } from '../checks/convergence.ts';
import { agreementLimit } from '../../plan/convergence-wait.ts';
import { RunPhase } from './phase.ts';

export class ConvergePhase extends RunPhase {
  #check: ConvergenceCheck | null = null;

  start(): void {
    const { test, world, faults, operations, injector, journal, rulings, interrupted, mark } = this.run;
    const { keys } = operations;
    const ruling = rulings.on('convergence');
    if (interrupted) return this.go.end();
    if (ruling.mode === 'skipped') return this.go.next();
    this.run.enter('converge', agreementLimit(test, keys.length));
    const nodes = honestNodes(test).filter((node) => !injector.exempt.has(node));
    const kept = keepsKeys(test) ? findKeptKeys(operationsIn(journal.events)) : [];
    this.#check = new ConvergenceCheck({ test, nodes, keys, kept, world, faults, ruling, mark, done: this.go.next });
    this.run.convergenceWait = ruling.within ?? null;
  }

  advance(): void {
    const { run } = this;
    const check = this.#check;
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
    this.close();
    this.go.next();
  }

  override extend(by: Duration): void {
    this.#check?.extend(by);
  }

  override close(): void {
    this.#check?.stop();
  }
}
