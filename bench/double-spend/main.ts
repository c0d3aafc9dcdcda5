/**
 * Measures how often a double spend succeeds on the ledger, and writes the table and the plot for its lesson. Exits 1 if
 * an exact probability lies outside its confidence interval.
 */
import { writeFileSync } from 'node:fs';
import { formatCount } from '../../src/core/format.ts';
import { runAttack } from './attack.ts';
import { type Measurement, drawPlot } from './plot.ts';
import { exactProbability, nakamotoProbability, wilsonInterval } from './probability.ts';

const percents = [10, 30];
const depths = [1, 2, 3, 4, 5, 6];
const attacks = 5000;
/** The normal quantile of 1 - 0.025 / 12, with which the 12 intervals hold together with 95% confidence. */
const quantile = 2.865;

const formatPercent = (fraction: number): string => `${(100 * fraction).toFixed(2)}%`;

const formatRow = ({ percent, depth, rate, interval, exact, nakamoto }: Measurement): string =>
  `| ${percent}% | ${depth} | ${formatPercent(rate)} | ${interval.map(formatPercent).join(' to ')} | ${formatPercent(exact)} | ${formatPercent(nakamoto)} |`;

const rows: Measurement[] = [];
let seed = 0;
for (const percent of percents)
  for (const depth of depths) {
    let successes = 0;
    for (let count = 0; count < attacks; count++) if (await runAttack(percent, depth, ++seed)) successes++;
    const row = {
      percent,
      depth,
      rate: successes / attacks,
      interval: wilsonInterval(successes, attacks, quantile),
      exact: exactProbability(percent / 100, depth),
      nakamoto: nakamotoProbability(percent / 100, depth),
    };
    rows.push(row);
    console.log(formatRow(row));
  }

const countInside = (formula: 'exact' | 'nakamoto'): number =>
  rows.filter((row) => row.interval[0] <= row[formula] && row[formula] <= row.interval[1]).length;

const page = `# Double-spend probability

\`npm run bench:double-spend\` generates this page and the plot of the [lesson](../lessons.md#double-spending).

Each row is ${formatCount(attacks)} simulated runs of the [ledger](README.md), with one attack per run and the seeds 1 to ${formatCount(seed)} in order. An attack succeeds if its payment is confirmed, and an honest node later reports the coin as paid to the attacker. The two honest nodes need a minute per block, so network delays hardly matter.

| attacker | confirmations | measured | interval | exact | Nakamoto |
| --: | --: | --: | --: | --: | --: |
${rows.map(formatRow).join('\n')}

The Wilson intervals have a joint confidence of 95% (Bonferroni). Of the ${rows.length} intervals, ${countInside('exact')} contain the exact probability, and ${countInside('nakamoto')} contain Nakamoto's.
`;
writeFileSync('systems/ledger/double-spend.md', page);
writeFileSync('docs/pictures/double-spend.png', drawPlot(rows));
if (countInside('exact') < rows.length) process.exitCode = 1;
