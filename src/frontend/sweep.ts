/** Runs `explore --sweep`, prints its events and its result, and records the result. */
import { outcomeLabels, statusMark, summarizeRun } from '../../reports/index.ts';
import type { Observer } from '../campaigns/events.ts';
import { writeShardResult } from '../campaigns/explore/shard-result.ts';
import { formatRunCommand } from '../campaigns/run-test.ts';
import { emptyTotals } from '../campaigns/seeds/seed-totals.ts';
import { type CaseResult, type SweepResults, judgeSweep } from '../campaigns/sweep/results.ts';
import { type SweepEvent, type SweepResult, sweep } from '../campaigns/sweep/sweep.ts';
import { describeServices } from '../catalogue/compose-store.ts';
import type { Definitions } from '../catalogue/configuration.ts';
import { formatCount, pluralize } from '../core/format.ts';
import { formatDuration } from '../core/time-format.ts';
import type { RunOutcome } from '../report/run-report.ts';
import type { RunSummary } from '../report/run-summary.ts';
import { formatShard } from '../run/plan/shard.ts';
import { field, formatSavedFailure, formatVerdict, locateShrunkRun, savedFailures } from './campaign-text.ts';
import type { ExploreArguments } from './options/run-flags.ts';
import { formatCommand } from './options/work-flags.ts';
import type { ExploreRecording } from './records/record-exploration.ts';
import type { Result } from './result.ts';
import { showSeed } from './run-reports.ts';
import { recordedOutcome, runResult } from './run-result.ts';
import { campaignRemarks, showEvents } from './show-events.ts';
import { formatFailedCase, formatFailedSites, formatSiteTable } from './sweep-text.ts';
import type { Terminal } from './terminal.ts';

interface View extends ExploreRecording {
  readonly options: ExploreArguments;
  readonly definitions: Definitions;
  readonly terminal: Terminal;
}

export async function showSweep(view: View, signal: AbortSignal): Promise<Result> {
  const { options, definitions, terminal, rows, workFlags } = view;
  const { shard } = options;
  const result = await sweep(options, definitions, await observe(view), signal);
  const { setup, results, baseline, saved, shrunk, seconds } = result;
  const outcome = judge(result);
  const repeat = formatCommand('explore', workFlags, { seed: setup.request.seed, shard: shard && formatShard(shard) });
  const run = shrunk?.run ?? [...saved.values()][0]?.run ?? baseline;
  if (options.json === true) {
    const runs = Object.fromEntries(
      [...saved].map(([site, one]) => [site, (one.run?.folder ?? one.unfinished)?.path ?? null]),
    );
    const shrunkRun = locateShrunkRun(setup.store, shrunk?.summary) ?? null;
    const whole = { schema: 1, seed: setup.request.seed, outcome, ...results, saved: runs, shrunk: shrunkRun, seconds };
    terminal.print(JSON.stringify(whole, null, 2));
  } else rows.print(formatResult(result, outcome));
  for (const [site, { error, run: again }] of saved) {
    if (error !== null) terminal.note(`Site ${site} was not saved: ${error}`);
    if (again !== null && again.report.outcome.exitCode !== 1)
      terminal.note(
        `Site ${site} did not fail again when it was saved. The simulation cannot repeat this run exactly.`,
      );
  }
  const row = summarizeRun(run.report, run.folder?.name ?? null);
  rows.add(sweepRow({ ...row, title: `${row.system}, sweep`, plan: `sweep ${row.system}`, repeat, seconds }, outcome));
  if (shard !== undefined) {
    const none = { wanted: 0, keepGoing: true, checksDeterminism: false, totals: emptyTotals, commands: {} };
    // A shard may also have no cases because there are more shards than cases.
    const hasStarted = results.planned > 0 || (baseline.report.outcome.exitCode === 0 && !signal.aborted);
    const neverWorked = hasStarted ? undefined : outcome;
    writeShardResult(setup.store, rows.id, {
      schema: 1,
      asked: workFlags,
      seconds,
      ...none,
      neverWorked,
      sweep: results,
    });
  }
  const record = await rows.end(outcome.exitCode, (whole) => (shard === undefined ? whole : { ...whole, shard }));
  return { ...runResult(recordedOutcome(outcome, record), run, setup.store), repeatCommand: repeat };
}

/** Gives the row of one run the verdict of the whole sweep. */
export const sweepRow = (row: RunSummary, { kind, exitCode, headline, reasons }: RunOutcome): RunSummary =>
  row.exitCode === exitCode
    ? row
    : {
        ...row,
        kind,
        exitCode,
        brief: outcomeLabels[kind],
        sentence: exitCode === 0 ? null : (reasons[0] ?? headline),
      };

function judge({ baseline, results }: SweepResult): RunOutcome {
  const { outcome } = baseline.report;
  if (outcome.exitCode === 0) return judgeSweep(results);
  const headline = `The sweep did not start, because its first run, which has no disk fault, did not pass. ${outcome.headline}`;
  return { ...outcome, headline };
}

async function observe({ options, definitions, terminal, rows }: View): Promise<Observer<SweepEvent>> {
  const { json } = options;
  const announce = json === true ? terminal.note : (text: string) => rows.print(text);
  const show = await showEvents(terminal, { progressEvery: rows.progressEvery });
  const progress = { done: 0, total: 0, next: 0, failedSites: new Set<string>() };
  const onCase = (result: CaseResult): void => {
    progress.done++;
    if (result.outcome === 'failed' && !progress.failedSites.has(result.siteId)) {
      progress.failedSites.add(result.siteId);
      terminal.note(`${formatFailedCase(result)} (case ${progress.done}, site ${result.siteId})`);
    }
    if (performance.now() < progress.next) return;
    progress.next = performance.now() + Math.max(rows.progressEvery, 30_000);
    terminal.note(
      `${progress.done} of ${progress.total} cases, ${pluralize(progress.failedSites.size, 'site')} failed`,
    );
  };
  return {
    emit(event) {
      if (event.type === 'planned') {
        const { plan, system } = event.test;
        rows.removeOldFiles();
        const first = `Sweeping ${plan.system} in simulation, with seed ${plan.seed}.`;
        for (const line of [
          first,
          ...(definitions.notes ?? []),
          ...describeServices(system),
          ...campaignRemarks(event.test),
        ])
          announce(line);
      } else if (event.type === 'listed') {
        Object.assign(progress, { total: event.cases, next: performance.now() + rows.progressEvery });
        const limit = options.for === undefined ? '--for TIME limits them' : `for up to ${options.for.text}`;
        announce(
          `The nodes made ${pluralize(event.calls, 'disk call')}. Running ${pluralize(event.cases, 'case')} at ${pluralize(event.sites, 'call site')}, the most promising first (${limit}).`,
        );
      } else if (event.type === 'case-finished') onCase(event.result);
      else if (event.type !== 'judged') show(event);
      else if (progress.failedSites.size > 0) terminal.note('Saving the failures.');
    },
    writeReports: (run, role) => showSeed({ terminal, json, reports: definitions.config.reports }, null, run, role),
  };
}

function formatResult(result: SweepResult, outcome: RunOutcome): string {
  const { setup, results, baseline, saved, shrunk, seconds } = result;
  const runCommand = (name: string, path: string): string => formatRunCommand(name, path, setup);
  if (baseline.report.outcome.exitCode !== 0) {
    const report = baseline.folder === null ? [] : [field('report', `${baseline.folder.path}/index.html`)];
    return [formatVerdict({ outcome, failures: [] }), ...report].join('\n');
  }
  const [firstSite] = saved.keys();
  const details = ({ siteId }: CaseResult): readonly string[] => {
    const own = siteId === firstSite ? shrunk : null;
    const runs = [saved.get(siteId) ?? []].flat();
    const [failure] = savedFailures(runs, locateShrunkRun(setup.store, own?.summary), own?.run.report).values();
    if (failure === undefined) return [];
    const explanation = failure.explanation?.filter(([label]) => label !== 'fault');
    return formatSavedFailure({ ...failure, explanation }, runCommand);
  };
  return formatSweep(results, outcome, seconds, details);
}

const needsSync = ({ effect, site }: CaseResult): boolean => effect.startsWith('power') || site.call === 'sync';

/** `details` returns the lines on a site's first failure. */
export function formatSweep(
  { cases, planned }: SweepResults,
  outcome: RunOutcome,
  seconds: number,
  details: (first: CaseResult) => readonly string[],
): string {
  const verdict =
    outcome.exitCode === 1 ? `${statusMark(outcome)} ${outcome.headline}` : formatVerdict({ outcome, failures: [] });
  const ran = `Ran ${formatCount(cases.length)} of ${pluralize(planned, 'case')} in ${formatDuration(seconds * 1e9)}.`;
  const advice = outcome.exitCode === 1 ? ' To leave out a known weakness, add --skip-site SITE.' : '';
  const failed = cases.filter((one) => one.outcome === 'failed');
  const survival =
    failed.length > 0 && failed.every(needsSync)
      ? ["Only power losses and failed syncs did harm. If the store need not survive those, declare survives: 'kill'."]
      : [];
  const table = cases.length === 0 ? [] : formatSiteTable(cases);
  return [...formatFailedSites(cases, details), ...table, '', ran + advice, ...survival, verdict].join('\n');
}
