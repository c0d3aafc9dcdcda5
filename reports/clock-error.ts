/** Describes the clock error of a run whose system assumes bounded clock error. */
import { formatDuration } from '../src/core/time-format.ts';
import type { ClockOffset } from '../src/report/incident.ts';
import type { ClockErrorReport } from '../src/report/run-report.ts';

const maxOffsets = 7;

/** Formats the offset of a clock with its sign: `+8.31 ms`. */
export const formatOffset = (by: number): string => `${by < 0 ? '−' : '+'}${formatDuration(Math.abs(by))}`;

/** Returns a phrase such as `largest error +508 ms on n3, beyond the bound of ±10.0 ms`. */
export const describeClockError = ({ bound, largest: { node, by } }: ClockErrorReport): string =>
  `largest error ${formatOffset(by)}${by === 0 ? '' : ` on ${node}`}, ${Math.abs(by) > bound ? 'beyond' : 'within'} the bound of ±${formatDuration(bound)}`;

/** Lists the largest offsets in the order of their nodes: `n1 +8.31 ms, n2 −632 µs`. */
export function formatOffsets(offsets: readonly ClockOffset[]): string {
  const shown = offsets.toSorted((one, other) => Math.abs(other.by) - Math.abs(one.by)).slice(0, maxOffsets);
  const list = offsets.filter((one) => shown.includes(one)).map(({ node, by }) => `${node} ${formatOffset(by)}`);
  return `${list.join(', ')}${offsets.length > maxOffsets ? ` and ${offsets.length - maxOffsets} more` : ''}`;
}
