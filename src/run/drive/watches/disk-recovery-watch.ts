/**
 * Detects when a node has recovered from its disk errors: they have healed, the node has restarted since, and it has
 * then written to its own disk while it served an acknowledged write. From then on, those errors excuse nothing.
 */
import { effectsOf } from 'knossos-ts';
import type { NodeId } from '../../../core/ids.ts';
import type { Observation } from '../../../core/observed/observations.ts';
import type { Instant } from '../../../core/time.ts';
import type { Simulation } from '../../../environments/environment.ts';
import { affectedNodes, failsDiskCalls } from '../../../environments/faults.ts';
import type { Mark } from '../../history/marks.ts';
import type { Test } from '../../plan/plan.ts';
import { isStartFault } from '../../plan/scheduled-faults.ts';
import { exceedsSurvival } from '../../plan/survival.ts';
import type { EndedOperation } from '../operations.ts';
import { loadOf } from '../../plan/load.ts';

interface DiskError {
  /** The affected nodes that have not recovered yet. */
  readonly nodes: Set<string>;
  /** When the healing was requested. It restarts the nodes. */
  liftedAt: number;
  isHealed: boolean;
}

export const mayEndDiskExcuses = ({ system, workload }: Test): boolean =>
  system.kind === 'store' && system.mayNeedRepair !== true && !loadOf({ workload }).checksRecovery;

export class DiskRecoveryWatch {
  readonly #test: Test;
  readonly #simulation: Pick<Simulation, 'diskTimes'>;
  readonly #observe: (observation: Observation) => void;
  readonly #errors = new Map<number, DiskError>();

  constructor(test: Test, simulation: Pick<Simulation, 'diskTimes'>, observe: (observation: Observation) => void) {
    this.#test = test;
    this.#simulation = simulation;
    this.#observe = observe;
  }

  /** Must be called with every mark of the history. */
  marked(now: Instant, mark: Mark): void {
    if (mark.mark === 'begin') {
      const { id, fault } = mark;
      // Data that need not survive the error may be missing for good, and a failed first start may leave no valid store.
      if (failsDiskCalls(fault) && !isStartFault(fault) && !exceedsSurvival(this.#test, [fault]))
        this.#errors.set(id, { nodes: new Set(affectedNodes(fault)), liftedAt: Infinity, isHealed: false });
    }
    const error = mark.mark === 'end' || mark.mark === 'ended' ? this.#errors.get(mark.id) : undefined;
    if (error === undefined) return;
    if (mark.mark === 'end') error.liftedAt = now;
    if (mark.mark === 'ended') error.isHealed = mark.held;
  }

  /** Must be called whenever an operation completes. */
  ended(operation: EndedOperation): void {
    const { node } = operation;
    if (this.#errors.size === 0 || node === undefined) return;
    for (const [id, error] of this.#errors) {
      if (!error.isHealed || !error.nodes.has(node) || !this.#provesRecovery(node, error, operation)) continue;
      error.nodes.delete(node);
      if (error.nodes.size === 0) this.#errors.delete(id);
      this.#observe({ kind: 'recovered-disk', node, fault: id });
    }
  }

  #provesRecovery(node: NodeId, { liftedAt }: DiskError, { call, outcome, invokedAt }: EndedOperation): boolean {
    if (outcome.type !== 'ok') return false;
    const effects = effectsOf({ f: call.f, key: call.key, input: call.value, type: 'ok', output: outcome.value });
    const times = this.#simulation.diskTimes(node);
    if (times === undefined || effects.readOnly || effects.refused) return false;
    return liftedAt <= times.startedAt && times.startedAt <= invokedAt && invokedAt <= times.wroteAt;
  }
}
