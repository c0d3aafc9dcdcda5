/** A columnar encoding of the operations on append-only lists, for all keys together. */
import { reportsNoEffect } from '../../history/results.ts';
import type { Operation, Value } from '../../history/operation.ts';
import { isList } from '../../history/value.ts';
import { ByteColumn, IntColumn } from '../../intake/columns.ts';
import { noValue, ValueCodes } from '../../intake/value-codes.ts';

export const ListKind = {
  /** A successful append. */
  append: 0,
  read: 1,
  /** An indeterminate append. */
  info: 2,
  /** An operation that failed, or a read whose result is unknown. */
  dropped: 3,
  /** The operation is malformed, or is neither an append nor a read of a single list. */
  foreign: 4,
} as const;

const nothing: readonly Value[] = [];

export class ListColumns {
  readonly codes: ValueCodes = new ValueCodes();
  readonly kind: ByteColumn;
  /** The code of the appended element. */
  readonly element: IntColumn;
  /** The list that each operation read. It is empty for all operations except successful reads. */
  readonly lists: (readonly Value[])[] = [];

  constructor(expected?: number) {
    this.kind = new ByteColumn(expected);
    this.element = new IntColumn(expected);
  }

  invoked(f: string, input: Value): void {
    const isAppend = f === 'append';
    this.kind.push(isAppend ? ListKind.info : f === 'read' ? ListKind.dropped : ListKind.foreign);
    this.element.push(isAppend ? this.codes.codeOf(input) : noValue);
    this.lists.push(nothing);
  }

  completed(operation: number, f: string, type: Operation['type'], output: Value): void {
    const kind = this.kind.cells;
    if (type === 'info') return;
    if (type === 'fail') kind[operation] = ListKind.dropped;
    else if (f === 'append') kind[operation] = reportsNoEffect(output) ? ListKind.foreign : ListKind.append;
    else if (f === 'read') {
      // Null ("not found") is the empty list.
      const list = output ?? nothing;
      kind[operation] = isList(list) ? ListKind.read : ListKind.foreign;
      if (isList(list)) this.lists[operation] = list;
    }
  }
}
