/**
 * Work is the unit of the shrinker's budget. It is computed from what a run simulated, so shrinking gives the same
 * result on a busy machine and on any number of cores. A unit takes about a CPU second in the benchmarks.
 */
import type { System } from '../../protocol/system.ts';
import type { RunReport } from '../../report/run-report.ts';

/**
 * The costs of a node start, a normal step and a runaway step, in units of roughly one CPU second. A runaway step runs
 * until the watchdog stops it.
 */
const costs: { readonly [Kind in System['kind']]: { readonly [Part in 'start' | 'step' | 'runaway']: number } } = {
  protocol: { start: 0.001, step: 0.000_03, runaway: 0.1 },
  program: { start: 0.05, step: 0.000_2, runaway: 5 },
  store: { start: 0.3, step: 0.000_3, runaway: 10 },
};

export function measureWork(kind: System['kind'], { plan, faults, findings, trace }: RunReport): number {
  const { start, step, runaway } = costs[kind];
  const restarts = faults.flatMap((fault) => (fault.kind === 'kill' ? fault.nodes : [])).length;
  const runaways = findings.filter((one) => one.kind === 'runaway').length;
  return start * (plan.nodes.length + restarts) + step * (trace?.events ?? 0) + runaway * runaways;
}
