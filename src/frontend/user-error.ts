/** Separates the errors that the user can fix from failures of the harness. */
import { tmpdir } from 'node:os';
import { StartupError, UnsupportedError, UsageError } from '../core/errors.ts';
import { MachineError, type ErrorLocation, isExhausted, machineError } from '../core/machine-error.ts';
import { withContainerHints } from '../environments/control-handover.ts';

/**
 * Returns the location to report for an error: the file that it names or, if it names none, the disks that every
 * command writes to.
 */
const locateError = (error: unknown): ErrorLocation => ({
  path:
    error instanceof Error && 'path' in error
      ? String(error.path)
      : `the disk that holds the results folder or ${tmpdir()}`,
  alternative: 'choose other folders with --store and TMPDIR',
});

/** Returns the error if it is up to the user to fix it, and null if the harness itself failed. */
export function toUserError(error: unknown): Error | null {
  if (error instanceof StartupError) return new StartupError(withContainerHints(error.message), { cause: error });
  if (error instanceof UsageError || error instanceof MachineError) return error;
  if (error instanceof Error && 'syscall' in error && error.syscall === 'uv_cwd')
    return new MachineError('The current folder was deleted. Change to another one.', { cause: error });
  // A typo can cause this wherever harness looks up a path that the user gave.
  if (
    error instanceof Error &&
    'code' in error &&
    error.code === 'ENOTDIR' &&
    'syscall' in error &&
    error.syscall === 'stat'
  )
    return new UsageError(`Cannot open ${locateError(error).path}: one of its parents is a file. Correct the path.`, {
      cause: error,
    });
  return isExhausted(error) ? machineError(error, locateError(error)) : null;
}

export const describeUserError = (
  error: Error,
): { readonly kind: 'unsupported' | 'machine' | 'usage'; readonly message: string } => ({
  kind: error instanceof UnsupportedError ? 'unsupported' : error instanceof MachineError ? 'machine' : 'usage',
  message: error.message,
});
