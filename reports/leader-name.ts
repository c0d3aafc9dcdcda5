import type { RunReport } from '../src/report/run-report.ts';

/**
 * A nemesis calls every leader `primary`, as in `n3 (primary) | n1 n2`. Returns the run with the system's own word in
 * the labels of its faults, so that they match the roles drawn next to them.
 */
export function withLeaderName(run: RunReport): RunReport {
  const name = run.roles?.find(({ leads }) => leads)?.role;
  if (name === undefined) return run;
  const rename = (targets: string): string => targets.replaceAll(/(?<= \()primary(?=\)| of )/g, () => name);
  return { ...run, faults: run.faults.map((fault) => ({ ...fault, targets: rename(fault.targets) })) };
}
