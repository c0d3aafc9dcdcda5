/**
 * A scan lists several keys in one request. It need not be a snapshot, so the history records one read per key, each
 * with the scan's start and end. The input of a scan is the list of its keys, and the result is the list of their values.
 */
import type { Json } from '../core/json.ts';
import type { Call } from './client.ts';
import type { Outcome } from './outcomes.ts';

/** Returns the operations that the history records for a call. */
export const splitCall = (call: Call): readonly Call[] =>
  call.f === 'scan' ? (call.value as readonly string[]).map((key) => ({ f: 'read', key, value: null })) : [call];

/** Returns the outcome of the operation at `index` of `splitCall(call)`. */
export const splitOutcome = (call: Call, outcome: Outcome, index: number): Outcome =>
  call.f === 'scan' && outcome.type === 'ok'
    ? { type: 'ok', value: (outcome.value as readonly Json[])[index] ?? null }
    : outcome;
