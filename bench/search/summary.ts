/** The table of the benchmark: by system, how many mutations were found, and how much processor time it took. */
import { markdownTable } from '../../src/explore/markdown-table.ts';
import type { CampaignResult } from './campaign.ts';

export interface Measured extends CampaignResult {
  readonly system: string;
  /** Of the mutation. */
  readonly name: string;
  /** Whether the seed that failed also fails without the mutation. It then does not count as a find. */
  readonly isFalse: boolean;
}

export function summaryOf(measured: readonly Measured[]): string {
  const systems = [...new Set(measured.map(({ system }) => system))].toSorted();
  const rowOf = (title: string, ofRow: readonly Measured[]): readonly string[] => {
    const found = ofRow.filter((one) => one.found !== null && !one.isFalse);
    const seeds = ofRow.reduce((sum, one) => sum + one.seeds, 0);
    const inconclusive = ofRow.reduce((sum, one) => sum + one.inconclusive, 0);
    return [
      title,
      `${found.length} of ${ofRow.length}`,
      medianOf(ofRow.map((one) => (found.includes(one) ? one.cpuSeconds : Infinity))),
      `${((100 * inconclusive) / Math.max(1, seeds)).toFixed(1)}%`,
      String(ofRow.filter(({ isFalse }) => isFalse).length),
    ];
  };
  const rows = systems.map((system) =>
    rowOf(
      system,
      measured.filter((one) => one.system === system),
    ),
  );
  return markdownTable([
    ['system', 'found', 'median CPU seconds', 'inconclusive seeds', 'false accusations'],
    ...rows,
    rowOf('all', measured),
  ]).join('\n');
}

/** Where a mutation that was not found counts as infinite. */
function medianOf(seconds: readonly number[]): string {
  const sorted = seconds.toSorted((one, other) => one - other);
  const middle = sorted[Math.floor((sorted.length - 1) / 2)] ?? Infinity;
  return middle === Infinity ? '-' : middle.toFixed(1);
}
