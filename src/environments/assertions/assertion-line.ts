/** Parses one line of the output of an Antithesis SDK. docs/guides/assertions.md describes the format. */
import { ignoreErrors } from '../../core/errors.ts';
import type { AssertionType, FailedAssertion } from '../../core/observed/assertions.ts';
import { redact } from '../../core/secrets.ts';
import { quoteLine } from '../crash-excerpt.ts';

export interface AssertionLine extends Omit<FailedAssertion, 'details'> {
  /** `declared` is an entry of the catalog. `unmet` is a `sometimes` that was false. */
  readonly event: 'declared' | 'reached' | 'unmet' | 'failed';
}

type Fields = { readonly [name: string]: unknown };

const isObject = (value: unknown): value is Fields => typeof value === 'object' && value !== null;

/** Why a line cannot be read, as a clause. */
export interface Malformed {
  readonly problem: string;
}

/**
 * Splits a line that is not valid JSON into its messages. A program may have left out a newline. With some SDKs, processes
 * that share the file write at their own offsets, so a message may also follow zeros or the rest of an overwritten one.
 */
export const splitMessages = (line: string): readonly string[] =>
  line
    .split(/(?=\{\s*"antithesis_)/)
    .map((part) => part.replaceAll('\0', '').trim())
    .filter((part) => part !== '');

const stringsAndNumbers = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*|[+-]?\b(?:nan|inf|infinity)\b/gi;

/**
 * Turns the numbers that `JSON.parse` would refuse or round into strings. Python writes `NaN` and `Infinity`, C++
 * writes `nan` and `inf`, and an id may be a 64-bit integer.
 */
const quoteNumbers = (line: string): string =>
  line.replaceAll(stringsAndNumbers, (token) => (/^(?:-?\d{16,}|[+-]?[a-z]+)$/i.test(token) ? `"${token}"` : token));

function parse(line: string): Fields | null {
  const whole: unknown = ignoreErrors(() => JSON.parse(line)) ?? ignoreErrors(() => JSON.parse(quoteNumbers(line)));
  return isObject(whole) && !Array.isArray(whole) ? whole : null;
}

/** Whether a text is a truncated JSON object. */
export const isUnfinished = (text: string): boolean => text.startsWith('{') && parse(text) === null;

/**
 * Whether the line is the version message of Antithesis's C++ SDK before 0.5. Those versions never flush their file, so
 * the last lines are lost when the process ends.
 */
export function announcesBuffering(line: string): boolean {
  const sdk = line.includes('"antithesis_sdk"') ? parse(line)?.['antithesis_sdk'] : null;
  const { language, sdk_version: version } = isObject(sdk) ? sdk : {};
  return isObject(language) && language['name'] === 'C++' && /^0\.[0-4]\./.test(String(version));
}

/** Returns null for a valid line without an assertion, such as an event or guidance. */
export function parseAssertionLine(line: string): AssertionLine | Malformed | null {
  const whole = parse(line);
  if (whole === null) return { problem: 'it is not one JSON object' };
  const fields = whole['antithesis_assert'];
  if (!isObject(fields)) {
    const isAssertion = [whole, ...Object.values(whole)].some((part) => isObject(part) && 'assert_type' in part);
    return isAssertion || fields !== undefined ? { problem: 'its fields are not inside "antithesis_assert"' } : null;
  }
  const { message, id = message, hit, condition, location } = fields;
  const type = readType(fields);
  if (typeof id !== 'string') return { problem: '"message" or "id" is not a string' };
  if (typeof type !== 'string') return type;
  if (typeof hit !== 'boolean') return notBoolean('hit');
  if (hit && fields['assert_type'] !== 'reachability' && typeof condition !== 'boolean') return notBoolean('condition');
  return {
    id: quoteLine(id),
    message: quoteLine(typeof message === 'string' ? message : id),
    type,
    position: readPosition(location),
    // The condition of a catalog's entry means nothing, and differs between the SDKs.
    event: hit ? judgeEvaluation(type, condition === true) : 'declared',
  };
}

const notBoolean = (field: string): Malformed => ({ problem: `"${field}" is not true or false` });

function readType({ assert_type: type, must_hit: mustHit }: Fields): AssertionType | Malformed {
  if (type === 'sometimes') return type;
  if (type !== 'always' && type !== 'reachability')
    return { problem: '"assert_type" is not "always", "sometimes" or "reachability"' };
  if (typeof mustHit !== 'boolean') return notBoolean('must_hit');
  if (type === 'always') return mustHit ? 'always' : 'always-or-unreachable';
  return mustHit ? 'reachable' : 'unreachable';
}

function judgeEvaluation(type: AssertionType, condition: boolean): AssertionLine['event'] {
  if (type === 'unreachable') return 'failed';
  if (condition || type === 'reachable') return 'reached';
  return type === 'sometimes' ? 'unmet' : 'failed';
}

/** Without a catalog, the SDKs for Java and .NET send placeholders with the line 0. */
function readPosition(location: unknown): string | undefined {
  const { file, begin_line: line } = isObject(location) ? location : {};
  return typeof file === 'string' && typeof line === 'number' && line > 0 ? `${quoteLine(file)}:${line}` : undefined;
}

const maxDetailsLength = 2000;

/** Returns the `details` of an assertion as JSON, or undefined if it has none. */
export function readDetails(line: string): string | undefined {
  const exact = ignoreErrors(() => quoteNumbers(line)) ?? line;
  const fields = parse(exact)?.['antithesis_assert'];
  const text = redact((isObject(fields) && ignoreErrors(() => JSON.stringify(fields['details']))) || 'null');
  if (text === 'null' || text === '{}') return undefined;
  return text.length > maxDetailsLength ? `${text.slice(0, maxDetailsLength)}…` : text;
}
