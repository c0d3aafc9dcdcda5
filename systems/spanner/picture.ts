/** The report's picture of each node's TrueTime interval, and of the timestamps that the nodes have chosen. */
import { type Picture, type Shape, pictureWidth } from '../../src/core/pictures/picture.ts';
import type { NodeView, StateView } from '../../src/protocol/state-view.ts';
import type { CommitWaits } from './commit-wait.ts';
import { type Timestamp, formatTimestamp } from './messages.ts';

export interface ClockState {
  readonly epsilon: number;
  /** The timestamps of the transactions that are in their commit wait. */
  readonly waiting: readonly Timestamp[];
  /** The last transaction that finished or skipped its commit wait. */
  readonly committed: CommitWaits['lastFinished'];
  /** The timestamp of the last completed read-only transaction. */
  readonly read: Timestamp | null;
}

const left = 34;
const right = pictureWidth - 6;
const top = 16;
const rowHeight = 38;

export function drawState({ at, nodes }: StateView<ClockState>): Picture {
  const reach = Math.max(1e6, ...nodes.map(({ state, clockOffset }) => state.epsilon + Math.abs(clockOffset)));
  const from = at - 1.8 * reach;
  const to = Math.max(at + 1.2 * reach, ...nodes.flatMap(({ state }) => state.waiting));
  const toX = (time: number): number => left + ((time - from) / (to - from)) * (right - left);
  const height = top + nodes.length * rowHeight;
  return {
    caption:
      "A bar is a node's TrueTime interval, red if it misses the true time. Dots are its latest timestamps. Commit wait lasts until the whole bar has passed the timestamp.",
    height,
    shapes: [
      { kind: 'text', at: [toX(at), 6], text: `true time ${formatTimestamp(at)}` },
      { kind: 'line', from: [toX(at), top - 2], to: [toX(at), height], isDashed: true, color: 'faint' },
      ...nodes.flatMap((node, row) => drawRow(node, at, top + (row + 0.5) * rowHeight, toX)),
    ],
  };
}

function drawRow(
  { node, state, clockOffset, isDown }: NodeView<ClockState>,
  at: number,
  y: number,
  toX: (time: number) => number,
): readonly Shape[] {
  const name: Shape = { kind: 'text', at: [0, y], text: isDown ? `${node} down` : node, align: 'start' };
  if (isDown) return [name];
  const {
    epsilon,
    waiting: [waiting],
    committed,
    read,
  } = state;
  const earliest = toX(at + clockOffset - epsilon);
  const latest = toX(at + clockOffset + epsilon);
  const mark = (time: number | null, label: string, color: 'orange' | 'green' | 'blue', dy: number): Shape[] => {
    if (time === null || toX(time) < left || toX(time) > right) return [];
    const text = `${label} ${formatTimestamp(time)}`;
    const x = Math.min(right - 3 * text.length, Math.max(left + 3 * text.length, toX(time)));
    return [
      { kind: 'dot', at: [toX(time), y], color },
      { kind: 'text', at: [x, y + dy], text, color },
    ];
  };
  return [
    name,
    {
      kind: 'box',
      at: [(earliest + latest) / 2, y],
      size: [Math.max(2, latest - earliest), 10],
      color: Math.abs(clockOffset) > epsilon ? 'red' : 'plain',
    },
    ...(waiting === undefined
      ? mark(
          committed?.timestamp ?? null,
          `waited ${Math.round((committed?.waited ?? 0) / 1e6)} ms, commit at`,
          'green',
          -12,
        )
      : [
          {
            kind: 'arrow',
            from: [earliest, y],
            to: [Math.max(earliest, toX(waiting) - 5), y],
            color: 'orange',
          } as const,
          ...mark(waiting, 'waits for', 'orange', -12),
        ]),
    ...mark(read, 'read at', 'blue', 12),
  ];
}
