/**
 * The text format of the isolation checkers Plume, PolySI and AWDIT: one line per read or write,
 * `w(key,value,session,transaction)`. Every key starts at 0. The transaction -1 stands for all aborted transactions.
 * A session runs its transactions in the order of their first lines; there is no real time.
 */
import { reportsNoEffect } from '../history/results.ts';
import { HistoryError, lineError } from '../history/history-error.ts';
import type { HistoryEvent, Value } from '../history/operation.ts';
import { isList, showValue } from '../history/value.ts';
import { excerpt } from './text/excerpt.ts';
import { cannotBeSorted, type EventReader, type Format } from './format.ts';
import { withInvocations } from './events/jepsen-output.ts';
import { json } from './json/json-reader.ts';
import type { Piece } from './piece.ts';
import { TextLines } from './text/text-lines.ts';
import { UntimedTransactions } from './events/completions.ts';
import { checkMemory, cutOff } from './text/whole-file.ts';

export const plume: Format = {
  title: 'transactions as w(key,value,session,transaction), for Plume, PolySI and AWDIT',
  initial: 0,
  read: () => new PlumeReader(),
  interpret: cannotBeSorted,
  write: formatPlume,
};

export const isPlume = (head: string): boolean => /^"?[rw]\s*\(\s*-?\d/i.test(head);

const access = /^([rw])\s*\(\s*(-?\d+)\s*,\s*(-?\d+)\s*,\s*(\d{1,15})\s*,\s*(-1|\d+)\s*\)$/i;

const aborted = '-1';

interface Transaction {
  readonly line: number;
  readonly process: number;
  readonly type: 'ok' | 'fail';
  readonly value: Value[];
}

class PlumeReader implements EventReader {
  readonly #lines = new TextLines();
  readonly #transactions: Transaction[] = [];
  /** Committed transactions by session and id, since their lines may be interleaved. */
  readonly #committed = new Map<string, Transaction>();
  line = 0;
  readonly torn = undefined;

  push(piece: Piece): Iterable<HistoryEvent> {
    for (const text of this.#lines.push(piece)) this.#read(text.trim());
    return [];
  }

  *end(): Generator<HistoryEvent> {
    const last = this.#lines.end()?.trim() ?? '';
    if (/^[rw][^)]*$/i.test(last)) throw cutOff(this.#malformed(last));
    this.#read(last);
    this.#committed.clear();
    const events = new UntimedTransactions(json.interpret({}));
    for (const transaction of this.#transactions.splice(0)) {
      this.line = transaction.line;
      yield* events.eventsOf({ ...transaction });
    }
  }

  #read(text: string): void {
    if (text === '') return;
    const [, letter, key = '', value = '', session = '', id] = access.exec(text) ?? [];
    if (letter === undefined) throw this.#malformed(text);
    const line = this.#lines.number;
    checkMemory(line, line);
    const part = [letter.toLowerCase(), parseInteger(key), parseInteger(value)];
    const process = Number(session);
    if (id === aborted) {
      if (part[0] === 'w') this.#transactions.push({ line, process, type: 'fail', value: [part] });
      return;
    }
    const name = `${process} ${id}`;
    const known = this.#committed.get(name);
    if (known !== undefined) return void known.value.push(part);
    const transaction: Transaction = { line, process, type: 'ok', value: [part] };
    this.#committed.set(name, transaction);
    this.#transactions.push(transaction);
  }

  #malformed(text: string): HistoryError {
    const line = this.#lines.number;
    return lineError(
      line,
      `expected r(key,value,session,transaction) or w(...) with integer arguments, found ${excerpt(text)}`,
    );
  }
}

const parseInteger = (digits: string): Value =>
  Number.isSafeInteger(Number(digits)) ? Number(digits) : BigInt(digits);

/** A read of null is written as a read of the initial value, 0. */
function* formatPlume(events: Iterable<HistoryEvent>): Generator<string> {
  let committed = 0;
  let open = 0;
  const zeros = new Set<'null read' | '0 written'>();
  for (const [{ process, type, f, value }, invocation] of withInvocations(events)) {
    if (process === 'nemesis') continue;
    if (f !== 'txn') throw unrepresentable(`${f} operations, because it supports only transactions`);
    open += type === 'invoke' ? 1 : -1;
    if (type === 'invoke') continue;
    if (type === 'info') throw unrepresentable(indeterminate);
    const isAborted = type === 'fail' || reportsNoEffect(value);
    const id = isAborted ? aborted : committed++;
    const hasResult = !isAborted && value !== null;
    const parts = hasResult ? value : (invocation?.value ?? null);
    for (const part of isList(parts) ? parts : [parts]) {
      const [name, key, data] = isList(part) && part.length === 3 ? part : [];
      if (name === 'r' && isAborted) continue;
      const isKnown = name === 'w' ? isNatural(data) : name === 'r' && hasResult && isNatural(data ?? 0);
      if (!isKnown || !isNatural(key))
        throw unrepresentable(`${showValue(part)}, because it supports only reads and writes of non-negative integers`);
      if (data === null) zeros.add('null read');
      else if (name === 'w' && data === 0) zeros.add('0 written');
      if (zeros.size === 2) throw unrepresentable('both a read of null and a write of 0, since keys start at 0');
      yield `${name === 'w' ? 'w' : 'r'}(${showValue(key ?? null)},${showValue(data ?? 0)},${process},${id})`;
    }
  }
  if (open > 0) throw unrepresentable(indeterminate);
}

const indeterminate = 'a transaction with an unknown outcome';

const isNatural = (value: Value | undefined): boolean =>
  (typeof value === 'bigint' && value >= 0n) || (Number.isSafeInteger(value) && (value as number) >= 0);

const unrepresentable = (what: string): HistoryError =>
  new HistoryError(`This format (plume) cannot represent ${what}; choose another format`);
