/** The entry point of a worker thread that runs the boots of a network sweep, one at a time. */
import type { MessagePort } from 'node:worker_threads';
import { adoptFolders } from '../../../environments/simulation/server/prepared-folders.ts';
import { simulated } from '../../environments.ts';
import { loadCatalogue, serveJobs } from '../../seeds/serve-jobs.ts';
import { type BootJob, runCheckedBoot } from './checked-boot.ts';

export interface WorkerBoot extends BootJob {
  readonly store: string;
  /** The prepared data folders of the command's thread. Only a worker's first job has them. */
  readonly folders: Uint8Array | null;
  /** Carries the index of each finished case to the command's thread, and a `BootState` back. */
  readonly port: MessagePort;
}

export interface BootState {
  readonly shouldStop: boolean;
  readonly isAborted: boolean;
}

serveJobs(async ({ store, folders, port, ...job }: WorkerBoot) => {
  if (folders !== null) adoptFolders(folders);
  const abort = new AbortController();
  let shouldStop = false;
  port.on('message', (state: BootState) => {
    shouldStop = state.shouldStop;
    if (state.isAborted) abort.abort();
  });
  const { request } = job;
  const observer = { emit: () => {}, writeReports: async () => {} };
  const setup = { request, chosen: simulated(), catalogue: await loadCatalogue(request), store, observer };
  // oxlint-disable-next-line unicorn/require-post-message-target-origin -- a port has no origin
  const onCase = (index: number): void => port.postMessage(index);
  return await runCheckedBoot(setup, job, { onCase, shouldStop: () => shouldStop, signal: abort.signal });
});
