import { HistoryError, TemporaryFileError } from 'knossos-ts';
import { UsageError } from '../../core/errors.ts';

/**
 * Calls `read`, and converts errors of the parser and the checkers into UsageErrors with the file and the 1-based line.
 */
export function withUsageErrors<T>(file: string, read: () => T): T {
  try {
    return read();
  } catch (error) {
    throw toUsageError(file, error);
  }
}

export function toUsageError(file: string, error: unknown): unknown {
  if (error instanceof TemporaryFileError) return new UsageError(error.message, { cause: error });
  if (!(error instanceof HistoryError)) return error;
  const line = error.line === undefined && error.index !== undefined ? ` (line ${error.index + 1})` : '';
  const end = line === '' && error.message.endsWith('?') ? '' : '.';
  return new UsageError(`${file}: ${error.message}${line}${end}`);
}
