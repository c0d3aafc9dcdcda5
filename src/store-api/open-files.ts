/**
 * Ends a run whose process has no file descriptors left, which usually means that the store's client leaks connections.
 * Every further call would fail, and the store must not be blamed for that.
 */
import { closeSync, openSync } from 'node:fs';
import { devNull } from 'node:os';
import { UsageError } from '../core/errors.ts';
import { raiseLimit } from '../core/machine-error.ts';

/** The maximum length of a chain of causes that is searched, because a chain may be a cycle. */
const maxCauses = 5;

function isOutOfFiles(error: unknown, depth = 0): boolean {
  if (!(error instanceof Error) || depth > maxCauses) return false;
  const { code, syscall } = error as NodeJS.ErrnoException;
  // Without `syscall`, the code could be one that a server has reported about itself.
  if (code === 'EMFILE' && syscall !== undefined) return true;
  return (error instanceof AggregateError ? error.errors : [error.cause]).some((one) => isOutOfFiles(one, depth + 1));
}

/** @throws UsageError if the error or one of its causes shows that this process has too many open files. */
export function rejectIfOutOfFiles(error: unknown): void {
  if (!isOutOfFiles(error)) return;
  throw new UsageError(
    `The run has reached this process's limit of open files. Check that the store's client closes every connection that it opens. If it does, the limit is too low. ${raiseLimit}`,
    { cause: error },
  );
}

/** @throws UsageError if this process cannot open `count` more files. */
export function requireSpareFiles(count: number): void {
  const files: number[] = [];
  try {
    while (files.length < count) files.push(openSync(devNull, 'r'));
  } catch (error) {
    rejectIfOutOfFiles(error);
  } finally {
    for (const file of files) closeSync(file);
  }
}
