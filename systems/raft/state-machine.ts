/** Raft's state machine: the shared key-value machine, plus the planted bugs that concern it. */
import { executeTransaction } from '../../src/protocol/transactions.ts';
import type { ResponseBody } from '../../src/protocol/wire.ts';
import { type Command, KeyValueMachine, type Operation, type SnapshotItem } from '../shared/key-value-machine.ts';
import type { Session } from '../shared/sessions.ts';
import type { Settings } from './settings.ts';

/**
 * An operation as stored in the log. Only the bug read-before-log sets `early`: the response to a transaction, computed
 * when the request arrived instead of when it was applied.
 */
type LoggedOperation = Operation & { readonly early?: ResponseBody };

export class StateMachine extends KeyValueMachine {
  readonly #bugs: Settings['bugs'];

  constructor({ maxSessions, bugs }: Settings) {
    super(maxSessions);
    this.#bugs = bugs;
  }

  /** Returns the command to append for a client's request. */
  prepare(command: Command): Command {
    if (command.kind !== 'operation' || command.operation.type !== 'txn' || !this.#bugs.has('read-before-log'))
      return command;
    const { answer } = executeTransaction(command.operation.parts, (key) => this.peek(key));
    const operation: LoggedOperation = { ...command.operation, early: answer };
    return { ...command, operation };
  }

  override items(): readonly SnapshotItem[] {
    const items = super.items();
    return this.#bugs.has('snapshot-loses-session') ? items.filter(({ kind }) => kind !== 'session') : items;
  }

  protected override isNew(session: Session, sequence: number, operation: Operation): boolean {
    const repeats =
      this.#bugs.has('apply-retry-twice') || (operation.type === 'txn' && this.#bugs.has('repeat-transaction'));
    return repeats || super.isNew(session, sequence, operation);
  }

  protected override execute(operation: LoggedOperation): ResponseBody {
    const response = super.execute(operation);
    return operation.early ?? response;
  }
}
