/**
 * A direct violation is a pattern of a few operations that no legal history contains, so it can be found without a
 * search. Each rule in this folder must guarantee two things: its sentence is true of the whole history, and the
 * operations that it reports have no legal order.
 */
import type { Statement } from '../../evidence.ts';
import type { Operation } from '../../history/operation.ts';

export interface DirectViolation extends Statement {
  /** A few operations without a legal order. */
  readonly operations: readonly Operation[];
  /** The offending operation. */
  readonly subject: Operation;
  /** Whether the proof may depend on results that arrived after `subject` returned. Default: false. */
  readonly needsLaterResults?: boolean;
  /**
   * The later operation whose return made the violation certain. Set only if the violation was not yet certain when
   * `subject` returned.
   */
  readonly since?: Operation;
}

/** Whether a rule may report the operation as the offending one. */
export type Suspected = (operation: Operation) => boolean;

export const isOk = ({ type }: Operation): boolean => type === 'ok';

export const mayHaveHappened = ({ type }: Operation): boolean => type !== 'fail';

/** Returns the operation that returned first. */
export const firstReturned = (operations: readonly Operation[]): Operation | undefined =>
  operations.reduce<Operation | undefined>(
    (best, one) => (best === undefined || one.returned < best.returned ? one : best),
    undefined,
  );

/** Whether `one` may have taken effect between the call of `since` and the return of `until`. */
export const mayComeBetween = (one: Operation, since: Operation, until: Operation): boolean =>
  one.called <= until.returned && one.returned >= since.called;
