/** The entry point of a process in an enclosure. It runs the trials that it receives, one at a time. */
import { getEachMessage, sendMessage } from 'execa';
import type { StoredHooks } from '../../core/stored-hooks.ts';
import { enclosed } from '../../environments/local/isolated/enclosed.ts';
import type { StoreImages } from '../../environments/simulation/server/container/store-images.ts';
import { answerJob, loadCatalogue } from '../seeds/serve-jobs.ts';
import { runSequenceTrial } from '../trials/sequence-trial.ts';
import type { TrialRequest } from '../trials/trial.ts';

export interface IsolatedJob {
  readonly trial: TrialRequest;
  readonly images: StoreImages;
  readonly hooks: readonly (keyof StoredHooks)[];
}

async function runJob({ trial, images }: IsolatedJob) {
  const { system, source } = trial.plan;
  return await runSequenceTrial(trial, enclosed(images), await loadCatalogue({ system, source: source ?? undefined }));
}

for await (const message of getEachMessage()) {
  const job = message as IsolatedJob;
  await sendMessage(await answerJob(job.hooks, () => runJob(job)));
}
// A store's client may have left a connection open.
process.exit(0);
