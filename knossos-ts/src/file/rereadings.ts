/**
 * Decides whether a field that the reader ignored explains a violation. The field may really be a part of the key, like
 * a table's name, the outcome of the operation, like an HTTP status, or the mode of a read-write lock. The field's name
 * does not settle that, so the history is checked again with the field in each of these roles.
 */
import { withAliases } from '../data-types/function-names.ts';
import { isSameField, mayBeKeyOrOutcome } from '../formats/events/ignored-fields.ts';
import { keywordName, readers } from '../formats/events/names.ts';
import { meansSuccess } from '../formats/events/operation-records.ts';
import { recordedProcess } from '../formats/events/well-formed.ts';
import { groupBy } from '../grouping.ts';
import type { EventType, Value } from '../history/operation.ts';
import { isList, isRecord, sameValue, showValue, valueKey } from '../history/value.ts';
import { listed } from '../wording.ts';
import type { WrittenEvent } from './written-file.ts';

/** Another way to read a history, in which ignored fields have a meaning. */
export interface Rereading {
  readonly fields: readonly string[];
  readonly role: 'key' | 'outcome' | 'mode';
  /**
   * Starts a pass over the history, and returns a function that must be called for each client event in order. For the
   * role `key`, that function returns the fields' values, which extend the key of the event's operation. For the role
   * `outcome`, it returns whether the operation is indeterminate. For the role `mode`, which only locks have, it
   * returns whether an acquire is shared.
   */
  readonly follow: () => (event: { readonly process: number; readonly type: EventType }) => Value;
}

interface WrittenOperation {
  readonly invocation: WrittenEvent | undefined;
  completion?: WrittenEvent;
}

/** The maximum number of ignored fields to try. Each field costs a few more checks of the whole history. */
const maxFields = 8;

/**
 * Returns the sentences that explain why a violation is uncertain, or undefined if no rereading of `events` passes.
 * `ignored` are the names of the ignored fields.
 */
export async function findFieldDoubt(
  events: readonly WrittenEvent[],
  ignored: readonly string[],
  passes: (rereading: Rereading) => Promise<boolean>,
): Promise<string | undefined> {
  for (const rereading of listRereadings(groupOperations(events), ignored.slice(0, maxFields)))
    if (await passes(rereading)) return describeDoubt(rereading);
  return undefined;
}

/** The meaning of each role, and how to record a field that has it. */
const roleWords = {
  key: ['part of the key', 'record the whole key in the field "key"'],
  outcome: ['the outcome of an operation', 'record the operations that it marks as info or fail'],
  mode: ['the mode of a read-write lock', 'record only the exclusive acquires and their releases'],
} as const;

function describeDoubt({ fields, role }: Rereading): string {
  const names = listed(fields.map(showValue));
  const [subject, pronoun] = fields.length === 1 ? [`field ${names} is`, 'it is'] : [`fields ${names} are`, 'they are'];
  const [meaning, remedy] = roleWords[role];
  const list = fields.join(',');
  const flag = `--ignore-fields ${/^[\w.,-]+$/.test(list) ? list : `'${list.replaceAll("'", String.raw`'\''`)}'`}`;
  return `The history passes if the ignored ${subject} ${meaning}. In that case, ${remedy}. If ${pronoun} irrelevant, use ${flag}`;
}

/** Returns the operations of each process, in order. */
function groupOperations(events: readonly WrittenEvent[]): ReadonlyMap<number, readonly WrittenOperation[]> {
  const byProcess = new Map<number, WrittenOperation[]>();
  for (const event of events) {
    if (event.process === 'nemesis') continue;
    const operations = byProcess.get(recordedProcess(event.process)) ?? [];
    byProcess.set(recordedProcess(event.process), operations);
    const last = operations.at(-1);
    if (event.type === 'invoke') operations.push({ invocation: event });
    else if (last === undefined || last.completion !== undefined)
      operations.push({ invocation: undefined, completion: event });
    else last.completion = event;
  }
  return byProcess;
}

/**
 * Returns the value of an event's field, or of a nested field such as `result.status`. Jepsen's events have no field
 * `result`, so for them the result is `value`, or its last item if `value` is a `[key value]` pair.
 */
function readField(event: WrittenEvent | undefined, name: string): Value {
  const find = (record: Value | undefined, wanted: string): Value | undefined => {
    if (isList(record ?? null)) return find((record as readonly Value[]).at(-1), wanted);
    return isRecord(record) ? Object.entries(record).find(([one]) => isSameField(one, wanted))?.[1] : undefined;
  };
  const { fields = {} } = event ?? {};
  const [, holder, part = ''] = /^(value|result)\.(.*)/s.exec(name) ?? [];
  return find(fields, name) ?? (holder === undefined ? null : (find(fields[holder] ?? fields['value'], part) ?? null));
}

const isBlank = (value: Value): boolean => value === null || value === false || value === 0 || value === '';

/** The ways in which a value states that an operation did not succeed. */
const statedFailures: readonly ((value: Value) => boolean)[] = [
  (value) => value === false || value === 0,
  (value) => value === true,
  (value) =>
    typeof value === 'string' && /time.?out|timed.?out|err|fail|unknown|unavailable|refus|reject|abort/i.test(value),
  (value) => typeof value === 'number' && value >= 400 && value < 600,
];

/** Whether the value could be an error code or message. Any value could, unless it is blank or means success. */
const mayBeError = (value: Value): boolean => !isBlank(value) && !meansSuccess(value);

/**
 * Whether the field is a setting of the call: every completion repeats the value of its invocation. Two events from
 * one line do not show that, because a record of a whole operation gives all its fields to both events.
 */
const isSetting = (operations: readonly WrittenOperation[], name: string): boolean =>
  operations.every(
    ({ invocation, completion }) =>
      completion === undefined ||
      (invocation?.line !== completion.line && sameValue(readField(invocation, name), readField(completion, name))),
  );

/** Status codes fit in 32 bits, and one history has few different ones. */
const maxStatusCode = 2 ** 32;
const maxStatusCodes = 32;

/**
 * Whether the field holds version stamps: positive integers that are too large or too varied to be status codes. A read
 * of a missing key may have the stamp 0. An update may not, because its 0 could mean that it failed.
 */
function holdsVersions(succeeded: readonly WrittenOperation[], name: string): boolean {
  const stamps = new Set<number>();
  for (const { completion } of succeeded) {
    const value = readField(completion, name);
    if (value === null || (value === 0 && readers.has(keywordName(completion?.fields['f']) ?? ''))) continue;
    if (typeof value === 'object' || !/^[1-9]\d*$/.test(String(value))) return false;
    stamps.add(Number(value));
  }
  return stamps.size > maxStatusCodes || (stamps.size > 0 && Math.min(...stamps) > maxStatusCode);
}

type Read = (operation: WrittenOperation) => Value;

/**
 * Returns a function that reads the fields as a part of an operation's key. It reads them from the invocation, because
 * a client knows the key before it calls. A field that only completions have is therefore not a key.
 */
const keyOf =
  (fields: readonly string[]): Read =>
  ({ invocation, completion }) =>
    fields.map((name) => readField(invocation ?? completion, name));

/** Returns a `Rereading.follow` that applies `read` to the operation of each event. */
const follower =
  (byProcess: ReadonlyMap<number, readonly WrittenOperation[]>, read: Read): Rereading['follow'] =>
  () => {
    const current = new Map<number, number>();
    return ({ process, type }) => {
      const own = recordedProcess(process);
      if (type === 'invoke') current.set(own, (current.get(own) ?? -1) + 1);
      const operation = byProcess.get(own)?.[current.get(own) ?? 0];
      return operation === undefined ? null : read(operation);
    };
  };

/** Like `Rereading.follow`, but the function returns the value of one field in either event of the operation. */
export const followField = (events: readonly WrittenEvent[], name: string): Rereading['follow'] =>
  follower(groupOperations(events), (one) => readField(one.completion, name) ?? readField(one.invocation, name));

const acquires = withAliases(['acquire']);

/**
 * Yields the rereadings that are worth checking. A field that gives every operation the same key or the same outcome is
 * skipped.
 */
function* listRereadings(
  byProcess: ReadonlyMap<number, readonly WrittenOperation[]>,
  ignored: readonly string[],
): Generator<Rereading> {
  const all = [...byProcess.values()].flat();
  const succeeded = all.filter(({ completion }) => completion?.type === 'ok');
  const varies = (operations: readonly WrittenOperation[], read: Read): boolean => {
    const first = operations[0] && valueKey(read(operations[0]));
    return operations.some((one) => valueKey(read(one)) !== first);
  };
  const reread = (fields: readonly string[], role: Rereading['role'], read: Read): Rereading => ({
    fields,
    role,
    follow: follower(byProcess, read),
  });
  const keys = ignored.filter(
    (name) => mayBeKeyOrOutcome(name) && !name.startsWith('result.') && varies(all, keyOf([name])),
  );
  for (const name of keys) yield reread([name], 'key', keyOf([name]));
  if (keys.length > 1) yield reread(keys, 'key', keyOf(keys));
  const byFunction = [...groupBy(succeeded, ({ completion }) => valueKey(completion?.fields['f'] ?? null)).values()];
  const outcomes = ignored.filter(
    (name) => mayBeKeyOrOutcome(name) && !isSetting(all, name) && !holdsVersions(succeeded, name),
  );
  for (const name of outcomes)
    for (const isFailure of [...statedFailures, mayBeError]) {
      const read: Read = ({ completion }) => completion?.type === 'ok' && isFailure(readField(completion, name));
      // For `mayBeError`, the result must vary among the calls of one function. A value that all those calls have, such
      // as the time to live of every write, is an argument rather than an error.
      const groups = isFailure === mayBeError ? byFunction : [succeeded];
      if (groups.some((group) => varies(group, read))) yield reread([name], 'outcome', read);
    }
  const granted = succeeded.filter(({ completion }) => acquires.has(keywordName(completion?.fields['f']) ?? ''));
  for (const name of keys) {
    const modeOf = (operation: WrittenOperation) => valueKey(keyOf([name])(operation));
    const modes = new Set(granted.map(modeOf));
    // The values do not say which of the two modes is the shared one, so try both.
    if (modes.size === 2) for (const mode of modes) yield reread([name], 'mode', (one) => modeOf(one) === mode);
  }
}
