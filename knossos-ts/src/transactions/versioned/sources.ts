/**
 * Matches each observation to the write that produced the observed state. Every write names the version that it
 * overwrites, so the version order of a key is known; Elle (Kingsbury & Alvaro, VLDB 2020) has to infer that order from
 * lists. A history can be decided if the values of each key are unique, or if version numbers distinguish equal values.
 *
 * An indeterminate transaction counts as committed if and only if one of its writes was observed.
 */
import { addToGroup } from '../../grouping.ts';
import type { Value } from '../../history/operation.ts';
import { valueKey, type ValueKey } from '../../history/value.ts';
import type { ObservedState, Transaction, Write } from './transaction.ts';

/** A version of a key. `writer` is the transaction that created the version, or -1 for the initial version. */
export interface Version {
  readonly key: ValueKey;
  readonly value: Value;
  readonly writer: number;
  /** The version number. Null for a blind write, which does not name the version that it overwrites. */
  readonly number: number | null;
  /** The committed transactions that overwrote this version. Two or more entries indicate a lost update. */
  readonly replacedBy: number[];
}

export interface Sources {
  readonly transactions: readonly Transaction[];
  /** 1 for each transaction that is known to have committed, because it was acknowledged or observed. */
  readonly happened: Uint8Array;
  /** For each transaction, the observations that were matched to a version. */
  readonly seen: readonly (readonly MatchedRead[])[];
  /** The observations that match no write. */
  readonly unexplained: readonly Unexplained[];
  /**
   * Reasons why the history cannot be declared valid even if no anomaly is found, such as an ambiguous observation or a
   * blind write.
   */
  readonly ambiguities: readonly string[];
  readonly index: VersionIndex;
}

export interface MatchedRead {
  readonly observation: ObservedState;
  readonly version: Version;
}

export interface Unexplained {
  readonly transaction: number;
  readonly observation: ObservedState;
}

/**
 * An index of all versions that may exist. Versions can be looked up by key and value, or by key and version number.
 */
export class VersionIndex {
  readonly #byValue: VersionMap = new Map();
  readonly #byNumber: VersionMap = new Map();
  /** The versions that blind writes created, by key. */
  readonly #unnumbered = new Map<ValueKey, Version[]>();
  readonly #initial = new Map<ValueKey, Version>();
  readonly #value: Value;

  /** `initial` is the initial value of every key. */
  constructor(transactions: readonly Transaction[], initial: Value) {
    this.#value = initial;
    for (const [writer, { writes, observed }] of transactions.entries()) {
      for (const { key, value } of writes) {
        const over = observed.find((one) => one.key === key)?.version;
        const number = over === undefined ? null : over + 1;
        const version = { key, value, writer, number, replacedBy: [] };
        put(this.#byValue, key, valueKey(value), version);
        if (number !== null) put(this.#byNumber, key, number, version);
        else addToGroup(this.#unnumbered, key, version);
      }
    }
  }

  initial(key: ValueKey): Version {
    const known = this.#initial.get(key);
    if (known !== undefined) return known;
    const version = { key, value: this.#value, writer: -1, number: 0, replacedBy: [] };
    this.#initial.set(key, version);
    return version;
  }

  /**
   * Returns the versions that match an observation. The observer's own writes are excluded, because a versioned
   * transaction never sees its own writes.
   */
  candidates({ key, value, version }: ObservedState, observer: number): readonly Version[] {
    const found =
      value === undefined
        ? [...(this.#byNumber.get(key)?.get(version ?? -1) ?? []), ...(this.#unnumbered.get(key) ?? [])]
        : (this.#byValue.get(key)?.get(valueKey(value)) ?? []);
    const fitting = found.filter(
      ({ writer, number }) => writer !== observer && (version === undefined || number === null || number === version),
    );
    const isInitial = (version ?? 0) === 0 && (value === undefined || valueKey(value) === valueKey(this.#value));
    return isInitial ? [this.initial(key), ...fitting] : fitting;
  }

  /** Returns all writes of a value to a key, regardless of version number. */
  writesOf({ key, value }: Write): readonly Version[] {
    return this.#byValue.get(key)?.get(valueKey(value)) ?? [];
  }
}

/** Versions by key, and then by value or version number. */
type VersionMap = Map<ValueKey, Map<ValueKey, Version[]>>;

function put(versions: VersionMap, key: ValueKey, what: ValueKey, version: Version): void {
  const ofKey = versions.get(key) ?? new Map<ValueKey, Version[]>();
  versions.set(key, ofKey);
  addToGroup(ofKey, what, version);
}

export const traceSources = (transactions: readonly Transaction[], initial: Value): Sources =>
  new Tracer(transactions, initial).trace();

/**
 * Determines which transactions committed, and which write each of their observations saw. It starts with the
 * acknowledged transactions. Any writer that they observed must have committed too, and is processed in turn. An
 * observation with several possible writers is retried once more writers are known to have committed.
 */
class Tracer {
  readonly #transactions: readonly Transaction[];
  readonly #index: VersionIndex;
  readonly #happened: Uint8Array;
  readonly #seen: MatchedRead[][];
  readonly #unexplained: Unexplained[] = [];
  readonly #ambiguities: string[] = [];
  /** Committed transactions whose observations have not been matched yet. */
  readonly #queue: number[] = [];
  #ambiguous: {
    readonly transaction: number;
    readonly observation: ObservedState;
    readonly among: readonly Version[];
  }[] = [];

  constructor(transactions: readonly Transaction[], initial: Value) {
    this.#transactions = transactions;
    this.#index = new VersionIndex(transactions, initial);
    this.#happened = new Uint8Array(transactions.length);
    this.#seen = transactions.map(() => []);
  }

  trace(): Sources {
    for (const [number, { isIndeterminate, operation }] of this.#transactions.entries())
      if (!isIndeterminate && operation.type === 'ok') this.#markCommitted(number);
    do this.#drain();
    while (this.#resolveAmbiguous());
    for (const { observation } of this.#ambiguous) this.#ambiguities.push(describeAmbiguity(observation));
    this.#linkOverwrites();
    return {
      transactions: this.#transactions,
      happened: this.#happened,
      seen: this.#seen,
      unexplained: this.#unexplained,
      ambiguities: this.#ambiguities,
      index: this.#index,
    };
  }

  #markCommitted(number: number): void {
    if (number < 0 || this.#happened[number] === 1) return;
    this.#happened[number] = 1;
    this.#queue.push(number);
  }

  #drain(): void {
    for (let next = this.#queue.pop(); next !== undefined; next = this.#queue.pop()) {
      const transaction = this.#transactions[next]!;
      if (transaction.omission !== undefined) this.#ambiguities.push(transaction.omission);
      for (const observation of transaction.observed) this.#match(next, observation);
    }
  }

  #match(transaction: number, observation: ObservedState): void {
    const among = this.#index.candidates(observation, transaction);
    const [only] = among;
    if (only === undefined) this.#unexplained.push({ transaction, observation });
    else if (among.length === 1) this.#recordRead(transaction, observation, only);
    else this.#ambiguous.push({ transaction, observation, among });
  }

  #recordRead(transaction: number, observation: ObservedState, version: Version): void {
    this.#seen[transaction]!.push({ observation, version });
    this.#markCommitted(version.writer);
  }

  /**
   * Resolves observations that have a version number and several possible writers, by choosing the writer that is known
   * to have committed. Any other choice would mean that two writes overwrote the same version, which no legal history
   * allows. Returns whether any observation was resolved.
   */
  #resolveAmbiguous(): boolean {
    const left = this.#ambiguous;
    this.#ambiguous = [];
    for (const one of left) {
      const { version } = one.observation;
      const committed = one.among.find(
        ({ writer, number }) =>
          version !== undefined && number === version && (writer < 0 || this.#happened[writer] === 1),
      );
      if (committed === undefined) this.#ambiguous.push(one);
      else this.#recordRead(one.transaction, one.observation, committed);
    }
    return this.#ambiguous.length < left.length;
  }

  #linkOverwrites(): void {
    for (const [number, { writes }] of this.#transactions.entries()) {
      if (this.#happened[number] === 0) continue;
      for (const { key } of writes) {
        const read = this.#seen[number]!.find(({ observation }) => observation.key === key);
        if (read !== undefined) read.version.replacedBy.push(number);
        else if (!this.#transactions[number]!.observed.some((one) => one.key === key))
          this.#ambiguities.push('a transaction writes a key without comparing its version');
      }
    }
  }
}

const describeAmbiguity = ({ value, version }: ObservedState): string =>
  `${value === undefined ? `version ${version}` : 'an observed value'} has several possible writers`;
