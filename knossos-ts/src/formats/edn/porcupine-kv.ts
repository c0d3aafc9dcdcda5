/**
 * The key-value logs of Porcupine's tests: one EDN map per line, `{:process 0, :type :invoke, :f :append, :key "0",
 * :value "x 0 0 y"}`, with get, put and append of strings. An operation without a completion has an unknown outcome.
 * The format has no indices and no times; both default to the position.
 */
import { edn } from './edn.ts';
import { writeEdn } from './edn-values.ts';
import type { Format } from '../format.ts';
import { withInvocations } from '../events/jepsen-output.ts';
import type { HistoryEvent } from '../../history/operation.ts';

export const porcupineKv: Format = {
  title: "Porcupine's key-value logs: get, put and append of strings",
  read: (options) => edn.read({ ...options, independent: false, nilReadsMatchAnything: false }),
  interpret: (options) => edn.interpret({ ...options, independent: false, nilReadsMatchAnything: false }),
  write: function* (events) {
    for (const [event, invocation] of withInvocations(events)) yield formatLine(event, invocation);
  },
};

function formatLine({ process, type, f, key, value }: HistoryEvent, invocation: HistoryEvent | undefined): string {
  const data = value === null && f !== 'get' && type !== 'invoke' ? (invocation?.value ?? null) : value;
  const who = process === 'nemesis' ? ':nemesis' : process;
  return `{:process ${who}, :type :${type}, :f :${f}, :key ${writeEdn(key)}, :value ${writeEdn(data)}}`;
}
