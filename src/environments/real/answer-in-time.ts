import { messageOf } from '../../core/errors.ts';
import { failure } from '../answers.ts';
import type { Result, Done } from '../faults.ts';
import { withTimeout } from './waiting.ts';

/** Calls `done` exactly once, with the promise's result or with an error after `within` milliseconds. */
export function reportWithTimeout<T>(promise: Promise<Result<T>>, within: number, done: Done<T>): void {
  const safe = promise.catch((error: unknown): Result<T> => failure(messageOf(error)));
  void withTimeout(within, safe).then((settled) => done(settled ?? failure(`timed out after ${within / 1000} s`)));
}
