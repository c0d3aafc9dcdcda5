/**
 * The code that the entry points of worker threads share. It loads the user's system, and answers one job at a time.
 */
import { tmpdir } from 'node:os';
import { type MessagePort, parentPort, workerData } from 'node:worker_threads';
import { stores } from '../../../systems/stores/index.ts';
import { catalogue as own } from '../../catalogue/built-in.ts';
import { loadSavedDefinitions } from '../../catalogue/configuration.ts';
import {
  BlockedError,
  HarnessError,
  StartupError,
  UnsupportedError,
  UsageError,
  messageOf,
} from '../../core/errors.ts';
import { MachineError, inTemporary, isExhausted, machineError } from '../../core/machine-error.ts';
import { requestImagesFrom } from '../../environments/unpacked-images/image-provider.ts';
import type { Catalogue } from '../../run/plan/catalogue.ts';
import type { PlanRequest } from '../../run/plan/expand.ts';
import type { SeedProgress } from './seed-job.ts';

export interface WorkerTask {
  readonly reason: string;
}

export type WorkerReply<Value> =
  | { readonly ok: true; readonly value: Value }
  | {
      readonly ok: false;
      readonly error: string;
      readonly kind: 'blocked' | 'refused' | 'usage' | 'machine' | 'internal';
    };

export type WorkerMessage<Value> = WorkerReply<Value> | { readonly progress: SeedProgress };

const builtIn: Catalogue = { ...own, systems: { ...own.systems, ...stores } };
const catalogues = new Map<string, Promise<Catalogue>>();

/** Returns the catalogue, extended by the user's configuration file, if any. Each system is loaded only once. */
export function loadCatalogue({
  source,
  system,
}: Pick<PlanRequest, 'source' | 'system'>): Catalogue | Promise<Catalogue> {
  if (source === undefined) return builtIn;
  const key = JSON.stringify([source.path, system]);
  const known = catalogues.get(key) ?? loadSavedDefinitions({ source, system }, own).then(({ catalogue }) => catalogue);
  catalogues.set(key, known);
  return known;
}

/** Runs a job in a worker, and returns its result or its error. */
export async function answerJob<Value>(run: () => Promise<Value>): Promise<WorkerReply<Value>> {
  try {
    return { ok: true, value: await run() };
  } catch (thrown) {
    // If a resource such as disk space ran out, name the temporary folder, where the job's servers keep their files.
    const error = isExhausted(thrown) ? machineError(thrown, inTemporary(tmpdir())) : thrown;
    return { ok: false, error: messageOf(error), kind: classify(error) };
  }
}

function classify(error: unknown): (WorkerReply<unknown> & { readonly ok: false })['kind'] {
  if (error instanceof BlockedError) return 'blocked';
  if (error instanceof StartupError || error instanceof UnsupportedError) return 'refused';
  return error instanceof UsageError ? 'usage' : error instanceof MachineError ? 'machine' : 'internal';
}

/** Recreates the error of a job. `name` identifies the job. */
export function toError({ kind, error }: WorkerReply<unknown> & { readonly ok: false }, name: string): Error {
  if (kind === 'blocked') return new BlockedError(error);
  if (kind === 'refused') return new UnsupportedError(error);
  if (kind === 'usage') return new UsageError(error);
  return kind === 'machine' ? new MachineError(error) : new HarnessError(`${name}: ${error}`);
}

/** Answers each message of the parent thread with the result of `run`, or with its error. */
export function serveJobs(run: (job: never) => Promise<unknown>): void {
  const { imagePort } = workerData as { readonly imagePort: MessagePort };
  requestImagesFrom(imagePort);
  const answer = (job: never): Promise<WorkerReply<unknown>> => answerJob(() => run(job));
  parentPort?.on('message', (job: unknown) => void answer(job as never).then(postToParent));
}

export function postToParent(message: WorkerMessage<unknown>): void {
  // oxlint-disable-next-line unicorn/require-post-message-target-origin -- a worker thread has no origin
  parentPort?.postMessage(message);
}
