/** Summarizes a run for a workload's checker: which faults it had, and whether the system must survive each of them. */
import { failsDiskCalls } from '../../../environments/faults.ts';
import type { PastFault, RunContext } from '../../../generators/workload.ts';
import { renamePrimary } from '../../../nemesis/target-label.ts';
import type { FindingReport } from '../../../report/run-report.ts';
import type { LoggedFault } from '../../facts/fault-log.ts';
import { type Test, scriptIn } from '../../plan/plan.ts';
import { exceedsSurvival, whyMayStayDown } from '../../plan/survival.ts';
import { describeSetup, hideInScript, listStarts } from '../../setup/describe-setup.ts';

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
    findingAt: findings[0]?.at,
    options: plan.systemOptions,
    isScript: scriptIn(plan) !== undefined,
    timeout: plan.attemptTimeout,
    describeSetup: () => describeSetup(test),
    listStarts: () => listStarts(test),
    hideInScript: (script, steps) => hideInScript(test, script, steps),
  };
}

/**
 * Returns the nodes that were restarted because of a fault. These are the targets of a kill, or the nodes on which a
 * disk fault has hit a call, such as an fsync. A disk fault during a node's first start does not count.
 */
function listRestarted({ begin: { fault }, proof, effects }: LoggedFault): readonly string[] {
  if (!proof.held) return [];
  if (fault.kind === 'kill') return fault.nodes;
  const isAtCall = fault.kind === 'disk' && fault.trouble.type === 'call' && fault.trouble.atStart !== true;
  return isAtCall ? effects.flatMap(({ kind, node }) => (kind === 'affected-call' ? node : [])) : [];
}

function toPastFault(test: Test, logged: LoggedFault): PastFault {
  const { begin, begunAt, endedAt, active, healed } = logged;
  const { fault, nemesis, variant, nodes, targets } = begin;
  return {
    label: `${nemesis} ${renamePrimary(targets, test.system.vocabulary)}`,
    nemesis,
    variant,
    nodes,
    begunAt,
    healingAt: active.to,
    endedAt: healed.held ? (endedAt ?? Infinity) : Infinity,
    restarted: listRestarted(logged),
    isCovered: fault.kind !== 'corrupt' && !exceedsSurvival(test, [fault]),
    mayDelay: fault.kind === 'clock' || failsDiskCalls(fault),
  };
}
