/** The setup waits until the cluster is ready. If that times out, the main phase starts anyway. */
import { capabilitiesOf } from '../../../protocol/system-capabilities.ts';
import { scriptIn } from '../../plan/plan.ts';
import { isStartFault } from '../../plan/scheduled-faults.ts';
import { faultsIn } from '../../plan/script.ts';
import type { RunState } from '../run-state.ts';
import type { Readiness } from '../watches/leader-watch.ts';
import { RunPhase } from './phase.ts';

export class SetupPhase extends RunPhase {
  start(): void {
    this.run.player?.start('setup');
  }

  advance(): void {
    const { test, watches, injector, interrupted, isLate } = this.run;
    if (interrupted) return this.go.end();
    const state = watches.leaders.atRest(test, injector.exempt);
    if (!state.ready && !isLate) return;
    // If the leader may be a node that is not polled, the operations will show whether the store serves.
    if (!state.ready && state.possibleLeaders === undefined) {
      const unshared = watches.writers?.isChecking === true ? " They were not seen to read each other's writes." : '';
      const groups = watches.leaders.hasUngroupedLeaders ? capabilitiesOf(test.system).advice.groups : '';
      observeUnready(this.run, 'setup', state, unshared + groups);
    }
    this.go.next();
  }
}

/** Records the faults that kept the cluster from starting. Such a run has no phases. */
export function recordFailedStart({ test, injector }: RunState): void {
  const script = scriptIn(test.plan);
  // Starting the injector records the scheduled faults that target a node's first start, which are due immediately.
  injector.start();
  for (const { id, nemesis, variant, targets, nodes, fault } of script === undefined ? [] : faultsIn(script))
    if (isStartFault(fault)) injector.order({ id, inject: { nemesis, variant, targets, nodes, fault } });
}

/** Records that the cluster was not ready in time. That makes the run inconclusive, and is not a finding. */
export function observeUnready(
  run: RunState,
  phase: 'setup' | 'quiesce',
  state: Readiness & { ready: false },
  hint = '',
): void {
  if (!capabilitiesOf(run.test.system).reportsRoles) return;
  const silent = state.isSilent === true && { silent: state.nodes ?? [] };
  run.observe({ kind: 'not-ready', phase, ...run.measuredLimit, why: state.why, hint, ...silent });
}
