/** Records the store operations of an existing test as a history for `harness check`. */
import { closeSync, mkdirSync, openSync, readSync, statSync, writeSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { type Value, type HistoryEvent, formatJsonLine, overlappingCalls } from 'knossos-ts';
import { httpFailure, isRefused, formatErrorChain } from './failures.ts';

type Call<T> = () => T | Promise<T>;
type Key = string | number;

/**
 * Runs `call`, which performs the operation on the store, and records it. The result or error of `call` is passed
 * through. `Refused` means that the operation definitely did not happen; any other error means that it may have.
 */
export interface Recorder {
  /** Records whether the value was swapped. */
  (f: 'cas', key: Key, from: unknown, to: unknown, call: Call<boolean>): Promise<boolean>;
  /** Records whether the key was new. */
  (f: 'insert', key: Key, value: unknown, call: Call<boolean>): Promise<boolean>;
  /** Records an update such as `write`, `add` or `enqueue`. The return value is not recorded. */
  <T>(f: Update, key: Key, value: unknown, call: Call<T>): Promise<T>;
  /** If `acquire` or `release` returns false, it is recorded as refused. */
  <T>(f: 'delete' | 'acquire' | 'release', key: Key, call: Call<T>): Promise<T>;
  /** Records the return value. Null and undefined both mean that there is no value. */
  <T>(f: 'read' | 'dequeue', key: Key, call: Call<T>): Promise<T>;
}

type Update = 'write' | 'append' | 'add' | 'remove' | 'enqueue';

const resultKinds: { readonly [f: string]: 'swapped' | 'inserted' | 'returned' } = {
  cas: 'swapped',
  insert: 'inserted',
  read: 'returned',
  dequeue: 'returned',
};

/**
 * Creates a recorder that writes to `path`. Use one recorder per client. Several recorders may share a file, which is
 * truncated when the program first opens it. If calls to one recorder overlap, each gets its own process, and
 * session-based models are not checked.
 * @throws Error if the file has other contents than a recorded history.
 */
export function recorder(path: string): Recorder {
  const file = HistoryFile.at(path);
  /** The history's process numbers that have no operation in progress. */
  const idle = [file.newProcess()];
  let running = 0;

  async function record(f: string, key: Key, ...rest: readonly unknown[]): Promise<unknown> {
    const call = rest.at(-1);
    if (typeof call !== 'function')
      throw new TypeError(`The last argument of record('${f}', ...) must be the function that performs the operation.`);
    const inputs = rest.slice(0, -1).map((input) => recordable(input, `The ${f} of key ${key} was given`));
    const input: Value = f === 'cas' ? inputs : (inputs[0] ?? null);
    if (running > 0) file.markOverlap();
    const process = idle.pop() ?? file.newProcess();
    const event = { process, f, key };
    file.append({ ...event, type: 'invoke', value: input });
    running++;
    try {
      const result: unknown = await call();
      const failure = httpFailure(result);
      if (failure !== null) {
        file.append({ ...event, type: 'info', value: null, error: { code: null, text: failure } });
        idle.push(file.newProcess());
        return result;
      }
      file.append({ ...event, type: 'ok', value: toRecordedResult(f, key, result) });
      idle.push(process);
      return result;
    } catch (error) {
      const type = isRefused(error) ? 'fail' : 'info';
      file.append({ ...event, type, value: null, error: { code: null, text: formatErrorChain(error) } });
      // A process cannot be reused after an indeterminate operation, so the client continues as a new process.
      idle.push(type === 'fail' ? process : file.newProcess());
      throw error;
    } finally {
      running--;
    }
  }
  return record as Recorder;
}

function toRecordedResult(f: string, key: Key, result: unknown): Value {
  // The lock was not acquired or not released.
  if (result === false && (f === 'acquire' || f === 'release')) return false;
  const answer = resultKinds[f];
  if (answer === undefined) return null;
  if (answer === 'returned') return recordable(result, `The ${f} of key ${key} returned`);
  if (typeof result === 'boolean') return { [answer]: result };
  throw new TypeError(
    `The ${f} of key ${key} must return whether it ${answer} the value, true or false; got ${typeof result}.`,
  );
}

/** The maximum nesting depth that history parsers accept. */
const maxDepth = 200;

/**
 * Copies an input or result into a value that a history can store. Undefined becomes null. `what` is the start of the
 * error message, such as `The read of key x returned`.
 * @throws TypeError unless the value consists of strings, numbers, booleans, arrays and plain objects. Checkers compare
 * values, so a lossy copy could cause a false positive.
 */
function recordable(value: unknown, what: string, depth: number = 0): Value {
  if (value === undefined || value === null) return null;
  if (typeof value === 'string' || typeof value === 'boolean' || typeof value === 'bigint') return value;
  if (typeof value === 'number' && Number.isFinite(value)) return value;
  if (typeof value === 'object' && depth < maxDepth) {
    if (Array.isArray(value)) return value.map((item) => recordable(item, what, depth + 1));
    if (isPlain(value))
      return Object.fromEntries(
        Object.entries(value)
          .filter(([, field]) => field !== undefined)
          .map(([name, field]) => [name, recordable(field, what, depth + 1)]),
      );
  }
  throw new TypeError(
    `${what} ${describeValue(value)}, which cannot be recorded in a history. Use strings, numbers, booleans, arrays and plain objects.`,
  );
}

/** Whether the value is a plain object, even from another realm, such as a `fetch` result inside a test sandbox. */
function isPlain(value: object): boolean {
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === null || Object.getPrototypeOf(prototype) === null;
}

function describeValue(value: unknown): string {
  if (typeof value === 'number') return String(value);
  if (typeof value !== 'object' || value === null) return `a ${typeof value}`;
  const name = value.constructor.name;
  return isPlain(value) || Array.isArray(value) ? `an object nested more than ${maxDepth} levels deep` : `a ${name}`;
}

/** How many bytes of an existing file are read to decide whether it is a recording that may be overwritten. */
const sampleBytes = 2 ** 20;

/**
 * Matches a line that a recorder writes, but not a line of the history of a harness run, which also has the field `node`.
 */
const recordedLine =
  /^\{"index":\d+,"time":\d+,"process":(?:\d+|"nemesis"),"type":"\w+","f":"(?:[^"\\]|\\.)*","key":(?!.*,"node":"[^"]*"(?:,"final":true)?\}\r?$)/;

/** Whether a file is missing, empty or an earlier recording, so that overwriting it destroys nothing else. */
function mayOverwrite(path: string): boolean {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (stats?.isFile() !== true || stats.size === 0) return true;
  const sample = Buffer.alloc(Math.min(stats.size, sampleBytes));
  const file = openSync(path, 'r');
  try {
    readSync(file, sample);
  } finally {
    closeSync(file);
  }
  const lines = sample.toString('latin1').split('\n');
  // The end of the sample may cut a line short.
  if (lines.length > 1 && stats.size > sampleBytes) lines.pop();
  return lines.every((line) => line === '' || recordedLine.test(line));
}

/** The open history files, by absolute path. */
const opened = new Map<string, HistoryFile>();

/** An event without its index and time, which are assigned when it is written. */
type RecordedEvent = Omit<HistoryEvent, 'index' | 'time'>;

/** A history file shared by the recorders of one program. */
class HistoryFile {
  readonly #path: string;
  readonly #file: number;
  readonly #startTime = process.hrtime.bigint();
  #size = 0;
  #events = 0;
  #lastTime = -1;
  #processes = 0;
  #hasOverlap = false;

  private constructor(path: string) {
    if (!mayOverwrite(path))
      throw new Error(
        `${path} is not a history that a recorder has written, so it was not overwritten. Choose another path, or delete the file.`,
      );
    mkdirSync(dirname(path), { recursive: true });
    this.#path = path;
    this.#file = openSync(path, 'w');
  }

  /**
   * Returns the shared file for a path. Starts a new file on the first call, and again if the file has been deleted.
   */
  static at(given: string): HistoryFile {
    const path = resolve(given);
    const known = opened.get(path);
    if (known !== undefined && known.#sizeOnDisk() !== null) return known;
    if (known !== undefined) closeSync(known.#file);
    const file = new HistoryFile(path);
    opened.set(path, file);
    return file;
  }

  newProcess(): number {
    return this.#processes++;
  }

  /** Marks the history as having overlapping calls, so its processes do not correspond to client sessions. */
  markOverlap(): void {
    if (this.#hasOverlap) return;
    this.#hasOverlap = true;
    this.append({ process: 'nemesis', type: 'info', f: overlappingCalls, key: null, value: null });
  }

  /**
   * Writes the event synchronously, so that nothing is lost when the test exits.
   * @throws Error if the file cannot be written, was deleted, or is also being written by another program.
   */
  append(event: RecordedEvent): void {
    const size = this.#sizeOnDisk();
    if (size !== this.#size) {
      const what = size === null ? 'was deleted during recording' : 'is also being written by another program';
      throw new Error(`${this.#path} ${what}. Give each test file its own history file.`);
    }
    // Keep times strictly increasing, because events with equal times would count as concurrent.
    const time = Math.max(Number(process.hrtime.bigint() - this.#startTime), this.#lastTime + 1);
    const line = Buffer.from(`${formatJsonLine({ index: this.#events, time, ...event })}\n`);
    for (let at = 0; at < line.length;) at += writeSync(this.#file, line, at);
    this.#size += line.length;
    this.#events++;
    this.#lastTime = time;
  }

  #sizeOnDisk(): number | null {
    return statSync(this.#path, { throwIfNoEntry: false })?.size ?? null;
  }
}
