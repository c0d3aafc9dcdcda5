/**
 * Detects the format of a history from its first characters. EDN and JSON do not declare whether their values are `[key
 * value]`, so that is inferred from a cas or from an operation without input, such as a read.
 */
import { isCsv } from './csv.ts';
import type { EventReader, FormatName } from './format.ts';
import { HistoryError } from '../history/history-error.ts';
import type { HistoryEvent, Value } from '../history/operation.ts';
import { isList, showValue } from '../history/value.ts';
import { historyTextKind } from './history-text.ts';
import { createReader } from './layout.ts';
import { notAHistory, findWrapperField } from './no-history.ts';
import { areOperations } from './operations-json.ts';
import { areOurEvents } from './own-events.ts';
import type { Piece } from './piece.ts';
import { isPlume } from './plume.ts';
import { stripBom } from './text-lines.ts';
import { isTransaction } from './transaction-values.ts';
import { haveVersions } from './versions.ts';

/** Number of leading characters used to detect the format. */
export const enoughToDetect: number = 2 ** 18;

export interface Head {
  readonly text: string;
  /** The same text, as raw bytes if possible, because those are faster to read. */
  readonly piece: Piece;
}

/** @throws HistoryError when the format is unknown. */
export function detectFormat(head: string): FormatName {
  const text = stripBom(head);
  const format = guessFormat(text.trimStart());
  if (format === undefined) throw notAHistory(text, (rest) => guessFormat(rest.trimStart()) !== undefined);
  return format;
}

function guessFormat(text: string): FormatName | undefined {
  if (/^(TRACE|DEBUG|INFO|WARN|ERROR|FATAL)\s+\S+\s+-\s/.test(text) && !text.includes('jepsen.print'))
    return 'porcupine-jepsen';
  if (historyTextKind(text) !== undefined) return 'edn';
  if (isPlume(text)) return 'plume';
  if (!/^[[({]\s*[":{]/.test(text) && isCsv(text)) return 'csv';
  if (findWrapperField(text) !== undefined) return undefined;
  const bare = text.replace(/^(\s+|;[^\n]*(\n|$)|[[(])+/, '');
  if (bare === '' || /^[\])]/.test(bare)) return text.startsWith('[') ? 'json' : text.startsWith('(') ? 'edn' : 'jsonl';
  if (/^\{\s*["}]/.test(bare)) return areOperations(text) ? 'operations-json' : jsonFormat(text);
  if (/^(\{\s*:process \d+, :type :\w+, :f :\w+, :key )/.test(bare)) return 'porcupine-kv';
  return ednForm.test(bare) ? 'edn' : undefined;
}

/** A map, optionally with a tag, with metadata or after a discarded form. */
const ednForm = /^(\{(?!\s*')|\^|#_|#[^\s"(){}[\]]+\s*[{[(])/;

/**
 * Chooses between our JSON lines and Jepsen's JSON. Our lines always have a `key` field. Jepsen's tools put the key in
 * the value, so their events have that field only if it is null.
 */
function jsonFormat(text: string): FormatName {
  const [first = ''] = text.split('\n', 1);
  // The only line is incomplete.
  if (first === text && /^\{.*(?<!\}[\s,]*)$/.test(text)) return 'jsonl';
  const isOurs = ['index', 'time'].every((name) => first.includes(`"${name}"`));
  if (isOurs && /^\{.*"key"\s*:\s*(?!null|\s)/.test(first)) return 'jsonl';
  const areOurs = areOurEvents(text) ?? /^\{[^\n]*"key"\s*:/.test(text);
  return areOurs ? 'jsonl' : 'json';
}

/**
 * Detects whether values are `[key value]`, or returns undefined if the first events do not show it. Our writers mark
 * every event that has no key, so if the text has such a mark, all unmarked events have a key.
 * @throws HistoryError when pairs occur alongside transactions and could be read either way.
 */
export function detectIndependent(name: FormatName, { text, piece }: Head): boolean | undefined {
  if (name !== 'edn' && name !== 'json') return undefined;
  // In single-object mode the reader rejects no values and leaves them as written.
  const reader = createReader(name, text, { independent: false });
  const events = readEvents(reader, piece);
  if (reader.hasKeylessEvents === true) return true;
  const invoked = events.filter(({ process, type, key }) => process !== 'nemesis' && type === 'invoke' && key === null);
  // A transaction contains its own keys, so it is no evidence about the other operations.
  const plain = invoked.filter(({ f, value }) => f !== 'txn' || !isTransaction(value));
  const isAboutOne = plain.map(isAboutSingleObject);
  // If there is evidence for both, assume keys: the reader then rejects values that are not pairs, which is safer than
  // checking pairs as plain values.
  if (isAboutOne.includes(false)) return true;
  if (isAboutOne.includes(true)) return false;
  const [pair] = plain;
  if (pair !== undefined && plain.length < invoked.length) throw ambiguous(pair);
  return undefined;
}

/** Detects whether the values of the keys are `[version value]`. */
export function detectVersions(name: FormatName, { text, piece }: Head): boolean {
  if ((name !== 'edn' && name !== 'json') || !/\[\s*(nil|null)[\s,]/.test(text)) return false;
  return haveVersions(readEvents(createReader(name, text, { independent: true }), piece));
}

function readEvents(reader: EventReader, piece: Piece): HistoryEvent[] {
  const events: HistoryEvent[] = [];
  try {
    for (const event of reader.push(piece)) events.push(event);
    for (const event of reader.end()) events.push(event);
  } catch {
    // The error is reported when the whole text is read.
  }
  return events;
}

/** The error for a pair that occurs alongside transactions. Both readings are plausible and give different verdicts. */
const ambiguous = ({ f, value }: HistoryEvent): HistoryError =>
  new HistoryError(
    `The ${f} of ${showValue(value).slice(0, 60)} is ambiguous: its value may be [key value] or a plain pair, and the first events do not show which; ` +
      'use "independent: true" (--independent) for [key value], or "independent: false" (--no-independent) for pairs',
  );

/**
 * Returns true if the invocation implies a single-object history, false if it implies keys, and undefined if it fits
 * both.
 */
function isAboutSingleObject({ f, value }: HistoryEvent): boolean | undefined {
  if (f === 'cas' && isList(value) && value.length === 3) return false;
  // An operation without input has the value nil, or [key nil] if the history has keys.
  if (!isPair(value)) return true;
  if (f === 'txn') return false;
  if (f === 'cas') return !isPair(value[1]);
  return value[1] === null ? false : undefined;
}

const isPair = (value: Value): value is readonly [Value, Value] => isList(value) && value.length === 2;
