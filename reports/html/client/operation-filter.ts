/** Filters the list of operations. */
import { type OperationColumns, flags, outcomes } from '../../operations/columns.ts';
import type { TimeSpan } from '../../plots/plotted-run.ts';

/** The selected filters. Null or '' matches everything. */
export interface Filter {
  readonly process: number | null;
  /** `key` and `f` are indexes into `operations.key.names` and `operations.f.names`. */
  readonly key: number | null;
  readonly f: number | null;
  readonly outcome: Outcome | null;
  /** A case-insensitive substring of the operation, its key, its node or its error. */
  readonly text: string;
}

export type Outcome = (typeof outcomes)[number] | keyof typeof flags;

export const noFilter: Filter = { process: null, key: null, f: null, outcome: null, text: '' };

/** Returns the indexes of the matching operations, in invocation order. */
export function applyFilter(operations: OperationColumns, filter: Filter): Uint32Array {
  const tests = conditions(operations, filter);
  const found = new Uint32Array(operations.length);
  if (tests.length === 0) return found.map((_, index) => index);
  let count = 0;
  for (let index = 0; index < operations.length; index++) {
    if (tests.every(([, matches]) => matches(index))) found[count++] = index;
  }
  return found.subarray(0, count);
}

/** Returns the operations of `indexes` that are in progress at some time in a range. */
export function inRange(
  { invoked, latency }: OperationColumns,
  indexes: Uint32Array,
  { from, to }: TimeSpan,
): Uint32Array {
  const found = new Uint32Array(indexes.length);
  let count = 0;
  for (const index of indexes) {
    const start = invoked[index] as number;
    if (start > to) break;
    if (start + (latency[index] as number) >= from) found[count++] = index;
  }
  return found.subarray(0, count);
}

/** Returns a copy of the filter in which every condition that excludes the operation at `index` is cleared. */
export function relaxFilter(operations: OperationColumns, filter: Filter, index: number): Filter {
  const hiding = conditions(operations, filter).filter(([, matches]) => !matches(index));
  return { ...filter, ...Object.fromEntries(hiding.map(([name]) => [name, noFilter[name]])) };
}

type Test = readonly [name: keyof Filter, matches: (index: number) => boolean];

/** Returns the conditions of a filter, cheapest first. */
function conditions(operations: OperationColumns, { process, key, f, outcome, text }: Filter): readonly Test[] {
  const tests: Test[] = [];
  const wanted = text.trim().toLowerCase();
  if (process !== null) tests.push(['process', (index) => operations.process[index] === process]);
  if (key !== null) tests.push(['key', (index) => operations.key.index[index] === key]);
  if (f !== null) tests.push(['f', (index) => operations.f.index[index] === f]);
  if (outcome !== null) tests.push(['outcome', outcomeTest(operations, outcome)]);
  if (wanted !== '') tests.push(['text', (index) => searchText(operations, index).toLowerCase().includes(wanted)]);
  return tests;
}

function outcomeTest({ type, marked }: OperationColumns, outcome: Outcome): Test[1] {
  if (outcome !== 'ok' && outcome !== 'fail' && outcome !== 'info') {
    return (index) => ((marked[index] as number) & flags[outcome]) !== 0;
  }
  const wanted = outcomes.indexOf(outcome);
  return (index) => type[index] === wanted && ((marked[index] as number) & (flags.rejected | flags.unexplained)) === 0;
}

function searchText({ key, node, text, error, marked }: OperationColumns, index: number): string {
  const rejected = ((marked[index] as number) & flags.rejected) === 0 ? '' : 'rejected: ';
  const place = node.names[node.index[index] as number];
  return [key.names[key.index[index] as number], text(index), place, rejected + error(index)].join(' ');
}
