import type { HistoryEvent } from '../history/operation.ts';
import { formats } from './catalogue.ts';
import type { FormatName } from './format.ts';

/**
 * Formats a history line by line, without newlines. The Porcupine formats have no indices or times, and cannot
 * represent every history.
 */
export const formatHistory = (events: Iterable<HistoryEvent>, format: FormatName): Iterable<string> =>
  formats[format].write(events);
