/** Runs `harness sweep`, prints its events and its result, and records the result. */
import { formatSettings } from '../core/options/settings.ts';
import { outcomeLabels, requestRows, statusMark, summarizeRun, withKnownRow } from '../../reports/index.ts';
import type { Observer } from '../campaigns/events.ts';
import { judgeOnlyRun } from '../campaigns/known-verdict.ts';
import { writeShardResult } from '../campaigns/merge/shard-result.ts';
import { formatRunCommand } from '../campaigns/run-test.ts';
import { seedResult } from '../campaigns/seed-result.ts';
import { emptyTotals } from '../campaigns/seeds/seed-totals.ts';
import {
  type CaseResult,
  type SweepResults,
  countSites,
  failsSweep,
  hasSite,
  identifyFinding,
  isFinding,
  isMessageResult,
  listNeededFailOn,
} from '../campaigns/sweep/results.ts';
import { judgeSweep } from '../campaigns/sweep/sweep-verdict.ts';
import { identifyCase } from '../campaigns/sweep/case-outcome.ts';
import type { PlannedCase } from '../campaigns/sweep/stages.ts';
import { type SweepEvent, type SweepResult, sweep } from '../campaigns/sweep/sweep.ts';
import { describeMembers } from '../catalogue/resolve-store.ts';
import { ignoreErrors } from '../core/errors.ts';
import { formatCount, pluralize } from '../core/format.ts';
import { formatRunTime } from '../core/time-format.ts';
import { distinctSymptoms } from '../report/failure-id.ts';
import { hasNewFailure } from '../report/known-failures.ts';
import type { RunOutcome } from '../report/run-report.ts';
import type { RunSummary } from '../report/run-summary.ts';
import type { FinishedRun } from '../run/finish.ts';
import { formatShard } from '../run/plan/shard.ts';
import {
  field,
  formatKeep,
  formatBugReportPath,
  formatPagePath,
  formatSavedFailure,
  formatVerdict,
  locateShrunkRun,
  savedFailures,
} from './campaign-text.ts';
import { type SearchView, prepareSearch } from './explore.ts';
import type { SweepArguments } from './options/run-flags.ts';
import { type Invocation, sweepCommandLine } from './options/work-flags.ts';
import { type Result, bareResult } from './result.ts';
import { showSeed } from './run-reports.ts';
import { recordedOutcome, runResult } from './run-result.ts';
import { campaignRemarks, showEvents } from './show-events.ts';
import { SweepProgress, isStageEvent } from './sweep-progress.ts';
import { formatCaveats, formatFindings, formatPlan, formatSiteTable } from './sweep-text.ts';
import { type Terminal, interruptible } from './terminal.ts';

type View = SearchView<SweepArguments>;

export async function showSweep(given: SweepArguments, terminal: Terminal, invocation: Invocation): Promise<Result> {
  const view = await prepareSearch(given, terminal, {
    ...invocation,
    flags: { ...invocation.flags, sweep: given.kind },
  });
  return await interruptible(
    terminal,
    (signal) => runSweep(view, signal),
    'Interrupted: reporting the results so far.',
  );
}

async function runSweep(view: View, signal: AbortSignal): Promise<Result> {
  const { options, definitions, terminal, rows } = view;
  const { shard } = options;
  const result = await sweep(options, definitions, await observe(view), signal);
  const { setup, results, saved, shrunk, seconds, listed } = result;
  if (listed !== undefined) return showList(listed, view);
  const outcome = judge(result, options);
  if (options.json === true) {
    const runs = locateRunsBySite(result);
    const shrunkRun = locateShrunkRun(setup.store, shrunk?.summary) ?? null;
    const whole = { schema: 1, seed: setup.request.seed, outcome, ...results, saved: runs, shrunk: shrunkRun, seconds };
    terminal.print(JSON.stringify(whole, null, 2));
  } else rows.print(formatResult(result, outcome, view));
  for (const { first, error, run, result: original } of saved) {
    if (error !== null) terminal.note(`Site ${first.siteId} was not saved: ${error}`);
    if (run !== null && run.report.outcome.kind !== original.kind)
      terminal.note(
        `Site ${first.siteId} had another result when it was saved. The simulation cannot repeat this run exactly.`,
      );
  }
  const row = summarize(view, result, outcome);
  rows.add(row);
  rows.setJsonDetails({ sweep: results });
  if (shard !== undefined) {
    // A shard may also have no cases because there are more shards than cases.
    const hasStarted = results.planned > 0 || (result.hasBaselinePassed && !signal.aborted);
    writeResult(view, result, hasStarted ? undefined : outcome);
  }
  const record = await rows.end(outcome.exitCode, (whole) => (shard === undefined ? whole : { ...whole, shard }));
  const run = shrunk?.run ?? chooseShownRun(result, outcome);
  return { ...runResult(recordedOutcome(outcome, record), run, setup.store), repeatCommand: row.repeat };
}

/**
 * Saves the partial result of a running sweep, so that `runs` and `merge` can show its findings even if it is killed.
 */
function recordOpenSearch(view: View, result: SweepResult): void {
  const { shard } = view.options;
  const outcome = judge(result, view.options);
  // If the result still cannot be written when the sweep ends, the error is reported then.
  ignoreErrors(() => {
    if (shard !== undefined) writeResult(view, result);
    view.rows.save(outcome.exitCode, (whole) => ({
      ...whole,
      rows: [summarize(view, result, outcome)],
      ...(shard && { shard }),
    }));
  });
}

function writeResult(
  { rows, workFlags }: View,
  { setup, seconds, results }: SweepResult,
  neverWorked?: RunOutcome,
): void {
  const none = { wanted: 0, keepGoing: true, checksDeterminism: false, totals: emptyTotals, commands: {} };
  writeShardResult(setup.store, rows.id, {
    asked: workFlags,
    seconds,
    ...none,
    neverWorked,
    sweep: results,
  });
}

/**
 * Returns the run whose report represents the whole sweep. A sweep can pass although an injected gateway error (HTTP 504)
 * has caused a violation, so such a run is never chosen for a pass.
 */
const chooseShownRun = ({ saved, results, baseline }: SweepResult, { exitCode }: RunOutcome): FinishedRun =>
  saved.find(({ first }) => (exitCode === 1 ? failsSweep(first, results) : first.effect !== 'gateway'))?.run ??
  baseline;

function summarize({ options: { shard }, workFlags }: View, result: SweepResult, outcome: RunOutcome): RunSummary {
  const { setup, results, shrunk, seconds } = result;
  const repeat = sweepCommandLine(workFlags, { seed: setup.request.seed, shard: shard && formatShard(shard) });
  const shown = chooseShownRun(result, outcome);
  const own = summarizeRun(shown.report, shown.folder?.name ?? null);
  const row = { ...own, title: `${own.system}, sweep`, plan: `sweep ${own.system}`, repeat, seconds };
  return sweepRow(shrunk === null ? row : { ...row, shrunk: shrunk.summary }, results, outcome);
}

/** Returns the folder of a saved run for each site with a failure. The sites of one finding share their run. */
function locateRunsBySite({ results, saved }: SweepResult): { readonly [site: string]: string } {
  const entries = results.cases.flatMap((one) => {
    const own = saved.find(({ first }) => identifyFinding(first) === identifyFinding(one));
    return one.outcome === 'failed' && own !== undefined ? [[one.siteId, own.folder.path] as const] : [];
  });
  // The first failure at a site takes precedence.
  return Object.fromEntries(entries.toReversed());
}

function showList(cases: readonly PlannedCase[], { options, terminal }: View): Result {
  const headline = `Listed ${pluralize(cases.length, 'case')} at ${pluralize(countSites(cases), 'site')}. No case was run.`;
  const data = { schema: 1, cases: cases.map(identifyCase) };
  terminal.print(
    options.json === true ? JSON.stringify(data, null, 2) : [...formatPlan(data.cases), '', headline].join('\n'),
  );
  return bareResult({ exitCode: 0, headline, reasons: [] });
}

/**
 * Returns the summary row for a whole sweep. It starts from `row`, which summarizes one run of the sweep, and adds the
 * sweep's verdict and the folders of the other saved runs.
 */
export function sweepRow(row: RunSummary, results: SweepResults, outcome: RunOutcome): RunSummary {
  const failing = results.cases.filter((one) => failsSweep(one, results) && one.like?.isTolerated !== true);
  const symptoms = distinctSymptoms(failing.flatMap((one) => one.symptoms ?? []));
  return withKnownRow({ ...withVerdict(row, results, outcome), ...(symptoms.length > 0 && { symptoms }) }, outcome);
}

function withVerdict(row: RunSummary, { cases }: SweepResults, outcome: RunOutcome): RunSummary {
  const { kind, exitCode, headline, reasons } = outcome;
  const others = cases.flatMap(({ folder }) => (folder === undefined || folder === row.folder ? [] : folder));
  const whole = others.length === 0 ? row : { ...row, others };
  if (exitCode === 0) return { ...whole, kind, exitCode, brief: outcomeLabels[kind], sentence: headline };
  if (exitCode === row.exitCode) return whole;
  const seeds = { ...row.seeds, failed: exitCode === 1 ? 1 : 0 };
  return { ...whole, kind, exitCode, seeds, holds: [], brief: outcomeLabels[kind], sentence: reasons[0] ?? headline };
}

function judge({ baseline, hasBaselinePassed, results, setup }: SweepResult, { kind }: SweepArguments): RunOutcome {
  if (hasBaselinePassed) return judgeSweep(results);
  // No case has run, so the sweep has no coverage, and a tolerated failure leaves it inconclusive.
  const outcome = judgeOnlyRun({ ...baseline.report, coverage: [] }, setup.comparison);
  const headline = `The sweep did not start, because its first run, which has no ${kind === 'network' ? '' : 'disk '}fault, did not pass. ${outcome.headline}`;
  return { ...outcome, headline };
}

async function observe(view: View): Promise<Observer<SweepEvent>> {
  const { options, definitions, terminal, rows } = view;
  const { json } = options;
  const announce = json === true ? terminal.note : (text: string) => rows.print(text);
  const show = await showEvents(terminal, { progressEvery: rows.progressEvery });
  const progress = new SweepProgress(options, terminal, announce, rows.progressEvery);
  return {
    emit(event) {
      if (event.type === 'planned') {
        const { plan, system } = event.test;
        if (options.list !== true) rows.removeOldFiles();
        const drawn = formatSettings(event.explored).join(', ').replaceAll('system.', '');
        const first = `Sweeping ${plan.system} in simulation, with seed ${plan.seed}.`;
        for (const line of [
          first,
          ...(drawn === '' ? [] : [`The seed has drawn ${drawn}. To choose other values, use --set.`]),
          ...(definitions.notes ?? []),
          ...describeMembers(system),
          ...campaignRemarks(event.test),
        ])
          announce(line);
      } else if (event.type === 'finding-saved') recordOpenSearch(view, event.result);
      else if (isStageEvent(event)) progress.show(event);
      else show(event);
    },
    writeReports: (run, role) => showSeed({ terminal, json, reports: definitions.config.reports }, null, run, role),
  };
}

function formatResult(result: SweepResult, outcome: RunOutcome, { rows, terminal }: View): string {
  const { setup, results, baseline, saved, shrunk, seconds } = result;
  const runCommand = (name: string, path: string): string => formatRunCommand(name, path, setup);
  if (baseline.report.outcome.exitCode === 1 && shrunk !== null) {
    const run = { result: seedResult(baseline, []), run: baseline, error: null };
    const failures = savedFailures([run], locateShrunkRun(setup.store, shrunk.summary), shrunk.run.report).values();
    return [
      `${statusMark(outcome)} ${outcome.headline}`,
      ...[...failures].flatMap((one) => formatSavedFailure(one, runCommand)),
    ].join('\n');
  }
  if (!result.hasBaselinePassed) {
    const report = formatPagePath(baseline.folder?.path);
    const request = requestRows(baseline.report).map(([label, lines]) => field(label, lines.join('\n')));
    const bugReport = formatBugReportPath(baseline.folder?.path);
    return [formatVerdict({ outcome, failures: [] }), ...request, ...report, ...bugReport].join('\n');
  }
  const details = (first: CaseResult): readonly string[] => {
    const own = saved.filter((one) => one.first === first);
    const smaller = own[0] === saved.find((one) => failsSweep(one.first, results)) ? shrunk : null;
    const [failure] = savedFailures(own, locateShrunkRun(setup.store, smaller?.summary), smaller?.run.report).values();
    if (failure === undefined) return [];
    // An incident is named after the last fault before it, which need not be the cause in a boot with many faults.
    const omitted = hasSite(first) ? ['fault'] : ['fault', 'incident', 'context'];
    const explanation =
      first.outcome === 'failed' ? failure.explanation?.filter(([label]) => !omitted.includes(label)) : [];
    return [
      ...formatSavedFailure({ ...failure, explanation }, runCommand),
      ...formatKeep(
        failsSweep(first, results) ? first : {},
        first.like === undefined && failsSweep(first, results)
          ? rows.keepCommand((failure.shrunk ?? failure).path)
          : undefined,
      ),
    ];
  };
  return formatSweep(results, outcome, { seconds, verbose: terminal.verbose }, details);
}

const needsSync = (one: CaseResult): boolean =>
  !isMessageResult(one) && (one.effect.startsWith('power') || one.site.call === 'sync');

/** Formats the result of a sweep. `details` returns extra lines about the first case that showed a finding. */
export function formatSweep(
  results: SweepResults,
  outcome: RunOutcome,
  { seconds, verbose }: { readonly seconds: number; readonly verbose: boolean },
  details: (first: CaseResult) => readonly string[],
): string {
  const { cases, planned } = results;
  const verdict = formatVerdict({
    outcome: hasNewFailure(outcome) ? { ...outcome, reasons: [] } : outcome,
    failures: [],
  });
  const ran = `Ran ${formatCount(cases.length)} of ${pluralize(planned, 'case')} in ${formatRunTime(seconds)}.`;
  const needed = new Set(cases.filter((one) => isFinding(one) && !failsSweep(one, results)).flatMap(listNeededFailOn));
  const hint = needed.size === 0 ? '' : ` To fail on such results, add --fail-on ${[...needed].toSorted().join()}.`;
  const canSkip = outcome.exitCode === 1 && cases.some((one) => hasSite(one) && failsSweep(one, results));
  const advice = canSkip ? ' To leave out a known weakness, add --skip-site SITE.' : hint;
  const failed = cases.filter((one) => one.outcome === 'failed');
  const survival =
    failed.length > 0 && failed.every(needsSync)
      ? [
          "Only power losses and failed syncs did harm. They are bugs if the store claims to sync before it acknowledges. Otherwise, declare survives: 'kill'.",
        ]
      : [];
  const table = cases.length === 0 ? [] : formatSiteTable(results, verbose);
  return [
    ...formatFindings(results, details),
    ...table,
    '',
    ...formatCaveats(results),
    ran + advice,
    ...survival,
    verdict,
  ].join('\n');
}
