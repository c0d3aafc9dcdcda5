/**
 * Infers the version order of all lists. The longest read of a key orders the appends that it contains. Committed
 * appends that were never read follow: first those by the writer of the last version, then those by readers of the last
 * version, then all others in no particular order.
 */
import type { Value } from '../../history/operation.ts';
import { Findings, type Finding } from './findings.ts';
import { successors, type KnownHistory } from './known-history.ts';
import { ListOrder } from './list-order.ts';
import type { ListTransactions } from './list-transactions.ts';
import { missing } from './dependency-graph.ts';
import { Outcome } from './transaction-columns.ts';
import type { Versions } from './version-graph.ts';

export interface ListVersions {
  readonly versions: Versions;
  readonly findings: readonly Finding[];
  /** Whether some key was skipped because an element was appended to it twice. */
  readonly isUnclear: boolean;
  /** The append that created each version, or `missing` for initial versions and groups. */
  readonly made: Int32Array;
  /** The first version of each key. */
  readonly base: Int32Array;
  readonly order: ListOrder;
}

export const versionsOfLists = (lists: ListTransactions, known: KnownHistory): ListVersions =>
  new Numbering(lists, known).result();

class Numbering {
  readonly #lists: ListTransactions;
  readonly #known: KnownHistory;
  readonly #findings = new Findings();
  readonly #order: ListOrder;
  readonly #version: Int32Array;
  readonly #writer: Int32Array;
  readonly #made: Int32Array;
  readonly #isUnread: Uint8Array;
  /** The first version of each key. */
  readonly #base: Int32Array;
  /** For each key, the ascending positions of elements whose appends failed. They create no versions. */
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
    this.#made = new Int32Array(parts + 2 * keys + 1);
    this.#isUnread = new Uint8Array(parts + 2 * keys + 1);
    this.#base = new Int32Array(keys);
    this.#ordered = new Int32Array(this.#order.length.reduce((most, length) => Math.max(most, length), 0));
  }

  result(): ListVersions {
    const { columns } = this.#lists;
    const { parts, happened, isUnclear } = this.#order;
    for (let key = 0; key < this.#base.length; key++) this.#numberKey(key);
    this.#add(missing, missing);
    this.#numberReads();
    const { size } = columns;
    const begin = new Int32Array(size + 1);
    begin.set(columns.begin.cells.subarray(0, size));
    begin[size] = parts;
    const versions: Versions = {
      happened,
      until: this.#known.until,
      next: successors(columns, this.#known, happened),
      begin,
      isWrite: columns.isWrite.cells,
      version: this.#version,
      writer: this.#writer.subarray(0, this.#next),
      isUnread: this.#isUnread,
      groups: this.#groups,
    };
    return {
      versions,
      findings: this.#findings.all,
      isUnclear: isUnclear.includes(1),
      made: this.#made,
      base: this.#base,
      order: this.#order,
    };
  }

  #add(write: number, writer: number): void {
    if (write >= 0) this.#version[write] = this.#next;
    this.#made[this.#next] = write;
    this.#writer[this.#next++] = writer;
  }

  #numberKey(key: number): void {
    const { agreed, length, isUnclear, place, happened } = this.#order;
    const { owner, outcome } = this.#lists.columns;
    this.#base[key] = this.#next;
    this.#add(missing, missing);
    if (isUnclear[key] === 1) return;
    const end = Math.min(length[key] as number, agreed[key] as number);
    const ordered = this.#ordered;
    const unread: number[] = [];
    for (const write of this.#order.appendsTo(key)) {
      const at = place[write] as number;
      if (at > 0 && at <= end) ordered[at - 1] = write;
      else if (at === 0 && happened[owner.cells[write] as number] === 1) unread.push(write);
    }
    const aborted: number[] = [];
    /** The length of the shortest list that shows the last version. */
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
    // A longer read contains elements of failed appends, so it is not the same version.
    const rivals = [...new Set(updates.map((write) => owner.cells[write] as number))].filter((writer) =>
      this.#hasRead(writer, key, (length) => length === whole),
    );
    if (rivals.length > 1) this.#findings.add({ anomaly: 'lost-update', key, transactions: rivals });
    for (const write of [...own, ...updates]) this.#add(write, owner.cells[write] as number);
    const [one, ...more] = new Set(others.map((write) => owner.cells[write] as number));
    if (one !== undefined && more.length === 0) for (const write of others) this.#add(write, one);
    else if (one !== undefined) this.#add(missing, this.#lists.columns.size + this.#groups.push([one, ...more]) - 1);
    this.#isUnread.fill(1, first, this.#next);
  }

  /** Whether the transaction was acknowledged and read a list whose length `isWanted` accepts. */
  #hasRead(transaction: number, key: number, isWanted: (length: number) => boolean): boolean {
    const { columns } = this.#lists;
    const end = columns.endOf(transaction);
    for (let part = columns.begin.cells[transaction] as number; part < end; part++)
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
    const { parts, agreed, isUnclear } = this.#order;
    for (let part = 0; part < parts; part++) {
      const length = value.cells[part] as number;
      if (isWrite.cells[part] === 1 || length < 0) continue;
      const number = key.cells[part] as number;
      const reader = owner.cells[part] as number;
      if (this.#known.isOk[reader] === 0 || isUnclear[number] === 1 || length > (agreed[number] as number)) continue;
      const aborted = this.#aborted.get(number);
      if (aborted?.includes(length - 1) === true) continue;
      const skipped = aborted === undefined ? 0 : aborted.filter((at) => at < length).length;
      const version = (this.#base[number] as number) + length - skipped;
      this.#version[part] = version;
      if (length === 0) continue;
      const writer = this.#writer[version] as number;
      const write = this.#made[version] as number;
      const transactions = [writer, reader];
      if (writer === reader) {
        // If the append came before the read, any mismatch was already reported as an internal anomaly.
        if (write > part) this.#findings.add({ anomaly: 'future-read', key: number, transactions: [reader] });
      } else if (this.#isPart(write))
        this.#findings.add({ anomaly: 'G1b', key: number, transactions, element: this.#elementOf(write) });
    }
  }

  /** Whether the append is intermediate: a read that ends with it misses a later append of the same transaction. */
  #isPart(write: number): boolean {
    const next = this.#lists.columns.later.cells[write] as number;
    const place = next < 0 ? 0 : (this.#order.place[next] as number);
    return next >= 0 && (place === 0 || place > (this.#order.place[write] as number));
  }

  #elementOf(write: number): Value {
    return this.#lists.columns.values.valueOf(this.#lists.columns.value.cells[write] as number);
  }
}
