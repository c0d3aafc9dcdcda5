/** Verifies a fractured read from the operations alone, sharing no code with the checker. */
import type { Operation, Value } from '../../../history/operation.ts';
import { isList, sameValue } from '../../../history/value.ts';
import { isCycle, type TransactionEdge } from '../../anomalies.ts';

interface Part {
  readonly isRead: boolean;
  readonly key: Value;
  /** The value that was written, the value of a register that was read, or the elements of a list that was read. */
  readonly values: readonly Value[];
}

/**
 * Whether `cycle` rules out read atomic. `operations` must include the transactions of the cycle, and the transactions
 * whose reads force their order. Written values must be unique per key.
 */
export function isFracturedRead(
  cycle: readonly TransactionEdge[],
  operations: readonly Operation[],
  { isOfLists, initial }: { readonly isOfLists: boolean; readonly initial: Value },
): boolean {
  const parts = new Map(operations.map((one) => [one.id, parseParts(one, isOfLists)]));
  const reads = (id: number): readonly Part[] => parts.get(id)?.filter(({ isRead }) => isRead) ?? [];
  const writesTo = (id: number, { key }: Part): readonly Value[] =>
    parts.get(id)?.flatMap((one) => (!one.isRead && sameValue(one.key, key) ? one.values : [])) ?? [];
  const shows = (read: Part, writer: number): boolean => writesTo(writer, read).some((value) => has(read, value));
  const hasSeen = (reader: number, writer: number): boolean =>
    reader !== writer && reads(reader).some((read) => shows(read, writer));
  const holds = ({ from, to, rule }: TransactionEdge): boolean => {
    if (rule === 'wr') return hasSeen(to, from);
    // An rw edge is a violation only if the reader saw another write of the same writer. A reader that saw none of them
    // may miss them all.
    if (rule === 'rw')
      return (
        hasSeen(from, to) &&
        reads(from).some((read) => writesTo(to, read).some((one) => (isOfLists ? !has(read, one) : has(read, initial))))
      );
    const isOverwrite = (read: Part): boolean => shows(read, to) && writesTo(from, read).length > 0;
    return rule === 'ww' && operations.some(({ id }) => hasSeen(id, from) && reads(id).some(isOverwrite));
  };
  return isCycle(cycle) && cycle.every(holds);
}

const has = ({ values }: Part, value: Value): boolean => values.some((one) => sameValue(one, value));

/** Parses the micro-operations of a transaction. Reads are included only if the transaction was acknowledged. */
function parseParts({ f, type, key, input, output }: Operation, isOfLists: boolean): readonly Part[] {
  const result = typeof output === 'object' && output !== null && !isList(output) ? (output['parts'] ?? null) : output;
  const hasResult = type === 'ok' && (f !== 'txn' || isList(result));
  const rows = f === 'txn' ? (hasResult ? result : input) : [[f, key, f === 'read' ? output : input]];
  return (isList(rows) ? rows : []).flatMap((row): readonly Part[] => {
    const [name, of = null, value = null] = isList(row) ? row : [];
    if (typeof name !== 'string' || !/^:?r(?:ead)?$/.test(name)) return [{ isRead: false, key: of, values: [value] }];
    return hasResult ? [{ isRead: true, key: of, values: isOfLists ? (isList(value) ? value : []) : [value] }] : [];
  });
}
