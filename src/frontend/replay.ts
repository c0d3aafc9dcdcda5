/** Runs `replay`, and prints its events and its result. */
import { basename } from 'node:path';
import { printable } from 'knossos-ts';
import type { Observer } from '../campaigns/events.ts';
import { harnessVersion } from '../campaigns/installation.ts';
import { kindOf } from '../campaigns/kinds/kind-of.ts';
import { isFailuresFolder } from '../campaigns/known-failures/entries.ts';
import { findChangedBinaries, formatBinariesRow } from '../campaigns/replay/changed-binaries.ts';
import { describeTargets, displayPath } from '../campaigns/saved-runs/real-runs.ts';
import type { ReplayedRun } from '../campaigns/replay/replay-real.ts';
import { type ReplayEvent, hasOneResult, replay, withOnlyRace } from '../campaigns/replay/replay.ts';
import type { SavedRun } from '../campaigns/saved-runs/saved-run.ts';
import { formatRunCommand } from '../campaigns/run-test.ts';
import { describeFailure } from '../campaigns/trials/failure.ts';
import { UsageError } from '../core/errors.ts';
import { formatCount, pluralize } from '../core/format.ts';
import { formatTime } from '../core/time-format.ts';
import type { RunReport } from '../report/run-report.ts';
import type { Test } from '../run/plan/plan.ts';
import { scriptFile } from '../run/results/stored-plan.ts';
import type { FinishedRun } from '../run/finish.ts';
import type { ReplayArguments } from './options/saved-run-flags.ts';
import type { Invocation } from './options/work-flags.ts';
import { openPlacedRun } from './placement.ts';
import { showRun } from './run-reports.ts';
import { runResult } from './run-result.ts';
import { showEvents } from './show-events.ts';
import { type Terminal, interruptible } from './terminal.ts';
import type { Result } from './result.ts';
import type { FailureId } from '../report/failure-id.ts';

export async function showReplay(options: ReplayArguments, terminal: Terminal, { path }: Invocation): Promise<Result> {
  if (path !== undefined && isFailuresFolder(path))
    return await (await import('./replay-folder.ts')).showFolderReplay(path, options, terminal);
  // The API always passes the reporter `console`.
  if (options.reporter?.some((name) => name !== 'console') === true || options.pastResults !== undefined)
    throw new UsageError(
      `${options.pastResults === undefined ? '--reporter' : '--past-results'} needs a folder with known failures, and ${path ?? 'the latest run'} is not one. harness keep adds a failure to such a folder.`,
    );
  const saved = withOnlyRace(await openPlacedRun(path, options), options.set !== undefined);
  const { json = false, repeat = 1 } = options;
  const { plan, reports, store } = saved;
  const print = json ? terminal.note : terminal.print;
  // Each real run prints a line too, so its progress is rarely needed.
  const show = await showEvents(terminal, { progressEvery: 60_000 });
  const emit: Observer<ReplayEvent>['emit'] = (event) => {
    if (event.type === 'planned') for (const line of describePlan(saved, event)) print(line);
    else if (event.type === 'simulated') for (const line of describeReplay(saved, event, terminal)) print(line);
    else if (event.type === 'recorded') print(`  script      ${event.file}`);
    else if (event.type === 'stopped') for (const line of describeStop(event)) print(line);
    else if (event.type !== 'replayed') show(event);
    else if (repeat > 1) print(`Run ${event.number} of ${repeat}: ${describeRun(event.run, event.failure)}`);
  };
  // Of several real runs, the reports are only saved.
  const output = hasOneResult(plan, repeat) ? { json } : { print: repeat === 1 && !json ? print : () => {} };
  const observer = { emit, writeReports: (run: FinishedRun) => showRun({ terminal, reports, ...output }, run) };
  const result = await interruptible(terminal, (signal) => replay(saved, options, observer, signal));
  if (result.kind === 'run') return runResult(result.run.report.outcome, result.run, store);
  const { summary, shown } = result;
  terminal.print(json ? JSON.stringify(summary, null, 2) : summary.headline);
  if (summary.recurred > 0 && plan.shrunk === undefined && !json)
    print(`To find the faults that it needs: ${formatRunCommand('shrink', displayPath(saved), saved)}`);
  return runResult({ ...summary, reasons: shown?.report.outcome.reasons ?? [] }, shown, store);
}

const describePlan = (
  saved: SavedRun,
  { schedule, failure, repeatsSeed }: ReplayEvent & { type: 'planned' },
): readonly string[] => [
  `Replaying ${displayPath(saved)} on real nodes (${saved.plan.environment}): ${pluralize(schedule.faults.length, 'fault')}, seed ${saved.plan.seed}.`,
  ...(repeatsSeed ? ['The seed draws the commands and the faults again.'] : describeTargets(schedule)),
  ...(failure === null ? [] : [`Looking for ${describeFailure(failure)}.`]),
];

const clockSeedLines = [
  '  clock       A clock that is 1 µs ahead changes this run, so the program probably takes a random seed from the clock.',
  '              A new print with a timestamp changes that seed. Print without timestamps; `harness logs` adds them.',
];

function describeReplay(
  saved: SavedRun,
  { test, report, retries, isSeededByClock }: ReplayEvent & { type: 'simulated' },
  { verbose }: Terminal,
): readonly string[] {
  const changed = findChangedBinaries(saved.versions, report.versions);
  return [
    ...formatBinariesRow(changed?.length === 0 && verbose === true ? ['the same as before'] : (changed ?? [])),
    `  steps       ${compareSteps(saved, report, test, changed)}`,
    ...describeOtherCpu(saved, report),
    ...(isSeededByClock ? clockSeedLines : []),
    ...(retries === null ? [] : [`  tried       ${retries.account}`]),
    ...(retries !== null && report.outcome.exitCode === 1
      ? [`              To update the script, copy this run's ${scriptFile}.`]
      : []),
  ];
}

/** Names both processors if they differ, and the replay took other steps. */
function describeOtherCpu(saved: SavedRun, { versions, trace }: RunReport): readonly string[] {
  const before = saved.versions.cpu;
  const hash = recordedHash(saved);
  if (before === undefined || versions.cpu === undefined || before === versions.cpu) return [];
  if (hash === undefined || hash === trace?.hash) return [];
  return [
    `  processor   The recorded run used ${printable(before)}, and this one uses ${versions.cpu}.`,
    '              Programs choose their code by the processor, which can change their steps. Replay on the same model.',
  ];
}

const recordedHash = ({ report, plan }: Pick<SavedRun, 'report' | 'plan'>): string | undefined =>
  report?.trace?.hash ?? plan.shrunk?.trace;

function describeStop(stop: ReplayEvent & { type: 'stopped' }): readonly string[] {
  const { node, at, line, step, command, notes } = stop;
  const place =
    line === undefined ? `, in its process ${printable(stop.process)}` : `, before ${basename(line.file)}:${line.line}`;
  return [
    ...(step === undefined ? [] : [`  step ${String(step.number).padEnd(6)} ${printable(step.text)}`]),
    `  stopped     ${node} at ${formatTime(at)}${place}`,
    ...notes.map((text) => `              ${text}`),
    `  debug       ${command}`,
  ];
}

function describeRun({ folder, recurred, outcome }: ReplayedRun, failure: FailureId | null): string {
  const where = folder === null ? '' : ` (${folder})`;
  if (recurred) return `the failure recurred${where}`;
  if (outcome.exitCode === 0) return `passed${where}`;
  if (outcome.exitCode === 2) return `undecided${where}. ${outcome.reasons[0] ?? outcome.headline}`;
  return `${failure === null ? 'failed' : 'another failure'}${where}. ${outcome.headline}`;
}

/**
 * Describes whether the replay took the same steps as the original run. `changedBinaries` is null if the binaries were
 * not compared.
 */
function compareSteps(
  { plan, report, versions }: SavedRun,
  { plan: { bug }, trace: now }: RunReport,
  { system }: Test,
  changedBinaries: readonly string[] | null,
): string {
  const before = report?.trace ?? null;
  const hash = recordedHash({ report, plan });
  if (now === null || hash === undefined)
    return `not compared: ${plan.pattern.kind !== 'script' ? 'the original run has no readable results.json' : 'the script does not store the steps of an earlier run'}`;
  if (hash === now.hash) return `the same ${formatCount(now.events)} events as before`;
  if (bug !== plan.bug) return `different from the original run, which had the planted bug ${plan.bug}`;
  const isSameVersion = versions.harness === harnessVersion();
  if (changedBinaries !== null && changedBinaries.length > 0)
    return 'DIFFERENT from the recorded run, which used other binaries.';
  const explanation = isSameVersion ? kindOf(system).explainOtherSteps(plan) : null;
  if (explanation !== null) return explanation;
  const other = isSameVersion ? 'The code has changed since that run' : `That run used harness ${versions.harness}`;
  if (plan.pattern.kind === 'script' || before === null)
    return `different from the recorded run. ${isSameVersion ? 'The code or the script has changed since then' : other}.`;
  // The hashes can differ with equal event counts. For example, the hash covers the text of error replies, so rewording
  // an error changes it.
  if (before.events === now.events)
    return `the same number of events (${formatCount(now.events)}), but DIFFERENT contents or times. ${other}.`;
  return `DIFFERENT from the original run (${formatCount(before.events)} events, hash ${before.hash}). ${other}.`;
}
