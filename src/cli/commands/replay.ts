/**
 * `harness replay`: runs a saved run or a script again. A simulated run repeats step for step, and the two traces are
 * compared.
 */
import { existsSync, readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { UsageError } from '../../core/errors.ts';
import { formatCount, pluralize } from '../../core/format.ts';
import { machineError } from '../../core/machine-error.ts';
import { failoverItem } from '../../run/judge/script-coverage.ts';
import type { RunPlan } from '../../run/plan/plan.ts';
import { writeAtomically } from '../../run/results/atomic-write.ts';
import { formatScriptFile, scriptFile } from '../../run/results/stored-plan.ts';
import { type FinishedRun, run } from '../../run/run.ts';
import { ScriptRecorder } from '../../run/script/recorder.ts';
import { hasFailedBefore, markFailed } from '../../run/script/recorded-failure.ts';
import type { System } from '../../protocol/system.ts';
import type { RunReport } from '../../report/run-report.ts';
import { type NearbyResult, type NearbySchedule, searchNearby } from '../../campaigns/shrink/nearby-schedules.ts';
import { scriptedPlan } from '../../campaigns/shrink/search.ts';
import { type FlagValues, readCount, readString } from '../flag-values.ts';
import { harnessVersion } from '../program.ts';
import { requireFile } from '../results/writable.ts';
import { type Terminal, interruptible } from '../terminal.ts';
import { GracePeriod } from '../execution/grace-period.ts';
import { savingSettings, showRun } from '../execution/run-test.ts';
import { findChangedBinaries, formatBinariesRow } from './changed-binaries.ts';
import { type SavedRun, findOriginal, openSavedRun, resolveSimulated } from './saved-run.ts';
import type { Result } from '../../api/result.ts';
import { runResult } from '../results/run-result.ts';

export async function replayCommand(flags: FlagValues, terminal: Terminal): Promise<Result> {
  const count = readCount(flags, 'repeat', 1);
  const original = await openSavedRun(flags);
  const saved = { ...original, plan: planReplay(original, readString(flags, 'bug')) };
  if (saved.plan.environment !== 'sim') {
    if (flags['record'] !== undefined)
      throw new UsageError(`Only a simulated run has a script, and ${saved.path} ran on real nodes. Remove --record.`);
    return await (await import('./replay-real.ts')).replayOnRealNodes(saved, count, flags, terminal);
  }
  if (count > 1) terminal.note(`A simulated run repeats exactly, so it is replayed once instead of ${count} times.`);
  return await replaySimulation(saved, original.plan, flags, terminal);
}

/**
 * Returns the plan to replay. `bug` is the value of `--bug`. If it removes the planted bug, the plan still keeps the
 * options that the bug had set.
 */
function planReplay(saved: SavedRun, bug: string | undefined): RunPlan {
  const { plan } = saved;
  if (bug === 'none' && plan.bug !== null) return { ...plan, bug: null, shrunk: undefined };
  if (bug !== undefined && bug !== 'none' && bug !== plan.bug)
    throw new UsageError(`A replay can only turn the planted bug off, with --bug none; got "${bug}".`);
  return plan.shrunk === undefined ? plan : { ...plan, shrunk: { ...plan.shrunk, from: findOriginal(saved) } };
}

/** Replays a simulated run. `before` is the plan as it was saved. */
async function replaySimulation(
  saved: SavedRun,
  before: RunPlan,
  flags: FlagValues,
  terminal: Terminal,
): Promise<Result> {
  const json = flags['json'] === true;
  const print = json ? terminal.note : terminal.print;
  const file = readString(flags, 'record');
  if (file !== undefined) requireFile(file, '--record');
  const test = resolveSimulated(saved);
  return interruptible(terminal, async (signal) => {
    using grace = new GracePeriod(signal, test.system);
    const runPlan = async (plan: RunPlan): Promise<Replayed> => {
      const recorder = file === undefined ? undefined : new ScriptRecorder(plan);
      const settings = { ...savingSettings(saved), environment: grace.cuttingOff, recorder, signal };
      return { plan, recorder, finished: await run({ ...settings, test: { ...test, plan } }) };
    };
    const exact = await runPlan(test.plan);
    const { script } = test.plan;
    const { exitCode } = exact.finished.report.outcome;
    const mustSearch = script !== undefined && hasFailedBefore(before) && exitCode !== 1 && !signal.aborted;
    if (mustSearch)
      terminal.note('The script no longer fails. Trying nearby schedules, in case only the timing has changed.');
    const nearby = mustSearch ? await searchNearby(test, script, grace.cuttingOff, signal) : null;
    const missedFailover = exact.finished.report.coverage.some(({ name, met }) => name === failoverItem && !met);
    const substitute = nearby?.failing ?? (missedFailover ? nearby?.passing : null) ?? null;
    // A pass does not count if the search of nearby schedules was interrupted. The run is then saved as interrupted.
    const isCutShort = mustSearch && signal.aborted && exitCode === 0;
    const shown = isCutShort ? test.plan : signal.aborted ? undefined : substitute?.plan;
    const { plan, recorder, finished } = shown === undefined ? exact : await runPlan(shown);
    const { report } = finished;
    await showRun({ terminal, reports: saved.reports, json }, finished);
    const result = runResult(report.outcome, finished, saved.store);
    if (signal.aborted) return result;
    const changed = findChangedBinaries(saved.versions, report.versions);
    const confirmsBinaries = changed?.length === 0 && terminal.verbose === true;
    for (const line of formatBinariesRow(confirmsBinaries ? ['the same as before'] : (changed ?? []))) print(line);
    print(`  steps       ${compareSteps({ ...saved, plan: before }, report, test.system.kind, changed)}`);
    if (nearby !== null) print(`  nearby      ${describeSearch(nearby, substitute, report)}`);
    if (file !== undefined && recorder !== undefined) {
      writeScript(file, plan, recorder, report);
      print(`  script      ${file}`);
    }
    return result;
  });
}

interface Replayed {
  readonly plan: RunPlan;
  readonly recorder: ScriptRecorder | undefined;
  readonly finished: FinishedRun;
}

/**
 * Describes the search of nearby schedules. `shown` is the nearby schedule that is reported in place of the script, if
 * any.
 */
function describeSearch(
  { tried, failing, passing }: NearbyResult,
  shown: NearbySchedule | null,
  { plan }: RunReport,
): string {
  const none = `None of ${pluralize(tried, 'nearby schedule')} failed`;
  if (shown === null)
    return passing === null && plan.bug === null ? `${none}, but none was conclusive.` : `${none} either.`;
  const changes = `about ${Number(shown.scale.toPrecision(2))} times the length${shown.swapsNodes ? ', on other nodes' : ''}`;
  return failing === null
    ? `${none}. The script itself had no failover, so this run follows one that has (${changes}).`
    : `The script itself did not fail, but this nearby schedule did (${changes}). To update the script, copy this run's ${scriptFile}.`;
}

/**
 * Writes the script to `file`. An existing file with the same script is left unchanged. Throws a UsageError if the file
 * exists with other contents.
 */
function writeScript(file: string, recorded: RunPlan, recorder: ScriptRecorder, report: RunReport): void {
  const { nodes, concurrency } = recorded;
  const { startedAt, versions } = report;
  const script =
    report.outcome.exitCode === 1 ? markFailed(recorder.script(), recorded, recorder.roles) : recorder.script();
  const plan = scriptedPlan(recorded, { nodes, concurrency, script });
  const text = formatScriptFile({ schema: 1, startedAt, versions, plan }, script, dirname(file));
  if (existsSync(file)) {
    if (hasSameScript(file, text)) return;
    throw new UsageError(
      `${file} already exists and has other content, so the script was not written. Delete the file, or choose another one with --record.`,
    );
  }
  try {
    writeAtomically(file, text);
  } catch (error) {
    throw machineError(error, { path: file, alternative: 'choose another file with --record' }) ?? error;
  }
}

/** Whether the file has the same plan and steps as `text`. Metadata on how and when they were recorded is ignored. */
function hasSameScript(file: string, text: string): boolean {
  try {
    return isDeepStrictEqual(parsePlanAndScript(readFileSync(file, 'utf8')), parsePlanAndScript(text));
  } catch {
    return false;
  }
}

function parsePlanAndScript(content: string): unknown {
  const { plan, script } = JSON.parse(content) as { readonly plan?: object; readonly script?: unknown };
  return { plan: { ...plan, shrunk: undefined }, script };
}

/**
 * Describes whether the replay took the same steps as the original run. `changedBinaries` is null if the binaries were
 * not compared.
 */
function compareSteps(
  { plan, report, versions }: SavedRun,
  { plan: { bug }, trace: now }: RunReport,
  kind: System['kind'],
  changedBinaries: readonly string[] | null,
): string {
  const before = report?.trace ?? null;
  const hash = before?.hash ?? plan.shrunk?.trace;
  if (now === null || hash === undefined)
    return `not compared: ${plan.script === undefined ? 'the original run has no readable results.json' : 'the script does not store the steps of an earlier run'}`;
  if (hash === now.hash) return `the same ${formatCount(now.events)} events as before`;
  if (bug !== plan.bug) return `different from the original run, which had the planted bug ${plan.bug}`;
  const isSameVersion = versions.harness === harnessVersion();
  if (changedBinaries !== null && changedBinaries.length > 0)
    return 'DIFFERENT from the recorded run, which used other binaries.';
  if (kind === 'service' && isSameVersion)
    return `DIFFERENT from the recorded run. Either ${plan.script === undefined ? '' : 'the script, '}a library or another file that the store uses has changed, or the simulation cannot repeat this store exactly.`;
  if (kind === 'program' && isSameVersion)
    return 'different from the recorded run, as expected if the program has changed. If it has not, the simulation cannot repeat it exactly.';
  const other = isSameVersion ? 'The code has changed since that run' : `That run used harness ${versions.harness}`;
  if (plan.script !== undefined || before === null)
    return `different from the recorded run. ${isSameVersion ? 'The code or the script has changed since then' : other}.`;
  // The hashes can differ with equal event counts. For example, the hash covers the text of error replies, so rewording
  // an error changes it.
  if (before.events === now.events)
    return `the same number of events (${formatCount(now.events)}), but DIFFERENT contents or times. ${other}.`;
  return `DIFFERENT from the original run (${formatCount(before.events)} events, hash ${before.hash}). ${other}.`;
}
