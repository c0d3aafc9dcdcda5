/** Creates the events of transactions that were recorded without invocations, and therefore without real time. */
import { noRealTime } from '../history/no-real-time.ts';
import type { HistoryEvent } from '../history/operation.ts';
import { isList } from '../history/value.ts';
import type { EventFields } from './format.ts';
import { withoutReadResults } from './transaction-values.ts';

export class UntimedTransactions {
  readonly #interpret: (fields: EventFields) => HistoryEvent;
  #count = 0;

  /** `interpret` converts a Jepsen map to an event. */
  constructor(interpret: (fields: EventFields) => HistoryEvent) {
    this.#interpret = interpret;
  }

  /**
   * Yields an invocation and the completion. The first transaction is preceded by the `noRealTime` marker. The nth
   * transaction is invoked at index 2n, and all events have the same time.
   */
  *eventsOf(completion: EventFields): Generator<HistoryEvent> {
    const { line, value = null } = completion;
    if (this.#count === 0)
      yield this.#interpret({ line, index: 0, time: 0, process: 'nemesis', type: 'info', f: noRealTime });
    const index = 2 * ++this.#count;
    const input = isList(value) ? withoutReadResults(value) : [];
    yield this.#interpret({ ...completion, index, time: 0, type: 'invoke', f: 'txn', value: input, error: null });
    yield this.#interpret({ ...completion, index: index + 1, time: 0, f: 'txn' });
  }
}
