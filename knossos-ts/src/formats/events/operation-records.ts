/**
 * Interprets a record of a whole operation, with its call and return times. The record may be flat, or have `input` and
 * `output` objects as in Porcupine. An unclear outcome counts as indeterminate, which cannot cause a false positive.
 */
import { withAliases } from '../../data-types/function-names.ts';
import { HistoryError, lineError } from '../../history/history-error.ts';
import type { Operation, Value } from '../../history/operation.ts';
import { isList, isRecord, showKey, showValue } from '../../history/value.ts';
import { ExactTimes, type WrittenTime } from '../exact-times.ts';
import type { Interpretation } from '../interpretations.ts';
import { keywordName, readers } from './names.ts';
import { isRefusal } from './observations.ts';
import { FieldNames, type OperationFields, type Unused, type Written } from '../operation-fields.ts';
import { hasParts } from './transaction-names.ts';
import { withoutReadResults } from './transaction-values.ts';

export interface RecordedOperation {
  readonly line: number;
  /** The client's id, or null if the record has none. */
  readonly client: Value;
  readonly f: string;
  readonly key: Value;
  /** The operation's input, or undefined if the record has none. */
  readonly input: Value | undefined;
  readonly type: Operation['type'];
  /**
   * Set if the record leaves room for interpretation. `okOnlyForCas` marks a read or write that says it is neither ok
   * nor unknown. Its type is `info`, because only the whole file shows whether that means success.
   */
  readonly doubt:
    | Extract<Interpretation, 'unclearOutcome' | 'errorOverridesOk' | 'okOnlyForCas' | 'notFound'>
    | undefined;
  /** The operation's result, or undefined if the record has none. */
  readonly result: Value | undefined;
  readonly error: Value;
  readonly node: Value;
  readonly isFinal: boolean;
  /** Times in nanoseconds, comparable across records. `returned` is Infinity if the operation never returned. */
  readonly called: number;
  readonly returned: number;
  readonly writtenCall: WrittenTime;
  readonly writtenReturn: WrittenTime;
}

const indeterminateWords = ['info', 'unknown', 'indeterminate', 'timeout', 'timedout', 'pending'];

const plainWord = (status: string): string => status.toLowerCase().replaceAll(/[:\s_-]/g, '');

/**
 * Maps status words to outcomes. The words `failed` and `error` map to an indeterminate outcome, because programs also
 * use them for timeouts.
 */
const outcomes: ReadonlyMap<string, Operation['type']> = new Map([
  ...['ok', 'success', 'succeeded', 'successful', 'true', 'yes', 'done', 'completed', 'committed'].map(
    (word) => [word, 'ok'] as const,
  ),
  ...['fail', 'aborted', 'abort', 'rejected'].map((word) => [word, 'fail'] as const),
  ...[...indeterminateWords, 'error', 'err', 'failed', 'failure', 'false', 'no'].map((word) => [word, 'info'] as const),
]);

function parseOutcome(status: Value | undefined): Operation['type'] | undefined {
  if (typeof status !== 'string' && typeof status !== 'boolean') return undefined;
  const word = String(status);
  const known = outcomes.get(word) ?? outcomes.get(plainWord(word));
  return known ?? (isRefusal(status) ? 'fail' : undefined);
}

/** Whether a value is a word for success, or the status code of a successful HTTP request. */
export const meansSuccess = (value: Value): boolean => parseOutcome(value) === 'ok' || /^2\d\d\b/.test(showKey(value));

/**
 * Whether the value is missing or one of Go's zero values. Go writes those for the fields that an operation does not
 * use.
 */
const isZero = (value: Value | undefined): boolean => (value ?? 0) === 0 || value === '';

/** Functions that usually return nothing. For these, a Go zero value in the result field counts as no result. */
const withoutResult = withAliases(['write', 'put', 'append', 'enqueue', 'delete'], ['add']);

const casNames = withAliases(['cas']);

const noFields: OperationFields = { exponents: { call: 0, return: 0 } };

export class OperationRecords {
  readonly #names = new FieldNames();
  /** The unused fields of the last record. */
  unused: Unused = [];
  readonly #times = new ExactTimes();
  /** Whether some record has a field for the key. */
  hasKeys = false;
  /** Whether some record has a field for the return time. */
  hasReturns = false;
  #line = 0;
  readonly #mayBeLog: boolean;

  /**
   * `mayBeLog` is true if the history may be of a log such as Kafka's. The input of a `poll` is then kept as an offset,
   * whereas the `poll` of a queue has no input.
   */
  constructor(mayBeLog: boolean) {
    this.#mayBeLog = mayBeLog;
  }

  /** Returns undefined for a record of the nemesis. @throws HistoryError with the line. */
  read(record: Written, line: number): RecordedOperation | undefined {
    this.#line = line;
    this.unused = [];
    const fields = this.#names.extractFields(record, this.unused);
    const { client = null, node = null, input: nested } = fields;
    if (keywordName(client) === 'nemesis') return undefined;
    const isNested = isRecord(nested) && this.#names.hasAny(nested, ['f', 'type', 'key']);
    const request = isNested ? this.#names.extractFields(nested, this.unused) : fields;
    this.hasKeys ||= 'key' in request || 'key' in fields;
    this.hasReturns ||= 'return' in fields;
    const given = isNested ? request.value : (nested ?? fields.value);
    const named = request.f ?? fields.f;
    const f = hasParts(given ?? null) ? 'txn' : this.#functionOf(named ?? request.type ?? fields.type);
    if (f !== 'cas' && f !== 'transfer')
      for (const role of ['from', 'to'] as const)
        // Only a cas and a transfer use `from` and `to`, so list these fields as unused here. A value of 0 is not
        // listed, because Go writes 0 for an unset field. The exception is a possible log history, where 0 can be a
        // poll's offset.
        if (this.#mayBeLog ? request[role] !== undefined : !isZero(request[role]))
          this.unused.push(...this.#names.withRole(isNested ? nested : record, role));
    const response = this.#responseOf(fields, f, named === undefined && request.type === fields.type);
    const writtenCall = this.#time(fields, 'call');
    const called = this.#times.convert(writtenCall) ?? 0;
    // Go writes 0 for a time that was never set.
    const isOpen = isNever(fields.return ?? null) || (fields.return === 0 && Number(writtenCall) > 0);
    const writtenReturn = isOpen ? Infinity : this.#time(fields, 'return');
    const returned = isOpen ? Infinity : (this.#times.convert(writtenReturn) ?? 0);
    if (returned < called)
      throw this.#malformed(`a return time of at least ${writtenCall}, the call time`, fields.return);
    const { status = null, error: reported } = response;
    const error = isZero(reported) || reported === false ? null : (reported ?? null);
    const type = this.#typeOf(response, error, isOpen ? fields : undefined);
    const hasOffset = this.#mayBeLog && f === 'poll' && 'result' in response;
    return {
      line,
      client: normalizeClient(client),
      f,
      key: request.key ?? fields.key ?? null,
      input: hasOffset ? (given ?? null) : extractInput(f, given, request),
      type,
      doubt: findDoubt(f, type, response, error, isOpen),
      result: extractResult(f, response, isNested || hasOffset ? noFields : fields),
      error: type === 'ok' ? null : isRefusal(status) ? status : error,
      node,
      isFinal: isSet(fields.final) || parseOutcome(fields.final) === 'ok',
      called,
      returned,
      writtenCall,
      writtenReturn,
    };
  }

  #functionOf(written: Value | undefined): string {
    const name = keywordName(written)?.trim().toLowerCase() ?? '';
    if (name === '') throw this.#malformed('"op" to be the name of a function, such as read or write', written);
    return casNames.has(name) ? 'cas' : name;
  }

  /**
   * Collects the fields that describe the outcome. `isTypeUsed` is true if the record's `type` field names the
   * function, and so cannot be the status.
   */
  #responseOf(fields: OperationFields, f: string, isTypeUsed: boolean): OperationFields {
    const response = { ...fields };
    const { output, type } = fields;
    if (!isTypeUsed && !('status' in fields) && parseOutcome(type) !== undefined) response.status = type;
    if (isRecord(output) && (Object.keys(output).length === 0 || this.#names.hasAny(output, responseRoles))) {
      const inner = this.#names.extractFields(output, this.unused);
      // Porcupine's models report a refused cas as ok: false.
      const isResult = f === 'cas' && typeof inner.status === 'boolean' && inner.swapped === undefined;
      for (const role of ['error', 'found', 'unknown', 'swapped'] as const)
        if (role in inner) response[role] = inner[role];
      if (isResult) response.swapped = inner.status;
      else if ('status' in inner) response.status = inner.status;
      const result = 'value' in inner ? inner.value : inner.result;
      if (result !== undefined) response.result = result;
      else if (f === 'txn') response.result = null;
      return response;
    }
    if ('output' in fields && fields.result === undefined) response.result = output;
    // A column named result often holds the status.
    const outcome = typeof response.result === 'string' ? parseOutcome(response.result) : undefined;
    if (outcome === undefined || 'status' in response) return response;
    if (outcome === 'ok' && readers.has(f) && !('value' in fields)) return response;
    const { result: status, ...rest } = response;
    return { ...rest, status };
  }

  /**
   * Determines whether the operation is ok, fail or info. `open` is given only if the operation has no return time, and
   * holds the record's fields.
   */
  #typeOf(response: OperationFields, error: Value, open?: OperationFields): Operation['type'] {
    const { status = null, unknown } = response;
    const stated = parseOutcome(status);
    if (stated === undefined && status !== null && status !== '')
      throw this.#malformed('the status to be ok, fail (it did not happen) or info (it may have happened)', status);
    if (isSet(unknown)) return 'info';
    if (stated === 'ok' && open !== undefined)
      throw this.#malformed('the return time of an operation that succeeded', open.return);
    if (open !== undefined) return stated ?? 'info';
    if (stated === 'fail' || (error !== null && isRefusal(error))) return 'fail';
    // An empty cell in a status column does not imply success.
    const isBlank = 'status' in response && stated === undefined;
    return error === null && !isBlank ? (stated ?? 'ok') : 'info';
  }

  #time(fields: OperationFields, role: 'call' | 'return'): WrittenTime {
    const value = fields[role];
    const time = isNever(value ?? null) ? undefined : parseNanoseconds(value ?? null, fields.exponents[role]);
    if (time !== undefined && this.#times.convert(time) !== undefined) return time;
    throw this.#malformed(`the ${role} time to be a number such as 1250 or 1.25, or a time in ISO 8601`, value);
  }

  #malformed(expected: string, found: Value | undefined): HistoryError {
    const shown = found === undefined ? 'nothing' : showValue(found).slice(0, 60);
    return lineError(this.#line, `expected ${expected}, found ${shown}`);
  }
}

const responseRoles = ['value', 'result', 'error', 'status', 'found', 'unknown', 'swapped'] as const;

/** Normalizes a client id. Some JSON writers quote numeric ids. */
const normalizeClient = (client: Value): Value =>
  client === '' ? null : typeof client === 'string' && /^(0|[1-9]\d{0,13})$/.test(client) ? Number(client) : client;

const isSet = (flag: Value | undefined): boolean => flag === true || flag === 1;

function findDoubt(
  f: string,
  type: Operation['type'],
  response: OperationFields,
  error: Value,
  isOpen: boolean,
): RecordedOperation['doubt'] {
  const { status, unknown, found, result } = response;
  if (type === 'ok') return readers.has(f) && found === false && !isZero(result) ? 'notFound' : undefined;
  const isStated = isSet(unknown) || (typeof status === 'string' && indeterminateWords.includes(plainWord(status)));
  if (type === 'fail' || isStated || isOpen) return undefined;
  if (error !== null) return parseOutcome(status) === 'ok' ? 'errorOverridesOk' : undefined;
  const isPlain = readers.has(f) || withoutResult.has(f);
  return isPlain && status === false && unknown === false ? 'okOnlyForCas' : 'unclearOutcome';
}

function extractInput(f: string, given: Value | undefined, request: OperationFields): Value | undefined {
  if (readers.has(f)) return null;
  if (f === 'txn' && given !== undefined && isList(given)) return withoutReadResults(given);
  const { from = null, to } = request;
  if (f === 'transfer' && to !== undefined) return { from, to, amount: given ?? null };
  const isSplit = f === 'cas' && 'from' in request && (to !== undefined || !isList(given ?? null));
  return isSplit ? [from, to ?? given ?? null] : given;
}

/**
 * Extracts the result. `flat` is given for a record without `input` and `output` objects. In such a record, the `value`
 * field of a read or a transaction may hold the result.
 */
function extractResult(f: string, response: OperationFields, flat: OperationFields): Value | undefined {
  const { result, swapped, found } = response;
  if (f === 'cas') return swapped ?? result ?? undefined;
  if (readers.has(f)) {
    if (found === false || found === 0) return null;
    if (result === null) return isZero(flat.value) ? null : flat.value;
    // An empty cell is a read of null.
    return result ?? flat.value ?? ('result' in response || 'value' in flat ? null : undefined);
  }
  if (withoutResult.has(f) && isZero(result)) return null;
  return 'result' in response ? (result ?? null) : f === 'txn' ? (flat.input ?? flat.value ?? null) : undefined;
}

const timestamp = /^(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d:\d\d)(?:[.,](\d{1,9}))? ?(Z|UTC|[+-]\d\d(?::?\d\d)?)?$/i;
const decimal = /^[+-]?\d{1,40}(?:\.\d{0,40})?(?:e[+-]?\d{1,2})?$/i;

/**
 * Returns nanoseconds, or undefined if the value is not a time. The unit is 10^`exponent` ns, so 6 means milliseconds.
 */
export function parseNanoseconds(value: Value, exponent: number): WrittenTime | undefined {
  if (typeof value === 'string' && !decimal.test(value)) return parseTimestamp(value);
  if (typeof value !== 'string' && typeof value !== 'number' && typeof value !== 'bigint') return undefined;
  if (exponent === 0) return typeof value === 'string' ? value.replace(/^\+?0*(?=\d)/, '').replace(/\.$/, '') : value;
  // Rounding may create a tie, but never reverses two times.
  const scaled = Math.round(Number(value) * 10 ** exponent);
  if (!Number.isFinite(scaled)) return undefined;
  return Number.isSafeInteger(scaled) ? scaled : BigInt(scaled);
}

/** A timestamp without a zone counts as UTC. */
function parseTimestamp(text: string): bigint | undefined {
  const [, day, clock, fraction = '', zone = 'Z'] = timestamp.exec(text) ?? [];
  const offset = /^[+-]/.test(zone) ? `${zone.slice(0, 3)}:${zone.length > 3 ? zone.slice(-2) : '00'}` : 'Z';
  const milliseconds = day === undefined ? Number.NaN : Date.parse(`${day}T${clock}${offset}`);
  return Number.isNaN(milliseconds) ? undefined : BigInt(milliseconds) * 1_000_000n + BigInt(fraction.padEnd(9, '0'));
}

/** Whether a return time means "never returned": it is empty, -1, infinite, or an extreme value of a Go type. */
const isNever = (value: Value): boolean =>
  value === null ||
  value === -1 ||
  (typeof value === 'string'
    ? /^(|-|-1|\+?inf(inity)?|nan|n\/?a|0001-01-01T00:00:00Z)$/i.test(value)
    : (typeof value === 'number' || typeof value === 'bigint') && Number(value) >= 2 ** 63);
