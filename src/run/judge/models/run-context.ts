/** Tells a workload's property which faults a run had, and what the system's claims say about them. */
import { failsDiskCalls } from '../../../environments/faults.ts';
import type { PastFault, RunContext } from '../../../generators/workload.ts';
import { renamePrimary } from '../../../nemesis/target-label.ts';
import type { FindingReport } from '../../../report/run-report.ts';
import type { LoggedFault } from '../../facts/fault-log.ts';
import { type Test, scriptIn } from '../../plan/plan.ts';
import { exceedsSurvival, whyMayStayDown } from '../../plan/survival.ts';

export function describeRun(
  test: Test,
  faults: readonly LoggedFault[],
  findings: readonly FindingReport[],
): RunContext {
  const { plan } = test;
  const injected = faults.map(({ begin }) => begin.fault);
  return {
    nodes: plan.nodes,
    faults: faults.map((fault) => toPastFault(test, fault)),
    mayStayDown: (node) => whyMayStayDown(test, injected, node) !== null,
    crashedAt: findings.find(({ kind }) => kind === 'exit')?.at ?? Infinity,
    options: plan.systemOptions,
    isScript: scriptIn(plan) !== undefined,
    timeout: plan.attemptTimeout,
  };
}

function toPastFault(test: Test, { begin, begunAt, endedAt, active, proof, healed }: LoggedFault): PastFault {
  const { fault, nemesis, variant, nodes, targets } = begin;
  return {
    label: `${nemesis} ${renamePrimary(targets, test.system.vocabulary)}`,
    nemesis,
    variant,
    nodes,
    begunAt,
    healingAt: active.to,
    endedAt: healed.held ? (endedAt ?? Infinity) : Infinity,
    restarted: fault.kind === 'kill' && proof.held ? fault.nodes : [],
    isCovered: fault.kind !== 'corrupt' && !exceedsSurvival(test, [fault]),
    mayDelay: fault.kind === 'clock' || failsDiskCalls(fault),
  };
}
