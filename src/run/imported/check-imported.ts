/** Checks a history that Maelstrom recorded, using the same analysis as for the harness's own runs. */
import type { EdnFile } from 'knossos-ts';
import { capitalize } from '../../core/format.ts';
import type { ProgramWorkload } from '../../generators/workload.ts';
import { programSystem } from '../../protocol/maelstrom/program-system.ts';
import type { RunReport } from '../../report/run-report.ts';
import { defaultCheckLimits } from '../judge/model-reports.ts';
import { analyze } from '../judge/run-analysis.ts';
import type { Catalogue } from '../plan/catalogue.ts';
import { expand } from '../plan/expand.ts';
import type { Test } from '../plan/plan.ts';
import { convertHistory, isFlagged } from './convert-history.ts';

interface ImportedCheck {
  readonly workload: ProgramWorkload;
  /** The value of `--claim`. */
  readonly claim: string | undefined;
  readonly nemeses: Catalogue['nemeses'];
}

/**
 * Returns the test that the analysis needs. Only its workload and its claim describe the recorded run, because the
 * history names neither the nodes nor the options.
 * @throws UsageError if the workload cannot check the claim.
 */
export function importedTest({ workload, claim, nemeses }: ImportedCheck): Test {
  const system = programSystem('the program', { path: '', args: [] }, workload.api);
  const test = expand(
    { system: system.name, workload: workload.name, claim: claim, seed: 0 },
    { name: 'local', reason: '', faults: new Set() },
    { systems: { [system.name]: system }, workloads: { [workload.name]: workload }, nemeses },
  );
  const { functions = workload.functions(test.plan.workloadOptions) } = workload.recorded;
  return { ...test, workload: { ...workload, functions: () => functions }, plan: { ...test.plan, nodes: [] } };
}

/** @throws HistoryError if the history is malformed, or not of this workload. */
export async function checkImported(
  test: Test,
  workload: ProgramWorkload,
  { events, torn }: EdnFile,
  milliseconds: number = defaultCheckLimits.milliseconds,
): Promise<RunReport> {
  const report = await analyze(
    {
      test,
      events: convertHistory(events, workload),
      torn,
      imported: { hasFinalPhase: workload.recorded.hasFinalPhase === true, hasFinalFlags: events.some(isFlagged) },
      name: '',
      startedAt: '',
      program: '',
      versions: { harness: '', node: '' },
      setup: 0,
    },
    { ...defaultCheckLimits, milliseconds },
  );
  return { ...report, outcome: { ...report.outcome, headline: capitalize(report.outcome.headline) } };
}
