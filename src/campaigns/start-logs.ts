import { randomBytes } from 'node:crypto';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { InterruptedStart } from '../core/errors.ts';
import type { Setup } from './run-test.ts';

/** Gives a run that is not saved a folder for its logs, which is kept only if the run's start is interrupted. */
export async function withStartLogs<T>(
  { store }: Setup,
  name: string,
  run: (logFolder: string) => Promise<T>,
): Promise<T> {
  const logFolder = join(store, `${name}-${randomBytes(4).toString('hex')}`);
  let isKept = false;
  try {
    return await run(logFolder);
  } catch (error) {
    isKept = error instanceof InterruptedStart;
    throw error;
  } finally {
    if (!isKept) rmSync(logFolder, { recursive: true, force: true });
  }
}
