/** Says which of a program's own properties the seeds of a search have reached. */
import { printable } from 'knossos-ts';
import { formatCount, pluralize } from '../core/format.ts';
import { type Property, describeCatalogGap, describeProperty, listUnreached } from '../core/observed/assertions.ts';
import type { Row } from '../../reports/index.ts';

const maxShown = 10;

const describe = (one: Property): string => printable(describeProperty(one));

/** The unreached properties come first, and then the goals that the fewest seeds have reached. */
export function listReachRows(properties: readonly Property[], verbose: boolean): readonly Row[] {
  const goals = properties
    .filter(({ type, seeds }) => seeds > 0 && (type === 'sometimes' || type === 'reachable'))
    .toSorted((one, other) => one.seeds - other.seeds);
  const list = (lines: readonly string[]): readonly string[] =>
    verbose || lines.length <= maxShown
      ? lines
      : [...lines.slice(0, maxShown), `and ${formatCount(lines.length - maxShown)} more; add --verbose to list them`];
  const invariants = properties.filter(({ type, seeds }) => seeds > 0 && type.startsWith('always')).length;
  const rows: readonly Row[] = [
    ['unreached', list(listUnreached(properties).map(describe))],
    ['reached', list(goals.map((one) => `in ${pluralize(one.seeds, 'seed')}: ${describe(one)}`))],
    ['evaluated', invariants === 0 ? [] : [`${pluralize(invariants, 'assertion')} that must always hold`]],
    ['unknown', [describeCatalogGap(properties) ?? []].flat().map((line) => printable(line))],
  ];
  return rows.filter(([, lines]) => lines.length > 0);
}
