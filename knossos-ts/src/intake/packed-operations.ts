/**
 * Stores the operations of a streamed history in columns, with every field that an `Operation` needs. This takes about
 * 50 bytes per operation instead of 250 for two event objects, and leaves nothing for the garbage collector to
 * traverse.
 */
import type { HistoryEvent, Operation, Value } from '../history/operation.ts';
import { isList } from '../history/value.ts';
import { FloatColumn, IntColumn, NarrowColumn } from './columns.ts';

/**
 * The limit for integers that are stored directly. Every value is stored as an integer code, and common values get
 * small codes. A non-negative integer below this limit is its own code. An even negative code refers to a pair of such
 * integers in `#pairs`. An odd negative code refers to any other value, in `#others`.
 */
const limit = 2 ** 30;

/** Marks an operation whose duration does not fit in `#durations`. Its end time is stored in `#otherEnds` instead. */
const other = -1;

/** The most common cas results. */
const resultsOfCas: readonly Value[] = [{ swapped: true }, { swapped: false }];

/** The event types. The lowest two bits of each entry in `#types` are an index into this list. */
const types = ['invoke', 'ok', 'fail', 'info'] as const;

export interface OperationValues {
  readonly input: Value;
  /** Null unless the operation is ok. */
  readonly output: Value;
}

export class PackedOperations {
  /**
   * The difference between an event's `index` and its position in the history. It rarely changes, so an entry is added
   * only when it does, with the new `offset` and the first position to which it applies.
   */
  readonly #offsets: { readonly from: number; readonly offset: number }[] = [];
  readonly #processes = new NarrowColumn();
  /** The process ids that do not fit in a signed 32-bit integer, by operation number. */
  readonly #largeProcesses = new Map<number, number>();
  /**
   * For each operation, its kind and completion type packed into one number: 4 * the kind's number (see `KindTable`) +
   * the type's index in `types`. The type is `invoke` until the operation completes.
   */
  readonly #types = new NarrowColumn();
  readonly #kinds = new KindTable();
  readonly #inputs = new NarrowColumn();
  readonly #outputs = new NarrowColumn();
  readonly #invokedAt = new FloatColumn();
  /**
   * The duration of each operation in nanoseconds, as an unsigned 32-bit integer. A duration that cannot be stored
   * exactly is marked as `other`.
   */
  readonly #durations = new IntColumn();
  /** The completion times of the operations whose duration is marked as `other`. */
  readonly #otherEnds = new Map<number, number>();
  #offset = 0;
  readonly #pairs = new IntColumn();
  /**
   * The values that are neither small integers nor pairs of small integers. The most common values come first, so that
   * they get small codes.
   */
  readonly #others: Value[] = [null, ...resultsOfCas];
  readonly #keepsEvents: boolean;

  /** With `keepsEvents`, errors and the values of failed operations are stored too, so that events can be rebuilt. */
  constructor(keepsEvents: boolean = false) {
    this.#keepsEvents = keepsEvents;
  }

  /** Adds the next operation. `isHeld` is true if its values are stored elsewhere. */
  invoked(event: HistoryEvent, process: number, position: number, isHeld: boolean): void {
    const { index, node } = event;
    if (index - position !== this.#offset) this.#recordOffset(index, position);
    if ((process | 0) !== process) this.#largeProcesses.set(this.#types.length, process);
    this.#processes.push(process | 0);
    this.#types.push(this.#kinds.numberOf(event.f, undefined, node) * 4);
    this.#inputs.push(isHeld ? 0 : this.#codeOf(event.value));
    this.#outputs.push(0);
    this.#invokedAt.push(event.time);
    this.#durations.push(0);
  }

  completed(operation: number, event: HistoryEvent, position: number, isHeld: boolean): void {
    const { index, type, value, time, f, node } = event;
    if (index - position !== this.#offset) this.#recordOffset(index, position);
    const { invocationNode } = this.#kindOf(operation);
    const kind = this.#kinds.numberOf(f, node, invocationNode, this.#keepsEvents ? event.error : undefined);
    this.#types.set(operation, kind * 4 + (type === 'ok' ? 1 : types.indexOf(type)));
    if ((type === 'ok' || this.#keepsEvents) && !isHeld) this.#outputs.set(operation, this.#codeOf(value));
    this.#complete(operation, time);
  }

  /** Returns the name of an operation's function. */
  f(operation: number): string {
    return this.#kindOf(operation).f;
  }

  /** The index of the event at a position. */
  indexAt(position: number): number {
    if (this.#offsets.length === 0) return position;
    let low = 0;
    let high = this.#offsets.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#offsets[middle]?.from ?? 0) <= position) low = middle + 1;
      else high = middle;
    }
    return position + (this.#offsets[low - 1]?.offset ?? 0);
  }

  hasFunction(f: string): boolean {
    return this.#kinds.hasFunction(f);
  }

  /** Builds an operation object. `held` supplies its values if they are stored elsewhere. */
  operation(
    number: number,
    key: Value,
    { called, returned }: { readonly called: number; readonly returned: number },
    held?: OperationValues,
  ): Operation {
    const { f, node, invocationNode } = this.#kindOf(number);
    const recorded = this.#typeOf(number);
    const type = recorded === 'invoke' ? 'info' : recorded;
    return withNode(node ?? invocationNode, {
      id: this.indexAt(called),
      process: this.#processOf(number),
      f,
      key,
      input: held === undefined ? this.#valueOf(this.#inputs.get(number)) : held.input,
      type,
      output: type === 'ok' ? this.#outputOf(number, held) : null,
      called,
      returned: type === 'info' ? Infinity : returned,
      invokedAt: this.#invokedAt.cells[number] as number,
      completedAt: recorded === 'invoke' ? Infinity : this.#endOf(number),
    });
  }

  /** Rebuilds the invocation of an operation, given its position. */
  invocation(number: number, key: Value, position: number): HistoryEvent {
    const { f, invocationNode } = this.#kindOf(number);
    const index = this.indexAt(position);
    const process = this.#processOf(number);
    const time = this.#invokedAt.cells[number] as number;
    const value = this.#valueOf(this.#inputs.get(number));
    const event: HistoryEvent = { index, time, process, type: 'invoke', f, key, value };
    return invocationNode === undefined ? event : { ...event, node: invocationNode };
  }

  /** Rebuilds the completion of an operation, given its position. Requires `keepsEvents`. */
  completion(number: number, key: Value, position: number): HistoryEvent {
    const { f, node, error } = this.#kindOf(number);
    const index = this.indexAt(position);
    const process = this.#processOf(number);
    const type = this.#typeOf(number);
    const time = this.#endOf(number);
    const value = this.#outputOf(number);
    // Each shape of event has its own object literal, because object spread would take five times as long.
    if (error === undefined)
      return node === undefined
        ? { index, time, process, type, f, key, value }
        : { index, time, process, type, f, key, value, node };
    return node === undefined
      ? { index, time, process, type, f, key, value, error }
      : { index, time, process, type, f, key, value, error, node };
  }

  #outputOf(number: number, held?: OperationValues): Value {
    return held === undefined ? this.#valueOf(this.#outputs.get(number)) : held.output;
  }

  #complete(operation: number, time: number): void {
    const start = this.#invokedAt.cells[operation] as number;
    const duration = time - start;
    const isExact = duration >= 0 && duration < 2 ** 32 - 1 && start + (duration >>> 0) === time;
    this.#durations.cells[operation] = isExact ? duration : other;
    if (!isExact) this.#otherEnds.set(operation, time);
  }

  #endOf(operation: number): number {
    const duration = this.#durations.cells[operation] as number;
    if (duration === other) return this.#otherEnds.get(operation) as number;
    return (this.#invokedAt.cells[operation] as number) + (duration >>> 0);
  }

  #recordOffset(index: number, position: number): void {
    this.#offset = index - position;
    this.#offsets.push({ from: position, offset: this.#offset });
  }

  #kindOf(operation: number): Kind {
    return this.#kinds.get(this.#types.get(operation) >>> 2);
  }

  #typeOf(operation: number): HistoryEvent['type'] {
    return types[this.#types.get(operation) & 3] ?? 'invoke';
  }

  #processOf(operation: number): number {
    return this.#largeProcesses.get(operation) ?? this.#processes.get(operation);
  }

  #codeOf(value: Value): number {
    if (isSmall(value)) return value;
    if (isList(value) && value.length === 2 && isSmall(value[0]) && isSmall(value[1])) {
      this.#pairs.push(value[0]);
      this.#pairs.push(value[1]);
      return -this.#pairs.length;
    }
    const result = swappedIn(value);
    const index = value === null ? 0 : result === undefined ? this.#others.push(value) - 1 : result ? 1 : 2;
    return -1 - 2 * index;
  }

  #valueOf(code: number): Value {
    if (code >= 0) return code;
    if (code % 2 !== 0) return this.#others[(-1 - code) / 2] ?? null;
    return [this.#pairs.cells[-code - 2] as number, this.#pairs.cells[-code - 1] as number];
  }
}

const isSmall = (value: Value | undefined): value is number =>
  typeof value === 'number' && (value | 0) === value && value < limit && value >= 0 && !Object.is(value, -0);

/**
 * Returns the `swapped` field if the value is exactly `{swapped: true}` or `{swapped: false}`, and undefined otherwise.
 */
function swappedIn(value: Value): boolean | undefined {
  if (typeof value !== 'object' || value === null || isList(value)) return undefined;
  for (const name in value) if (name !== 'swapped') return undefined;
  const { swapped: result } = value;
  return typeof result === 'boolean' ? result : undefined;
}

interface Kind {
  readonly f: string;
  /** The node recorded in the completion. */
  readonly node: string | undefined;
  /** The node recorded in the invocation. Few invocations record one. */
  readonly invocationNode: string | undefined;
  readonly error: HistoryEvent['error'];
}

const maxLinearSearch = 4;

/**
 * Assigns a number to each kind of operation. A kind is a combination of function, nodes and error, and many operations
 * share the same kind. Each operation then stores a single number instead of several references.
 */
class KindTable {
  readonly #kinds: Kind[] = [];
  /** The numbers of the kinds without an error or an invocation node (the common case), by function and node. */
  readonly #plain = new Map<string, Map<string | undefined, number>>();
  /** The kinds that have an error or an invocation node. */
  readonly #others = new Map<string, number>();

  numberOf(f: string, node?: string, invocationNode?: string, error?: HistoryEvent['error']): number {
    const kinds = this.#kinds;
    // Most histories have only a few kinds, and a linear search over those is faster than a map.
    for (let number = 0; number < kinds.length && number < maxLinearSearch; number++) {
      const kind = kinds[number] as Kind;
      if (kind.f === f && kind.node === node && kind.invocationNode === invocationNode && kind.error === error)
        return number;
    }
    return this.#lookUp(f, node, invocationNode, error);
  }

  #lookUp(f: string, node?: string, invocationNode?: string, error?: HistoryEvent['error']): number {
    if (invocationNode === undefined && error === undefined) {
      let nodes = this.#plain.get(f);
      if (nodes === undefined) this.#plain.set(f, (nodes = new Map()));
      let number = nodes.get(node);
      if (number === undefined) nodes.set(node, (number = this.#add({ f, node, invocationNode, error })));
      return number;
    }
    const name = JSON.stringify([f, node, invocationNode, error?.code, error?.text]);
    let number = this.#others.get(name);
    if (number === undefined) this.#others.set(name, (number = this.#add({ f, node, invocationNode, error })));
    return number;
  }

  get(number: number): Kind {
    return this.#kinds[number] as Kind;
  }

  hasFunction(f: string): boolean {
    return this.#kinds.some((kind) => kind.f === f);
  }

  #add(kind: Kind): number {
    return this.#kinds.push(kind) - 1;
  }
}

/** Builds an operation from its two events and their positions. Without a completion, the operation is `info`. */
export function createOperation(
  invocation: HistoryEvent,
  completion: HistoryEvent | undefined,
  { called, returned }: { readonly called: number; readonly returned: number },
): Operation {
  const type = completion === undefined || completion.type === 'invoke' ? 'info' : completion.type;
  return withNode(completion?.node ?? invocation.node, {
    id: invocation.index,
    process: invocation.process as number,
    f: invocation.f,
    key: invocation.key,
    input: invocation.value,
    type,
    output: type === 'ok' && completion !== undefined ? completion.value : null,
    called,
    returned: type === 'info' ? Infinity : returned,
    invokedAt: invocation.time,
    completedAt: completion?.time ?? Infinity,
  });
}

/**
 * Returns the operation with its node set. Each field is copied explicitly, because object spread would dominate the
 * time to check a small history.
 */
function withNode(node: string | undefined, operation: Omit<Operation, 'node'>): Operation {
  if (node === undefined) return operation;
  const { id, process, f, key, input, type, output, called, returned, invokedAt, completedAt } = operation;
  return { id, process, f, key, input, type, output, called, returned, invokedAt, completedAt, node };
}
