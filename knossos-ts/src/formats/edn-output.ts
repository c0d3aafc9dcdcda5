/** Writes events in the form that Jepsen's tools read; see jepsen-events.ts for the differences. */
import { writeEdn } from './edn-values.ts';
import { writtenTime } from './exact-times.ts';
import { asJepsen, withInvocations } from './jepsen-output.ts';
import { isTransaction } from './transaction-values.ts';
import type { HistoryEvent, Value } from '../history/operation.ts';

/**
 * Formats an event as one EDN map, without a newline. A completion repeats the input of its invocation, as Knossos
 * expects; without `invocation` the value is nil. The value is `[key value]`. An event without a key gets `:key nil`,
 * so that its value is not mistaken for such a pair. A transaction always gets a `:key` field.
 */
export function formatEdn(event: HistoryEvent, invocation?: HistoryEvent): string {
  const { index, process, node } = event;
  const { type, f, value, key, error, result } = asJepsen(event, invocation);
  return [
    `{:index ${index}, :time ${writtenTime(event)}, :process ${process === 'nemesis' ? ':nemesis' : process}`,
    `:type :${type}, :f ${keyword(f)}, :value ${f === 'txn' ? writeTransaction(value) : writeEdn(value)}`,
    ...(key === undefined ? [] : [`:key ${writeEdn(key)}`]),
    ...(result === undefined ? [] : [`:result ${writeEdn(result)}`]),
    ...(error === undefined ? [] : [`:error ${writeEdn(error)}`]),
    ...(node === undefined ? [] : [`:node ${JSON.stringify(node)}`]),
  ]
    .join(', ')
    .concat('}');
}

/** Returns the whole history, one line per event. Each completion repeats the input of its invocation. */
export function* formatEdnLines(events: Iterable<HistoryEvent>): Generator<string> {
  for (const [event, invocation] of withInvocations(events)) yield formatEdn(event, invocation);
}

/** Elle expects the functions of a transaction as keywords. */
const writeTransaction = (value: Value): string =>
  isTransaction(value)
    ? writeEdn(value.map(([name, ...rest]) => [typeof name === 'string' ? `:${name}` : (name ?? null), ...rest]))
    : writeEdn(value);

const keyword = (name: string): string =>
  /^[A-Za-z*!_?<>=.+-][\w*!?<>=.+/-]*$/.test(name) ? `:${name}` : JSON.stringify(name);
