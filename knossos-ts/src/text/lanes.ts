/**
 * Draws operations as a plain-text timeline, with one lane per process. The horizontal axis shows only the order of
 * events, because a long pause drawn to scale would not fit on the screen.
 *
 *     process 1  ├ write 41 ┤
 *     process 3                ├ write 42 ┤
 *     process 7                              ├ read → 41 ┤  ✗
 */
import type { Operation, Value } from '../history/operation.ts';
import { isList, showValue } from '../history/value.ts';

/**
 * Returns the rows of the timeline, and marks the operation with the id `impossible`. If the rows would be wider than
 * `width` columns, it replaces the labels with numbers and a legend.
 */
export function drawLanes(
  operations: readonly Operation[],
  impossible: number | undefined,
  width: number = 100,
): string[] {
  const labelled = draw(
    operations,
    operations.map((one) => operationLabel(one)),
    impossible,
  );
  if (labelled.every((row) => row.length <= width)) return labelled;
  const numbers = operations.map((_, at) => String(at + 1));
  const legend = operations.map((one, at) => `${at + 1}  process ${one.process}: ${operationLabel(one, width)}`);
  return [...draw(operations, numbers, impossible), '', ...legend];
}

function draw(operations: readonly Operation[], labels: readonly string[], impossible: number | undefined): string[] {
  const columns = assignColumns(operations, labels);
  const end = Math.max(...columns.values(), 0);
  const rows = assignRows(operations);
  const names = rows.map(([first]) => `process ${(operations[first as number] as Operation).process}`);
  const margin = Math.max(...names.map((name) => name.length), 0) + 2;
  return rows.map((row, index) => {
    let line = (names[index] ?? '').padEnd(margin);
    for (const at of row) {
      const { id, called, returned } = operations[at] as Operation;
      const from = columns.get(called) ?? 0;
      const to = columns.get(returned);
      const body = ` ${labels[at]} `;
      const bar = to === undefined ? `├${body.padEnd(end - from, '╌')}╌` : `├${fill(body, to - from - 1)}┤`;
      line = line.padEnd(margin + from) + bar + (id === impossible ? '  ✗' : '');
    }
    return line;
  });
}

/**
 * Assigns the operations to rows. A process gets an extra row if two of its operations overlap. That happens if one
 * returns at the timestamp at which the next is called, because a return is placed after all other events with the same
 * timestamp.
 */
function assignRows(operations: readonly Operation[]): readonly (readonly number[])[] {
  const rows: { readonly process: number; end: number; readonly indices: number[] }[] = [];
  for (const [index, { process, called, returned }] of operations.entries()) {
    const row = rows.find((one) => one.process === process && one.end < called);
    if (row === undefined) rows.push({ process, end: returned, indices: [index] });
    else {
      row.indices.push(index);
      row.end = returned;
    }
  }
  return rows.map(({ indices }) => indices);
}

const fill = (body: string, length: number): string => body + '─'.repeat(Math.max(length - body.length, 0));

/** Returns the column of each event. Every operation has room for its label, and every event has its own column. */
function assignColumns(operations: readonly Operation[], labels: readonly string[]): Map<number, number> {
  const columns = new Map<number, number>();
  const events = operations.flatMap((operation, at) => [
    { position: operation.called, from: undefined, labelWidth: 0 },
    ...(operation.returned === Infinity
      ? []
      : [{ position: operation.returned, from: operation.called, labelWidth: (labels[at]?.length ?? 0) + 3 }]),
  ]);
  let column = -2;
  for (const { position, from, labelWidth } of events.toSorted((one, other) => one.position - other.position)) {
    column = Math.max(column + 2, from === undefined ? 0 : (columns.get(from) ?? 0) + labelWidth);
    columns.set(position, column);
  }
  return columns;
}

/**
 * Returns a short label: `write 42`, `read → 41`, `cas 1→2 refused: 3`. A question mark, as in `enqueue 5 ?`, marks an
 * indeterminate operation.
 */
export function operationLabel(operation: Operation, maxLength: number = 28): string {
  const { type } = operation;
  const label = type === 'ok' ? withResult(operation) : `${withInput(operation)} ${type === 'info' ? '?' : 'failed'}`;
  return label.length > maxLength ? `${label.slice(0, maxLength - 1)}…` : label;
}

function withInput({ f, input }: Operation): string {
  if (f === 'cas' && isList(input) && input.length === 2) return `cas ${show(input[0])}→${show(input[1])}`;
  return input === null || isBlank(f, input) ? f : `${f} ${show(input)}`;
}

function withResult(operation: Operation): string {
  const { f, output } = operation;
  const before = withInput(operation);
  if (f === 'cas' || f === 'insert') return before + refusal(output);
  if (f === 'txn') return `${f} ${show(output)}`;
  return output === null && !returning.has(f) ? before : `${before} → ${show(output)}`;
}

/** Functions that always return a result. Their label shows the output even if it is null. */
const returning: ReadonlySet<string> = new Set(['read', 'get', 'dequeue', 'contains']);

/**
 * Whether to omit the input from the label. A transaction's reads are shown with its results instead. A dequeue's input
 * is either empty or just the identifier of its drain.
 */
const isBlank = (f: string, input: Value): boolean =>
  f === 'dequeue' || (f === 'txn' && isList(input) && input.length === 0);

function refusal(output: Value): string {
  if (typeof output !== 'object' || output === null || isList(output)) return '';
  if (output['swapped'] !== false && output['inserted'] !== false) return '';
  return output['current'] === undefined ? ' refused' : ` refused: ${show(output['current'])}`;
}

const show = (value: Value | undefined): string => showValue(value ?? null);
