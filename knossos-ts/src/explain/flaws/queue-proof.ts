/** Shared parts of queue proofs: values that nobody returned, and the dequeues that may have taken them. */
import type { Operation } from '../../history/operation.ts';
import { showValue } from '../../history/value.ts';
import type { Passage } from '../../data-types/queue-passages.ts';
import { count, counted, listed } from '../words.ts';

export const operationsOf = (operation: Operation | undefined): readonly Operation[] =>
  operation === undefined ? [] : [operation];

/**
 * The dequeues with an unknown outcome that may have taken a value before there is one left for the value with this
 * rank.
 */
export const takersBefore = (rank: number, untaken: readonly Passage[]): readonly Operation[] =>
  untaken.slice(0, rank).flatMap(({ dequeue }) => operationsOf(dequeue));

const mostShown = 8;

export const shownValues = (values: readonly Passage[]): string =>
  values.length > mostShown ? `${count(values.length)} values` : listed(values.map(({ value }) => showValue(value)));

export const atMost = ({ length }: readonly Operation[]): string =>
  length === 0 ? 'no indeterminate dequeue' : `at most ${counted(length, 'indeterminate dequeue')}`;

/** For the first value that nobody returned. */
export const absence = ({ dequeue }: Passage): string =>
  dequeue === undefined ? 'was never dequeued' : 'cannot have been dequeued by then';
