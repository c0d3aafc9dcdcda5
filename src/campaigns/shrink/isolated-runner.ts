/** Runs trials on plain processes in an enclosure. One process runs them all, so the store's client is loaded only once. */
import { execa } from 'execa';
import { UnsupportedError } from '../../core/errors.ts';
import { type StoredHooks, storedHooks } from '../../core/stored-hooks.ts';
import { enclose } from '../../environments/local/isolated/enclosure.ts';
import { bundledPath } from '../../environments/os/compiled-path.ts';
import type { StoreImages } from '../../environments/simulation/server/container/store-images.ts';
import { toError } from '../seeds/seed-pool.ts';
import type { WorkerReply } from '../seeds/serve-jobs.ts';
import type { TrialRequest, TrialResult } from '../trials/trial.ts';
import type { IsolatedJob } from './isolated-program.ts';

/** The process gets its own group, so that harness decides what Ctrl-C stops. It exits when its channel closes. */
const spawn = (hasContainers: boolean) =>
  execa(...enclose([process.execPath, bundledPath('isolated-program')], hasContainers), {
    ipc: true,
    stdin: 'ignore',
    stdout: 'ignore',
    buffer: { ipc: false },
    detached: true,
    reject: false,
  });

export class IsolatedRunner implements AsyncDisposable {
  /** Started by the first trial. */
  #process: ReturnType<typeof spawn> | undefined;

  /** @throws UnsupportedError if the enclosure cannot be created, or its process has ended. */
  async run(trial: TrialRequest, images: StoreImages): Promise<TrialResult> {
    const child = (this.#process ??= spawn(images.size > 0));
    const job: IsolatedJob = { trial, images, hooks: Object.keys(storedHooks) as (keyof StoredHooks)[] };
    const [reply] = await Promise.all([child.getOneMessage(), child.sendMessage(job)]).catch(async (cause: unknown) => {
      this.#process = undefined;
      const { stderr } = await child;
      throw new UnsupportedError(`The isolated processes have ended: ${stderr.slice(-400) || 'no message'}`, { cause });
    });
    const answer = reply as WorkerReply<TrialResult>;
    if (!answer.ok) throw toError(answer, 'A shrinking trial');
    return answer.value;
  }

  /** Kills the processes, and waits until they are gone. */
  async [Symbol.asyncDispose](): Promise<void> {
    const child = this.#process;
    child?.kill('SIGKILL');
    await child;
  }
}
