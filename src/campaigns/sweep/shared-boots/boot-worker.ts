/**
 * The entry point of a worker thread for a network sweep. Each job, a boot, starts the system and tests many faults.
 */
import type { MessagePort } from 'node:worker_threads';
import { adoptFolders } from '../../../environments/simulation/server/prepared-folders.ts';
import { simulated } from '../../environments.ts';
import { loadCatalogue, serveJobs } from '../../seeds/serve-jobs.ts';
import { type BootJob, runCheckedBoot } from './checked-boot.ts';

export interface WorkerBoot extends BootJob {
  readonly store: string;
  /**
   * The initialized data folders from which nodes start, exported by the main thread. Null after a worker's first job.
   */
  readonly folders: Uint8Array | null;
  /**
   * The worker sends the index of each finished case through this port, and the main thread sends `BootState` updates.
   */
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
