/**
 * Verifies a counterexample from the operations alone. The verifier checks that each edge of the cycle holds and that
 * each transaction committed. It deliberately shares no code with the checker. Each query scans the whole history,
 * which is slow but simple.
 */
import type { Operation, Value } from '../../history/operation.ts';
import { isList, sameValue, valueKey, type ValueKey } from '../../history/value.ts';
import type { DirectAnomaly, TransactionEdge } from '../anomalies.ts';
import type { TransactionModel } from '../models.ts';

/** Verifies a cycle. `history` holds all operations that were checked. */
export function verifyCycle(
  model: TransactionModel,
  cycle: readonly TransactionEdge[],
  history: readonly Operation[],
  initial: Value,
): boolean {
  const isClosed = cycle.every(({ to }, index) => to === cycle[(index + 1) % cycle.length]?.from);
  const allowed = cycle.every(
    ({ rule }) =>
      (rule !== 'realtime' || model === 'strict-serializable') && (rule !== 'process' || model !== 'serializable'),
  );
  const second = new Verifier(history, initial);
  return cycle.length > 1 && isClosed && allowed && cycle.every((edge) => second.holds(edge));
}

/**
 * Verifies a direct anomaly. The offending operation comes last in `involved`. For a lost update, the two writers come
 * last.
 */
export function verifyDirect(
  anomaly: DirectAnomaly,
  involved: readonly Operation[],
  history: readonly Operation[],
  initial: Value,
): boolean {
  const [one, other] = involved.slice(-2);
  const last = involved.at(-1);
  const second = new Verifier(history, initial);
  if (anomaly === 'lost-update' || anomaly === 'duplicate-version')
    return one !== undefined && other !== undefined && second.bothReplaced(one, other);
  if (last === undefined) return false;
  return second.isUnexplained(last) || (anomaly === 'internal' && contradictsItself(last));
}

class Verifier {
  readonly #history: readonly Operation[];
  readonly #initial: Value;
  /** The possible writers of each key. */
  readonly #writers = new Map<ValueKey, Writer[]>();

  constructor(history: readonly Operation[], initial: Value) {
    this.#history = history.filter(({ type }) => type !== 'fail');
    this.#initial = initial;
    for (const operation of this.#history)
      for (const key of keysIn(operation)) {
        const writers = this.#writers.get(valueKey(key)) ?? [];
        this.#writers.set(valueKey(key), writers);
        const writer = toWriter(operation, key);
        if (writer !== undefined && writers.at(-1)?.operation !== operation) writers.push(writer);
      }
  }

  holds({ from, to, rule }: TransactionEdge): boolean {
    const first = this.#find(from);
    const second = this.#find(to);
    if (first === undefined || second === undefined || first === second) return false;
    if (!this.#happened(first, []) || !this.#happened(second, [])) return false;
    if (rule === 'process') return first.process === second.process && first.called < second.called;
    if (rule === 'realtime') return first.returned < second.called;
    if (rule === 'rw') return keysIn(first).some((key) => this.#missed(first, second, key));
    const keys = keysIn(second).filter((key) => this.#saw(second, first, key));
    return rule === 'wr' ? keys.length > 0 : keys.some((key) => writtenTo(second, key) !== undefined);
  }

  /** Whether both transactions committed and overwrote the same version of a key. */
  bothReplaced(one: Operation, other: Operation): boolean {
    if (one === other || !this.#happened(one, []) || !this.#happened(other, [])) return false;
    return keysIn(one).some((key) => writtenTo(one, key) !== undefined && this.#missed(one, other, key));
  }

  /**
   * Whether the observer committed, and saw a state that came from neither the initial value nor another transaction's
   * write.
   */
  isUnexplained(observer: Operation): boolean {
    if (!this.#happened(observer, [])) return false;
    return keysIn(observer).some((key) => {
      const seen = seenBy(observer, key);
      if (seen === undefined || this.#mayBeInitial(seen)) return false;
      return this.#possibleWriters(seen, key, observer).length === 0;
    });
  }

  /** Returns the writers that may have produced the observed version, except the observer. */
  #possibleWriters(seen: Seen, key: Value, observer: Operation | null): readonly Operation[] {
    const writers = this.#writers.get(valueKey(key)) ?? [];
    const may = writers.filter((writer) => writer.operation !== observer && mayHaveWritten(writer, seen));
    return may.map(({ operation }) => operation);
  }

  #find(id: number): Operation | undefined {
    return this.#history.find((operation) => operation.id === id);
  }

  /**
   * Whether the operation committed: either it was acknowledged, or a committed transaction observed its writes.
   * `visiting` holds the transactions for which this question is still open higher up in the recursion. Their
   * observations are ignored, to avoid a circular argument.
   */
  #happened(operation: Operation, visiting: readonly Operation[]): boolean {
    if (operation.type === 'ok') return true;
    if (visiting.includes(operation)) return false;
    const now = [...visiting, operation];
    return this.#history.some(
      (other) =>
        other !== operation &&
        keysIn(other).some((key) => {
          const seen = seenBy(other, key);
          const writer = toWriter(operation, key);
          if (seen === undefined || writer === undefined || !mayHaveWritten(writer, seen)) return false;
          return this.#saw(other, operation, key, now);
        }) &&
        this.#happened(other, now),
    );
  }

  /** Whether both transactions saw the same version of the key, and the second overwrote it. */
  #missed(first: Operation, second: Operation, key: Value): boolean {
    if (writtenTo(second, key) === undefined) return false;
    const one = seenBy(first, key);
    const other = seenBy(second, key);
    if (one === undefined || other === undefined) return false;
    if (one.version !== undefined && one.version === other.version) return true;
    if (this.#sawInitial(one, key) && this.#sawInitial(other, key)) return true;
    const sources = this.#possibleWriters(one, key, first).filter((source) => source !== second);
    return sources.some((source) => this.#saw(first, source, key) && this.#saw(second, source, key));
  }

  #mayBeInitial({ value, version }: Seen): boolean {
    return (version ?? 0) === 0 && (value === undefined || sameValue(value, this.#initial));
  }

  /** Whether the observation matches the initial state and cannot have come from any write. */
  #sawInitial(seen: Seen, key: Value): boolean {
    return this.#mayBeInitial(seen) && this.#possibleWriters(seen, key, null).length === 0;
  }

  /**
   * Whether the observer saw the write by `source`. That is certain if `source` is the only possible writer. If there
   * are several, it is certain only if `source` committed and the observation has a version number, because only one
   * transaction can create each version.
   */
  #saw(observer: Operation, source: Operation, key: Value, visiting: readonly Operation[] = []): boolean {
    const seen = seenBy(observer, key);
    if (seen === undefined || this.#mayBeInitial(seen)) return false;
    const may = this.#possibleWriters(seen, key, observer);
    if (may.length === 1) return may[0] === source;
    return seen.version !== undefined && may.includes(source) && this.#happened(source, visiting);
  }
}

/** A transaction that writes a key. Includes the value that it wrote and, if known, the version that it overwrote. */
interface Writer {
  readonly operation: Operation;
  readonly value: Value;
  readonly over: number | undefined;
}

function toWriter(operation: Operation, key: Value): Writer | undefined {
  const written = writtenTo(operation, key);
  if (written === undefined) return undefined;
  return { operation, value: written.value, over: seenBy(operation, key)?.version };
}

const mayHaveWritten = (writer: Writer, { value, version }: Seen): boolean =>
  (writer.over === undefined || version === undefined || version === writer.over + 1) &&
  (value === undefined || sameValue(writer.value, value));

interface Seen {
  readonly value?: Value;
  readonly version?: number;
}

const getField = (value: Value, name: string): Value | undefined =>
  typeof value === 'object' && value !== null && !isList(value) ? value[name] : undefined;

const toRows = (value: Value | undefined): readonly (readonly Value[])[] =>
  value !== undefined && isList(value) ? value.map((row) => (isList(row) ? row : [])) : [];

function keysIn({ f, key, input }: Operation): readonly Value[] {
  return f === 'read' ? [key] : toRows(input).map(([, of = null]) => of);
}

const isRejected = ({ output }: Operation): boolean => getField(output, 'committed') === false;

function writtenTo(operation: Operation, key: Value): { readonly value: Value } | undefined {
  if (operation.f !== 'txn' || isRejected(operation)) return undefined;
  const row = toRows(operation.input).findLast(([f, of = null]) => f === 'w' && sameValue(of, key));
  return row === undefined ? undefined : { value: row[2] ?? null };
}

/** Returns the operation's observation of the key: the version from compares, and the value from reads. */
function seenBy(operation: Operation, key: Value): Seen | undefined {
  const { f, type, input, output } = operation;
  if (f === 'read') return type === 'ok' && sameValue(operation.key, key) ? { value: output } : undefined;
  const rows = isRejected(operation) ? toRows(getField(output, 'current')) : toRows(input);
  const compared = rows.find(([what, of = null]) => what === 'c' && sameValue(of, key))?.[2];
  const version = typeof compared === 'number' ? { version: compared } : {};
  const answered = type === 'ok' && !isRejected(operation) ? toRows(getField(output, 'parts') ?? output) : [];
  const read = answered.find(([what, of = null]) => what === 'r' && sameValue(of, key))?.[2];
  if (read === undefined) return compared === undefined ? undefined : version;
  const number = getField(read, 'version');
  const value = getField(read, 'value');
  if (value === undefined || typeof number !== 'number') return { value: read, ...version };
  return { value, version: number };
}

/**
 * Whether the operation observed two different states of a key, or was rejected although all of its compares matched.
 */
function contradictsItself(operation: Operation): boolean {
  const { input, output } = operation;
  const compared = toRows(input).filter(([f]) => f === 'c');
  if (isRejected(operation)) {
    const current = toRows(getField(output, 'current'));
    return compared.every(([, key = null, version]) =>
      current.some(([, of = null, is]) => sameValue(of, key) && is === version),
    );
  }
  const read = toRows(getField(output, 'parts') ?? output).filter(([f]) => f === 'r');
  const observations = [...compared, ...read].map(([f, key = null, what = null]) =>
    f === 'c'
      ? { key, version: what, value: undefined }
      : { key, version: getField(what, 'version'), value: getField(what, 'value') ?? what },
  );
  return observations.some((one) =>
    observations.some(
      (other) =>
        sameValue(one.key, other.key) &&
        ((one.version !== undefined && other.version !== undefined && one.version !== other.version) ||
          (one.value !== undefined && other.value !== undefined && !sameValue(one.value, other.value))),
    ),
  );
}
