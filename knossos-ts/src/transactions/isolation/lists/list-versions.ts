/**
 * Infers the version order of all lists. The longest read of a key gives the order of all observed appends, and
 * represents the last observed version. Committed appends that were never read follow that version in this order:
 *
 * 1. Appends by the transaction that wrote the last observed version.
 *
 * 2. Appends by transactions that read that version.
 *
 * 3. All other appends, in no particular order.
 */
import type { Value } from '../../../history/operation.ts';
import { missing, never } from '../../graph/dependency-graph.ts';
import { Findings, type IsolationFinding, type FindingName } from '../findings.ts';
import { processSuccessors, type KnownHistory } from '../known-history.ts';
import { type ListTransactions, lengthOf, type Fork } from './list-transactions.ts';
import { Outcome, WriteTable } from '../transaction-columns.ts';
import type { Versions } from '../version-graph.ts';

export interface ListVersions {
  readonly versions: Versions;
  readonly findings: readonly IsolationFinding[];
  /** Whether some key was skipped because an element was appended to it twice. */
  readonly isAmbiguous: boolean;
  /**
   * For each version, the append that created it. `missing` for initial versions, and for versions that stand for a
   * group of unobserved appends.
   */
  readonly createdBy: Int32Array;
  /** The first version of each key. */
  readonly base: Int32Array;
  readonly order: ListOrder;
}

export const inferListVersions = (lists: ListTransactions, known: KnownHistory): ListVersions =>
  new Numbering(lists, known).result();

class Numbering {
  readonly #lists: ListTransactions;
  readonly #known: KnownHistory;
  readonly #findings = new Findings();
  readonly #order: ListOrder;
  readonly #version: Int32Array;
  readonly #writer: Int32Array;
  readonly #createdBy: Int32Array;
  readonly #isUnread: Uint8Array;
  /** The first version of each key. */
  readonly #base: Int32Array;
  /**
   * For each key, the positions of failed appends in the longest read, in ascending order. Failed appends create no
   * versions.
   */
  readonly #aborted = new Map<number, readonly number[]>();
  readonly #groups: (readonly number[])[] = [];
  /** The appends of the current key, by position in the longest read. */
  readonly #ordered: Int32Array;
  /** The number of the next version. */
  #next = 0;

  constructor(lists: ListTransactions, known: KnownHistory) {
    this.#lists = lists;
    this.#known = known;
    this.#order = new ListOrder(lists, known, this.#findings);
    const { parts } = this.#order;
    const keys = lists.columns.keys.length;
    this.#version = new Int32Array(parts).fill(missing);
    this.#writer = new Int32Array(parts + 2 * keys + 1);
    this.#createdBy = new Int32Array(parts + 2 * keys + 1);
    this.#isUnread = new Uint8Array(parts + 2 * keys + 1);
    this.#base = new Int32Array(keys);
    this.#ordered = new Int32Array(this.#order.length.reduce((max, length) => Math.max(max, length), 0));
  }

  result(): ListVersions {
    const { columns } = this.#lists;
    const { parts, happened, isAmbiguous } = this.#order;
    for (let key = 0; key < this.#base.length; key++) this.#numberKey(key);
    this.#add(missing, missing);
    this.#numberReads();
    const { size } = columns;
    const firstPart = new Int32Array(size + 1);
    firstPart.set(columns.firstPart.cells.subarray(0, size));
    firstPart[size] = parts;
    const versions: Versions = {
      happened,
      until: this.#known.until,
      next: processSuccessors(columns, this.#known, happened),
      firstPart,
      isWrite: columns.isWrite.cells,
      version: this.#version,
      writer: this.#writer.subarray(0, this.#next),
      isUnread: this.#isUnread,
      groups: this.#groups,
    };
    return {
      versions,
      findings: this.#findings.all,
      isAmbiguous: isAmbiguous.includes(1),
      createdBy: this.#createdBy,
      base: this.#base,
      order: this.#order,
    };
  }

  #add(write: number, writer: number): void {
    if (write >= 0) this.#version[write] = this.#next;
    this.#createdBy[this.#next] = write;
    this.#writer[this.#next++] = writer;
  }

  #numberKey(key: number): void {
    const { agreed, length, isAmbiguous, position, happened } = this.#order;
    const { owner, outcome } = this.#lists.columns;
    this.#base[key] = this.#next;
    this.#add(missing, missing);
    if (isAmbiguous[key] === 1) return;
    const end = Math.min(length[key] as number, agreed[key] as number);
    const ordered = this.#ordered;
    const unread: number[] = [];
    for (const write of this.#order.appendsTo(key)) {
      const at = position[write] as number;
      if (at > 0 && at <= end) ordered[at - 1] = write;
      else if (at === 0 && happened[owner.cells[write] as number] === 1) unread.push(write);
    }
    const aborted: number[] = [];
    /** The length of the longest read, not counting trailing elements of failed appends, which create no versions. */
    let whole = 0;
    for (let at = 0; at < end; at++) {
      const write = ordered[at] as number;
      const writer = owner.cells[write] as number;
      if (outcome.cells[writer] === Outcome.failed) aborted.push(at);
      else {
        this.#add(write, writer);
        whole = at + 1;
      }
    }
    if (aborted.length > 0) this.#aborted.set(key, aborted);
    if (unread.length > 0 && end === length[key]) this.#numberUnread(key, unread.toReversed(), whole);
  }

  #numberUnread(key: number, unread: readonly number[], whole: number): void {
    const { owner } = this.#lists.columns;
    const first = this.#next;
    const last = this.#writer[first - 1] as number;
    const own: number[] = [];
    const updates: number[] = [];
    const others: number[] = [];
    for (const write of unread) {
      const writer = owner.cells[write] as number;
      if (writer === last) own.push(write);
      else if (this.#hasRead(writer, key, (length) => length >= whole)) updates.push(write);
      else others.push(write);
    }
    // Only reads of exactly `whole` elements saw the last observed version. A longer read also contains elements of
    // failed appends, so it saw a different version.
    const conflictingWriters = [...new Set(updates.map((write) => owner.cells[write] as number))].filter((writer) =>
      this.#hasRead(writer, key, (length) => length === whole),
    );
    if (conflictingWriters.length > 1)
      this.#findings.add({ anomaly: 'lost-update', key, transactions: conflictingWriters });
    for (const write of [...own, ...updates]) this.#add(write, owner.cells[write] as number);
    const [one, ...more] = new Set(others.map((write) => owner.cells[write] as number));
    if (one !== undefined && more.length === 0) for (const write of others) this.#add(write, one);
    else if (one !== undefined) this.#add(missing, this.#lists.columns.size + this.#groups.push([one, ...more]) - 1);
    this.#isUnread.fill(1, first, this.#next);
  }

  /** Whether the transaction was acknowledged and has a read of the key whose length satisfies `isWanted`. */
  #hasRead(transaction: number, key: number, isWanted: (length: number) => boolean): boolean {
    const { columns } = this.#lists;
    const end = columns.endOf(transaction);
    for (let part = columns.firstPart.cells[transaction] as number; part < end; part++)
      if (
        columns.isWrite.cells[part] === 0 &&
        columns.key.cells[part] === key &&
        isWanted(columns.value.cells[part] as number)
      )
        return this.#known.isOk[transaction] === 1;
    return false;
  }

  /** Finds the version that each read saw. */
  #numberReads(): void {
    const { key, isWrite, value, owner } = this.#lists.columns;
    const { parts, agreed, isAmbiguous } = this.#order;
    for (let part = 0; part < parts; part++) {
      const length = value.cells[part] as number;
      if (isWrite.cells[part] === 1 || length < 0) continue;
      const number = key.cells[part] as number;
      const reader = owner.cells[part] as number;
      if (this.#known.isOk[reader] === 0 || isAmbiguous[number] === 1 || length > (agreed[number] as number)) continue;
      const aborted = this.#aborted.get(number);
      if (aborted?.includes(length - 1) === true) continue;
      const skipped = aborted === undefined ? 0 : aborted.filter((at) => at < length).length;
      const version = (this.#base[number] as number) + length - skipped;
      this.#version[part] = version;
      if (length === 0) continue;
      const writer = this.#writer[version] as number;
      const write = this.#createdBy[version] as number;
      const transactions = [writer, reader];
      if (writer === reader) {
        // The transaction saw its own append, which is a future read if the append comes after the read. Otherwise any
        // mismatch was already reported as an internal anomaly.
        if (write > part) this.#findings.add({ anomaly: 'future-read', key: number, transactions: [reader] });
      } else if (this.#isIntermediate(write))
        this.#findings.add({ anomaly: 'G1b', key: number, transactions, element: this.#elementOf(write) });
    }
  }

  /**
   * Whether the append is intermediate: its transaction appends to the key again later, so a list that ends at this
   * append shows only part of that transaction.
   */
  #isIntermediate(write: number): boolean {
    const next = this.#lists.columns.later.cells[write] as number;
    const position = next < 0 ? 0 : (this.#order.position[next] as number);
    return next >= 0 && (position === 0 || position > (this.#order.position[write] as number));
  }

  #elementOf(write: number): Value {
    return this.#lists.columns.values.valueOf(this.#lists.columns.value.cells[write] as number);
  }
}

/**
 * Matches the elements of each key's longest read to their appends, and detects anomalies in those lists. An
 * indeterminate append counts as committed if it was read.
 */
class ListOrder {
  /** The total number of micro-operations in all transactions. */
  readonly parts: number;
  /** 1 for each transaction that is known to have committed. */
  readonly happened: Uint8Array;
  /** For each key, the length of the longest read. */
  readonly length: Int32Array;
  /** For each key, the transaction that performed the longest read, or `missing`. */
  readonly reader: Int32Array;
  /** For each key, the length of the list prefix on which all reads agree. */
  readonly agreed: Int32Array;
  /** 1 for each key whose version order is unknown because an element was appended twice. */
  readonly isAmbiguous: Uint8Array;
  /** For each append, the 1-based position of its element in the longest read, or 0 if the element is absent. */
  readonly position: Int32Array;
  readonly #lists: ListTransactions;
  readonly #known: KnownHistory;
  readonly #findings: Findings;
  readonly #writes = new WriteTable();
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
    this.isAmbiguous = new Uint8Array(keys);
    this.position = new Int32Array(this.parts);
    this.#findLongestReads();
    const forks = this.#forksByKey();
    for (let key = 0; key < keys; key++) {
      this.#indexAppends(key);
      if (this.isAmbiguous[key] === 0) this.#examine(key, forks.get(key) ?? []);
      this.#clearAppends();
    }
    this.#checkOrderWithin();
    for (const part of lists.contradictions) if (this.#isKnown(part)) this.#report('internal', part, []);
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

  /** Records a finding that involves the transaction of micro-operation `part` and the transactions in `others`. */
  #report(anomaly: FindingName, part: number, others: readonly number[], element?: Value): void {
    const { key, owner } = this.#lists.columns;
    const transactions = [...new Set([...others, owner.cells[part] as number])];
    const found = { anomaly, key: key.cells[part] as number, transactions };
    this.#findings.add(element === undefined ? found : { ...found, element });
  }

  /** Finds the longest read of each key. */
  #findLongestReads(): void {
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
   * Indexes the appends to a key by element. If the same element was appended twice and one of the appends failed,
   * reads of the element are attributed to the other append.
   */
  #indexAppends(key: number): void {
    const { value, owner, outcome } = this.#lists.columns;
    let lowest = never;
    let highest = -never;
    const appends = this.appendsTo(key);
    for (const write of appends) {
      const code = value.cells[write] as number;
      if (code < lowest) lowest = code;
      if (code > highest) highest = code;
    }
    const writes = this.#writes;
    writes.reset(lowest, highest);
    const isFailed = (write: number): boolean => outcome.cells[owner.cells[write] as number] === Outcome.failed;
    for (const write of appends) {
      const code = value.cells[write] as number;
      const other = writes.get(code);
      if (other >= 0 && isFailed(write)) continue;
      if (other >= 0 && !isFailed(other)) this.isAmbiguous[key] = 1;
      writes.set(code, write);
    }
  }

  #clearAppends(): void {
    const { value } = this.#lists.columns;
    for (const write of this.#appends) this.#writes.set(value.cells[write] as number, missing);
  }

  #examine(key: number, forks: readonly Fork[]): void {
    const list = this.#lists.longestOf(key);
    const reader = this.reader[key] as number;
    const end = this.length[key] as number;
    let isSound = true;
    for (let at = 0; at < end; at++) {
      const write = this.#writeOf(list[at] as Value);
      if (write >= 0 && this.position[write] === 0) {
        this.position[write] = at + 1;
        this.#observe(write, reader, list[at] as Value);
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
        this.#observe(write, owner.cells[part] as number, element);
        continue;
      }
      isClean = false;
      this.#report(write < 0 ? 'garbage' : 'duplicate', part, [], element);
    }
    // `reader` may be `missing`, because in a prefix of the history the key may have no longest read yet.
    const reader = this.reader[key] as number;
    if (isClean && reader !== missing) this.#report('incompatible-order', part, [reader]);
  }

  #writeOf(element: Value): number {
    return this.#writes.get(this.#lists.columns.values.codeOf(element));
  }

  #observe(write: number, reader: number, element: Value): void {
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
      const above = next < 0 ? 0 : (this.position[next] as number);
      if (above === 0 || this.happened[owner.cells[write] as number] === 0) continue;
      const below = this.position[write] as number;
      if (below === 0 || below > above)
        this.#findings.add({
          anomaly: 'reordered',
          key: key.cells[write] as number,
          transactions: [owner.cells[write] as number, this.reader[key.cells[write] as number] as number],
        });
    }
  }
}
