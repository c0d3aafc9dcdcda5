/** `harness shrink`: runs `shrink`, and prints its events and its result. */
import { findChangedBinaries, formatBinariesRow } from '../../campaigns/replay/changed-binaries.ts';
import { formatRunCommand } from '../../campaigns/run-test.ts';
import type { ShrunkSchedule } from '../../campaigns/shrink/schedule-search.ts';
import { shrink, shrinksScript } from '../../campaigns/shrink/shrink.ts';
import { traitsOf } from '../../core/environment-traits.ts';
import { pluralize } from '../../core/format.ts';
import { formatBugReportPath } from '../../frontend/campaign-text.ts';
import { type FlagValues, readOptions } from '../../frontend/options/flag.ts';
import { shrinkFlags } from '../../frontend/options/saved-run-flags.ts';
import { openPlacedRun } from '../../frontend/placement.ts';
import { linkShrunkRun } from '../../frontend/records/update-verdict.ts';
import { showRun } from '../../frontend/run-reports.ts';
import { showEvents } from '../../frontend/show-events.ts';
import { type Terminal, interruptible } from '../../frontend/terminal.ts';
import type { FinishedRun } from '../../run/finish.ts';
import { readString } from '../flag-values.ts';
import { describeNextSteps } from './shrink-advice.ts';

export async function shrinkCommand(flags: FlagValues, terminal: Terminal): Promise<number> {
  const options = readOptions(shrinkFlags, flags);
  const saved = await openPlacedRun(readString(flags, 'path'), options);
  const { json } = options;
  const { plan, reports, store } = saved;
  const isSimulated = traitsOf(plan.environment).isDeterministic;
  const observer = {
    // While faults are removed on real nodes, each run prints a line, so its progress is rarely needed.
    emit: await showEvents(terminal, { progressEvery: shrinksScript(saved) ? 5_000 : 60_000 }),
    writeReports: (run: FinishedRun) => showRun({ terminal, reports, json }, run),
  };
  const interruption = `Interrupted: ${isSimulated ? '' : 'stopping the nodes, then '}saving the smallest failing run so far.`;
  const result = await interruptible(terminal, (signal) => shrink(saved, options, observer, signal), interruption);
  if (result.kind === 'none') {
    const { outcome } = result;
    terminal.print(json === true ? JSON.stringify({ outcome, shrunk: null }, null, 2) : outcome.headline);
    return outcome.exitCode;
  }
  const { run, evidence } = result;
  const print = json === true ? terminal.note : terminal.print;
  const changed = isSimulated ? findChangedBinaries(saved.versions, run.report.versions) : null;
  for (const line of formatBinariesRow(changed ?? [])) print(line);
  linkShrunkRun(store, run, terminal.note);
  if (run.saveError !== null) terminal.note(`The shrunk run could not be saved: ${run.saveError}`);
  for (const line of [...formatBugReportPath(run.folder?.path), ...describeNextSteps(run, store)]) print(line);
  if (evidence === undefined) return run.report.outcome.exitCode;
  const sentences = describeEvidence(evidence);
  if (sentences.length > 0) print(sentences.join(terminal.verbose === true ? '\n' : ' '));
  print(
    `To measure how often the shrunk run fails: ${formatRunCommand('replay', run.folder?.path ?? '', saved)} --repeat 10`,
  );
  return run.report.outcome.exitCode;
}

/** Lists the run counts that show why each fault in `neededFaults` is needed. */
function describeEvidence({ run, recurrence, faults }: ShrunkSchedule<FinishedRun>): readonly string[] {
  const { failures, runs } = recurrence;
  const repeats =
    runs === 0 ? [] : [`When the shrunk run was repeated, it failed in ${failures} of ${pluralize(runs, 'run')}.`];
  const tested = run.report.faults.slice(0, faults.length).map(({ nemesis, targets }, index) => {
    const { passesWithout = 0, isNeeded = false } = faults[index] ?? {};
    if (passesWithout === 0) return `Not tested: ${nemesis} ${targets}.`;
    const passes = `${pluralize(passesWithout, 'run')} without it passed`;
    return isNeeded
      ? `Needed: ${nemesis} ${targets}; ${passes}.`
      : `Not shown to be needed: ${nemesis} ${targets}; ${passes}, which may be chance.`;
  });
  return [...repeats, ...tested];
}
