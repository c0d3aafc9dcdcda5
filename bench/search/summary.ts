/** Formats the benchmark's table: for each system, how many mutations were found and how much CPU time it took. */
import { markdownTable } from '../../src/campaigns/measure/markdown-table.ts';
import type { CampaignResult } from './campaign.ts';

export interface Measured extends CampaignResult {
  readonly system: string;
  /** The name of the mutation. */
  readonly name: string;
  /** Whether the failing seed also fails without the mutation. Such a false positive does not count as found. */
  readonly isFalse: boolean;
}

/** Formats the table. A mutation that was not found adds `budgetSeconds` to the total time. */
export function formatSummary(measured: readonly Measured[], budgetSeconds: number): string {
  const systems = [...new Set(measured.map(({ system }) => system))].toSorted();
  const formatRow = (title: string, results: readonly Measured[]): readonly string[] => {
    const found = results.filter((one) => one.found !== null && !one.isFalse);
    const seeds = results.reduce((sum, one) => sum + one.seeds, 0);
    const inconclusive = results.reduce((sum, one) => sum + one.inconclusive, 0);
    return [
      title,
      `${found.length} of ${results.length}`,
      formatMedian(results.map((one) => (found.includes(one) ? one.cpuSeconds : Infinity))),
      results.reduce((sum, one) => sum + (found.includes(one) ? one.cpuSeconds : budgetSeconds), 0).toFixed(0),
      `${((100 * inconclusive) / Math.max(1, seeds)).toFixed(1)}%`,
      String(results.filter(({ isFalse }) => isFalse).length),
    ];
  };
  const rows = systems.map((system) =>
    formatRow(
      system,
      measured.filter((one) => one.system === system),
    ),
  );
  return markdownTable([
    ['system', 'found', 'median CPU seconds', 'total CPU seconds', 'inconclusive seeds', 'false positives'],
    ...rows,
    formatRow('all', measured),
  ]).join('\n');
}

/** Formats the median. A mutation that was not found counts as infinite. */
function formatMedian(seconds: readonly number[]): string {
  const sorted = seconds.toSorted((one, other) => one - other);
  const middle = sorted[Math.floor((sorted.length - 1) / 2)] ?? Infinity;
  return middle === Infinity ? '-' : middle.toFixed(1);
}
