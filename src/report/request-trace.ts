/**
 * The calls, messages and faults around the operation that a message fault or a repeated call has affected. Only their
 * order is known: nothing in a message says which call it serves.
 */
import type { Operation, Value } from 'knossos-ts';
import type { MessageEffect, SeenSite } from '../core/observed/messages.ts';
import type { Repetition } from '../core/observed/observations.ts';

/** Sorted by time. */
export type RequestTrace = readonly RequestStep[];

export type RequestStep = (CallStep | MessageStep | FaultStep) & {
  /** Nanoseconds since the start of the run. */
  readonly at: number;
  /** Whether a short listing shows the step. It folds the others. */
  readonly isKey?: boolean;
};

export type CallStep = { readonly operation: Operation } & (
  | { readonly kind: 'call' }
  | { readonly kind: 'repeat'; readonly attempt: number; readonly node: string; readonly when: Repetition }
  | {
      readonly kind: 'result';
      /** Missing if the call had a single attempt. */
      readonly attempt?: number | undefined;
      readonly result: Value;
      readonly error?: string | undefined;
      /** Whether this is the result that the check has rejected. */
      readonly isOffending: boolean;
    }
);

export interface MessageStep {
  readonly kind: 'message';
  /** The hosts. The sites name their services. */
  readonly from: string;
  readonly to: string;
  /** At least one. */
  readonly sites: readonly SeenSite[];
  /** The site of the reply, if that was the next message and no fault affected either of them. */
  readonly reply?: SeenSite | undefined;
  /** The fault that affected this message. */
  readonly effect?: MessageEffect | undefined;
}

/** The release of a held message, the restart of a killed node, or the reset of all connections. */
export interface FaultStep {
  readonly kind: 'release' | 'restart' | 'reset';
}
