/** Runs `replay` on a folder of failures, prints a line for each entry, and records the result. */
import { printable } from 'knossos-ts';
import { statusMark } from '../../reports/index.ts';
import type { Observer } from '../campaigns/events.ts';
import { type Entry, readEntries, scriptPathOf } from '../campaigns/known-failures/entries.ts';
import type { EntryStatus } from '../campaigns/known-failures/replay-entry.ts';
import { defaultResultsFolder } from '../campaigns/options.ts';
import { type OpenedEntry, type ReplayedEntry, replayFolder } from '../campaigns/replay/replay-folder.ts';
import { planReplay } from '../campaigns/replay/replay.ts';
import { UsageError } from '../core/errors.ts';
import { pluralize } from '../core/format.ts';
import { groupBy } from '../core/group-by.ts';
import { describeKnown } from '../report/known-failures.ts';
import type { RunSummary } from '../report/run-summary.ts';
import { readScriptFile } from '../run/results/stored-plan.ts';
import type { ReplayArguments } from './options/saved-run-flags.ts';
import { openPlacedRun } from './placement.ts';
import { createCommandRows } from './records/row-reporters.ts';
import type { Judgement, Result } from './result.ts';
import { field, formatPagePath } from './campaign-text.ts';
import { showSeed } from './run-reports.ts';
import { recordedOutcome, runResult } from './run-result.ts';
import { showEvents } from './show-events.ts';
import { type Terminal, interruptible } from './terminal.ts';

const singleRunOptions = ['repeat', 'record', 'step', 'at', 'break', 'last', 'node'] as const;

export async function showFolderReplay(folder: string, options: ReplayArguments, terminal: Terminal): Promise<Result> {
  const misplaced = singleRunOptions.find((name) => options[name] !== undefined);
  if (misplaced !== undefined)
    throw new UsageError(`--${misplaced} applies to a single run. Remove it, or replay one script of ${folder}.`);
  const { store = defaultResultsFolder, json = false } = options;
  const entries = readEntries(folder);
  const opened = await openScripts(entries, options);
  const scriptless = entries.filter(({ script }) => script === undefined);
  const rows = createCommandRows('replay', options, terminal);
  rows.removeOldFiles();
  const observer: Observer = {
    emit: await showEvents(terminal, { progressEvery: rows.progressEvery }),
    writeReports: (run, role) => showSeed({ terminal }, null, run, role),
  };
  const replays = await interruptible(terminal, (signal) =>
    replayFolder(opened, scriptless, options, observer, signal),
  );
  for (const { row, run, account } of replays) {
    const report = formatPagePath(run?.folder?.path);
    const tried = account === undefined ? [] : [field('tried', account)];
    rows.print([`${statusMark(row)} ${describeRow(row)}`, ...tried, ...report].join('\n'));
    rows.add(row);
  }
  const skipped = scriptless.map(({ name, note }) => ({
    title: name,
    reason: `not replayable, because it has no script.${note && ` Note: ${note}`}`,
  }));
  const outcome = judge(replays, skipped.length);
  const print = json ? terminal.note : terminal.print;
  for (const { title, reason } of skipped) print(printable(`– ${title}: ${reason}`));
  print(outcome.headline);
  const record = await rows.end(outcome.exitCode, (whole) => ({ ...whole, skipped }));
  if (json) terminal.print(JSON.stringify(record, null, 2));
  return runResult(recordedOutcome(outcome, record), replays.find(({ run }) => run !== null)?.run ?? null, store);
}

/** A malformed script is refused. If only its system cannot be loaded, the other entries are still replayed. */
async function openScripts(entries: readonly Entry[], options: ReplayArguments): Promise<readonly OpenedEntry[]> {
  const opened: OpenedEntry[] = [];
  for (const entry of entries) {
    const path = scriptPathOf(entry);
    if (path === undefined) continue;
    readScriptFile(path);
    const saved = await openPlacedRun(path, options).catch((error: unknown) =>
      error instanceof UsageError ? error.message : Promise.reject(error),
    );
    opened.push({
      entry,
      saved: typeof saved === 'string' ? saved : { ...saved, plan: planReplay(saved, options.bug) },
    });
  }
  return opened;
}

function describeRow({ title, brief, sentence, entry, known }: RunSummary): string {
  const details = [
    entry?.stillFails === true ? null : sentence,
    ...describeKnown(known),
    entry?.note && `Note: ${entry.note}`,
  ];
  return printable([`${title}: ${brief}.`, ...details].filter(Boolean).join(' '));
}

function judge(replays: readonly ReplayedEntry[], scriptless: number): Judgement {
  const codes = new Set(replays.map(({ row }) => row.exitCode));
  const counts = Array.from(
    groupBy(replays, ({ status }) => status),
    ([status, own]) => {
      const names = own[0].row.exitCode === 0 ? '' : ` (${printable(own.map(({ entry }) => entry.name).join(', '))})`;
      return `${pluralize(own.length, status, plurals[status])}${names}`;
    },
  );
  const all = [...counts, ...(scriptless === 0 ? [] : [`${scriptless} not replayable`])];
  return {
    exitCode: codes.has(1) ? 1 : codes.has(2) ? 2 : 0,
    headline: `${pluralize(replays.length + scriptless, 'entry', 'entries')}: ${all.join(', ')}.`,
    reasons: replays.flatMap(({ status, row }) => (status === 'passes' ? [] : describeRow(row))),
  };
}

const plurals: { readonly [Status in EntryStatus]: string } = {
  regression: 'regressions',
  'fails differently': 'fail differently',
  inconclusive: 'inconclusive',
  'no longer fails': 'no longer fail',
  'still fails': 'still fail',
  passes: 'pass',
};
