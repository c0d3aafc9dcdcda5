/**
 * Excuses a node of a store that does not start again if it had a disk error, if the store may need a manual repair, or
 * if its data need not survive the crash.
 */
import { type Fault, affectedNodes, crashOf, failsDiskCalls } from '../../environments/faults.ts';
import { explainExcess } from '../../nemesis/bounds.ts';
import { survivalAssumptions } from '../../protocol/system.ts';
import type { FindingReport } from '../../report/run-report.ts';
import { type Test, survivalOf } from '../plan/plan.ts';
import { listStartFaults } from '../plan/scheduled-faults.ts';
import { strictestAssumptions } from './assumptions.ts';
import type { FaultCoverageInput } from './fault-coverage.ts';
import { firstLine } from './findings.ts';
import { findUpgrade, refusesNewerFormat } from './upgrades.ts';

export const exceedsSurvival = (test: Test, faults: readonly Fault[]): boolean =>
  explainExcess(strictestAssumptions([{ assumes: survivalAssumptions[survivalOf(test)] }]), faults, []) !== null;

/** Returns the reason why the node need not start again after these faults, or null if it must. */
export function whyMayStayDown(test: Test, faults: readonly Fault[], node: string): string | null {
  const own = faults.filter((fault) => affectedNodes(fault).some((one) => one === node));
  if (test.system.kind !== 'protocol' && own.some(failsDiskCalls))
    return 'a store may refuse to start after a disk error';
  if (test.system.kind !== 'service') return null;
  if (!own.some((fault) => crashOf(fault) !== null)) return null;
  if (test.system.mayNeedRepair === true) return 'the store may need a manual repair after a crash';
  return exceedsSurvival(test, own) ? 'the data need not survive such a crash' : null;
}

const newerFormat = 'an old version may refuse a newer format';

export function excuseRefusedStarts(
  test: Test,
  { faults, operations }: Pick<FaultCoverageInput, 'faults' | 'operations'>,
  recorded: readonly FindingReport[],
): { readonly [list in 'refusedToStart' | 'notes']: readonly string[] } & {
  readonly findings: readonly FindingReport[];
} {
  const excuses = recorded.map(({ kind, node, at, text }) => {
    if ((kind === 'exit' || kind === 'no-restart') && refusesNewerFormat(faults, { node, at, text }))
      return newerFormat;
    const healed = faults.filter(({ active }) => active.to <= at);
    const why = (one: string, after = healed): string | null =>
      whyMayStayDown(test, [...listStartFaults(test.plan), ...after.map(({ begin }) => begin.fault)], one);
    if (kind === 'liveness') return test.plan.nodes.flatMap((one) => why(one) ?? [])[0] ?? null;
    if (kind !== 'exit') return kind === 'no-restart' ? why(node) : null;
    // An exit is a refusal to start only if the node has served no call since the fault.
    const servedAt = operations.findLast((one) => one.type === 'ok' && one.node === node && one.completedAt <= at);
    return why(
      node,
      healed.filter(({ active }) => active.to >= (servedAt?.invokedAt ?? 0)),
    );
  });
  const excused = recorded.flatMap((one, index) => (excuses[index] === null ? [] : { ...one, why: excuses[index] }));
  // A node that refused a newer format must work again after its own upgrade.
  const down = excused.filter(({ node, why }) => why !== newerFormat || findUpgrade(faults, node) === undefined);
  return {
    findings: recorded.filter((_, index) => excuses[index] === null),
    refusedToStart: test.plan.nodes.filter((node) => down.some((one) => one.node === node)),
    notes: [...new Set(excused.map(({ why, text }) => `Not a finding, because ${why}: ${firstLine(text)}`))],
  };
}
