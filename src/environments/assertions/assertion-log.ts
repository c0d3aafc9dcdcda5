/** Turns the assertions that the nodes and services of one run have written into observations. */
import { type Property, maxProperties } from '../../core/observed/assertions.ts';
import type { Observation } from '../../core/observed/observations.ts';
import { seconds } from '../../core/time.ts';
import { quoteLine } from '../crash-excerpt.ts';
import { Lines, decodeLines } from '../lines.ts';
import {
  type AssertionLine,
  type Malformed,
  announcesBuffering,
  isUnfinished,
  parseAssertionLine,
  readDetails,
  splitMessages,
} from './assertion-line.ts';
import { maxAssertionBytes } from './assertion-output.ts';

/**
 * The SDKs report only the first failure of each process, but a program without one may report every evaluation. A
 * node's repeats are worth keeping if they are far apart, because a fault may excuse only some of them.
 */
const minRepeatGap = seconds(1);

/** The most failures that a run records. */
const maxFailures = 1000;

interface Writer {
  /** The unfinished line of the current incarnation. */
  readonly lines: Lines;
  /** When the last bytes were written. */
  writtenAt: number;
  /** Set if a process has ended in the middle of writing a line. */
  hasCutLine?: true;
  bytes: number;
  malformed: number;
  /** The first malformed line. */
  first?: Malformed & { readonly example: string };
  hasNativeLibrary?: true;
  /** Why harness has missed some of the lines, apart from a flood. */
  gap?: 'many-failures' | 'lost-connection' | 'unfinished-line' | 'buffering-sdk';
  /** When each assertion, by id, was last recorded as failing since the node last started. */
  readonly failedAt: Map<string, number>;
}

export class AssertionLog {
  readonly #now: () => number;
  readonly #onFailure: (failure: Observation) => void;
  /** The failed assertions in the lines that still lacked a newline when the run ended. */
  readonly #lastFailures: Observation[] = [];
  readonly #writers = new Map<string, Writer>();
  readonly #properties = new Map<string, Property>();
  #failures = 0;

  constructor(now: () => number, onFailure: (failure: Observation) => void) {
    this.#now = now;
    this.#onFailure = onFailure;
  }

  /** Returns the function that receives the output of a new incarnation. */
  open(node: string): (bytes: Buffer) => void {
    const writer = this.#writer(node);
    const { failures, isCut } = this.#readRest(node, writer);
    for (const failure of failures) this.#onFailure(failure);
    if (isCut) writer.hasCutLine = true;
    writer.failedAt.clear();
    return (bytes) => this.add(node, bytes);
  }

  /** `age` is the time since the bytes were written. They must not change afterward. */
  add(node: string, bytes: Buffer, age: number = 0): void {
    const writer = this.#writer(node);
    const allowed = bytes.subarray(0, Math.max(0, maxAssertionBytes - writer.bytes));
    writer.bytes += bytes.length;
    if (allowed.length === 0) return;
    writer.writtenAt = Math.max(0, Math.round(this.#now() - age));
    for (const line of decodeLines(writer.lines.push(allowed) ?? Buffer.alloc(0)))
      for (const failure of this.#read(node, writer, line)) this.#onFailure(failure);
  }

  /** Records that the node has the library that takes its assertions in place of the file. */
  foundNativeLibrary(node: string): void {
    this.#writer(node).hasNativeLibrary = true;
  }

  /** Records that some lines of the node may have been lost on their way from its container. */
  lostConnection(node: string): void {
    this.#writer(node).gap = 'lost-connection';
  }

  /**
   * Called at the end of a run. Returns the failed assertions in any unterminated last lines, the state of every
   * assertion, and the output that could not be read. Empty if no program has written anything.
   */
  finalObservations(): readonly Observation[] {
    for (const [node, writer] of this.#writers) {
      const { failures, isCut } = this.#readRest(node, writer);
      this.#lastFailures.push(...failures);
      if (isCut && writer.bytes <= maxAssertionBytes) writer.gap ??= 'unfinished-line';
    }
    const properties = [...this.#properties.values()];
    return [
      ...this.#lastFailures,
      ...(properties.length === 0 ? [] : [{ kind: 'properties', properties } as const]),
      ...[...this.#writers].flatMap(([node, writer]) => listUnread(node, writer)),
    ];
  }

  /** Reads the text after the last newline. `isCut` is set if it ends in the middle of a message. */
  #readRest(node: string, writer: Writer): { readonly failures: readonly Observation[]; readonly isCut: boolean } {
    const parts = splitMessages(writer.lines.push(Buffer.from('\n'))?.toString() ?? '');
    const isCut = isUnfinished(parts.at(-1) ?? '');
    return { failures: this.#readParts(node, writer, isCut ? parts.slice(0, -1) : parts), isCut };
  }

  /**
   * Reads a line that holds several JSON messages. A truncated message before another one means that a process died
   * while writing it, and its successor appended to the same file.
   */
  #readParts(node: string, writer: Writer, parts: readonly string[]): readonly Observation[] {
    return parts.flatMap((part, index) => {
      if (index === parts.length - 1 || !isUnfinished(part)) return this.#read(node, writer, part);
      writer.hasCutLine = true;
      return [];
    });
  }

  /** Parses one line, and returns the failed assertions in it. */
  #read(node: string, writer: Writer, line: string): readonly Observation[] {
    const assertion = line.trim() === '' ? null : parseAssertionLine(line);
    if (assertion === null && announcesBuffering(line)) writer.gap = 'buffering-sdk';
    if (assertion === null) return [];
    if ('problem' in assertion) {
      const parts = splitMessages(line);
      if (parts[0] !== line) return this.#readParts(node, writer, parts);
      writer.malformed++;
      writer.first ??= { ...assertion, example: quoteLine(line) };
      return [];
    }
    this.#count(assertion);
    const { event, ...failed } = assertion;
    const at = writer.writtenAt;
    if (event !== 'failed' || at - (writer.failedAt.get(failed.id) ?? -Infinity) < minRepeatGap) return [];
    if (++this.#failures > maxFailures) {
      writer.gap = 'many-failures';
      return [];
    }
    writer.failedAt.set(failed.id, at);
    return [{ kind: 'failed-assertion', node, at, ...failed, details: readDetails(line) }];
  }

  #count({ id, type, position, event }: AssertionLine): void {
    const known = this.#properties.get(id);
    if (known === undefined && this.#properties.size >= maxProperties) return;
    const isReached = event === 'reached' || event === 'failed';
    this.#properties.set(id, {
      id,
      type,
      position: isReached ? (position ?? known?.position) : (known?.position ?? position),
      isDeclared: known?.isDeclared === true || event === 'declared',
      seeds: isReached ? 1 : (known?.seeds ?? 0),
    });
  }

  #writer(node: string): Writer {
    const writer = this.#writers.get(node) ?? {
      lines: new Lines(Infinity),
      writtenAt: 0,
      bytes: 0,
      malformed: 0,
      failedAt: new Map(),
    };
    this.#writers.set(node, writer);
    return writer;
  }
}

function listUnread(node: string, writer: Writer): readonly Observation[] {
  const { bytes, hasCutLine, malformed: count, first, hasNativeLibrary, gap } = writer;
  const kind = 'unread-assertions';
  const isFlood = bytes > maxAssertionBytes;
  return [
    // Some SDKs use the library only under further conditions, such as cgo in Go.
    ...(hasNativeLibrary && bytes === 0 ? [{ kind, node, because: 'native-library' } as const] : []),
    ...(isFlood ? [{ kind, node, because: 'flood', limit: maxAssertionBytes } as const] : []),
    ...(first === undefined ? [] : [{ kind, node, because: 'malformed', count, ...first } as const]),
    ...(gap === undefined ? [] : [{ kind, node, because: gap } as const]),
    ...(hasCutLine ? [{ kind: 'cut-assertion', node } as const] : []),
  ];
}
