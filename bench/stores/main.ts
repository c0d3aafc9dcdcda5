/**
 * `npm run bench:stores`: runs what is known about existing stores, and writes docs/real-stores.md. Exits with 1 if a verdict
 * is not the expected one, if a case cannot start, or if every case is skipped. See README.md.
 */
import { execFile } from 'node:child_process';
import { appendFileSync, existsSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { parseArgs } from 'node:util';
import { chooseEnvironment } from '../../src/cli/execution/environments.ts';
import type { RunReport } from '../../src/report/run-report.ts';
import type { CommandRecord } from '../../src/report/run-summary.ts';
import { type StoreCase, cases, usual, wordsOf } from './cases.ts';
import { type Seen, page } from './page.ts';

const root = join(import.meta.dirname, '../../..');

const { values: flags } = parseArgs({
  options: {
    /** Only this one. */
    store: { type: 'string' },
    env: { type: 'string', default: 'docker' },
    seeds: { type: 'string', default: '2' },
    seed: { type: 'string', default: '1' },
    /** Keeps the results in this file, and does not repeat what it holds. */
    results: { type: 'string', default: join(root, 'store/real-stores.jsonl') },
    /** Default: nothing is written, because a part of the stores makes no page. */
    output: { type: 'string' },
  },
});

if (flags.output !== undefined && flags.store !== undefined)
  throw new Error('--output needs all stores. Leave --store out.');

const titleOf = ({ store, flags: given }: StoreCase): string => [store, ...given].join(' ');

/** Results of other settings are measured again. */
const settings = [flags.env, flags.seed, flags.seeds].join(' ');

interface Kept extends Seen {
  readonly settings: string;
}

/** Resolves to the error message if harness ended without a result. */
async function measure(one: StoreCase): Promise<Seen | string> {
  const runs: Pick<Seen, 'rows' | 'lost'>[] = [];
  // One command for each seed, because a command ends at its first violation.
  for (let seed = Number(flags.seed); runs.length < Number(flags.seeds); seed++) {
    const run = await runOnce([...wordsOf(one, flags.env), '--seed', String(seed)]);
    if (typeof run === 'string') return run;
    runs.push(run);
  }
  const lost = runs.flatMap((run) => run.lost ?? []);
  return { ...one, rows: runs.flatMap(({ rows }) => rows), lost: lost.length === 0 ? null : Math.max(...lost) };
}

function runOnce(words: readonly string[]): Promise<Pick<Seen, 'rows' | 'lost'> | string> {
  const store = join(root, 'store');
  const record = join(store, `real-stores-${flags.store ?? 'all'}.json`);
  // The record of the previous case must not be taken for the result of this one.
  rmSync(record, { force: true });
  return new Promise((resolve) =>
    execFile(
      join(root, 'bin/harness'),
      [...words, '--store', store, '--reporter', `json=${record}`],
      { timeout: 600_000, maxBuffer: 2 ** 26 },
      (error, _output, stderr) => {
        const hasVerdict = error === null || error.code === 1 || error.code === 2;
        if (hasVerdict && existsSync(record)) resolve(seenIn(store, record));
        else resolve(stderr.trim() || (error?.message ?? 'harness wrote no record.'));
      },
    ),
  );
}

function seenIn(store: string, record: string): Pick<Seen, 'rows' | 'lost'> {
  const { rows } = JSON.parse(readFileSync(record, 'utf8')) as CommandRecord;
  const lost = rows.flatMap(({ folder }) => {
    if (folder === null) return [];
    const report = JSON.parse(readFileSync(join(store, folder, 'results.json'), 'utf8')) as RunReport;
    return report.convergence?.lost ?? [];
  });
  return { rows, lost: lost.length === 0 ? null : Math.max(...lost) };
}

/**
 * Whether harness refused a fault that this machine cannot inject, such as a power loss without root. Exit code 254 does not
 * tell: a missing engine, image or program has it, too.
 */
async function isUnsupportedFault(message: string): Promise<boolean> {
  const { serviceLimitations } = await chooseEnvironment('local');
  return [...(serviceLimitations?.().values() ?? [])].some((reason) => message.includes(reason));
}

/** Null if the verdict is the expected one. */
function surprise({ expected, rows }: Seen): string | null {
  const codes = rows.map(({ exitCode }) => exitCode);
  const wanted = { kept: [0], broken: [1], either: [0, 1] }[expected];
  const strange = rows.find(({ exitCode }) => !wanted.includes(exitCode));
  if (codes.length > 0 && strange === undefined) return null;
  return `${expected === 'either' ? 'a verdict' : expected} was expected: ${strange?.brief ?? 'nothing was run'}. ${strange?.sentence ?? ''}`;
}

const results = flags.results;
mkdirSync(dirname(results), { recursive: true });
const known = existsSync(results)
  ? readFileSync(results, 'utf8')
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line) as Kept)
      .filter((one) => one.settings === settings)
  : [];
const chosen = cases.filter(({ store }) => flags.store === undefined || store === flags.store);
const seen: Seen[] = [];
let surprises = 0;
let errors = 0;
let skipped = 0;
for (const one of chosen) {
  const before = known.find((other) => titleOf(other) === titleOf(one));
  const now = before === undefined ? await measure(one) : { ...before, ...one };
  if (typeof now === 'string') {
    const isSkipped = await isUnsupportedFault(now);
    if (isSkipped) skipped++;
    else errors++;
    process.stdout.write(`${isSkipped ? 'skip ' : 'FAIL '} ${titleOf(one)}: ${now}\n`);
    continue;
  }
  if (before === undefined) appendFileSync(results, `${JSON.stringify({ ...now, settings })}\n`);
  seen.push(now);
  const trouble = surprise(now);
  if (trouble !== null) surprises++;
  process.stdout.write(
    `${trouble === null ? 'ok   ' : 'FAIL '} ${titleOf(one)}${trouble === null ? '' : `: ${trouble}`}\n`,
  );
}
if (seen.length === 0) {
  const names = [...new Set(cases.map(({ store }) => store))].join(', ');
  process.stdout.write(`FAIL  Nothing was run.${chosen.length === 0 ? ` --store must be one of: ${names}.` : ''}\n`);
}
process.stdout.write(`${seen.length - surprises} passed, ${surprises + errors} failed, ${skipped} skipped\n`);
const command = [
  './bin/harness test --system STORE',
  ...Object.entries(usual).flat(),
  '--env',
  flags.env,
  '--seed',
  flags.seed,
];
const method = `The command of a row is \`${command.join(' ')}\` with the flags of the row, which replace those of the same name. Each was run with ${flags.seeds} seeds.`;
const hasRun = errors === 0 && seen.length > 0;
if (flags.output !== undefined && hasRun) writeFileSync(flags.output, page(seen, method));
process.exitCode = hasRun && surprises === 0 ? 0 : 1;
