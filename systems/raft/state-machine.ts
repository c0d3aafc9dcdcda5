/**
 * The replicated state machine: a key-value map, plus client sessions that deduplicate retries (dissertation, 6.3).
 *
 * A session stores its client's latest sequence number and response. A command that appears in the log twice takes
 * effect once, and both copies get the same response. Expiry is deterministic too: when the table is full, every
 * replica evicts the least recently used session at the same log entry. Session IDs are indexes of committed entries
 * and are never reused, so an expired session stays expired.
 */
import { type Json, sameJson } from '../../src/core/json.ts';
import { codes } from '../../src/protocol/outcomes.ts';
import { errorBody } from '../../src/protocol/wire.ts';
import type { ResponseBody } from '../../src/protocol/wire.ts';
import type { Command, Operation, SnapshotItem } from './messages.ts';
import type { PlantedBugs } from '../../src/protocol/system-options.ts';
import { type TransactionPart, executeTransaction } from '../../src/protocol/transactions.ts';
import type { BugName } from './bugs.ts';

interface Session {
  readonly sequence: number;
  readonly response: ResponseBody | null;
}

export class StateMachine {
  readonly #values = new Map<string, Json>();
  /** Least recently used first. A Map iterates in insertion order. */
  readonly #sessions = new Map<number, Session>();
  /** Whether the latest operation was skipped as a duplicate. */
  wasDuplicate = false;
  readonly #maxSessions: number;
  readonly #bugs: PlantedBugs<BugName>;

  constructor(maxSessions: number, bugs: PlantedBugs<BugName>) {
    this.#maxSessions = maxSessions;
    this.#bugs = bugs;
  }

  /** Applies a committed command and returns its response, or null for no-op and configuration entries. */
  apply(index: number, command: Command): ResponseBody | null {
    if (command.kind === 'no-op' || command.kind === 'members') return null;
    if (command.kind === 'open-session') return this.#open(index);
    return this.#applyOnce(command.session, command.sequence, command.operation);
  }

  /** Reads the applied value. A missing key yields error code 20. */
  read(key: string): ResponseBody {
    const value = this.#values.get(key);
    return value === undefined ? absent(key) : { type: 'read_ok', value };
  }

  /** Returns a transaction's response without applying it. Used only by the bug read-before-log. */
  dryRun(parts: readonly TransactionPart[]): ResponseBody {
    return executeTransaction(parts, (key) => this.peek(key)).answer;
  }

  /** Returns the applied value, or null if there is none. */
  peek(key: string): Json {
    return this.#values.get(key) ?? null;
  }

  /** Returns the state for a snapshot. Sessions keep their order, which determines eviction. */
  items(): readonly SnapshotItem[] {
    const items: SnapshotItem[] = [];
    for (const [key, value] of this.#values) items.push({ kind: 'value', key, value });
    if (this.#bugs.has('snapshot-loses-session')) return items;
    for (const [session, { sequence, response }] of this.#sessions)
      items.push({ kind: 'session', session, sequence, response });
    return items;
  }

  /** Replaces the whole state with the items of a snapshot. */
  restore(items: readonly SnapshotItem[]): void {
    this.#values.clear();
    this.#sessions.clear();
    for (const item of items)
      if (item.kind === 'value') this.#values.set(item.key, item.value);
      else this.#sessions.set(item.session, { sequence: item.sequence, response: item.response });
  }

  #open(index: number): ResponseBody {
    this.#sessions.set(index, { sequence: 0, response: null });
    if (this.#sessions.size > this.#maxSessions) {
      const [oldest] = this.#sessions.keys();
      if (oldest !== undefined) this.#sessions.delete(oldest);
    }
    return { type: 'open_session_ok', session: index };
  }

  #applyOnce(id: number, sequence: number, operation: Operation): ResponseBody {
    const session = this.#sessions.get(id);
    // The error is definite: this entry has no effect on any replica. An earlier attempt of the same operation may
    // still have taken effect, which the client tracks separately.
    if (session === undefined) return errorBody(codes.abort, `Unknown session ${id}; open a new one`);
    const repeats =
      this.#bugs.has('apply-retry-twice') || (operation.type === 'txn' && this.#bugs.has('repeat-transaction'));
    const isNew = sequence > session.sequence || repeats;
    this.wasDuplicate = !isNew;
    const response = isNew ? this.#execute(operation) : session.response;
    this.#sessions.delete(id);
    this.#sessions.set(id, isNew ? { sequence, response } : session);
    // A client runs one operation at a time, so it no longer waits for the response to an older one.
    if (sequence < session.sequence || response === null)
      return errorBody(codes.crash, `Session ${id} has already moved past operation ${sequence}`);
    return response;
  }

  #execute(operation: Operation): ResponseBody {
    if (operation.type === 'write') {
      this.#values.set(operation.key, operation.value);
      return { type: 'write_ok' };
    }
    if (operation.type === 'txn') {
      const { changed, answer } = executeTransaction(operation.parts, (key) => this.peek(key));
      for (const [key, value] of changed) this.#values.set(key, value);
      return operation.early ?? answer;
    }
    const current = this.#values.get(operation.key);
    if (current === undefined && operation.creates !== true) return absent(operation.key);
    if (current !== undefined && !sameJson(current, operation.from))
      return errorBody(codes.preconditionFailed, `Key ${operation.key} has a different value`, { current });
    this.#values.set(operation.key, operation.to);
    return { type: 'cas_ok' };
  }
}

const absent = (key: string): ResponseBody => errorBody(codes.keyDoesNotExist, `Key ${key} does not exist`);
