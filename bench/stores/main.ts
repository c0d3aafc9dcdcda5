/**
 * `npm run bench:stores -- --output systems/stores/README.md`: reproduces the known behavior of real stores in
 * containers, and generates that page. Exits with 1 if a verdict is unexpected, a case cannot start, or every case is
 * skipped. A case is skipped only if the machine cannot inject its fault, such as a power loss without root.
 *
 * Results are cached in store/real-stores.jsonl; delete that file to measure again. Several stores can run in parallel,
 * each in its own command with `--store`.
 */
import { execFile } from 'node:child_process';
import { appendFileSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { parseArgs } from 'node:util';
import { chooseEnvironment } from '../../src/campaigns/environments.ts';
import type { RunReport } from '../../src/report/run-report.ts';
import type { CommandRecord } from '../../src/report/run-summary.ts';
import { type StoreCase, cases, defaultFlags, buildArgs } from './cases.ts';
import { type CaseResult, page } from './page.ts';

const root = join(import.meta.dirname, '../../..');

const { values: flags } = parseArgs({
  options: {
    /** Runs only the cases of this store. */
    store: { type: 'string' },
    env: { type: 'string', default: 'docker' },
    seeds: { type: 'string', default: '2' },
    seed: { type: 'string', default: '1' },
    /** Appends results to this file, and skips the cases that it already contains. */
    results: { type: 'string', default: join(root, 'store/real-stores.jsonl') },
    /** The path of the page to write. By default, no page is written. */
    output: { type: 'string' },
  },
});

if (flags.output !== undefined && flags.store !== undefined)
  throw new Error('--output needs the results of all stores. Remove --store.');

const formatTitle = ({ store, flags: given }: StoreCase): string => [store, ...given].join(' ');

/** Saved results are reused only if they were measured with the same settings. */
const settings = [flags.env, flags.seed, flags.seeds].join(' ');

interface SavedResult extends CaseResult {
  readonly settings: string;
}

/** Runs a case with every seed. Resolves to an error message if harness exits without a verdict. */
async function measure(storeCase: StoreCase): Promise<CaseResult | string> {
  const runs: Pick<CaseResult, 'rows' | 'lost'>[] = [];
  // Run each seed separately, because a command stops at its first violation.
  for (let seed = Number(flags.seed); runs.length < Number(flags.seeds); seed++) {
    const run = await runOnce([...buildArgs(storeCase, flags.env), '--seed', String(seed)]);
    if (typeof run === 'string') return run;
    runs.push(run);
  }
  const lost = runs.flatMap((run) => run.lost ?? []);
  return { ...storeCase, rows: runs.flatMap(({ rows }) => rows), lost: lost.length === 0 ? null : Math.max(...lost) };
}

function runOnce(args: readonly string[]): Promise<Pick<CaseResult, 'rows' | 'lost'> | string> {
  const resultsFolder = join(root, 'store');
  const record = join(resultsFolder, `real-stores-${flags.store ?? 'all'}.json`);
  // Remove the previous case's record, so that it is not mistaken for this result.
  rmSync(record, { force: true });
  return new Promise((resolve) =>
    execFile(
      join(root, 'bin/harness'),
      [...args, '--store', resultsFolder, `--json=${record}`],
      { timeout: 600_000, maxBuffer: 2 ** 26 },
      (error, _output, stderr) => {
        const hasVerdict = error === null || error.code === 1 || error.code === 2;
        if (hasVerdict && existsSync(record)) resolve(readResult(resultsFolder, record));
        else resolve(stderr.trim() || (error?.message ?? 'harness wrote no record.'));
      },
    ),
  );
}

function readResult(resultsFolder: string, record: string): Pick<CaseResult, 'rows' | 'lost'> {
  const { rows } = JSON.parse(readFileSync(record, 'utf8')) as CommandRecord;
  const lost = rows.flatMap(({ folder }) => {
    if (folder === null) return [];
    const report = JSON.parse(readFileSync(join(resultsFolder, folder, 'results.json'), 'utf8')) as RunReport;
    return report.convergence?.lost ?? [];
  });
  return { rows, lost: lost.length === 0 ? null : Math.max(...lost) };
}

/**
 * Whether harness rejected a fault that this machine cannot inject, such as a power loss without root. Exit code 254
 * alone is not enough, because a missing engine, image or program also causes it.
 */
async function isUnsupportedFault(message: string): Promise<boolean> {
  const { storeLimitations } = await chooseEnvironment('local');
  return [...(storeLimitations?.().values() ?? [])].some((reason) => message.includes(reason));
}

/** Describes how the result differs from the expected verdict. Returns null if it matches. */
function describeMismatch({ expected, rows }: CaseResult): string | null {
  const codes = rows.map(({ exitCode }) => exitCode);
  const wanted = { pass: [0], violation: [1], either: [0, 1] }[expected];
  const unexpected = rows.find(({ exitCode }) => !wanted.includes(exitCode));
  if (codes.length > 0 && unexpected === undefined) return null;
  return `expected a ${expected === 'either' ? 'verdict' : expected}, got ${unexpected?.brief ?? 'no runs'}. ${unexpected?.sentence ?? ''}`;
}

const results = flags.results;
mkdirSync(dirname(results), { recursive: true });
const known = existsSync(results)
  ? readFileSync(results, 'utf8')
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line) as SavedResult)
      .filter((one) => one.settings === settings)
  : [];
const chosen = cases.filter(({ store }) => flags.store === undefined || store === flags.store);
const seen: CaseResult[] = [];
let mismatches = 0;
let errors = 0;
let skipped = 0;
for (const storeCase of chosen) {
  const before = known.find((other) => formatTitle(other) === formatTitle(storeCase));
  const result = before === undefined ? await measure(storeCase) : { ...before, ...storeCase };
  if (typeof result === 'string') {
    const isSkipped = await isUnsupportedFault(result);
    if (isSkipped) skipped++;
    else errors++;
    process.stdout.write(`${isSkipped ? 'skip ' : 'FAIL '} ${formatTitle(storeCase)}: ${result}\n`);
    continue;
  }
  if (before === undefined) appendFileSync(results, `${JSON.stringify({ ...result, settings })}\n`);
  seen.push(result);
  const mismatch = describeMismatch(result);
  if (mismatch !== null) mismatches++;
  process.stdout.write(
    `${mismatch === null ? 'ok   ' : 'FAIL '} ${formatTitle(storeCase)}${mismatch === null ? '' : `: ${mismatch}`}\n`,
  );
}
if (seen.length === 0) {
  const names = [...new Set(cases.map(({ store }) => store))].join(', ');
  process.stdout.write(`FAIL  Nothing was run.${chosen.length === 0 ? ` --store must be one of: ${names}.` : ''}\n`);
}
process.stdout.write(`${seen.length - mismatches} passed, ${mismatches + errors} failed, ${skipped} skipped\n`);
const command = [
  './bin/harness test --system STORE',
  ...Object.entries(defaultFlags).flat(),
  '--env',
  flags.env,
  '--seed',
  flags.seed,
];
const method = `Each row runs \`${command.join(' ')}\` with ${flags.seeds} seeds. The row's flags are added to this command and override its defaults.`;
const hasRun = errors === 0 && seen.length > 0;
if (flags.output !== undefined && hasRun) writeFileSync(flags.output, page(seen, method));
process.exitCode = hasRun && mismatches === 0 ? 0 : 1;
