/** Decides which faults a node and its data must survive without an operator's help. */
import { type Fault, affectedNodes, crashOf, failsDiskCalls, isGraceful } from '../../environments/faults.ts';
import { explainExcess } from '../../nemesis/bounds.ts';
import { survivalAssumptions } from '../../protocol/claim.ts';
import { strictestAssumptions } from './assumptions.ts';
import { type Test, survivalOf } from './plan.ts';
import { isStartFault } from './scheduled-faults.ts';

export const exceedsSurvival = (test: Test, faults: readonly Fault[]): boolean =>
  explainExcess(strictestAssumptions([{ assumes: survivalAssumptions[survivalOf(test)] }]), faults, []) !== null;

type CrashExcuse = 'disk-error' | 'first-start' | `${'repair' | 'loss'}-after-${'stop' | 'crash'}`;

/** Returns the reason why the node need not start again after these faults, or null if it must. */
export function whyMayStayDown(test: Test, faults: readonly Fault[], node: string): CrashExcuse | null {
  const own = faults.filter((fault) => affectedNodes(fault).some((one) => one === node));
  if (test.system.kind !== 'protocol' && own.some(failsDiskCalls)) return 'disk-error';
  const crashes = own.filter((fault) => crashOf(fault) !== null);
  if (crashes.length === 0) return null;
  if (crashes.every(isStartFault)) return 'first-start';
  if (test.system.kind !== 'store') return null;
  const event = crashes.every(isGraceful) ? 'stop' : 'crash';
  if (test.system.mayNeedRepair === true) return `repair-after-${event}`;
  return exceedsSurvival(test, own) ? `loss-after-${event}` : null;
}
