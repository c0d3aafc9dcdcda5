/**
 * `npm run bench:rafts`: measures how quickly `harness explore --bin` finds realistic bugs in three Raft programs. A seed
 * that the correct program also fails is a false positive: it does not count, and the exit code is 1. Needs Linux, Go
 * and Python. The method is in bench/README.md.
 */
import { appendFileSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { isDeepStrictEqual, parseArgs } from 'node:util';
import { execa } from 'execa';
import type { Exploration } from '../../src/campaigns/explore/exploration.ts';
import { pluralize } from '../../src/core/format.ts';
import { readResults, root } from '../search/programs.ts';
import { type Mutant, type Variant, buildVariant, loadMutants, programs } from './mutants.ts';

const { values: flags } = parseArgs({
  options: {
    /** The checkout whose `bin/harness` is measured. */
    harness: { type: 'string', default: root },
    nemesis: { type: 'string', default: 'all' },
    search: { type: 'string' },
    /** Comma-separated names of bugs, or prefixes such as `go`. */
    bug: { type: 'string', default: '' },
    /** Comma-separated first seeds. Each bug gets one campaign from each. */
    seed: { type: 'string', default: '1' },
    /** The CPU budget of a campaign, including supervised processes. */
    seconds: { type: 'string', default: '120' },
    /** Appends results to this file, and skips the campaigns that it already contains with the same settings. */
    output: { type: 'string' },
    /** Only builds the selected mutants and the correct programs into this folder. */
    build: { type: 'string' },
  },
});

const folder = join(root, 'bench/rafts');
const settings = {
  harness: resolve(flags.harness, 'bin/harness'),
  nemesis: flags.nemesis,
  search: flags.search ?? null,
  seconds: Number(flags.seconds),
};

interface Search {
  /** The number of seeds up to the first failure, or within the budget. */
  readonly seeds: number;
  readonly cpuSeconds: number;
  readonly kinds: Exploration['kinds'];
  readonly failure: { readonly seed: number; readonly headline: string } | null;
}

interface Result extends Search {
  readonly campaign: typeof settings & { readonly bug: string; readonly seed: number };
  /** The correct program's run of the failing seed. */
  readonly control: Search | null;
}

/** Builds the variant and explores it. One CPU means one job, also for versions of harness without `--jobs`. */
async function explore(variant: Variant, first: number, maxSeeds: number, seconds: number): Promise<Search> {
  const cwd = mkdtempSync(join(tmpdir(), 'harness-rafts-'));
  try {
    await buildVariant(folder, variant, join(cwd, 'raft'));
    const args = [
      ...`explore --bin ./raft --workload lin-kv --no-shrink --json --seed ${first} --seeds ${maxSeeds}`.split(' '),
      `--nemesis=${settings.nemesis}`,
      ...(settings.search === null ? [] : [`--search=${settings.search}`]),
    ];
    const child = execa('python3', [join(root, 'bench/cpu-budget.py'), String(seconds), settings.harness, ...args], {
      cwd,
      stdio: ['ignore', 'pipe', 'pipe', 'pipe'],
    });
    // After reporting a crash, explore searches on for a violation. The crash is already the first failure.
    for await (const line of child.iterable({ from: 'stderr' }))
      if (line.includes('Ctrl-C skips this')) child.kill('SIGINT');
    const { stdout, stderr, stdio } = await child;
    const { kinds, failures } = JSON.parse(stdout || '{}') as Partial<Exploration>;
    if (kinds === undefined || failures === undefined) throw new Error(`explore gave no result:\n${stderr}`);
    const [failure] = failures.toSorted((one, other) => one.seed - other.seed);
    return {
      seeds: failure ? failure.seed - first + 1 : Object.values(kinds).reduce((sum, count) => sum + count, 0),
      cpuSeconds: Number.parseFloat(stdio[3]),
      kinds,
      failure: failure ? { seed: failure.seed, headline: failure.headline } : null,
    };
  } finally {
    rmSync(cwd, { recursive: true });
  }
}

async function measure(mutant: Mutant, seed: number): Promise<Result> {
  const campaign = { bug: mutant.name, seed, ...settings };
  const saved = (readResults(flags.output) as Result[]).find((one) => isDeepStrictEqual(one.campaign, campaign));
  if (saved !== undefined) return saved;
  const search = await explore(mutant, seed, 100_000, settings.seconds);
  const control = search.failure && (await explore({ ...mutant, edits: [] }, search.failure.seed, 1, 120));
  const result = { campaign, ...search, control };
  if (flags.output !== undefined) appendFileSync(flags.output, `${JSON.stringify(result)}\n`);
  return result;
}

function describe({ campaign, seeds, cpuSeconds, failure, control }: Result): string {
  const cost = `${pluralize(seeds, 'seed').padStart(10)} ${cpuSeconds.toFixed(1).padStart(6)} CPU s`;
  const parts = [campaign.bug.padEnd(34), cost, failure ? `seed ${failure.seed}: ${failure.headline}` : 'missed'];
  if (control?.failure) parts.push(`FALSE POSITIVE, the correct program fails too: ${control.failure.headline}`);
  else if (control && !control.kinds.valid) parts.push('The run of the correct program is inconclusive.');
  return parts.join('  ');
}

async function measureAll(mutants: readonly Mutant[]): Promise<void> {
  // Build harness and its supervisor first, so that no campaign pays for that.
  await execa(settings.harness, ['doctor', '--env', 'sim']);
  const results: Result[] = [];
  for (const seed of flags.seed.split(','))
    for (const mutant of mutants) {
      const result = await measure(mutant, Number(seed));
      results.push(result);
      process.stdout.write(`${describe(result)}\n`);
    }
  const found = results.filter(({ control }) => control?.failure === null);
  const total = results.reduce((sum, one) => sum + (found.includes(one) ? one.cpuSeconds : settings.seconds), 0);
  process.stdout.write(
    `Found ${found.length} of ${results.length} in ${total.toFixed(0)} CPU s, counting a miss as ${settings.seconds} s.\n`,
  );
  if (results.some(({ control }) => control?.failure)) process.exitCode = 1;
}

async function buildAll(mutants: readonly Mutant[], output: string): Promise<void> {
  mkdirSync(output, { recursive: true });
  const correct = programs.map((program) => ({ program, edits: [], name: `${program.slice(-2)}-correct` }));
  for (const variant of [...correct, ...mutants]) await buildVariant(folder, variant, resolve(output, variant.name));
}

const selected = (await loadMutants(folder)).filter(({ name }) =>
  flags.bug.split(',').some((one) => name.startsWith(one)),
);
if (selected.length === 0) throw new Error('No bug matches --bug. See bench/rafts/mutations.');
await (flags.build === undefined ? measureAll(selected) : buildAll(selected, flags.build));
