/** All formats, by name. */
import type { HistoryEvent } from '../history/operation.ts';
import { csv } from './csv.ts';
import { edn } from './edn/edn.ts';
import type { Format, FormatName } from './format.ts';
import { jsonLines } from './json/json-lines.ts';
import { json } from './json/json-reader.ts';
import { operationsJson } from './json/operations-json.ts';
import { plume } from './plume.ts';
import { porcupineJepsen } from './edn/porcupine-jepsen.ts';
import { porcupineKv } from './edn/porcupine-kv.ts';

export const formats: { readonly [name in FormatName]: Format } = {
  jsonl: jsonLines,
  edn,
  json,
  'porcupine-kv': porcupineKv,
  'porcupine-jepsen': porcupineJepsen,
  'operations-json': operationsJson,
  csv,
  plume,
};

export const formatNames: readonly FormatName[] = Object.keys(formats) as FormatName[];

/**
 * Formats a history line by line, without newlines. The Porcupine formats have no indices or times, and cannot
 * represent every history.
 */
export const formatHistory = (events: Iterable<HistoryEvent>, format: FormatName): Iterable<string> =>
  formats[format].write(events);
