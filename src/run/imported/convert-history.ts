/**
 * Converts a history that another tool recorded into the events and marks of a run. Each completion event is converted
 * back into the node's reply, so that the workload can validate and interpret that reply as it would in a live run.
 */
import { type WrittenEvent, HistoryError, type HistoryEvent, type Value, QuietPeriodFinder, errorIn } from 'knossos-ts';
import { pluralize } from '../../core/format.ts';
import { noKey } from '../../core/ids.ts';
import { type Json, brief, isObject, markNumber, sameJson } from '../../core/json.ts';
import { instant } from '../../core/time.ts';
import type { ProgramWorkload, RecordedConverter, RecordedEvent } from '../../generators/workload.ts';
import type { Call } from '../../protocol/client.ts';
import { type OperationError, type Outcome, classifyCode, codes } from '../../protocol/outcomes.ts';
import { type Mark, markEvent } from '../history/marks.ts';
import { nemesisMarks } from './nemesis-marks.ts';

/** An event whose values have been converted to JSON. */
type Entry = Omit<WrittenEvent, 'fields'> & Omit<RecordedEvent, 'process'>;

export interface Converted {
  readonly events: readonly HistoryEvent[];
  /** Whether the history itself shows where its final phase starts. */
  readonly hasFinalFlags: boolean;
  /** The fields that the workload did not use. A nested field is given by its path, such as `result.status`. */
  readonly unusedFields: readonly string[];
  /** The numbers of successful operations. */
  readonly succeeded: { readonly reads: number; readonly updates: number };
}

/**
 * Converts the recorded events. `indeterminate` holds the `ok` completions whose outcome is treated as unknown.
 * @throws HistoryError with the line of the first event that does not belong to the workload or breaks the order.
 */
export function convertHistory(
  recorded: readonly WrittenEvent[],
  workload: Pick<ProgramWorkload, 'name' | 'api' | 'recorded'>,
  indeterminate: ReadonlySet<WrittenEvent> = new Set(),
): Converted {
  const entries = recorded.map(toEntry);
  const faults = nemesisMarks(entries.filter(({ process }) => process === 'nemesis'));
  const { hasFinalPhase, classify } = workload.recorded;
  const firstFinal = hasFinalPhase === true || classify !== undefined ? findFinalPhase(entries, classify) : undefined;
  const history = new ConvertedHistory(workload);
  history.mark(entries[0]?.time ?? 0, { mark: 'phase', phase: 'main' });
  for (const [index, entry] of entries.entries()) {
    const { time, process } = entry;
    if (entry === firstFinal) history.mark(time, { mark: 'phase', phase: 'final' });
    if (process === 'nemesis') for (const mark of faults.get(entry) ?? []) history.mark(time, mark);
    else if (entry.type === 'invoke') history.invoke(entry as ClientEntry);
    else history.complete(entry as ClientEntry, indeterminate.has(recorded[index] as WrittenEvent));
  }
  if (history.errorResults > 0) {
    const text = `The result of ${pluralize(history.errorResults, 'operation')} holds an error, so the outcome was taken as indeterminate.`;
    history.mark(entries.at(-1)?.time ?? 0, { mark: 'remark', text });
  }
  history.mark(entries.at(-1)?.time ?? 0, { mark: 'phase', phase: 'end' });
  const final = firstFinal === undefined ? [] : entries.slice(entries.indexOf(firstFinal));
  const hasFinalFlags = final.some((entry) => isFlagged(entry) || classify?.(entry) === 'start');
  return {
    events: history.events,
    hasFinalFlags,
    unusedFields: [...history.unusedFields],
    succeeded: history.succeeded,
  };
}

/**
 * Returns the first invocation of the final phase. Some workloads do not flag it as `final?`; it is then recognized by
 * the pause that always precedes it.
 */
function findFinalPhase(
  entries: readonly Entry[],
  classify: ProgramWorkload['recorded']['classify'] = ({ f }) =>
    f === 'add' || f === 'broadcast' ? 'update' : undefined,
): Entry | undefined {
  const quiet = new QuietPeriodFinder<Entry>();
  for (const entry of entries) {
    const kind = entry.type === 'invoke' ? classify(entry) : undefined;
    quiet.add(entry, kind === 'update', kind === 'start');
  }
  return entries.find(isFlagged) ?? quiet.next;
}

/** Whether the event is flagged as a final read, or is the mark with which harness itself starts the final phase. */
const isFlagged = ({ process, f, value, fields }: Entry): boolean =>
  process === 'nemesis'
    ? f === 'phase' && isObject(value) && value['phase'] === 'final'
    : (fields['final?'] ?? fields['final']) === true;

type ClientEntry = Entry & RecordedEvent;

/** The fields that never count as unused, whatever the workload. The parser of history.txt adds `abridged?`. */
const commonFields: ReadonlySet<string> = new Set(
  'index time process type f value result error final? final abridged?'.split(' '),
);

/** The updates whose reply is a plain acknowledgment. No converter reads the result of these updates. */
const acknowledgedUpdates: ReadonlySet<string> = new Set(['add', 'broadcast', 'write', 'cas']);

/** The maximum number of unused fields to collect. It bounds the memory for files whose field names contain data. */
const maxUnusedFields = 1_000;

/** Returns the `value` of a `[key value]` pair. Returns anything else unchanged. */
const withoutKey = (value: Json): Json => (Array.isArray(value) && value.length === 2 ? (value[1] as Json) : value);

class ConvertedHistory {
  readonly events: HistoryEvent[] = [];
  readonly unusedFields = new Set<string>();
  /** The number of `ok` completions whose result holds an error. */
  errorResults = 0;
  readonly succeeded = { reads: 0, updates: 0 };
  readonly #workload: Pick<ProgramWorkload, 'name' | 'api' | 'recorded'>;
  readonly #converter: RecordedConverter;
  /** The call in progress of each process. */
  readonly #open = new Map<number, Call | 'skip'>();
  /** The processes that ended with an indeterminate operation. */
  readonly #ended = new Set<number>();
  /**
   * Maps each process that got a malformed reply to a new process number. Maelstrom kept using such a process, but here
   * its operation is indeterminate, and a process cannot continue after an indeterminate operation.
   */
  readonly #renamed = new Map<number, number>();
  #nextProcess = 1_000_000;

  constructor(workload: Pick<ProgramWorkload, 'name' | 'api' | 'recorded'>) {
    this.#workload = workload;
    this.#converter = workload.recorded.converter((name) => commonFields.has(name) || this.#report(name));
  }

  mark(time: number, mark: Mark): void {
    this.events.push({ index: this.events.length, ...markEvent(instant(time), mark) });
  }

  invoke(entry: ClientEntry): void {
    const { process, f, value } = entry;
    if (this.#open.has(process))
      throw malformed(entry, `process ${process} invokes an operation while another is open`);
    if (this.#ended.has(process)) throw malformed(entry, `process ${process} invokes an operation after its :info`);
    const call = this.#converter.call(entry);
    if (call === null) {
      const others = Object.entries(entry.fields).flatMap(([name, field]) =>
        field === null || name === 'key' || commonFields.has(name) || !this.#converter.knowsField?.(name)
          ? []
          : `, ${name} ${brief(field)}`,
      );
      throw this.#refusal(entry, `has no operation :${f} with the value ${brief(value)}${others.join('')}`);
    }
    this.#open.set(process, call);
    if (call === 'skip') return;
    this.#reportFields(entry);
    if (f === 'read') this.#reportParts('value', withoutKey(value));
    this.#add(entry, call, { type: 'invoke', value: call.value });
  }

  complete(entry: ClientEntry, isIndeterminate: boolean): void {
    const { process, type } = entry;
    const call = this.#open.get(process);
    if (call === undefined) throw malformed(entry, `process ${process} completes an operation that it did not invoke`);
    this.#open.delete(process);
    if (type === 'info') this.#ended.add(process);
    if (call === 'skip') return;
    this.#reportFields(entry);
    const outcome =
      type === 'ok' && !isIndeterminate ? this.#interpretReply(entry, call) : this.#interpretError(entry, call);
    this.#add(entry, call, { value: null, ...outcome });
    if (outcome.type === 'ok') this.succeeded[this.#workload.api.isReadOnly(call) ? 'reads' : 'updates']++;
    if (outcome.type === 'info' && type === 'ok') this.#renamed.set(process, this.#nextProcess++);
  }

  #report(name: string): void {
    if (this.unusedFields.size < maxUnusedFields) this.unusedFields.add(name);
  }

  #reportFields({ fields }: Entry): void {
    for (const name in fields) {
      const isUnused = commonFields.has(name)
        ? name.startsWith('final') && typeof fields[name] !== 'boolean'
        : this.#converter.knowsField?.(name) !== true;
      if (isUnused && fields[name] !== null) this.#report(name);
    }
  }

  /** Records an argument or a result as unused. For an object, records each of its fields, such as `result.status`. */
  #reportParts(field: 'value' | 'result', value: Json): void {
    if (!isObject(value)) return value === null ? undefined : this.#report(field);
    for (const name in value) if (value[name] !== null && !/^err(or)?$/i.test(name)) this.#report(`${field}.${name}`);
  }

  /**
   * Reconstructs the node's reply from a completion event. Any field that does not end up in the reply is recorded as
   * unused.
   */
  #readReply(entry: ClientEntry, call: Call): ReturnType<RecordedConverter['reply']> {
    const { f, value, fields } = entry;
    // Do not report the `error` field of a read as unused. If a poll succeeds but its commit fails, Jepsen's Kafka
    // client records the poll as ok and adds an error.
    if (fields['error'] && !this.#workload.api.isReadOnly(call)) this.#report('error');
    const result = withoutKey(value);
    if (acknowledgedUpdates.has(f) && !sameJson(result, call.value) && !sameJson(value, call.value)) {
      if (errorIn(result) !== undefined) return 'error';
      this.#reportParts(isObject(result) || 'result' in fields ? 'result' : 'value', result);
    }
    return this.#converter.reply(entry, call);
  }

  #refusal(entry: Entry, problem: string): HistoryError {
    const { name, recorded } = this.#workload;
    return malformed(
      entry,
      `the workload ${name} ${problem}${recorded.forms === undefined ? '' : `: ${recorded.forms}`}`,
    );
  }

  #add({ time, process }: ClientEntry, { f, key }: Call, rest: Pick<HistoryEvent, 'type' | 'value' | 'error'>): void {
    this.events.push({
      index: this.events.length,
      time,
      process: this.#renamed.get(process) ?? process,
      f,
      key: key === noKey ? null : key,
      ...rest,
    });
  }

  #interpretReply(entry: ClientEntry, call: Call): Outcome {
    const { api } = this.#workload;
    const request = api.request(call);
    const fields = this.#readReply(entry, call);
    if (fields === 'error') {
      this.errorResults++;
      return { type: api.isReadOnly(call) ? 'fail' : 'info', error: { code: null, text: 'error in the result' } };
    }
    if (fields === null) {
      const result = brief(entry.value);
      throw this.#refusal(entry, `cannot read ${result} as the result of ${entry.f}`);
    }
    // Use `Object.assign`, because V8 is slow to add a property after a spread.
    const reply = Object.assign({}, fields, { type: `${request.type}_ok` });
    const problem = api.checkReply(request, reply);
    if (problem === null) return { type: 'ok', value: api.result(call, reply) };
    const text = `The ${reply.type} in line ${entry.line} is malformed: ${problem}.`;
    this.mark(entry.time, { mark: 'finding', kind: 'protocol', node: '', at: entry.time, text });
    return { type: api.isReadOnly(call) ? 'fail' : 'info', error: { code: null, text: 'malformed reply' } };
  }

  #interpretError({ type, fields }: ClientEntry, call: Call): Outcome {
    const { api } = this.#workload;
    const error = parseError(fields['error'] ?? null);
    const { code } = error;
    const value = code !== null && classifyCode(code) === 'observation' ? api.observation?.(call, code) : undefined;
    if (value !== undefined && type === 'fail') return { type: 'ok', value };
    return { type: type === 'fail' || api.isReadOnly(call) ? 'fail' : 'info', error };
  }
}

const malformed = ({ line }: Entry, problem: string): HistoryError =>
  new HistoryError(`Line ${line}: ${problem}`, { line });

/** Maps the error keywords in a Maelstrom history to their numeric codes. */
const codesByName: ReadonlyMap<Json | undefined, number> = new Map([
  [':timeout', codes.timeout],
  [':node-not-found', codes.nodeNotFound],
  [':not-supported', codes.notSupported],
  [':temporarily-unavailable', codes.temporarilyUnavailable],
  [':malformed-request', codes.malformedRequest],
  [':crash', codes.crash],
  [':abort', codes.abort],
  [':key-does-not-exist', codes.keyDoesNotExist],
  [':key-already-exists', codes.keyAlreadyExists],
  [':precondition-failed', codes.preconditionFailed],
  [':txn-conflict', codes.transactionConflict],
]);

/** An error is `:net-timeout`, the text of an exception, or `[name text]` for an error reply. */
function parseError(error: Json): OperationError {
  if (isObject(error) && typeof error['text'] === 'string') return parseError([error['code'] ?? null, error['text']]);
  const parts = (Array.isArray(error) ? (error as readonly Json[]) : [error]).filter((part) => part !== null);
  const text = parts.map((part) => (typeof part === 'string' ? part.replace(/^:/, '') : brief(part))).join(': ');
  return { code: codesByName.get(parts[0]) ?? null, text: text === '' ? 'no reason given' : text };
}

function toEntry({ line, time, process, type, fields: written }: WrittenEvent): Entry {
  const fields = (isJson(written) ? written : toJson(written)) as Entry['fields'];
  // If one record holds both the invocation and the completion, the result is in `result` and not in `value`.
  const { f = null, value: given = null, result: value = given } = fields;
  return { line, time, process, type, f: typeof f === 'string' ? f.replace(/^:/, '') : brief(f), value, fields };
}

/** Whether the value is plain JSON already, so that `toJson` would only copy it. */
function isJson(value: Value): boolean {
  if (typeof value !== 'object' || value === null) return typeof value !== 'bigint';
  if (Array.isArray(value)) return (value as readonly Value[]).every(isJson);
  const record = value as WrittenEvent['fields'];
  for (const name in record) if (name.startsWith('"') || !isJson(record[name] ?? null)) return false;
  return true;
}

/**
 * Converts an EDN value to JSON. knossos-ts quotes a map's string keys to distinguish them from keywords. The quotes
 * are removed, because the original JSON made no such distinction.
 */
function toJson(value: Value): Json {
  if (typeof value === 'bigint') return markNumber(String(value));
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return (value as readonly Value[]).map(toJson);
  return Object.fromEntries(
    Object.entries(value).map(([name, field]) => [name.replace(/^"([^"\\]*)"$/, '$1'), toJson(field)]),
  );
}
