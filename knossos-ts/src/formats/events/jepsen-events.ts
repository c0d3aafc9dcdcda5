/**
 * Converts Jepsen's maps to our events. Jepsen writes one map per event with `index`, `time`, `process`, `type`, `f`
 * and `value`, and uses the process `nemesis` for faults. In Jepsen's maps, a refused cas is a failure and a completion
 * repeats the input. In our events, a refused cas is an observation and a completion carries a result. The conversion
 * is lossless in both directions. EDN and JSON differ only in notation.
 */
import { withAliases } from '../../data-types/function-names.ts';
import { HistoryError, lineError } from '../../history/history-error.ts';
import type { EventType, HistoryEvent, Value } from '../../history/operation.ts';
import { isList, isPair, sameValue, showValue } from '../../history/value.ts';
import { ByProcess } from './by-process.ts';
import { isCount, isType } from './event-rules.ts';
import { ExactTimes, isNoTime, withWrittenTime } from '../exact-times.ts';
import { missingField, invalidFieldHint, missingValueHint } from './field-hints.ts';
import type { EventFields, FormatOptions, ReaderOptions } from '../format.ts';
import { findNode, mayMatter, reportField } from './ignored-fields.ts';
import { LineOrder } from '../line-order.ts';
import { isNonClient, mutators, keywordName, readers } from './names.ts';
import { observed } from './observations.ts';
import { exponentOf, type Unused } from '../operation-fields.ts';
import { parseNanoseconds } from './operation-records.ts';
import { hasParts, TransactionNames } from './transaction-names.ts';
import { isTransaction, plainParts, withReadPlaceholders } from './transaction-values.ts';
import { withoutVersion } from './versions.ts';
import { withValue } from './with-value.ts';

/** The known fields of a map, as written. Names in the values may still have the leading colon of a keyword. */
export interface JepsenMap {
  line: number;
  index?: Value | undefined;
  time?: Value | undefined;
  process?: Value | undefined;
  type?: Value | undefined;
  f?: Value | undefined;
  value?: Value | undefined;
  key?: Value | undefined;
  error?: Value | undefined;
  node?: Value | undefined;
  result?: Value | undefined;
  'final?'?: Value | undefined;
  /** The spelling of `final?` in JSON. */
  final?: Value | undefined;
}

export const jepsenFields: ReadonlySet<string> = new Set([
  'index',
  'time',
  'process',
  'type',
  'f',
  'value',
  'key',
  'error',
  'node',
  'result',
  'final?',
  'final',
]);

/** Returns the fields of a JSON event that no format interprets. The readers add the field `line` themselves. */
export const unknownFieldsOf = (record: object): Unused =>
  Object.keys(record).flatMap((name) =>
    jepsenFields.has(name) || name === 'line' ? [] : [[name, (record as EventFields)[name]] as const],
  );

/** Reports the unknown fields of a client's event, or a named process other than the nemesis. */
export function reportIgnored(process: Value | undefined, fields: Unused, line: number, options: FormatOptions): void {
  const named = keywordName(process);
  if (named !== undefined && named !== 'nemesis') options.onInterpretation?.('processes', line, named);
  if (named !== undefined) return;
  for (const [name, value] of fields) reportField(name, line, options, value);
}

/** The fields that are parsed even with `asWritten`: the position, time, process and type of an event. */
type Frame = Pick<HistoryEvent, 'index' | 'time' | 'process' | 'type'>;

const asWritten = ({ index, time, process, type }: Frame, map: JepsenMap): HistoryEvent => ({
  index,
  time,
  process,
  type,
  f: '',
  key: null,
  value: map as EventFields,
});

export class JepsenEvents {
  readonly #options: ReaderOptions;
  readonly #label: (field: string) => string;
  readonly #inputs = new ByProcess<HistoryEvent>();
  readonly #names = new TransactionNames();
  readonly #omitted = new OmittedInput();
  readonly #drains = new StepwiseDrains();
  readonly times: ExactTimes = new ExactTimes();
  readonly order: LineOrder;
  #position = 0;
  /** Whether some event had an explicit `key` nil. */
  hasKeylessEvents = false;

  constructor(options: ReaderOptions, label: (field: string) => string) {
    this.#options = options;
    this.#label = label;
    this.order = new LineOrder(label);
  }

  /**
   * Interprets one map. A missing index defaults to the position of the event; for a missing time, see `ExactTimes.at`.
   * `unknown` are the other fields of the map.
   * @throws HistoryError with the line.
   */
  event(map: JepsenMap, unknown?: Unused): HistoryEvent {
    if (unknown !== undefined) reportIgnored(map.process, this.#takeTime(map, unknown), map.line, this.#options);
    const frame = this.#frame(map);
    if (unknown !== undefined && frame.process !== 'nemesis' && this.#options.allFields !== true) {
      const node = map.node ?? findNode(unknown, map.line, this.#options);
      if (node !== undefined) map.node = node;
    }
    if (frame.process !== 'nemesis' && !hasIndex(map) && isNoTime(map.time))
      this.#options.clocks?.add(frame.process, frame.type, unknown);
    const event = withWrittenTime(
      this.isAsWritten ? asWritten(frame, map) : this.#event(frame, map, unknown),
      map.time,
    );
    this.order.add(event, { index: hasIndex(map), time: !isNoTime(map.time) }, map.line);
    return event;
  }

  /** Sets the time of the map from the field `timeField`, if there is one, and returns the remaining fields. */
  #takeTime(map: JepsenMap, unknown: Unused): Unused {
    const field = unknown.find(([name]) => name === this.#options.timeField);
    if (field === undefined) return unknown;
    this.#options.onInterpretation?.('timeField', map.line, field[0]);
    if (isNoTime(map.time)) map.time = parseNanoseconds(field[1] ?? null, exponentOf(field[0]));
    return unknown.filter((one) => one !== field);
  }

  get isAsWritten(): boolean {
    return this.#options.asWritten === true;
  }

  #frame(map: JepsenMap): Frame {
    const position = this.#position++;
    const index = hasIndex(map) ? (map.index ?? null) : position;
    if (!isCount(index)) throw this.#malformed(map, 'index', 'a non-negative integer');
    const time = this.times.at(map.time, index);
    if (time === undefined) throw this.#malformed(map, 'time', 'nanoseconds');
    return { index, time, process: this.#process(map), type: this.#type(map) };
  }

  #event(frame: Frame, map: JepsenMap, unknown: Unused | undefined): HistoryEvent {
    const { index, time, process, type } = frame;
    const named = keywordName(map.f) ?? (isTransaction(map.value ?? null) ? 'txn' : undefined);
    if (named === undefined || named === '') throw this.#malformed(map, 'f', 'the name of a function');
    const { value: raw = null } = map;
    const isKeyed = map.key === undefined && isPair(raw) && !hasParts(raw);
    const f = this.#names.functionOf(process, type, named, isKeyed ? raw[1] : raw);
    // The fields are listed explicitly, because object spread is several times slower.
    if (process === 'nemesis') return withRest({ index, time, process, type, f, key: null, value: raw }, map);
    if (type === 'ok' && this.#lacksResult(f, map)) throw this.#missingValue(map, 'the result of the read', unknown);
    if (type === 'invoke') this.#checkInput(f, map, unknown);
    const isStep = this.#drains.isStep(process, type, f);
    const { key, value: given } = this.#split(map, f, type, process);
    if (isStep) {
      if (type === 'ok') this.#drains.took(process, given);
      // Turn this step of a drain into a nemesis event, which checkers skip. The drain's completion will carry the
      // value.
      return { index, time, process: 'nemesis', type, f, key: null, value: given };
    }
    const value = this.#options.versioned === true ? withoutVersion(f, given) : given;
    if (value !== given) this.#options.onInterpretation?.('versions', map.line);
    const recorded =
      type === 'invoke' ? (f === 'txn' ? withReadPlaceholders(value) : value) : type === 'ok' ? value : null;
    if (typeof (map['final?'] ?? map.final ?? false) !== 'boolean')
      this.#options.onInterpretation?.('finalNotBoolean', map.line);
    const event = withRest({ index, time, process, type, f, key, value: recorded }, map);
    if (type !== 'invoke') return this.#completed(event, process, map);
    this.#inputs.set(process, event);
    return event;
  }

  /**
   * Detects a read without a result. Some writers omit zeros and empty strings, and treating those as null would cause
   * false positives.
   */
  #lacksResult(f: string, { value, result }: JepsenMap): boolean {
    return (
      value === undefined && result === undefined && readers.has(f) && this.#options.nilReadsMatchAnything !== true
    );
  }

  #checkInput(f: string, map: JepsenMap, unknown: Unused | undefined): void {
    const line = this.#omitted.findMissing(f, map.value !== undefined, map.line);
    if (line !== undefined)
      throw this.#missingValue({ ...map, line }, `the input of the ${f}`, line === map.line ? unknown : []);
  }

  #missingValue(map: JepsenMap, expected: string, unknown: Unused = unknownFieldsOf(map)): HistoryError {
    const names = unknown.flatMap(([name, value = null]) =>
      value !== null && mayMatter(name, this.#options, value) ? [name] : [],
    );
    return this.#malformed({ line: map.line }, 'value', expected, missingValueHint(names));
  }

  #type(map: JepsenMap): EventType {
    const type = keywordName(map.type);
    if (isType(type)) return type;
    throw this.#malformed(map, 'type', `one of ${['invoke', 'ok', 'fail', 'info'].map(this.#label).join(', ')}`);
  }

  #malformed(map: JepsenMap, field: keyof JepsenMap, expected: string, hint: string = ''): HistoryError {
    const found = map[field];
    const { line, ...fields } = map;
    const isMissing = found === undefined && hint === '';
    const shown = isMissing
      ? missingField(field, Object.keys(fields), this.#label)
      : found === undefined
        ? ''
        : `, found ${showValue(found).slice(0, 60)}${invalidFieldHint(field, keywordName(found) ?? found)}`;
    return lineError(line, `expected ${this.#label(field)} to be ${expected}${shown}${hint}`);
  }

  #process(map: JepsenMap): number | 'nemesis' {
    const { process = null } = map;
    if (isCount(process)) return process;
    if (!isNonClient(process, map.f, map.value))
      throw this.#malformed(map, 'process', `a non-negative integer or ${this.#label('nemesis')}`);
    reportIgnored(process, [], map.line, this.#options);
    return 'nemesis';
  }

  /** Separates the key from the value. A completion without a key inherits the key of its invocation. */
  #split(map: JepsenMap, f: string, type: EventType, process: number): { readonly key: Value; readonly value: Value } {
    const { key: named } = map;
    let { value = null } = map;
    if (named !== undefined) {
      if (named === null) this.hasKeylessEvents = true;
      return { key: named, value: f === 'txn' && isTransaction(value) ? plainParts(value) : value };
    }
    if (f === 'txn' && isTransaction(value)) return { key: null, value: plainParts(value) };
    if (this.#options.independent === false) return { key: null, value };
    if (f === 'cas' && isList(value) && value.length === 3) value = [value[0] ?? null, value.slice(1)];
    // A transaction with a key operates on the map stored under that key.
    if (f === 'txn' && isPair(value) && isTransaction(value[1]))
      return { key: null, value: plainParts(value[1], value[0]) };
    const invocation = type === 'invoke' ? undefined : this.#inputs.get(process);
    // Decide whether the completion inherits the key of its invocation. A read that completes with a plain nil does not
    // inherit the key, because that nil could also mean that the result is missing.
    const isKnown = isPair(value)
      ? sameValue(value[0], invocation?.key ?? null)
      : invocation?.value !== null || value !== null;
    if (invocation !== undefined && invocation.key !== null && isKnown) {
      return { key: invocation.key, value: isPair(value) ? value[1] : value };
    }
    if (isPair(value)) {
      const [key, data] = value;
      // A cas with a key must have the value [key [from to]]. The value of a single-object cas, [from to], is also a
      // pair, so check that the second element is itself a pair.
      if (f !== 'cas' || isPair(data) || (data === null && type !== 'invoke')) return { key, value: data };
      throw this.#malformed(map, 'value', 'a pair [key [from to]]', singleObjectHint);
    }
    // A transaction that only writes needs no result.
    if (value === null && (type === 'fail' || type === 'info' || f === 'txn')) return { key: null, value: null };
    // `WellFormed` reports a completion without an invocation.
    if (type !== 'invoke' && invocation?.f !== f) return { key: null, value };
    throw this.#malformed(map, 'value', 'a pair [key value]', singleObjectHint);
  }

  #completed(event: HistoryEvent, process: number, map: JepsenMap): HistoryEvent {
    const { result, error = null, line, 'final?': final = map.final } = map;
    const invocation = this.#inputs.get(process);
    if (final === true && invocation?.final !== true) this.#options.onInterpretation?.('finalOnCompletion', line);
    this.#inputs.set(process, undefined);
    const isNothing = event.f === 'read' && event.type === 'ok' && event.value === null;
    if (isNothing && this.#options.nilReadsMatchAnything === true) {
      return { ...event, type: 'fail', error: { code: null, text: 'a read of nil matches anything' } };
    }
    const completion = withValue(event, result === undefined ? extractResult(event, invocation) : result);
    const whole = event.f === 'drain' ? this.#drains.completed(completion, process) : completion;
    return invocation === undefined ? whole : observed(whole, invocation, error, line, this.#options);
  }
}

/**
 * Extracts the result from a completion. Operations without a result repeat their input, and an ok cas without a result
 * counts as swapped.
 */
function extractResult({ f, type, value }: HistoryEvent, invocation: HistoryEvent | undefined): Value {
  if (f === 'cas' && type === 'ok' && value === null) return { swapped: true };
  return mutators.has(f) && invocation !== undefined && sameValue(value, invocation.value) ? null : value;
}

/** Returns the error for a map with `:valid?`. Such a map is a checker's result, not an event. */
export const resultsFileError = (line: number): HistoryError =>
  lineError(
    line,
    'expected a history, found the results of a Jepsen test; use the history.edn or history.txt next to it',
  );

/** A hint for histories of a single object. It names both the library option and the command-line flag. */
const singleObjectHint = '; for a history of a single object, use "independent: false" (--no-independent)';

/** jepsen.history gives the index -1 to events without one. */
const hasIndex = ({ index }: JepsenMap): boolean => index !== undefined && index !== -1;

function withRest(plain: HistoryEvent, map: JepsenMap): HistoryEvent {
  const { error: rawError = null, node: rawNode = null, 'final?': final = map.final } = map;
  const event = final === true && plain.type === 'invoke' ? { ...plain, final } : plain;
  const error = normalizeError(rawError);
  if (rawNode === null) return error === undefined ? event : { ...event, error };
  // A history may also identify a node by a number, or by an address in several parts.
  const node = typeof rawNode === 'string' ? rawNode : showValue(rawNode);
  return error === undefined ? { ...event, node } : { ...event, error, node };
}

function normalizeError(error: Value): { code: number | null; text: string } | undefined {
  if (error === null) return undefined;
  if (isList(error) && error.length === 2) {
    const [code = null, text] = error;
    if ((code === null || typeof code === 'number') && typeof text === 'string') return { code, text };
  }
  return { code: null, text: keywordName(error) ?? showValue(error) };
}

const adders = withAliases(['add']);

/** Functions that require an input. */
const writers = withAliases(['write', 'put', 'append', 'enqueue', 'insert'], ['add']);

/**
 * Detects invocations whose input was omitted because it was zero or an empty string, as with Go's `omitempty`. If such
 * an input were treated as null, a later read of the zero would look like a violation.
 */
class OmittedInput {
  /**
   * `#added` is the line of the first `add` with an input, and `#bare` is the line of the first `add` without an input.
   */
  #added: number | undefined;
  #bare: number | undefined;

  /**
   * Records an invocation. Once it is certain that some invocation so far has omitted its input, returns the line of
   * that invocation.
   */
  findMissing(f: string, hasInput: boolean, line: number): number | undefined {
    if (writers.has(f)) return hasInput ? undefined : line;
    if (!adders.has(f)) return undefined;
    // A history may omit the amounts of adds if the counter is only ever incremented by one. In that case no add may
    // have an amount.
    if (hasInput) this.#added ??= line;
    else this.#bare ??= line;
    return this.#added === undefined ? undefined : this.#bare;
  }
}

/**
 * Combines drains that were recorded value by value, as in Jepsen's tests of RabbitMQ, Disque and Kafka. The draining
 * process dequeues between the drain's invocation and its `:exhausted`. Some tests write an invocation for each
 * dequeue, and others repeat the drain's invocation. The combined drain returns the list of values that it took.
 */
class StepwiseDrains {
  /** The values that the current drain of each process has taken so far. */
  readonly #taken = new Map<number, Value[]>();

  /** Whether an event is a step of the current drain of its process. */
  isStep(process: number, type: EventType, f: string): boolean {
    if (f !== 'drain' && f !== 'dequeue') return false;
    const taken = this.#taken.get(process);
    if (f === 'drain' && type === 'invoke') {
      if (taken === undefined) this.#taken.set(process, []);
      return taken !== undefined && taken.length > 0;
    }
    return taken !== undefined && f === 'dequeue' && type !== 'info';
  }

  took(process: number, value: Value): void {
    if (value !== null) this.#taken.get(process)?.push(value);
  }

  /** Returns the completion of a drain with all values that it took. */
  completed(event: HistoryEvent, process: number): HistoryEvent {
    const taken = this.#taken.get(process);
    this.#taken.delete(process);
    if (taken === undefined || taken.length === 0 || event.type === 'info') return event;
    // A drain that failed took these values, but never found the queue empty. Give it a result that no data type
    // accepts, so that the verdict is `unknown`.
    return event.type === 'ok' ? { ...event, value: taken } : { ...event, type: 'ok', value: { taken } };
  }
}
