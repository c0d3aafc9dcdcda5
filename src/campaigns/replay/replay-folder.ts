/** `replay FOLDER`: replays the script of every known failure in the folder, in parallel. */
import pLimit from 'p-limit';
import { setMaxListeners } from 'node:events';
import { availableParallelism } from 'node:os';
import { traitsOf } from '../../core/environment-traits.ts';
import { messageOf } from '../../core/errors.ts';
import { waitingFor } from '../../core/waits.ts';
import { configuredPull } from '../../environments/unpacked-images/image-provider.ts';
import { describeSymptom } from '../../report/failure-id.ts';
import type { Likeness } from '../../report/known-failures.ts';
import type { RunSummary } from '../../report/run-summary.ts';
import { identifyRun } from '../../../reports/rows/summary.ts';
import type { FinishedRun } from '../../run/finish.ts';
import { quote } from '../../run/plan/command.ts';
import { type Observer, note } from '../events.ts';
import { writeFailureFile } from '../failure-file.ts';
import { GracePeriod } from '../grace-period.ts';
import { programName } from '../installation.ts';
import { type Entry, scriptPathOf } from '../known-failures/entries.ts';
import { explainRefusal, findLike } from '../known-failures/open-entries.ts';
import { appliesTo } from '../known-failures/tested.ts';
import { type EntryStatus, judgeEntry, replayInThread } from '../known-failures/replay-entry.ts';
import type { ReplayOptions } from '../options.ts';
import { savingSettings } from '../run-test.ts';
import { type SavedRun, resolveSaved } from '../saved-runs/saved-run.ts';
import { errorRow } from '../seeds/campaign-row.ts';
import type { ScriptReplay } from '../trials/replay-script.ts';
import { repeatRealScript } from './replay-real.ts';
import { runTrial } from '../trial.ts';

/** A known failure and its loaded script. `saved` is an error message if the script or its system failed to load. */
export interface OpenedEntry {
  readonly entry: Entry;
  readonly saved: SavedRun | string;
}

export interface ReplayedEntry extends Pick<ScriptReplay, 'account'> {
  readonly entry: Entry;
  readonly status: EntryStatus;
  readonly row: RunSummary;
  /** The saved run. A replay is saved only if it is inconclusive or makes the command exit with 1. */
  readonly run: FinishedRun | null;
}

/** The statuses in the order in which they are reported. */
const order: readonly EntryStatus[] = [
  'regression',
  'fails differently',
  'inconclusive',
  'no longer fails',
  'still fails',
  'passes',
];

/**
 * Replays the scripts of the known failures in `opened`. Those in `scriptless` have no script to replay, but a script
 * that fails in a new way may match one of them.
 */
export async function replayFolder(
  opened: readonly OpenedEntry[],
  scriptless: readonly Entry[],
  { jobs = Infinity }: Pick<ReplayOptions, 'jobs'>,
  observer: Observer,
  signal: AbortSignal,
): Promise<readonly ReplayedEntry[]> {
  using _ = waitingFor('the scripts to be replayed', 'run');
  const limit = pLimit(Math.min(jobs, availableParallelism()));
  setMaxListeners(0, signal);
  const replays = await Promise.all(opened.map((one) => limit(replayOne, one, signal)));
  const open = [
    ...replays.map(({ entry, status }) => ({ ...entry, refusal: explainRefusal(status) })),
    ...scriptless.map((entry) => ({ ...entry, refusal: undefined })),
  ].filter(({ state }) => state === 'open');
  const results: ReplayedEntry[] = [];
  for (const { entry, status, row: found, saved, account } of replays.toSorted(
    (one, other) => order.indexOf(one.status) - order.indexOf(other.status),
  )) {
    const others = open.filter((other) => entry.tested.some((tested) => appliesTo(other, tested)));
    const row = toRow(
      entry,
      status,
      found,
      status === 'fails differently' && entry.state === 'open' ? findLike(found.symptoms ?? [], others) : undefined,
    );
    const finished =
      row.exitCode === 0 || saved === null || signal.aborted ? null : await save(entry, saved, observer, signal);
    if (found.exitCode === 1 && finished !== null && finished.report.outcome.exitCode !== 1 && !signal.aborted)
      note(observer, `Warning: the failure of ${entry.name} did not recur in the run that saved its report.`);
    results.push({ entry, status, account, row: { ...row, folder: finished?.folder?.name ?? null }, run: finished });
  }
  return results;
}

async function replayOne({ entry, saved }: OpenedEntry, signal: AbortSignal) {
  const unjudged = (message: string) => {
    const { system = '', workload = '', options: set = '' } = entry.tested[0] ?? {};
    const identity = identifyRun(
      { system, workload, bug: null, environment: 'sim', nemesis: '' },
      { plan: '', set },
      '',
    );
    return {
      entry,
      status: 'inconclusive' as const,
      row: errorRow({ identity, startedAt: new Date().toISOString() }, 0, message),
      saved: null,
      account: undefined,
    };
  };
  if (typeof saved === 'string') return unjudged(saved);
  return await replayInThread({ plan: saved.plan, file: saved.path }, signal).then(
    ({ plan, row, account }) => ({ entry, account, status: judgeEntry(entry, row), row, saved: { ...saved, plan } }),
    (error: unknown) => unjudged(messageOf(error)),
  );
}

async function save(
  { tested: [tested] }: Entry,
  saved: SavedRun,
  observer: Observer,
  signal: AbortSignal,
): Promise<FinishedRun> {
  // This run has its own symptoms, so it must not refer to the run from which the script was shrunk.
  const shrunk = saved.plan.shrunk && { ...saved.plan.shrunk, from: null };
  const test = resolveSaved({ ...saved, plan: { ...saved.plan, shrunk } });
  using grace = new GracePeriod(signal, test.system);
  const finished = traitsOf(test.plan.environment).isDeterministic
    ? await runTrial({ ...savingSettings(saved), environment: grace.cuttingOff, test, signal })
    : await repeatRealScript({ ...saved, plan: test.plan }, { pull: configuredPull() }, observer, signal).then(
        ({ shown }) => shown,
      );
  const { symptoms } = finished.report;
  if (symptoms !== undefined && tested !== undefined) writeFailureFile(finished.folder?.path, { tested, symptoms });
  await observer.writeReports(finished, 'seed');
  return finished;
}

/** Builds the summary row of a replay. `like` is set if the script's failure matches a different known failure. */
function toRow(entry: Entry, status: EntryStatus, found: RunSummary, like: Likeness | undefined): RunSummary {
  const row = {
    ...found,
    title: entry.name,
    plan: `replay entry ${entry.name}`,
    brief: status,
    repeat: `${programName()} replay ${quote(scriptPathOf(entry) ?? '')}`,
    entry: { note: entry.note, stillFails: status === 'still fails' },
  };
  const accepted = {
    kind: 'valid',
    exitCode: 0,
    failures: 0,
    symptoms: undefined,
    seeds: { ...row.seeds, failed: 0 },
  } as const;
  if (status === 'passes') return { ...row, ...accepted, sentence: null };
  if (status === 'still fails') return { ...row, ...accepted };
  if (status === 'no longer fails')
    return { ...row, ...accepted, sentence: `If its bug is fixed, set "state": "fixed" in ${entry.path}.` };
  if (status !== 'fails differently') return row;
  const [now, before] = [found.symptoms, entry.script?.symptoms].map((some = []) =>
    some.map(describeSymptom).join('; '),
  );
  const different = { ...row, sentence: `Now: ${now}. Recorded: ${before}.` };
  if (like === undefined) return different;
  const known = { entries: [{ ...like, count: 1 }], total: 1, unit: 'run', hasOthers: false } as const;
  return { ...different, ...(like.isTolerated && accepted), known };
}
