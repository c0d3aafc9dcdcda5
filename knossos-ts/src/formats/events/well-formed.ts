/**
 * Checks that a history is well-formed by Jepsen's rules: indices increase, a process has at most one operation in
 * progress, and a process never acts again after an `info`, because its operation may still be running. The checks run
 * while the text is read, because only then is the line of each event known.
 */
import { ByProcess } from './by-process.ts';
import { withWrittenTime, writtenTime } from '../exact-times.ts';
import type { FormatName, FormatOptions } from '../format.ts';
import { isClientFunction } from './names.ts';
import { observed, withoutErrorResult } from './observations.ts';
import { TransactionNames } from './transaction-names.ts';
import { withReadPlaceholders } from './transaction-values.ts';
import { withValue } from './with-value.ts';
import { HistoryError } from '../../history/history-error.ts';
import { marksNoRealTime } from '../../history/markers.ts';
import type { HistoryEvent, Value } from '../../history/operation.ts';
import { fieldOf, sameValue, showKey, showValue } from '../../history/value.ts';

/** Thrown if the events are not a well-formed history when taken in line order. */
export class BrokenRule extends HistoryError {}

/**
 * The amount that is added to a process number when the reader turns an `ok` into an `info`. A process cannot continue
 * after an `info`, so its later events need a new number. Process 7 becomes 1000000007, whose last digits still
 * identify the client.
 */
const processStep = 1e9;

/** Returns the number that a process has in the file. */
export const recordedProcess = (process: number): number => process % processStep;

export class WellFormed {
  /** The current number of each process that has been renumbered. */
  readonly #renumbered = new Map<number, number>();
  /** The invocation that each process has in progress; null after an `info`. */
  readonly #open = new ByProcess<HistoryEvent | null>();
  #lastIndex = -1;
  readonly #names = new TransactionNames();
  readonly #format: FormatName;
  readonly #options: FormatOptions;
  /** False once the `noRealTime` marker has been seen. */
  hasRealTime = true;

  constructor(format: FormatName, options: FormatOptions) {
    this.#options = options;
    this.#format = format;
  }

  /**
   * Validates and normalizes an event. A completion without a key gets the key of its invocation.
   * @throws BrokenRule with the line.
   */
  checked(written: HistoryEvent, line: number): HistoryEvent {
    const event = this.#checked(written, line);
    const { process } = written;
    if (process === 'nemesis') return event;
    const current = this.#renumbered.size === 0 ? process : (this.#renumbered.get(process) ?? process);
    if (event.type === 'info' && written.type === 'ok') this.#renumbered.set(process, current + processStep);
    return current === process ? event : timed({ ...event, process: current }, event);
  }

  #checked(written: HistoryEvent, line: number): HistoryEvent {
    const { index, process, type } = written;
    if (index <= this.#lastIndex) throw outOfOrder(index, this.#lastIndex, line);
    this.#lastIndex = index;
    if (process === 'nemesis') {
      this.hasRealTime &&= !marksNoRealTime(written);
      return written;
    }
    const invocation = this.#open.get(process);
    if (invocation === null) throw retired(process, line);
    const f = this.#names.functionOf(process, type, written.f, written.value);
    const named = f === written.f ? written : { ...written, f };
    if (type === 'invoke') {
      if (invocation !== undefined) throw busy(process, f, invocation, line);
      // Add the null placeholders to the reads of a transaction. Only our own format needs this, because the readers of
      // the other formats have already added them.
      const isOwn = f === 'txn' && this.#format === 'jsonl';
      const normalized = isOwn ? withValue(named, withReadPlaceholders(named.value)) : named;
      this.#open.set(process, normalized);
      return timed(normalized, written);
    }
    if (type === 'info' && f !== invocation?.f && !isClientFunction(f)) throw helperStep(process, f, line);
    if (invocation === undefined) throw uninvoked(process, f, line);
    if (type === 'ok' && (written.error?.text ?? '') !== '') this.#options.onInterpretation?.('okWithError', line);
    if (written.final === true && invocation.final !== true)
      this.#options.onInterpretation?.('finalOnCompletion', line);
    const seen = observed(named, invocation, written.error ?? null, line, this.#options);
    const event = withoutErrorResult(seen, invocation, line, this.#options);
    if (f !== invocation.f || event.key !== invocation.key || f === 'cas') this.#compare(event, invocation, line);
    this.#open.set(process, seen.type === 'info' ? null : undefined);
    return timed(event.key !== null || invocation.key === null ? event : { ...event, key: invocation.key }, written);
  }

  /** Checks that a completion matches its invocation. */
  #compare({ process, type, f, key, value }: HistoryEvent, invocation: HistoryEvent, line: number): void {
    if (invocation.f !== f) throw broken(line, `process ${process} completes ${f}, but invoked ${invocation.f}`);
    if (key !== null && !sameValue(key, invocation.key)) {
      const [one, other] = [key, invocation.key].map(showKey(key) === showKey(invocation.key) ? showValue : showKey);
      throw broken(line, `process ${process} completes ${f} on key ${one}, but invoked it on key ${other}`);
    }
    // Validate cas results only in our own format. In the other formats, the data type reports the results that it
    // cannot read.
    if (this.#format === 'jsonl' && f === 'cas' && type === 'ok' && !isCasResult(value)) {
      const found = showValue(value).slice(0, 60);
      throw broken(line, `expected the result of a cas to be {"swapped": true or false}, found ${found}`);
    }
  }
}

/** Copies the time as written from the original event to a modified copy. */
const timed = (event: HistoryEvent, written: HistoryEvent): HistoryEvent =>
  event === written ? event : withWrittenTime(event, writtenTime(written));

const outOfOrder = (index: number, last: number, line: number): BrokenRule =>
  index === last
    ? broken(line, `duplicate index ${index}; give each event a unique index, or omit all indices`)
    : broken(line, `expected an index above ${last}, found ${index}; indices must increase`);

const retired = (process: number, line: number): BrokenRule =>
  broken(
    line,
    `process ${process} acts again after its info; use a new process number after an indeterminate operation`,
  );

const busy = (process: number, f: string, invocation: HistoryEvent, line: number): BrokenRule =>
  broken(
    line,
    `process ${process} invokes ${f} while its ${invocation.f} is in progress; give concurrent clients different process numbers`,
  );

/** The error for an `info` event that only logs a step. It cannot be skipped, because the step may have changed data. */
const helperStep = (process: number, f: string, line: number): BrokenRule =>
  broken(
    line,
    `process ${process} logs ${f} as info without having invoked it. If that step changes no data, remove its events, or give them a named process such as "helper". Otherwise, record an invoke event before it`,
  );

const isCasResult = (value: Value): boolean => typeof fieldOf(value, 'swapped') === 'boolean';

/** The error for a completion without an earlier invocation. */
export const uninvoked = (process: number, f: string, line: number): BrokenRule =>
  broken(
    line,
    `process ${process} completes ${f} without having invoked it; is the start of the history missing? Each operation needs an invoke event before its completion`,
  );

const broken = (line: number, message: string): BrokenRule => new BrokenRule(`Line ${line}: ${message}`, { line });
