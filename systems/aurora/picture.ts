/** The report's picture of the six segments, after figure 3 of the 2018 paper. */
import { brief } from '../../src/core/json.ts';
import type { Picture, Shape } from '../../src/core/pictures/picture.ts';
import type { NodeView, StateView } from '../../src/protocol/state-view.ts';
import { type Change, type Lsn, followChain, formatLsn } from './messages.ts';
import type { Segment } from './segment.ts';

export interface SegmentState {
  readonly role: string;
  readonly scl: Lsn;
  readonly vdl: Lsn;
  /** The records around the SCL, and the latest ones. */
  readonly records: readonly { readonly lsn: Lsn; readonly label: string; readonly isAnnulled: boolean }[];
  /** The LSNs that a captured record links to, but that the segment lacks. */
  readonly holes: readonly Lsn[];
}

const maxColumns = 6;
const left = 90;
const columnWidth = 45;
const top = 16;
const rowHeight = 29;

export function captureSegment({ scl, vdl, base, records }: Segment, role: string): SegmentState {
  const all = [...records.values()].toSorted((a, b) => a.lsn - b.lsn);
  const end = all.findIndex(({ lsn }) => lsn === scl);
  const shown = all.filter((_, index) => Math.abs(index - end) <= 2 * maxColumns || index >= all.length - maxColumns);
  const chain = followChain(records, (shown[0]?.lsn ?? scl) - 1, scl);
  return {
    role,
    scl,
    vdl,
    records: shown.map((record) => ({
      lsn: record.lsn,
      label: labelChange(record.change),
      isAnnulled: record.lsn < scl && !chain.includes(record),
    })),
    holes: shown.map(({ previous }) => previous).filter((lsn) => lsn > base && !records.has(lsn)),
  };
}

function labelChange(change: Change | null): string {
  if (change === null) return 'trunc.';
  const label = change.kind === 'value' ? `${change.key}=${brief(change.value)}` : 'session';
  return label.length > 7 ? `${label.slice(0, 6)}…` : label;
}

export function drawState({ nodes }: StateView<SegmentState>): Picture {
  const lsns = nodes.flatMap(({ state }) => [...state.records.map(({ lsn }) => lsn), ...state.holes]);
  // Prefer each segment's SCL, then the latest records.
  const wanted = new Set([...nodes.map(({ state }) => state.scl), ...lsns.toSorted((a, b) => b - a)]);
  const columns = [...wanted]
    .filter((lsn) => lsn > 0)
    .slice(0, maxColumns)
    .toSorted((a, b) => a - b);
  return {
    caption:
      "Each segment's redo records, by LSN (epoch.number). Green records are at or below the durable point (VDL) that the segment has reached, orange ones lie above a hole, and red ones are annulled. An ellipsis stands for older LSNs.",
    height: top + nodes.length * rowHeight,
    shapes: [
      { kind: 'text', at: [0, 7], text: 'LSN', align: 'start', color: 'faint' },
      ...columns.map((lsn, column): Shape => ({
        kind: 'text',
        at: [columnCenter(column), 7],
        text: formatLsn(lsn),
        color: 'faint',
      })),
      ...nodes.flatMap((node, row) => drawRow(node, top + (row + 0.5) * rowHeight, columns)),
    ],
  };
}

const columnCenter = (column: number): number => left + (column + 0.5) * columnWidth;

function drawRow(
  { node, state, isDown }: NodeView<SegmentState>,
  y: number,
  columns: readonly Lsn[],
): readonly Shape[] {
  const { role, scl, vdl, records, holes } = state;
  const cells = columns.flatMap((lsn, column): Shape[] => {
    const box = { kind: 'box', at: [columnCenter(column), y], size: [columnWidth - 3, rowHeight - 6] } as const;
    if (holes.includes(lsn)) return [{ ...box, lines: ['hole'], color: 'faint', isDashed: true }];
    const record = records.find((one) => one.lsn === lsn);
    const isOlder = lsn <= scl && lsn < (records[0]?.lsn ?? Infinity);
    if (record === undefined) return isOlder ? [{ kind: 'text', at: box.at, text: '…', color: 'faint' }] : [];
    const color = record.isAnnulled ? 'red' : lsn > scl ? 'orange' : lsn <= vdl ? 'green' : 'plain';
    return [{ ...box, lines: [record.label], color }];
  });
  const color = isDown ? 'faint' : role === 'writer' ? 'blue' : 'plain';
  return [
    { kind: 'text', at: [0, y - 6], text: `${node} ${isDown ? 'down' : role}`, align: 'start', color },
    { kind: 'text', at: [0, y + 6], text: `VDL ${formatLsn(vdl)}`, align: 'start', color: 'faint' },
    ...cells,
  ];
}
