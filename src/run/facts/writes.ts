/** Distinguishes the writes of a history from its reads, for every figure that counts them separately. */
import { type Operation, effectsOf } from 'knossos-ts';

/** Whether the operation asked to change data, whatever its outcome. A rejected cas is therefore a write. */
export const isWrite = (operation: Operation): boolean => !effectsOf(operation).readOnly;

/** Whether the store accepted a write, and did not reject it as it may a cas. */
export const hasChangedData = (operation: Operation): boolean =>
  operation.type === 'ok' && isWrite(operation) && !effectsOf(operation).refused;

/** Whether the operation succeeded and wrote a value. An increment counts, although no read returns its value. */
export const hasWritten = (operation: Operation): boolean =>
  operation.type === 'ok' && (operation.f === 'increment' || effectsOf(operation).writes.length > 0);
