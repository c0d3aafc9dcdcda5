import { randomBytes } from 'node:crypto';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { InterruptedStart } from '../core/errors.ts';
import type { Setup } from './run-test.ts';

/**
 * Calls `run` with a temporary log folder, for a run that is not saved. The folder is removed afterwards, unless the
 * run was interrupted while its nodes were starting.
 */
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
