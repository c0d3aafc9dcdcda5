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

/**
 * Returns the line from its last message on. Processes that share the file write at their own offsets with some SDKs, so
 * a message may follow zeros, or the rest of a message that was overwritten.
 */
const withoutDebris = (line: string): string => line.slice(Math.max(0, line.lastIndexOf('{"antithesis_')));

function parse(line: string): Fields | null {
  const whole: unknown = ignoreErrors(() => JSON.parse(line)) ?? ignoreErrors(() => JSON.parse(withoutDebris(line)));
  return isObject(whole) && !Array.isArray(whole) ? whole : null;
}

/** Returns `other` for a valid line without an assertion, such as an event or guidance. */
export function parseAssertionLine(line: string): AssertionLine | 'other' | 'malformed' {
  const whole = parse(line);
  if (whole === null) return 'malformed';
  const fields = whole['antithesis_assert'];
  if (fields === undefined) return 'other';
  if (!isObject(fields)) return 'malformed';
  const { message, id = message, hit, condition, location } = fields;
  const type = readType(fields);
  if (typeof id !== 'string' || type === null || typeof hit !== 'boolean' || typeof condition !== 'boolean')
    return 'malformed';
  return {
    id: quoteLine(id),
    message: quoteLine(typeof message === 'string' ? message : id),
    type,
    position: readPosition(location),
    // The condition of a catalog's entry means nothing, and differs between the SDKs.
    event: hit ? judgeEvaluation(type, condition) : 'declared',
  };
}

function readType({ assert_type: type, must_hit: mustHit }: Fields): AssertionType | null {
  if (type === 'sometimes') return type;
  if (typeof mustHit !== 'boolean') return null;
  if (type === 'always') return mustHit ? 'always' : 'always-or-unreachable';
  return type === 'reachability' ? (mustHit ? 'reachable' : 'unreachable') : null;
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
const stringsAndNumbers = /"(?:[^"\\]|\\.)*"|-?\d[\d.eE+-]*/g;

/** Returns the `details` of an assertion as JSON, or undefined if it has none. */
export function readDetails(line: string): string | undefined {
  // JavaScript would round a 64-bit integer, such as an id, so turn it into a string first.
  const keepDigits = (token: string): string => (/^-?\d{16,}$/.test(token) ? `"${token}"` : token);
  const fields = parse(ignoreErrors(() => withoutDebris(line).replaceAll(stringsAndNumbers, keepDigits)) ?? line)?.[
    'antithesis_assert'
  ];
  const text = redact((isObject(fields) && ignoreErrors(() => JSON.stringify(fields['details']))) || 'null');
  if (text === 'null' || text === '{}') return undefined;
  return text.length > maxDetailsLength ? `${text.slice(0, maxDetailsLength)}…` : text;
}
