/**
 * A replicated state machine: a key-value map with transactions, plus client sessions. A command that appears in the log
 * twice takes effect once, and both copies get the same response. Session IDs are positions of committed commands and
 * are never reused, so an expired session stays expired.
 */
import { type Json, brief } from '../../src/core/json.ts';
import { codes } from '../../src/protocol/outcomes.ts';
import { type TransactionEffect, type TransactionPart, executeTransaction } from '../../src/protocol/transactions.ts';
import { type ResponseBody, errorBody } from '../../src/protocol/wire.ts';
import { type RegisterUpdate, executeUpdate, readResponse } from './register.ts';
import { type Session, type SessionItem, SessionTable } from './sessions.ts';

/** A transaction is applied atomically at its position in the log, even if it is read-only. */
export type Operation =
  | RegisterUpdate
  | { readonly type: 'delete'; readonly key: string }
  | { readonly type: 'txn'; readonly parts: readonly TransactionPart[] };

export type Command =
  /** Opens a session whose ID is the position of this command in the log. */
  | { readonly kind: 'open-session' }
  | { readonly kind: 'operation'; readonly session: number; readonly sequence: number; readonly operation: Operation };

/** One key or session of a snapshot. */
export type SnapshotItem = { readonly kind: 'value'; readonly key: string; readonly value: Json } | SessionItem;

export const keysOf = (operation: Operation): readonly string[] =>
  operation.type === 'txn' ? operation.parts.map(([, key]) => key) : [operation.key];

/** Computes the writes and the response of an operation on these values. A delete writes null. */
export function executeOperation(operation: Operation, values: ReadonlyMap<string, Json>): TransactionEffect {
  if (operation.type === 'txn') return executeTransaction(operation.parts, (key) => values.get(key) ?? null);
  if (operation.type === 'delete') return { changed: new Map([[operation.key, null]]), answer: { type: 'delete_ok' } };
  const { next, response } = executeUpdate(operation, values.get(operation.key));
  return { changed: new Map(next === undefined ? [] : [[operation.key, next]]), answer: response };
}

export class KeyValueMachine {
  readonly #values = new Map<string, Json>();
  readonly #sessions: SessionTable;
  /** Whether the latest operation was skipped as a duplicate. */
  wasDuplicate = false;

  constructor(maxSessions: number) {
    this.#sessions = new SessionTable(maxSessions);
  }

  /** Applies the committed command at this position of the log, counted from 1, and returns its response. */
  apply(index: number, command: Command): ResponseBody {
    if (command.kind === 'operation') return this.#applyOnce(command.session, command.sequence, command.operation);
    this.#sessions.use(index);
    return { type: 'open_session_ok', session: index };
  }

  /** Returns the response to a read of the applied value. */
  read(key: string): ResponseBody {
    return readResponse(key, this.#values.get(key));
  }

  /** Returns the applied value, or null if there is none. */
  peek(key: string): Json {
    return this.#values.get(key) ?? null;
  }

  /** Returns the state for a snapshot. */
  items(): readonly SnapshotItem[] {
    const values = Array.from(this.#values, ([key, value]): SnapshotItem => ({ kind: 'value', key, value }));
    return [...values, ...this.#sessions.items()];
  }

  /** Replaces the whole state with the items of a snapshot. */
  restore(items: readonly SnapshotItem[]): void {
    this.#values.clear();
    for (const item of items) if (item.kind === 'value') this.#values.set(item.key, item.value);
    this.#sessions.restore(items);
  }

  /**
   * Returns the current state of a command's session and keys. Another replica can `merge` these items instead of
   * executing the command.
   */
  itemsTouchedBy(index: number, command: Command): readonly SnapshotItem[] {
    const id = command.kind === 'operation' ? command.session : index;
    const session = this.#sessions.get(id);
    if (session === undefined) return [];
    const values = (command.kind === 'operation' ? keysOf(command.operation) : []).flatMap((key): SnapshotItem[] => {
      const value = this.#values.get(key);
      return value === undefined ? [] : [{ kind: 'value', key, value }];
    });
    return [...values, { kind: 'session', session: id, ...session }];
  }

  /** Stores the items that `itemsTouchedBy` has returned on another replica. */
  merge(items: readonly SnapshotItem[]): void {
    for (const item of items)
      if (item.kind === 'value') this.#values.set(item.key, item.value);
      else this.#sessions.use(item.session, { sequence: item.sequence, response: item.response });
  }

  /** Whether the session has not yet executed this operation. */
  protected isNew(session: Session, sequence: number, _operation: Operation): boolean {
    return sequence > session.sequence;
  }

  protected execute(operation: Operation): ResponseBody {
    const { changed, answer } = executeOperation(operation, this.#values);
    if (operation.type === 'delete') this.#values.delete(operation.key);
    else for (const [key, value] of changed) this.#values.set(key, value);
    return answer;
  }

  #applyOnce(id: number, sequence: number, operation: Operation): ResponseBody {
    const session = this.#sessions.get(id);
    // The error is definite: this command has no effect on any replica. An earlier attempt of the same operation may
    // still have taken effect, which the client tracks separately.
    if (session === undefined) return errorBody(codes.abort, `Unknown session ${id}; open a new one`);
    const isNew = this.isNew(session, sequence, operation);
    this.wasDuplicate = !isNew;
    const response = isNew ? this.execute(operation) : session.response;
    this.#sessions.use(id, isNew ? { sequence, response } : session);
    // Reject an operation older than the session's latest. Its response is gone, but the client runs one operation at a
    // time and so is no longer waiting for it.
    if (sequence < session.sequence || response === null)
      return errorBody(codes.crash, `Session ${id} has already moved past operation ${sequence}`);
    return response;
  }
}

/** Describes an operation for a node's log: `write 3 to k1`. */
export function formatOperation(operation: Operation): string {
  if (operation.type === 'write') return `write ${brief(operation.value)} to ${operation.key}`;
  if (operation.type === 'delete') return `delete ${operation.key}`;
  if (operation.type === 'cas') return `cas ${operation.key} from ${brief(operation.from)} to ${brief(operation.to)}`;
  const parts = operation.parts.map(([f, key, element]) =>
    f === 'read' ? `read ${key}` : `${f} ${brief(element)} to ${key}`,
  );
  return `transaction (${parts.join(', ')})`;
}
