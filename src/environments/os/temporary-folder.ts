import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { MachineError, inTemporary, machineError } from '../../core/machine-error.ts';

/** Creates a new folder in `parent`. On failure, throws a MachineError that includes the fix. */
export function makeTemporary(parent: string, prefix: string): string {
  try {
    return mkdtempSync(join(parent, prefix));
  } catch (error) {
    throw temporaryError(error, parent);
  }
}

/** Converts a file system error in the temporary folder to an error with advice, for the caller to throw. */
export function temporaryError(error: unknown, parent: string): unknown {
  const code = error instanceof Error && 'code' in error ? error.code : '';
  if (code === 'ENOENT' || code === 'ENOTDIR')
    return new MachineError(
      `The temporary folder ${parent} does not exist. Create it, or set TMPDIR to another folder.`,
      { cause: error },
    );
  return machineError(error, inTemporary(parent)) ?? error;
}
