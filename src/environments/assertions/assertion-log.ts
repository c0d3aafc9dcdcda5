/** Turns the assertions that the nodes and services of one run have written into observations. */
import { type Property, maxProperties } from '../../core/observed/assertions.ts';
import type { Observation } from '../../core/observed/observations.ts';
import { seconds } from '../../core/time.ts';
import { quoteLine } from '../crash-excerpt.ts';
import { Lines, decodeLines } from '../lines.ts';
import {
  type AssertionLine,
  type Malformed,
  parseAssertionLine,
  readDetails,
  splitMessages,
} from './assertion-line.ts';
import { maxAssertionBytes } from './assertion-output.ts';

/**
 * The SDKs report only the first failure of each process, but a program without one may report every evaluation. A
 * node's repeats are worth keeping if they are far apart, because a fault may excuse only some of them.
 */
const repeats = { gap: seconds(1), most: 20 };

/** The most failures that a run records. */
const maxFailures = 1000;

interface Writer {
  /** The unfinished line of the current incarnation. */
  lines: Lines;
  isInLine: boolean;
  bytes: number;
  malformed: number;
  /** The first malformed line. */
  first?: Malformed & { readonly example: string };
  hasNativeLibrary?: true;
  /** Why harness has missed some of the lines, apart from a flood. */
  gap?: 'many-failures' | 'lost-connection';
  /** For each id, how many failures of the current incarnation were recorded, and when the last one was. */
  readonly failures: Map<string, { readonly count: number; readonly at: number }>;
}

export class AssertionLog {
  readonly #now: () => number;
  readonly #onFailure: (failure: Observation) => void;
  readonly #writers = new Map<string, Writer>();
  readonly #properties = new Map<string, Property>();
  #failures = 0;

  constructor(now: () => number, onFailure: (failure: Observation) => void) {
    this.#now = now;
    this.#onFailure = onFailure;
  }

  /** Returns the function that receives the output of a new incarnation. */
  open(node: string): (bytes: Buffer) => void {
    // A kill may have cut off the last line of the previous incarnation.
    Object.assign(this.#writer(node), { lines: new Lines(Infinity), isInLine: false, failures: new Map() });
    return (bytes) => this.add(node, bytes);
  }

  /** `age` is the time since the bytes were written. They must not change afterward. */
  add(node: string, bytes: Buffer, age: number = 0): void {
    const writer = this.#writer(node);
    const allowed = bytes.subarray(0, Math.max(0, maxAssertionBytes - writer.bytes));
    writer.bytes += bytes.length;
    if (allowed.length === 0) return;
    writer.isInLine = allowed.at(-1) !== '\n'.charCodeAt(0);
    const at = Math.max(0, Math.round(this.#now() - age));
    for (const line of decodeLines(writer.lines.push(allowed) ?? Buffer.alloc(0))) this.#read(node, writer, line, at);
  }

  /** Records that the node has the library that takes its assertions in place of the file. */
  foundNativeLibrary(node: string): void {
    this.#writer(node).hasNativeLibrary = true;
  }

  /** Records that some lines of the node may have been lost on their way from its container. */
  lostConnection(node: string): void {
    this.#writer(node).gap = 'lost-connection';
  }

  /** Lists the properties, and what could not be read. Empty if no program has written anything. */
  finalObservations(): readonly Observation[] {
    const properties = [...this.#properties.values()];
    return [
      ...(properties.length === 0 ? [] : [{ kind: 'properties', properties } as const]),
      ...[...this.#writers].flatMap(([node, writer]) => listUnread(node, writer)),
    ];
  }

  #read(node: string, writer: Writer, line: string, at: number): void {
    const assertion = line.trim() === '' ? null : parseAssertionLine(line);
    if (assertion === null) return;
    if ('problem' in assertion) {
      const parts = splitMessages(line);
      if (parts[0] !== line) return parts.forEach((part) => this.#read(node, writer, part, at));
      writer.malformed++;
      writer.first ??= { ...assertion, example: quoteLine(line) };
      return;
    }
    this.#count(assertion);
    const { event, ...failed } = assertion;
    const { count = 0, at: lastAt = -Infinity } = writer.failures.get(failed.id) ?? {};
    if (event !== 'failed' || count >= repeats.most || at - lastAt < repeats.gap) return;
    if (++this.#failures > maxFailures) return void (writer.gap = 'many-failures');
    writer.failures.set(failed.id, { count: count + 1, at });
    this.#onFailure({ kind: 'failed-assertion', node, at, ...failed, details: readDetails(line) });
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
      isInLine: false,
      bytes: 0,
      malformed: 0,
      failures: new Map(),
    };
    this.#writers.set(node, writer);
    return writer;
  }
}

function listUnread(node: string, writer: Writer): readonly Observation[] {
  const { bytes, isInLine, malformed: count, first, hasNativeLibrary, gap } = writer;
  const kind = 'unread-assertions';
  const isFlood = bytes > maxAssertionBytes;
  return [
    // Some SDKs use the library only under further conditions, such as cgo in Go.
    ...(hasNativeLibrary && bytes === 0 ? [{ kind, node, because: 'native-library' } as const] : []),
    ...(isFlood ? [{ kind, node, because: 'flood', limit: maxAssertionBytes } as const] : []),
    ...(first === undefined ? [] : [{ kind, node, because: 'malformed', count, ...first } as const]),
    ...(gap === undefined ? [] : [{ kind, node, because: gap } as const]),
    ...(isInLine && !isFlood ? [{ kind, node, because: 'unfinished-line' } as const] : []),
  ];
}
