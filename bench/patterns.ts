/**
 * `npm run bench:patterns -- -- '--system raft --bug NAME' '--config FILE'`: compares how often each fault pattern finds a
 * violation on real nodes. Each argument holds the flags of one case, separated by spaces, and gives one row of the
 * printed table. Progress goes to standard error.
 */
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { execa } from 'execa';
import { faultPatterns } from '../src/run/schedule/real/pattern.ts';

const { values: flags, positionals: cases } = parseArgs({
  allowPositionals: true,
  options: {
    patterns: { type: 'string', default: faultPatterns.join() },
    seeds: { type: 'string', default: '3' },
    /** The number of concurrent runs. */
    jobs: { type: 'string', default: '3' },
  },
});

/** A case may override these flags. */
const defaults = {
  '--env': 'local',
  '--nemesis': 'partition,kill,pause',
  '--node-count': '3',
  '--rate': '30',
  '--time-limit': '40',
};

interface Run {
  readonly title: string;
  readonly pattern: string;
  readonly seed: number;
}

/** Resolves to the exit code: 0 for a pass, 1 for a violation and 2 for an inconclusive run. */
async function measure({ title, pattern, seed }: Run): Promise<number> {
  const given = title.split(' ');
  const rest = Object.entries(defaults).filter(([flag]) => !given.includes(flag));
  const args = ['test', ...given, ...rest.flat(), '--fault-pattern', pattern, '--seed', String(seed), '--stop-early'];
  const harness = join(import.meta.dirname, '../../bin/harness');
  const { exitCode, stdout, stderr } = await execa(harness, args, { reject: false, timeout: 3_600_000 });
  if (exitCode === undefined || exitCode > 2) throw new Error(`harness ${args.join(' ')} gave no verdict: ${stderr}`);
  const verdict = /^[✓✗?] .*\n.*/m.exec(stdout)?.[0].replace(/\n */, ' ');
  process.stderr.write(`${title}, ${pattern}, seed ${seed}: ${verdict}\n`);
  return exitCode;
}

function formatCell(codes: readonly (number | undefined)[]): string {
  const count = (wanted: number): number => codes.filter((code) => code === wanted).length;
  return `${count(1)} of ${codes.length}${count(2) === 0 ? '' : ` (${count(2)} inconclusive)`}`;
}

const patterns = flags.patterns.split(',');
// Interleave the patterns, so that other load on the machine affects them equally.
const runs = Array.from({ length: Number(flags.seeds) }, (_, index) => index + 1).flatMap((seed) =>
  cases.flatMap((title) => patterns.map((pattern) => ({ title, pattern, seed }))),
);
if (runs.length === 0 || !(Number(flags.jobs) >= 1))
  throw new Error("Nothing to run. Usage: npm run bench:patterns -- [--seeds N] [--jobs N] -- '--config FILE' ...");
const results = new Map<Run, number>();
const queue = runs.values();
await Promise.all(
  Array.from({ length: Number(flags.jobs) }, async () => {
    for (const run of queue) results.set(run, await measure(run));
  }),
);
const cell = (title: string, pattern: string): string =>
  formatCell(runs.filter((run) => run.title === title && run.pattern === pattern).map((run) => results.get(run)));
const header = ['case', ...patterns];
const rows = cases.map((title) => [`\`${title}\``, ...patterns.map((pattern) => cell(title, pattern))]);
for (const row of [header, header.map(() => '-'), ...rows]) process.stdout.write(`| ${row.join(' | ')} |\n`);
