/**
 * Determines whether a history could have revealed a violation. If no operation succeeded, every order is legal. If no
 * process observed another process's write, almost every order is legal. Writes are tracked only until the first such
 * observation, which usually happens early.
 */
import { indexedFunctions } from '../consistency/index/normalize-results.ts';
import { partFunction } from '../data-types/cells.ts';
import { elementsOf, strictEffectsOf } from '../data-types/effects.ts';
import { ByProcess } from '../formats/events/by-process.ts';
import { partsIn, tookEffect } from '../history/results.ts';
import type { HistoryEvent, Value } from '../history/operation.ts';
import { valueKey, type ValueKey, isList, sameValue } from '../history/value.ts';
import { createOperation } from '../intake/packed-operations.ts';
import { isInvariant, type FileModel } from '../invariants/catalogue.ts';
import type { FileAnalysis } from './file-options.ts';
import { TypeMismatchFinder } from './type-mismatch.ts';
import { MalformedOperation } from '../data-types/malformed.ts';

/** Maximum number of written values to track. Beyond it, `observed` is undefined. */
const maxWritten = 100_000;

/** Bounds the memory for histories in which no collection grows. */
const maxEarlyElements = 1000;

export type Observations = Pick<
  FileAnalysis,
  'succeeded' | 'observed' | 'hasObservation' | 'ignoredResults' | 'typeMismatch'
>;

export class ObservationTracker {
  readonly #model: FileModel | undefined;
  /**
   * Whether every result depends on all earlier operations. Any two processes with successful operations then count as
   * having observed each other.
   */
  readonly #isCumulative: boolean;
  readonly #results: ResultTracker;
  readonly #types = new TypeMismatchFinder();
  #succeeded = 0;
  #observed: boolean | undefined = false;
  readonly #successful = new Set<number>();
  readonly #open = new Map<number, HistoryEvent>();
  /** Maps each value to the process that wrote it, or to `severalProcesses` if more than one did. */
  readonly #writers = new Map<ValueKey, number>();
  /** Maps each value that was read before any write of it to the reading process, or to `severalProcesses`. */
  readonly #earlyReaders = new Map<ValueKey, number>();
  /**
   * Whether a process read a value before another process invoked a write of that value. The read may have seen that
   * write or the initial value, so it is unknown whether the read observed another process.
   */
  #mayHaveObserved = false;

  /** `model` is undefined when checking consistency models, which apply to registers and lists. */
  constructor(model?: FileModel) {
    this.#model = model;
    this.#isCumulative = model !== undefined && cumulativeModels.has(model);
    this.#results = new ResultTracker(model);
    // Invariant checkers decide for themselves whether the history could have revealed a violation, so `observed` is
    // not tracked for them.
    if (model !== undefined && isInvariant(model)) this.#observed = undefined;
  }

  add(event: HistoryEvent): void {
    const { process, type } = event;
    if (process === 'nemesis') return;
    this.#results.add(process, event);
    this.#types.add(event);
    if (type === 'ok') {
      this.#succeeded++;
      if (this.#successful.size < 2) this.#successful.add(process);
    }
    if (this.#observed !== false) return;
    if (this.#isCumulative && this.#successful.size > 1) return this.#settle(true);
    // Without a model, only the values of registers and lists can be traced to their writers.
    if (this.#model === undefined && event.f !== 'txn' && !indexedFunctions.has(event.f))
      return this.#settle(undefined);
    try {
      if (type === 'invoke') this.#invoke(process, event);
      else this.#complete(process, event);
    } catch (error) {
      if (!(error instanceof MalformedOperation)) throw error;
      // Ignore the malformed event here; the check reports it.
      this.#settle(undefined);
    }
  }

  summary(): Observations {
    const observed = this.#isCumulative ? this.#successful.size > 1 : this.#observed;
    const isKnown = observed === true || (observed === false && !this.#mayHaveObserved);
    return {
      succeeded: this.#succeeded,
      ...(isKnown && { observed }),
      ...this.#results.summary(),
      ...this.#types.summary(),
    };
  }

  #invoke(process: number, event: HistoryEvent): void {
    this.#open.set(process, event);
    for (const { key, value } of strictEffectsOf(createOperation(event, undefined, noPositions)).attempts) {
      const name = writeKey(key, value);
      addProcess(this.#writers, name, process);
      this.#mayHaveObserved ||= (this.#earlyReaders.get(name) ?? process) !== process;
    }
    if (this.#writers.size > maxWritten) this.#settle(undefined);
  }

  #complete(process: number, event: HistoryEvent): void {
    const invocation = this.#open.get(process);
    this.#open.delete(process);
    if (invocation === undefined || event.type !== 'ok') return;
    for (const { key, value } of strictEffectsOf(createOperation(invocation, event, noPositions)).reads)
      for (const element of elementsOf(value)) {
        const name = writeKey(key, element);
        const writer = this.#writers.get(name);
        if (writer === undefined) addProcess(this.#earlyReaders, name, process);
        else if (writer !== process) return this.#settle(true);
      }
    if (this.#earlyReaders.size > maxWritten) this.#settle(undefined);
  }

  #settle(observed: boolean | undefined): void {
    this.#observed = observed;
    this.#open.clear();
    this.#writers.clear();
    this.#earlyReaders.clear();
  }
}

const cumulativeModels: ReadonlySet<FileModel> = new Set(['counter', 'mutex', 'owned-lock', 'append-string']);

const severalProcesses = -1;

const addProcess = (byValue: Map<ValueKey, number>, name: ValueKey, process: number): void =>
  void byValue.set(name, (byValue.get(name) ?? process) === process ? process : severalProcesses);

/** Placeholder positions for `createOperation`. The tracker never reads them. */
const noPositions = { called: 0, returned: 0 };

/** A longer write is tracked by its hash. Otherwise the tracker could hold all values of a file that exceeds the heap. */
const maxKeyLength = 100;

function writeKey(key: Value, value: Value): ValueKey {
  const name = valueKey([key, value]);
  return typeof name === 'string' && name.length > maxKeyLength ? hashText(name) : name;
}

/** Returns 53 bits, from two FNV-1a hashes with different multipliers. */
function hashText(text: string): number {
  let low = 0x81_1c_9d_c5;
  let high = low;
  for (let at = 0; at < text.length; at++) {
    const code = text.charCodeAt(at);
    low = Math.imul(low ^ code, 0x01_00_01_93);
    high = Math.imul(high ^ code, 0x5b_d1_e9_95);
  }
  return (high >>> 11) * 2 ** 32 + (low >>> 0);
}

// The predicates below compare names directly, because they run for every event and a set lookup is slower.

/** Whether the function's result reveals only whether the call took effect, and nothing else about the state. */
const isBlind = (f: string): boolean =>
  f === 'write' || f === 'put' || f === 'delete' || f === 'append' || f === 'enqueue' || f === 'release';
/** Whether the function's result may reveal state, such as the new count or whether a set changed. */
const isReporting = (f: string): boolean => f === 'add' || f === 'remove';
/** Whether the function adds to a collection. A read that precedes the first such call cannot reveal a lost element. */
const isGrowing = (f: string): boolean => f === 'add' || f === 'append' || f === 'enqueue';

/**
 * Determines whether a history has any result that the check can verify, and counts the results that the check ignores.
 * For example, a history of plain writes passes whatever the store did, because a write is legal in every state.
 */
export class ResultTracker {
  readonly #model: FileModel | undefined;
  readonly #invocations = new ByProcess<HistoryEvent>();
  #hasObservation = false;
  #hasGrown = false;
  /**
   * The elements that were read before the first update started. Models that ignore real time allow such a read to
   * observe a later update that adds the element.
   */
  readonly #earlyElements = new Set<ValueKey>();
  #ignored: FileAnalysis['ignoredResults'];

  /** `model` is undefined when checking consistency models. */
  constructor(model: FileModel | undefined) {
    this.#model = model;
  }

  add(process: number, event: HistoryEvent): void {
    const { type, f, value } = event;
    if (type === 'invoke') {
      if (isBlind(f) || isReporting(f)) this.#invocations.set(process, event);
      if (!this.#hasGrown && (isGrowing(f) || (f === 'txn' && somePart(value, isAppend)))) {
        this.#hasGrown = true;
        this.#hasObservation = false;
      }
      this.#hasObservation ||= isGrowing(f) && this.#earlyElements.has(valueKey(value));
    } else if (type !== 'ok') return;
    else if (f === 'txn') {
      this.#hasObservation ||= somePart(value, isRead);
      // A read that returns a value also proves that the collection has grown. This matters in a history without real
      // time, where a read may be listed before the append that it saw.
      this.#hasGrown ||= somePart(value, hasValue);
    } else if (!isBlind(f) && !isReporting(f)) this.#addRead(f, value);
    else if (value !== null) this.#addResult(this.#invocations.get(process) as HistoryEvent, value);
    else this.#hasObservation ||= f === 'release';
  }

  summary(): Pick<FileAnalysis, 'hasObservation' | 'ignoredResults'> {
    const ignoredResults = this.#ignored;
    return { hasObservation: this.#hasObservation, ...(ignoredResults === undefined ? {} : { ignoredResults }) };
  }

  #addRead(f: string, result: Value): void {
    this.#hasObservation = true;
    if (this.#hasGrown || result === null || this.#earlyElements.size > maxEarlyElements) return;
    for (const element of f === 'dequeue' ? [result] : isList(result) ? result : [])
      this.#earlyElements.add(valueKey(element));
  }

  #addResult({ index, f, value: input }: HistoryEvent, result: Value): void {
    // Without an argument, an owned lock takes the owner from the result.
    const isEcho = sameValue(result, input) || (this.#model === 'owned-lock' && input === null);
    const isCount =
      this.#model === 'counter' && typeof result !== 'object' && tookEffect(result, 'added') === undefined;
    const isPresence = this.#model === 'set' && typeof result === 'boolean';
    const isRefusal = tookEffect(result, f === 'write' ? 'written' : 'deleted') === false && hasCurrent(result);
    if (isCount || isPresence || isRefusal || f === 'release') this.#hasObservation = true;
    if (isCount || isEcho || isRefusal || acknowledgements.some((name) => tookEffect(result, name) !== undefined))
      return;
    // Do not count this result as ignored: the linearizable set and counter reject unrecognized results themselves.
    if (isReporting(f) && !isList(result) && !(this.#model !== undefined && isInvariant(this.#model))) return;
    const { count = 0, first = { operation: index, f, result } } = this.#ignored ?? {};
    this.#ignored = { count: count + 1, first };
  }
}

const acknowledgements = ['written', 'deleted', 'released'];

const hasCurrent = (result: Value): boolean => typeof result === 'object' && result !== null && 'current' in result;

const somePart = (transaction: Value, fits: (part: Value) => boolean): boolean =>
  partsIn(transaction)?.some(fits) === true;

const functionOf = (part: Value): string | undefined => (isList(part) ? partFunction(part[0] ?? null) : undefined);

const isAppend = (part: Value): boolean => functionOf(part) === 'append';

/** Whether a part of a transaction observes state. */
const isRead = (part: Value): boolean => functionOf(part) !== 'w' && !isAppend(part);

function hasValue(part: Value): boolean {
  const value = isList(part) ? (part[2] ?? null) : null;
  return isList(value) ? value.length > 0 : value !== null;
}
