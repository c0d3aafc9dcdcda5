/** `harness replay`: runs a saved run again. A simulated run repeats step for step, and the two traces are compared. */
import { simulation } from '../../environments/simulation/simulation.ts';
import { defaultCheckLimits } from '../../harness/judge/model-reports.ts';
import { run } from '../../harness/run.ts';
import type { RunReport } from '../../report/run-report.ts';
import { type FlagValues, readCount } from '../flag-values.ts';
import { programName, harnessVersion } from '../program.ts';
import { type Terminal, interruptible } from '../terminal.ts';
import { customResultsFolder, showRun } from '../execution/run-test.ts';
import { type SavedRun, openSavedRun, resolveSimulated } from './saved-run.ts';

export async function replayCommand(flags: FlagValues, terminal: Terminal): Promise<number> {
  const count = readCount(flags, 'test-count', 1);
  const saved = await openSavedRun(flags);
  if (saved.plan.environment !== 'sim')
    return await (await import('./replay-real.ts')).replayOnRealNodes(saved, count, flags, terminal);
  if (count > 1) terminal.note(`A simulated run repeats exactly, so it is replayed once instead of ${count} times.`);
  return await replaySimulation(saved, flags, terminal);
}

async function replaySimulation(saved: SavedRun, flags: FlagValues, terminal: Terminal): Promise<number> {
  const { versions, reports, store } = saved;
  const json = flags['json'] === true;
  const trace = saved.report?.trace ?? null;
  const environment = simulation();
  return interruptible(terminal.note, async (signal) => {
    const finished = await run({
      test: resolveSimulated(saved),
      environment,
      resultsFolder: store,
      version: harnessVersion(),
      program: programName(),
      customResultsFolder: customResultsFolder({ store }),
      limits: defaultCheckLimits,
      signal,
    });
    await showRun({ terminal, reports, json }, finished);
    (json ? terminal.note : terminal.print)(`  ${compareTraces(trace, finished.report.trace, versions.harness)}`);
    return finished.report.outcome.exitCode;
  });
}

function compareTraces(before: RunReport['trace'], now: RunReport['trace'], version: string): string {
  if (before === null || now === null) return 'steps       not compared: the original run has no readable results.json';
  if (before.hash === now.hash) return `steps       the same ${now.events.toLocaleString('en')} events as before`;
  const other =
    version === harnessVersion() ? 'The code has changed since that run' : `That run used harness ${version}`;
  // The hash covers the text of error replies, so rewording one changes it.
  if (before.events === now.events)
    return `steps       the same number of events (${now.events.toLocaleString('en')}), but DIFFERENT contents or times. ${other}.`;
  return `steps       DIFFERENT from the original run (${before.events.toLocaleString('en')} events, hash ${before.hash}). ${other}.`;
}
