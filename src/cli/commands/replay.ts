/** `harness replay`: reruns a simulated run from its stored plan, and compares the two traces. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { UsageError } from '../../core/errors.ts';
import { simulation } from '../../environments/simulation/simulation.ts';
import { defaultCheckLimits } from '../../harness/judge/model-reports.ts';
import { resolveToRun } from '../../harness/plan/expand.ts';
import { latestRun } from '../../harness/results/run-folders.ts';
import { readStoredPlan } from '../../harness/results/stored-plan.ts';
import { run } from '../../harness/run.ts';
import type { RunReport } from '../../report/run-report.ts';
import { catalogue as own } from '../catalogue.ts';
import { configureForSavedRun } from '../configuration.ts';
import { type FlagValues, defaultResultsFolder, readString } from '../flag-values.ts';
import { programName, harnessVersion } from '../program.ts';
import { type Terminal, interruptible } from '../terminal.ts';
import { customResultsFolder, showRun } from '../execution/run-test.ts';
import { requireFolder } from '../results/writable.ts';

export async function replayCommand(flags: FlagValues, terminal: Terminal): Promise<number> {
  const store = readString(flags, 'store') ?? defaultResultsFolder;
  const path = readString(flags, 'path') ?? latestRun(store);
  const stored = readStoredPlan(path);
  const { plan, versions, command } = stored;
  if (plan.environment !== 'sim')
    throw new UsageError(
      `${path} ran on real nodes (${plan.environment}), so it cannot be replayed exactly. Run the same test again with: ${command}`,
    );
  requireFolder(store, '--store');
  const { catalogue, reports, source } = await configureForSavedRun(plan.source, own, readString(flags, 'config'));
  const located = { ...plan, source: plan.source && (source ?? plan.source) };
  const json = flags['json'] === true;
  // Read the trace first: `path` may be the `latest` link, which the new run replaces.
  const trace = readTrace(path);
  const environment = simulation();
  return interruptible(terminal.note, async (signal) => {
    const finished = await run({
      test: resolveToRun(located, { ...environment, reason: plan.environmentReason }, catalogue),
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

/** Returns null if results.json is missing or unreadable. */
function readTrace(path: string): RunReport['trace'] {
  try {
    return (JSON.parse(readFileSync(join(path, 'results.json'), 'utf8')) as RunReport).trace;
  } catch {
    return null;
  }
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
