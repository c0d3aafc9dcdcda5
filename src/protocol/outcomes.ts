/**
 * The meaning of error codes in replies. There are three classes. Codes that reveal a key's state (20, 21 and 22) count
 * as results and are never dropped. Definite errors mean that the operation has not happened and never will. All other
 * errors are indefinite. The numbers are Maelstrom's (doc/protocol.md, "Errors"); only the first class is specific to
 * the harness.
 */
import type { Json } from '../core/json.ts';

export interface OperationError {
  /** One of Maelstrom's codes, or null if no node answered. */
  readonly code: number | null;
  readonly text: string;
}

/**
 * How an operation ended. `fail`: it definitely did not happen and never will. `info`: it may have happened, or may
 * still happen.
 */
export type Outcome =
  /** `unrecorded` is passed to the generator, but stays out of the history. */
  | { readonly type: 'ok'; readonly value: Json; readonly unrecorded?: Json }
  | { readonly type: 'fail'; readonly error: OperationError }
  | { readonly type: 'info'; readonly error: OperationError };

export const codes = {
  timeout: 0,
  nodeNotFound: 1,
  notSupported: 10,
  temporarilyUnavailable: 11,
  malformedRequest: 12,
  crash: 13,
  abort: 14,
  keyDoesNotExist: 20,
  keyAlreadyExists: 21,
  preconditionFailed: 22,
  transactionConflict: 30,
} as const;

export type CodeClass = 'observation' | 'definite' | 'indefinite';

const observations: ReadonlySet<number> = new Set([20, 21, 22]);
const definites: ReadonlySet<number> = new Set([1, 10, 11, 12, 14, 30]);

export const classifyCode = (code: number): CodeClass =>
  observations.has(code) ? 'observation' : definites.has(code) ? 'definite' : 'indefinite';
