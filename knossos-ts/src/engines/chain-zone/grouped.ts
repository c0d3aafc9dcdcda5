/**
 * The columns of all registers, grouped by key. Reading key by key from columns in time order would cause about five
 * cache misses per operation; writing them once in key order does not.
 */
import { bytesOf, cellsOf } from '../../intake/columns.ts';
import type { Partition } from '../../intake/key-column.ts';
import type { RegisterColumns } from './register-columns.ts';

/** By index: the operations of key k are from `starts[k]` to `starts[k + 1]`, by invocation. */
export interface Grouped {
  readonly called: Int32Array;
  /** Only valid for operations that returned. */
  readonly returned: Int32Array;
  readonly observed: Int32Array;
  readonly produced: Int32Array;
  readonly kind: Uint8Array;
  /** The number of the original operation. */
  readonly source: Int32Array | undefined;
}

export function grouped(
  columns: RegisterColumns,
  positions: Pick<Grouped, 'called' | 'returned'>,
  { members, indices: places }: Partition,
): Grouped {
  const { observed, produced, kind } = columns;
  const { called, returned } = positions;
  const all = { called, returned, observed: observed.all, produced: produced.all, kind: kind.all };
  if (members === undefined) return { ...all, source: undefined };
  const move = <Cells extends Int32Array | Uint8Array>(cells: Cells, to: Cells): Cells => {
    for (let operation = 0; operation < cells.length; operation++) {
      to[places[operation] as number] = cells[operation] as number;
    }
    return to;
  };
  const moved = (cells: Int32Array): Int32Array => move(cells, cellsOf(cells.length));
  return {
    called: moved(all.called),
    returned: moved(all.returned),
    observed: moved(all.observed),
    produced: moved(all.produced),
    kind: move(all.kind, bytesOf(all.kind.length)),
    source: members,
  };
}
