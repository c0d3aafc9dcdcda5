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
