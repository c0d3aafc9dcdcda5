/**
 * Enforces the time limit of a check. Long loops call a `Watch` once per operation, edge or session. It throws, so that
 * no half-finished result is left behind.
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

/** Runs `act`, and returns undefined if its time ran out. */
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
