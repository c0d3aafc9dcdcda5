/** Draws replicated logs side by side, as in figure 6 of the Raft paper. */
import { brief } from '../../src/core/json.ts';
import type { Picture, Shape, ShapeColor } from '../../src/core/pictures/picture.ts';
import type { NodeView, StateView } from '../../src/protocol/state-view.ts';
import type { Command } from './key-value-machine.ts';

export interface LogState {
  readonly role: string;
  readonly term: number;
  /** The last index that the node knows to be committed. */
  readonly committed: number;
  readonly last: number;
  /** The end of the log. `term` is null if the node does not know in which term the entry was proposed. */
  readonly entries: readonly { readonly index: number; readonly term: number | null; readonly label: string }[];
}

const maxCaptured = 16;
const maxColumns = 6;
const left = 90;
const columnWidth = 45;
const top = 16;
const rowHeight = 31;
const termColors: readonly ShapeColor[] = ['purple', 'blue', 'orange', 'green'];

/** Returns the indexes after `base` that a node captures. */
export function lastIndexes(base: number, last: number): readonly number[] {
  const length = Math.min(maxCaptured, last - base);
  return Array.from({ length }, (_, offset) => last - length + 1 + offset);
}

export function labelCommand(command: Command): string {
  if (command.kind === 'open-session') return 'session';
  const { operation } = command;
  if (operation.type === 'write') return `${operation.key}=${brief(operation.value)}`;
  return operation.type === 'cas' ? `cas ${operation.key}` : operation.type;
}

/** `words` are the protocol's own, such as `slot`, `ballot` and `chosen`. */
export function drawLogs(
  { nodes }: StateView<LogState>,
  words: { readonly index: string; readonly term: string; readonly committed: string },
): Picture {
  const columns = chooseColumns(nodes.map(({ state }) => state));
  const heads = columns.map((index, column): Shape => {
    const text = `${index > (columns[column - 1] ?? 0) + 1 ? '… ' : ''}${index}`;
    return { kind: 'text', at: [columnCenter(column), 7], text, color: 'faint' };
  });
  return {
    caption: `Each log entry shows its ${words.term} and command. It is dashed until the node knows that it is ${words.committed}.`,
    height: top + nodes.length * rowHeight,
    shapes: [
      { kind: 'text', at: [0, 7], text: words.index, align: 'start', color: 'faint' },
      ...heads,
      ...nodes.flatMap((node, row) => drawRow(node, top + (row + 0.5) * rowHeight, columns, words.term)),
    ],
  };
}

const columnCenter = (column: number): number => left + (column + 0.5) * columnWidth;

/** Prefers the first index at which two logs conflict, then the end of each log. */
function chooseColumns(logs: readonly LogState[]): readonly number[] {
  const entries = logs.flatMap((log) => log.entries).toSorted((one, other) => one.index - other.index);
  const conflict = entries.find((one, position) => {
    const next = entries[position + 1];
    return next?.index === one.index && (next.label !== one.label || next.term !== one.term);
  });
  const ends = logs.map(({ last }) => last).toSorted((one, other) => other - one);
  const recent = lastIndexes(0, Math.max(maxColumns, ...ends)).toReversed();
  const wanted = new Set([conflict?.index ?? 0, ...ends, ...recent].filter((index) => index > 0));
  return [...wanted].slice(0, maxColumns).toSorted((one, other) => one - other);
}

function drawRow(
  { node, state, isDown }: NodeView<LogState>,
  y: number,
  columns: readonly number[],
  term: string,
): readonly Shape[] {
  const cells = columns.flatMap((index, column): Shape[] => {
    const entry = state.entries.find((one) => one.index === index);
    const box = {
      kind: 'box',
      at: [columnCenter(column), y],
      size: [columnWidth - 3, rowHeight - 4],
      isDashed: index > state.committed,
    } as const;
    // An entry before the captured ones exists, in the log or in a snapshot.
    const isOmitted = index <= Math.max(state.committed, state.last - maxCaptured);
    if (entry === undefined) return isOmitted ? [{ ...box, lines: ['…'], color: 'faint' }] : [];
    const color = isDown
      ? 'faint'
      : entry.term === null
        ? 'plain'
        : (termColors[entry.term % termColors.length] ?? 'plain');
    const label = entry.label.length > 7 ? `${entry.label.slice(0, 6)}…` : entry.label;
    return [{ ...box, lines: [String(entry.term ?? ''), label], color }];
  });
  const color = isDown ? 'faint' : state.role === 'leader' ? 'blue' : 'plain';
  return [
    { kind: 'text', at: [0, y - 6], text: `${node} ${isDown ? 'down' : state.role}`, align: 'start', color },
    { kind: 'text', at: [0, y + 6], text: `${term} ${state.term}`, align: 'start', color: 'faint' },
    ...cells,
  ];
}
