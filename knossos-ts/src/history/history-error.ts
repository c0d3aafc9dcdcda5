/**
 * Thrown when a history is not well-formed or its text cannot be parsed. The message gives the location and what was
 * expected there.
 */
export class HistoryError extends Error {
  override readonly name: string = 'HistoryError';
  /** The 1-based line in the text. */
  readonly line?: number;
  /** The index of the event. */
  readonly index?: number;

  constructor(message: string, location: { readonly line?: number; readonly index?: number } = {}) {
    super(message);
    if (location.line !== undefined) this.line = location.line;
    if (location.index !== undefined) this.index = location.index;
  }
}

export const lineError = (line: number, message: string): HistoryError =>
  new HistoryError(`Line ${line}: ${message}`, { line });

/** Returns the result of `read`, or undefined if it throws a HistoryError. */
export function unlessMalformed<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    if (error instanceof HistoryError) return undefined;
    throw error;
  }
}
