/**
 * Matches each element of each key's longest read to its append, and detects anomalies in those lists. An indeterminate
 * append counts as committed if it was read.
 */
import type { Value } from '../../history/operation.ts';
import { ElementPlaces } from './element-places.ts';
import type { FindingName, Findings } from './findings.ts';
import type { KnownHistory } from './known-history.ts';
import { lengthOf, type Fork, type ListTransactions } from './list-transactions.ts';
import { missing } from './dependency-graph.ts';
import { Outcome } from './transaction-columns.ts';
import { never } from './dependency-graph.ts';

export class ListOrder {
  /** The total number of parts in all transactions. */
  readonly parts: number;
  readonly happened: Uint8Array;
  /** For each key, the length of the longest read and the transaction that made it. */
  readonly length: Int32Array;
  readonly reader: Int32Array;
  /** For each key, the length of the prefix on whose order all reads agree. */
  readonly agreed: Int32Array;
  /** 1 for each key whose version order is unknown because an element was appended twice. */
  readonly isUnclear: Uint8Array;
  /** For each append, its 1-based position in the longest read, or 0 if it is absent. */
  readonly place: Int32Array;
  readonly #lists: ListTransactions;
  readonly #known: KnownHistory;
  readonly #findings: Findings;
  readonly #places = new ElementPlaces();
  readonly #appends: number[] = [];

  constructor(lists: ListTransactions, known: KnownHistory, findings: Findings) {
    const { columns } = lists;
    const keys = columns.keys.length;
    this.#lists = lists;
    this.#known = known;
    this.#findings = findings;
    this.parts = columns.key.length;
    this.happened = known.isOk.slice();
    this.length = new Int32Array(keys);
    this.reader = new Int32Array(keys).fill(missing);
    this.agreed = new Int32Array(keys).fill(never);
    this.isUnclear = new Uint8Array(keys);
    this.place = new Int32Array(this.parts);
    this.#measure();
    const forks = this.#forksByKey();
    for (let key = 0; key < keys; key++) {
      this.#enter(key);
      if (this.isUnclear[key] === 0) this.#examine(key, forks.get(key) ?? []);
      this.#leave();
    }
    this.#checkOrderWithin();
    for (const part of lists.contradictions) if (this.#isKnown(part)) this.#note('internal', part, []);
  }

  /** Returns all appends to a key, latest first. The next call reuses the array. */
  appendsTo(key: number): readonly number[] {
    const { earlier, lastWrite } = this.#lists.columns;
    const appends = this.#appends;
    appends.length = 0;
    for (let write = lastWrite[key] as number; write >= 0; write = earlier.cells[write] as number) appends.push(write);
    return appends;
  }

  #isKnown(part: number): boolean {
    return this.#known.isOk[this.#lists.columns.owner.cells[part] as number] === 1;
  }

  /** Records a finding that involves the owner of `part` and the transactions in `others`. */
  #note(anomaly: FindingName, part: number, others: readonly number[], element?: Value): void {
    const { key, owner } = this.#lists.columns;
    const transactions = [...new Set([...others, owner.cells[part] as number])];
    const found = { anomaly, key: key.cells[part] as number, transactions };
    this.#findings.add(element === undefined ? found : { ...found, element });
  }

  /** Finds the longest read of each key. */
  #measure(): void {
    const { key, isWrite, value, owner } = this.#lists.columns;
    const { length } = this;
    for (let part = 0; part < this.parts; part++) {
      if (isWrite.cells[part] === 1) continue;
      const number = key.cells[part] as number;
      const own = lengthOf(value.cells[part] as number);
      if (own <= (length[number] as number) || !this.#isKnown(part)) continue;
      length[number] = own;
      this.reader[number] = owner.cells[part] as number;
    }
  }

  #forksByKey(): ReadonlyMap<number, readonly Fork[]> {
    const byKey = new Map<number, Fork[]>();
    for (const fork of this.#lists.forks) {
      const key = this.#lists.columns.key.cells[fork.part] as number;
      if (!this.#isKnown(fork.part)) continue;
      if (byKey.has(key)) byKey.get(key)?.push(fork);
      else byKey.set(key, [fork]);
    }
    return byKey;
  }

  /**
   * Indexes the appends to a key by element. If two appends are equal and one failed, the other is the source of reads.
   */
  #enter(key: number): void {
    const { value, owner, outcome } = this.#lists.columns;
    let [lowest, highest] = [never, -never];
    const appends = this.appendsTo(key);
    for (const write of appends) {
      const code = value.cells[write] as number;
      if (code < lowest) lowest = code;
      if (code > highest) highest = code;
    }
    const places = this.#places;
    places.begin(lowest, highest);
    const isFailed = (write: number): boolean => outcome.cells[owner.cells[write] as number] === Outcome.failed;
    for (const write of appends) {
      const code = value.cells[write] as number;
      const other = places.get(code);
      if (other >= 0 && isFailed(write)) continue;
      if (other >= 0 && !isFailed(other)) this.isUnclear[key] = 1;
      places.set(code, write);
    }
  }

  #leave(): void {
    const { value } = this.#lists.columns;
    for (const write of this.#appends) this.#places.set(value.cells[write] as number, missing);
  }

  #examine(key: number, forks: readonly Fork[]): void {
    const list = this.#lists.longestOf(key);
    const reader = this.reader[key] as number;
    const end = this.length[key] as number;
    let isSound = true;
    for (let at = 0; at < end; at++) {
      const write = this.#writeOf(list[at] as Value);
      if (write >= 0 && this.place[write] === 0) {
        this.place[write] = at + 1;
        this.#see(write, reader, list[at] as Value);
        continue;
      }
      isSound = false;
      this.agreed[key] = Math.min(this.agreed[key] as number, at);
      this.#findings.add({
        anomaly: write < 0 ? 'garbage' : 'duplicate',
        key,
        transactions: [reader],
        element: list[at] as Value,
      });
    }
    for (const fork of forks) this.#examineFork(key, fork, isSound);
  }

  /** Examines a read that diverges from the longest read. Only their common prefix has a known order. */
  #examineFork(key: number, { part, list, shared }: Fork, isSound: boolean): void {
    this.agreed[key] = Math.min(this.agreed[key] as number, shared);
    const { owner } = this.#lists.columns;
    const seen = new Set<number>();
    let isClean = isSound;
    for (const element of list) {
      const write = this.#writeOf(element);
      if (write >= 0 && !seen.has(write)) {
        seen.add(write);
        this.#see(write, owner.cells[part] as number, element);
        continue;
      }
      isClean = false;
      this.#note(write < 0 ? 'garbage' : 'duplicate', part, [], element);
    }
    // In a prefix of the history, the key may have no longest read yet.
    const reader = this.reader[key] as number;
    if (isClean && reader !== missing) this.#note('incompatible-order', part, [reader]);
  }

  #writeOf(element: Value): number {
    return this.#places.get(this.#lists.columns.values.codeOf(element));
  }

  #see(write: number, reader: number, element: Value): void {
    const { key, owner, outcome } = this.#lists.columns;
    const writer = owner.cells[write] as number;
    if (outcome.cells[writer] !== Outcome.failed) this.happened[writer] = 1;
    else
      this.#findings.add({
        anomaly: 'G1a',
        key: key.cells[write] as number,
        transactions: [writer, reader],
        element,
      });
  }

  /** Checks that the appends of one transaction to a key appear in program order. */
  #checkOrderWithin(): void {
    const { later, key, isWrite, owner } = this.#lists.columns;
    for (let write = 0; write < this.parts; write++) {
      const next = isWrite.cells[write] === 1 ? (later.cells[write] as number) : missing;
      const above = next < 0 ? 0 : (this.place[next] as number);
      if (above === 0 || this.happened[owner.cells[write] as number] === 0) continue;
      const below = this.place[write] as number;
      if (below === 0 || below > above)
        this.#findings.add({
          anomaly: 'reordered',
          key: key.cells[write] as number,
          transactions: [owner.cells[write] as number, this.reader[key.cells[write] as number] as number],
        });
    }
  }
}
