/**
 * Decides which unused fields of a history are reported as ignored. Every field is either used by the check, known to
 * be irrelevant, or reported. The same holds for the parts of a structured argument or result, which get names such as
 * `result.revision`.
 */
import { withAliases } from '../../data-types/function-names.ts';
import type { Value } from '../../history/operation.ts';
import { isUsedPart, tokenFieldOf } from '../../history/results.ts';
import { abridged, isRecord, sameValue, showValue } from '../../history/value.ts';
import type { FormatOptions } from '../format.ts';
import type { Unused } from '../operation-fields.ts';
import { readers, updates } from './names.ts';

const oneOf = (words: string): string => `(?:${words.replaceAll(' ', '|')})`;

/**
 * Names of fields that say where an operation ran. They never explain a violation, because a guarantee must hold across
 * all nodes and regions.
 */
const places = oneOf(
  'node replica region zone az dc datacenter rack site host hostname server broker peer member leader primary coordinator pod endpoint ip port via served-by',
);
const clients = oneOf('client thread worker goroutine pid');
const durations = oneOf('duration latency took rtt');
/** The fields that Jepsen and other tools add for diagnosis. */
const remarks = oneOf(
  'exception ex stacktrace stack debug trace span rebalance-log end-process unseen comment note description op-id request-id req-id txn-id',
);
const suffix = `(?:-?${oneOf('id name index number address addr url seconds')})?$`;
const irrelevant = new RegExp(`(?:^|-)(?:${places}s?|${clients}|${durations}|${remarks})${suffix}`);

/** Matches the other usual names of the field `node`. A host or a region may also be that of the client. */
const nodeName = new RegExp(`^${oneOf('node replica server served-by')}${suffix}`);

/** Matches names such as `poll-ms` and `time_ns`, which do not say whether the field is a duration or a timestamp. */
const timeUnit = new RegExp(`(?:^|-)${oneOf('elapsed ns nanos us micros ms millis')}${suffix}`);
const durationWord = new RegExp(`(?:^|-)${durations}(?:-|$)`);

/**
 * Matches the names of fields that the store assigns, such as `revision`, and of fields that identify the caller, such
 * as `session`. The checker never tries to explain a violation by reading these fields as a key or an outcome. Doing so
 * would excuse almost any violation.
 */
const details = new RegExp(
  `(?:^|-)${oneOf('version revision rev etag term epoch lsn zxid time timestamp ts at offset token fence owner holder session consumer producer lease attempt retry retries')}(?:-?id)?$`,
);

/** Writes `result.servedBy` and `SERVED_BY` as `result-served-by` and `served-by`. */
const toWords = (name: string): string =>
  name
    .replaceAll(/(?<=\p{Ll})(?=\p{Lu})/gu, '-')
    .toLowerCase()
    .split(/[^\p{L}\d]+/u)
    .filter(Boolean)
    .join('-');

/** The maximum size of the `kinds` cache. A file that uses data as field names could otherwise fill the memory. */
const maxRememberedNames = 1_000;
/** A field name that is longer than this is assumed to be data. Matching it against the patterns would be slow. */
const maxNameLength = 200;

type NameKind = 'node' | 'irrelevant' | 'time-unit' | 'unknown';

const kinds = new Map<string, NameKind>();

function classifyName(name: string): NameKind {
  let kind = kinds.get(name);
  if (kind !== undefined) return kind;
  const words = name.length > maxNameLength ? '' : toWords(name);
  if (timeUnit.test(words)) kind = durationWord.test(words) ? 'irrelevant' : 'time-unit';
  else if (nodeName.test(words)) kind = 'node';
  else kind = irrelevant.test(words) ? 'irrelevant' : 'unknown';
  if (kinds.size < maxRememberedNames) kinds.set(name, kind);
  return kind;
}

/** Whether the name ends in a unit of time, and does not say that the field is a duration. */
export const hasTimeUnit = (name: string): boolean => classifyName(name) === 'time-unit';

type Declared = Pick<FormatOptions, 'ignoreFields'>;

export const isDeclaredIrrelevant = (name: string, { ignoreFields }: Declared): boolean =>
  ignoreFields?.some((one) => isSameField(one, name)) === true;

/**
 * Whether the field could change a verdict. It cannot if it is known to be irrelevant, or if `ignoreFields` names it.
 * A field with a unit of time matters if its `value` is a word, such as a namespace in `ns`. If it holds numbers, only
 * the whole file shows whether they are timestamps (see `FieldClocks`).
 */
export function mayMatter(name: string, options: Declared, value?: Value): boolean {
  const kind = classifyName(name);
  const isRelevant = kind === 'time-unit' ? typeof value === 'string' && /^:?\p{L}/u.test(value) : kind === 'unknown';
  return isRelevant && !isDeclaredIrrelevant(name, options);
}

export const isSameField = (one: string, other: string): boolean => one.toLowerCase() === other.toLowerCase();

/** Whether the field could name the object of an operation, or say whether the operation succeeded. */
export const mayBeKeyOrOutcome = (name: string): boolean =>
  name.length <= maxNameLength && !details.test(toWords(name));

export const mayBeToken = (name: string): boolean =>
  name.length <= maxNameLength && /(?:^|-)(?:token|fence|fencing)(?:-|$)/.test(toWords(name));

/** Reports a field that the check does not use, unless it cannot matter. */
export function reportField(name: string, line: number, options: FormatOptions, value?: Value): void {
  if (mayMatter(name, options, value)) options.onInterpretation?.('fields', line, name);
}

/** Returns the node of a record that has no field `node`, if a field such as `replica` has a text or a number. */
export function findNode(unknown: Unused, line: number, options: FormatOptions): Value | undefined {
  for (const [name, value] of unknown) {
    if (typeof value !== 'string' && typeof value !== 'number') continue;
    if (value === 'true' || value === 'false' || classifyName(name) !== 'node' || isDeclaredIrrelevant(name, options))
      continue;
    options.onInterpretation?.('nodeField', line, name);
    return value;
  }
  return undefined;
}

const acquires = withAliases(['acquire']);
const withoutArgument = withAliases(['drain', 'delete']);
const transferParts: ReadonlySet<string> = new Set(['from', 'to', 'amount']);

/**
 * Reports the unused fields inside the argument and the result of a successful operation. The check compares a written
 * or read value as a whole, so unused fields occur only in the results of updates and in the arguments of some
 * functions, such as a read or a transfer.
 */
export function reportParts(f: string, input: Value, result: Value, line: number, options: FormatOptions): void {
  if (isRecord(result) && updates.has(f) && !sameValue(result, input)) {
    // Skip the field with the fencing token. `checkFile` reports that field itself if the model does not check it.
    const token = acquires.has(f) ? tokenFieldOf(result) : undefined;
    for (const name in result)
      if (name !== token && !isUsedPart(name, result[name] ?? null, input))
        reportField(`result.${name}`, line, options, result[name]);
  }
  if (!isRecord(input)) return;
  const isUnused = (readers.has(f) || withoutArgument.has(f)) && !sameValue(input, result);
  if (isUnused || f === 'transfer')
    for (const name in input)
      if (input[name] !== null && (isUnused || !transferParts.has(name)))
        reportField(`value.${name}`, line, options, input[name]);
}

export const describeFields = (names: readonly string[]): string =>
  `the ${names.length === 1 ? 'field' : 'fields'} ${abridged(names, showValue)}`;
