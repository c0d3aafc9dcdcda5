/** Determines which clients have an operation in flight at a given time of the run. */
import type { OperationColumns } from '../../../operations/columns.ts';
import { lowerBound } from '../../../operations/lower-bound.ts';
import type { Row } from './rows.ts';

/** The maximum number of clients that fit side by side. */
export const maxClients = 16;

/** An operation that is in flight at the time of a row. */
export interface Waiting {
  readonly operation: number;
  /** Whether the operation starts at this row. */
  readonly starts: boolean;
  /** Whether the operation is still in flight at the next row. */
  readonly continues: boolean;
}

export class Clients {
  readonly #operations: OperationColumns;
  /** The operation indexes of each client. After an indeterminate operation, a client continues as a new process. */
  readonly #ofClient: readonly Uint32Array[];

  constructor(operations: OperationColumns, concurrency: number) {
    const lists = Array.from({ length: concurrency }, (): number[] => []);
    operations.process.forEach((process, index) => lists[process % concurrency]?.push(index));
    this.#operations = operations;
    this.#ofClient = lists.map((list) => new Uint32Array(list));
  }

  /**
   * Returns each client's operation in flight at a row, or null for an idle client. `operation` is the index of the
   * row's operation. For an event row, it is the last operation invoked before the event. `from` is the time of this
   * row, and `to` the time of the next row.
   */
  during(kind: Row['kind'], operation: number, from: number, to: number): readonly (Waiting | null)[] {
    const { invoked, latency } = this.#operations;
    return this.#ofClient.map((list) => {
      const latest = list[lowerBound(list, operation + 1) - 1];
      if (latest === undefined) return null;
      const end = (invoked[latest] as number) + (latency[latest] as number);
      const starts = kind === 'operation' && latest === operation;
      return starts || end > from ? { operation: latest, starts, continues: end > to } : null;
    });
  }
}
