import { ElementPlaces } from '../element-places.ts';
import { missing } from '../dependency-graph.ts';
import { Outcome, type TransactionColumns } from '../transaction-columns.ts';
import type { RegisterTransactions } from './register-transactions.ts';

export interface WrittenValues {
  /** For each read, the write of its value to its key, or `missing`. */
  readonly write: Int32Array;
  /** 1 for each key to which a value was written twice, or to which the initial value was written. */
  readonly isUnclear: Uint8Array;
}

export function findWrites({ columns, initial }: RegisterTransactions): WrittenValues {
  const { keys, isWrite, value, owner, outcome } = columns;
  const write = new Int32Array(columns.key.length).fill(missing);
  const isUnclear = new Uint8Array(keys.length);
  const { first, members } = partsByKey(columns);
  const places = new ElementPlaces();
  const isFailed = (part: number): boolean => outcome.cells[owner.cells[part]!] === Outcome.failed;
  for (let key = 0; key < keys.length; key++) {
    const parts = members.subarray(first[key], first[key + 1]);
    let [lowest, highest] = [Infinity, -Infinity];
    for (const part of parts) {
      if (isWrite.cells[part] === 0) continue;
      lowest = Math.min(lowest, value.cells[part]!);
      highest = Math.max(highest, value.cells[part]!);
    }
    if (lowest > highest) continue;
    places.begin(lowest, highest);
    for (const part of parts) {
      if (isWrite.cells[part] === 0) continue;
      const code = value.cells[part]!;
      const other = places.get(code);
      if (isFailed(part) && (other !== missing || code === initial)) continue;
      if (code === initial || (other !== missing && !isFailed(other))) isUnclear[key] = 1;
      places.set(code, part);
    }
    for (const part of parts) if (isWrite.cells[part] === 0) write[part] = places.get(value.cells[part]!);
    for (const part of parts) if (isWrite.cells[part] === 1) places.set(value.cells[part]!, missing);
  }
  return { write, isUnclear };
}

/** The parts on key k are `members` from `first[k]` to `first[k + 1]`, in ascending order. */
function partsByKey({ key, keys }: TransactionColumns): { readonly first: Int32Array; readonly members: Int32Array } {
  const first = new Int32Array(keys.length + 1);
  for (let part = 0; part < key.length; part++) first[key.cells[part]! + 1]!++;
  for (let one = 0; one < keys.length; one++) first[one + 1]! += first[one]!;
  const place = first.slice();
  const members = new Int32Array(key.length);
  for (let part = 0; part < key.length; part++) members[place[key.cells[part]!]!++] = part;
  return { first, members };
}
