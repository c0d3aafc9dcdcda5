/**
 * Combines drains that were recorded value by value, as in Jepsen's tests of RabbitMQ, Disque and Kafka. The draining
 * process dequeues between the drain's invocation and its `:exhausted`. Some tests write an invocation for each
 * dequeue, and others repeat the drain's invocation. The combined drain returns the list of values that it took.
 */
import type { EventType, HistoryEvent, Value } from '../history/operation.ts';

export class StepwiseDrains {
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
    // A failed drain removed its values without finding the queue empty. No data type accepts this result, so the
    // verdict is unknown.
    return event.type === 'ok' ? { ...event, value: taken } : { ...event, type: 'ok', value: { taken } };
  }
}
