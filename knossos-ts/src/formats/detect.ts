/**
 * Detects the format of a history from its first characters. EDN and JSON files do not declare whether their values are
 * `[key value]` pairs. That is inferred from the value of a cas, or of an operation without input such as a read.
 */
import { HistoryError, lineError } from '../history/history-error.ts';
import type { HistoryEvent, Value } from '../history/operation.ts';
import { isList, isPair, isRecord, showValue, sameValue } from '../history/value.ts';
import { formats, formatNames } from './catalogue.ts';
import { areCompletions, CompletionsReader } from './events/completions.ts';
import { isCsv, csvExample } from './csv.ts';
import { excerpt } from './text/excerpt.ts';
import type { EventReader, FormatName, ReaderOptions } from './format.ts';
import { historyTextKind, HistoryText } from './edn/history-text.ts';
import { createMultilineReader } from './json/json-lines.ts';
import { JsonObjects, type JsonRecord } from './json/json-objects.ts';
import { readLooseJson } from './text/json-text.ts';
import { isNonClient } from './events/names.ts';
import { areOperations } from './json/operations-json.ts';
import { roleOf } from './operation-fields.ts';
import type { Piece } from './piece.ts';
import { isPlume } from './plume.ts';
import { stripBom } from './text/text-lines.ts';
import { isTransaction } from './events/transaction-values.ts';
import { haveVersions } from './events/versions.ts';

/** Number of leading characters used to detect the format. */
export const enoughToDetect: number = 2 ** 18;

/** Whether the text ends inside its first event, whose remaining fields may decide the format. */
export function endsInFirstEvent(head: string): boolean {
  const text = stripBom(head).trimStart();
  if (text.includes('\n') || findWrapperField(text) !== undefined) return false;
  return /^\[?\s*\{\s*"/.test(text) ? readLeadingMaps(text).length === 0 : /^[[(]?\{[^}]*$/.test(text);
}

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

/** Matches the start of an EDN map, which may follow a tag, metadata or a discarded form. */
const ednForm = /^(\{(?!\s*')|\^|#_|#[^\s"(){}[\]]+\s*[{[(])/;

/**
 * Chooses between our JSON lines and Jepsen's JSON. Our lines always have a `key` field. Jepsen's format puts the key
 * inside the value, so its events have a `key` field only if the key is null.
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
  // Read in single-object mode, because that mode accepts all values and leaves them as written.
  const reader = createReader(name, text, { independent: false });
  const events = readEvents(reader, piece);
  if (reader.hasKeylessEvents === true) return true;
  const invoked = events.filter(({ process, type, key }) => process !== 'nemesis' && type === 'invoke' && key === null);
  // Leave out transactions. They contain their own keys, so they do not show whether the other operations use `[key
  // value]`.
  const plain = invoked.filter(({ f, value }) => f !== 'txn' || !isTransaction(value));
  const isAboutOne = plain.map(isAboutSingleObject);
  // If some events imply keys and others imply a single object, assume keys. The reader then rejects values that are
  // not pairs, which is safer than checking pairs as plain values.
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
  } catch (error) {
    if (!(error instanceof HistoryError)) throw error;
    // Ignore the error here; it is reported later, when the whole text is read.
  }
  return events;
}

/**
 * Returns the error for a pair in a history that also has transactions. The pair could be `[key value]` or a plain
 * value, and the two interpretations give different verdicts.
 */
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

/**
 * Whether the JSON text holds our own events rather than Jepsen's maps. Returns undefined if its start means the same
 * in both formats.
 *
 * Both formats may have the same fields in any order, so the completions decide. Ours contain results, while Jepsen's
 * repeat the input, as does the output of `convert --to json`.
 */
function areOurEvents(head: string): boolean | undefined {
  const maps = readLeadingMaps(head).filter(({ process, f, value }) => !isNonClient(process, f, value));
  const [first] = maps;
  if (first === undefined) return undefined;
  // We always write these fields; in Jepsen's maps they are optional.
  if (!['index', 'time', 'key'].every((name) => name in first)) return false;
  if (maps.some(hasSwapped)) return true;
  if (maps.some(isJepsens)) return false;
  if (maps.some(({ error = null }) => error !== null)) return true;
  const invocations = new Map<Value, JsonRecord>();
  let repeats = false;
  // Sort by index, because the lines may be in any order. For the same reason, a completion's invocation may lie beyond
  // these first lines.
  for (const map of maps.toSorted((one, other) => Number(one['index']) - Number(other['index']))) {
    const { process = null, type = null, f = null, value = null } = map;
    const invocation = invocations.get(process);
    if (type === 'invoke') invocations.set(process, map);
    else if (f !== 'txn' && invocation?.['f'] === f && (invocation['value'] ?? null) !== null) {
      if (value === null) return true;
      repeats ||= sameValue(value, invocation['value'] ?? null);
    }
  }
  if (maps.some((map) => !('key' in map))) return false;
  // Some completion repeats its input, which suggests Jepsen's format. But in our format a result can equal its input
  // by chance, such as the count after a first add of 1. The field order therefore decides.
  if (repeats) return hasKeyFirst(first);
  // Jepsen's maps put the key inside the value, except for transactions, so a separate non-null key identifies our
  // format.
  return maps.some(({ f, key = null }) => f !== 'txn' && key !== null) ? true : undefined;
}

/**
 * Whether the key comes before the value, as in our own events. When we write Jepsen's maps, the key comes after the
 * value.
 */
function hasKeyFirst(map: JsonRecord): boolean {
  const names = Object.keys(map);
  return names.indexOf('key') < names.indexOf('value');
}

/** Returns the complete objects at the start of the text. */
function readLeadingMaps(head: string): JsonRecord[] {
  const maps: JsonRecord[] = [];
  const reader = new JsonObjects((map) => maps.push(map));
  try {
    for (const _ of reader.push(head));
    for (const _ of reader.end());
  } catch (error) {
    if (!(error instanceof HistoryError)) throw error;
    // Ignore the error here; it is reported later, when the whole text is read.
  }
  return maps;
}

const isJepsens = ({ result, error = null }: JsonRecord): boolean =>
  result !== undefined || (error !== null && !hasFields(error, ['code', 'text']));

const hasSwapped = ({ type, f, value = null }: JsonRecord): boolean =>
  f === 'cas' && type === 'ok' && hasFields(value, ['swapped']);

const hasFields = (value: Value, names: readonly string[]): boolean =>
  isRecord(value) && names.every((name) => name in value);

/** Selects the reader for the layout of a text in a given format. */
export function createReader(format: FormatName, head: string, options: ReaderOptions): EventReader {
  const asWritten = (): EventReader => createEventReader(format, head, { ...options, asWritten: true });
  const hasMaps = format === 'edn' || format === 'json' || format === 'jsonl';
  if (!hasMaps || options.allFields === true || !areCompletions(head, asWritten))
    return createEventReader(format, head, options);
  // Transactions look the same in our format as in Jepsen's JSON.
  return new CompletionsReader(asWritten(), formats[format === 'edn' ? 'edn' : 'json'].interpret(options));
}

export function createEventReader(format: FormatName, head: string, options: ReaderOptions): EventReader {
  const kind = format === 'edn' ? historyTextKind(stripBom(head).trimStart()) : undefined;
  if (kind !== undefined) return new HistoryText(kind, options);
  if (format === 'jsonl' && !isOneEventPerLine(head)) return createMultilineReader(options);
  return formats[format].read(options);
}

/**
 * Whether the text has one event per line. A first line without a newline counts as one event, because it may have been
 * truncated.
 */
function isOneEventPerLine(head: string): boolean {
  const text = stripBom(head).trimStart();
  if (text.startsWith('[')) return false;
  const end = text.indexOf('\n');
  return end === -1 || !/^\{\s*"/.test(text) || readLooseJson(text.slice(0, end)) !== undefined;
}

/**
 * Returns the error for unrecognized input. `head` is the start of the text, including its whole first line, and
 * `isHistory` tests whether a text starts like a history.
 */
function notAHistory(head: string, isHistory: (text: string) => boolean): HistoryError {
  const lines = head.split('\n', maxTitleLines);
  const line = lines.findIndex((text) => text.trim() !== '') + 1;
  const found = (lines[line - 1] ?? '').trim();
  return lineError(line, `expected a history (${formatNames.join(', ')}), found ${excerpt(found)}${fix()}`);

  function fix(): string {
    const wrapper = findWrapperField(head.trimStart());
    if (wrapper !== undefined) return `, an object with the history in ${wrapper}; pass only that list`;
    if (/^[[({]*\s*\{\s*'/.test(found)) return ', which is Python syntax; write JSON with json.dumps';
    if (/^"[[{(]/.test(found)) return ', which was quoted by a spreadsheet; use the original file';
    if (/^[^[({]+\{.*\bprocess\b/.test(found)) return `, which has text before the event; keep only the part in {}`;
    if (isTable(found)) return table;
    const start = lines.findIndex(
      (text, at) => at >= line && text.trim() !== '' && isHistory(lines.slice(at).join('\n')),
    );
    if (start !== -1) return `; the history starts on line ${start + 1}, so delete the lines above it`;
    return hasCells(found) ? table : '';
  }
}

/**
 * If the history is wrapped in a larger object, as in `{"events": [{"process": ...`, returns the name of the field that
 * contains it.
 */
function findWrapperField(text: string): string | undefined {
  const isJson = /^\{\s*"/.test(text);
  const match = listOfRecords.exec(text.slice(0, 2 ** 14));
  const name = match?.[1];
  if (name === undefined || /^[":](value|key|error|result|input|output)\b/i.test(name)) return undefined;
  if (!isJson) return match?.index === 0 ? name : undefined;
  // An event may also contain such a list, but it names its function.
  const [first = {}] = readLeadingMaps(text);
  return Object.keys(first).some((field) => roleOf(field) === 'f') ? undefined : name;
}

const listOfRecords = /[{,]\s*([":][^"\s]+"?)\s*:?\s*[[(]\s*\{[^{}]*[":](?:process|client_?id|client|call|op)\b/i;

/** Number of lines to search for the start of a history. */
const maxTitleLines = 50;

/** Whether a line looks like a table row: it has our field names, or an event type in one of its cells. */
const isTable = (line: string): boolean =>
  /[,;\t|]/.test(line) &&
  (/\bprocess\b/i.test(line)
    ? /\b(type|f|value)\b/i.test(line)
    : /(^|[,;\t|])\s*"?:?(invoke|ok)"?\s*[,;\t|]/i.test(line));

/** Whether a line looks like a table row, regardless of its column names. */
const hasCells = (line: string): boolean => /^[\w\s"-]+([,;\t|][\w\s"-]*){2,}$/.test(line);

const table = `, which looks like a table without columns for the operation and its start and end times; write one row per operation under a header such as ${csvExample}`;
