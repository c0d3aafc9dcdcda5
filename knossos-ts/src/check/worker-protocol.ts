/** Messages between the pool and its threads. */
import type { DataTypeName } from '../data-types/catalogue.ts';
import type { Operation, Value } from '../history/operation.ts';
import type { Verdict } from '../verdict.ts';
import type { KeyHistory } from './key-history.ts';

export interface WorkerSetup {
  readonly model: DataTypeName;
  readonly initial: Value;
  /** The deadline on `sharedClock`, in milliseconds. */
  readonly deadline: number;
  /** This thread's portion of the memory budget. */
  readonly bytes: number;
  readonly witness: boolean;
}

/** Returns the time in milliseconds. Unlike `performance.now`, this clock has the same origin in every thread. */
export const sharedClock = (): number => Number(process.hrtime.bigint() / 1_000n) / 1_000;

/** A key's history with its index among all keys. */
export interface NumberedHistory {
  readonly number: number;
  readonly history: KeyHistory;
}

/** A chunk of a key's operations. */
export interface NumberedPart {
  readonly number: number;
  readonly key: Value;
  readonly operations: readonly Operation[];
}

export type ToWorker =
  /** A chunk of a batch. A key with many operations spans several consecutive chunks. */
  | { readonly kind: 'part'; readonly keys: readonly NumberedPart[] }
  /** The batch is complete, and the thread can start checking it. */
  | { readonly kind: 'begin' }
  /** No more batches will follow. */
  | { readonly kind: 'finish' };

export type FromWorker =
  | { readonly kind: 'decided'; readonly number: number; readonly verdict: Verdict }
  /**
   * The thread is ready for another batch. Every key has had its first time slice, but hard keys may still be
   * undecided.
   */
  | { readonly kind: 'ready' };
