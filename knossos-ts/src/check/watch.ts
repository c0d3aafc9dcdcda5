/**
 * Enforces the time limit of a check. Long loops call a `Watch` once per operation, edge or session. The `Watch` throws
 * when the time is up, so callers never see a half-finished result.
 */

/** Thrown when the deadline passes before a verdict is reached. */
export class TimeUp extends Error {
  constructor() {
    super('the time limit was reached before a verdict');
  }
}

/** Throws `TimeUp` once the deadline has passed. */
export type Watch = () => void;

export const createWatch =
  (isLate: () => boolean): Watch =>
  () => {
    if (isLate()) throw new TimeUp();
  };

/** Returns the result of `act`, or undefined if `act` throws `TimeUp`. */
export function unlessTimeUp<Result>(act: () => Result): Result | undefined {
  try {
    return act();
  } catch (error) {
    if (error instanceof TimeUp) return undefined;
    throw error;
  }
}

/** A `Watch` for checks without a time limit. */
export const unwatched: Watch = () => undefined;
