/** Replays the script of a known failure, and classifies the result, for example as a regression of a fixed bug. */
import { Interruption } from '../../core/errors.ts';
import { configuredPull } from '../../environments/unpacked-images/image-provider.ts';
import { areAllAmong } from '../../report/failure-id.ts';
import type { RunSummary } from '../../report/run-summary.ts';
import { isFailing } from '../seed-result.ts';
import { SeedWorker } from '../seeds/seed-worker.ts';
import type { ScriptJob } from '../seeds/seed-program.ts';
import type { ScriptReplay } from '../trials/replay-script.ts';
import type { Entry } from './entries.ts';

export type EntryStatus =
  | 'passes'
  | 'regression'
  | 'still fails'
  | 'fails differently'
  | 'no longer fails'
  | 'inconclusive';

/** Each script gets a new thread, because the scripts of one folder may load different definitions of a system. */
export async function replayInThread(job: ScriptJob, signal: AbortSignal): Promise<ScriptReplay> {
  const worker = new SeedWorker({ reason: job.plan.environmentReason });
  const close = (): void => void worker.close();
  signal.addEventListener('abort', close);
  try {
    signal.throwIfAborted();
    return await worker.replay({ ...job, pull: configuredPull() });
  } catch (error) {
    throw signal.aborted ? new Interruption('The replay was interrupted.') : error;
  } finally {
    signal.removeEventListener('abort', close);
    await worker.close();
  }
}

export function judgeEntry(entry: Entry, { kind, symptoms = [] }: Pick<RunSummary, 'kind' | 'symptoms'>): EntryStatus {
  if (kind === 'valid') return entry.state === 'fixed' ? 'passes' : 'no longer fails';
  if (!isFailing({ kind })) return 'inconclusive';
  const expected = [...entry.symptoms, ...(entry.script?.symptoms ?? [])];
  // A script without an entry file has no recorded symptoms, so any failure of that script is a regression.
  if (expected.length > 0 && !areAllAmong(symptoms, expected, entry.matchesAliases)) return 'fails differently';
  return entry.state === 'fixed' ? 'regression' : 'still fails';
}
