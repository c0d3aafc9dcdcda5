/** Advises what to do with the result of `harness shrink`. */
import { join } from 'node:path';
import { quote } from '../../run/plan/command.ts';
import { scriptFile } from '../../run/results/stored-plan.ts';
import type { RunReport } from '../../report/run-report.ts';
import type { Shrinkage } from '../../report/shrinkage.ts';
import { formatRunCommand } from '../../campaigns/run-test.ts';

interface ShrunkRun {
  /** Null if the run could not be saved. */
  readonly folder: { readonly path: string } | null;
  readonly report: Pick<RunReport, 'shrunk' | 'files'> & { readonly plan: Pick<RunReport['plan'], 'bug'> };
}

/** Returns the lines that follow the summary: how to continue shrinking, and how to keep a script as a test. */
export function describeNextSteps(
  { folder, report: { plan, shrunk, files } }: ShrunkRun,
  store: string,
): readonly string[] {
  if (folder === null || shrunk === undefined) return [];
  const next = shrunk.isComplete ? [] : [`  continue    ${formatRunCommand('shrink', folder.path, { store })}`];
  if (!files.some(({ path }) => path === scriptFile) || !isSmaller(shrunk)) return next;
  if (plan.bug === null) return [...next, `  keep        ${formatRunCommand('keep', folder.path, { store })}`];
  return [
    ...next,
    `  keep        ${quote(join(folder.path, scriptFile))} is a regression test: its replay passes with --bug none`,
  ];
}

const measures = ['faults', 'disturbances', 'operations', 'clients', 'nodes', 'seconds'] as const;

const isSmaller = ({ before, after }: Shrinkage): boolean => measures.some((name) => after[name] < before[name]);
