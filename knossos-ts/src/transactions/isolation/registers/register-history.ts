import type { Operation, Value } from '../../../history/operation.ts';
import type { EventColumns } from '../../../intake/event-columns.ts';
import { replay, type Positions } from '../known-history.ts';
import { RegisterTransactions } from './register-transactions.ts';

export interface RegisterHistory {
  readonly registers: RegisterTransactions;
  readonly positions: Positions;
}

/** `registers` must have read the events of `columns`. */
export const streamedRegisters = (registers: RegisterTransactions, columns: EventColumns): RegisterHistory => ({
  registers,
  positions: { called: columns.called, returned: columns.returned },
});

/** `operations` must be ordered by invocation. `initial` is the initial value of every key. */
export function registersOf(operations: readonly Operation[], initial: Value): RegisterHistory {
  const registers = new RegisterTransactions(initial);
  return { registers, positions: replay(operations, registers) };
}
