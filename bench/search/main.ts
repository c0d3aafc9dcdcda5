/**
 * `npm run bench:search`: measures how many realistic bugs `explore` finds, and how quickly. Applies each mutation to
 * its system and searches until a seed fails or the CPU budget is spent. A seed that also fails without the mutation is
 * a false positive: it does not count, and the exit code is 1. Results are in docs/benchmarks.md.
 *
 * These ideas were tried with `--search bursts` and found no more bugs:
 * - Replaying a run up to a state that no earlier run had reached, and continuing with new random numbers.
 * - Cheaper runs, with fewer clients, operations and heartbeats.
 * - Back-to-back fault bursts that move to another node as soon as the previous node recovers.
 */
import { execFile } from 'node:child_process';
import { appendFileSync, existsSync, mkdtempSync, readFileSync, readdirSync, rmSync } from 'node:fs';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs, promisify } from 'node:util';
import { createJiti } from 'jiti';
import pLimit from 'p-limit';
import { parseSearch } from '../../src/cli/execution/seed-draws.ts';
import { maxYoungGenerationSizeMb } from '../../src/cli/execution/seed-pool.ts';
import { seeded } from '../../src/core/random.ts';
import type { CampaignPlan, CampaignResult } from './campaign.ts';
import { type Edit, bundleMutated } from './mutated.ts';
import { type Measured, formatSummary } from './summary.ts';

const root = join(import.meta.dirname, '../../..');
const folder = join(root, 'bench/search/mutations');
const source = 'bench/search/campaign.ts';

const { values: flags } = parseArgs({
  options: {
    system: { type: 'string' },
    /** `tuning`, `held-out` or `all`. The search may be tuned only on the `tuning` half. */
    half: { type: 'string', default: 'tuning' },
    mutation: { type: 'string' },
    search: { type: 'string', default: 'mixed' },
    seconds: { type: 'string', default: '60' },
    seed: { type: 'string', default: '1' },
    /** Enables the systems' assertions. They are off by default because real stores have none. */
    assertions: { type: 'boolean', default: false },
    jobs: { type: 'string', default: String(availableParallelism()) },
    /** Appends results to this file, and skips the mutations that it already contains. */
    output: { type: 'string' },
  },
});

interface Mutant {
  readonly system: string;
  readonly name: string;
}

/** Returns the selected half of a system's mutations. The split is random, with a fixed seed. */
function selectMutants(system: string): readonly Mutant[] {
  const names = readdirSync(join(folder, system))
    .toSorted()
    .map((file) => file.replace(/\.ts$/, ''));
  const shuffled = seeded(`halves of ${system}`).shuffle(names);
  const middle = Math.ceil(names.length / 2);
  const halves = { tuning: shuffled.slice(0, middle), 'held-out': shuffled.slice(middle), all: names };
  const half = halves[flags.half as keyof typeof halves];
  return half
    .toSorted()
    .filter((name) => flags.mutation === undefined || name === flags.mutation)
    .map((name) => ({ system, name }));
}

async function measure({ system, name }: Mutant, work: string): Promise<Measured> {
  const path = join(folder, system, `${name}.ts`);
  const { mutation } = await createJiti(root).import<{
    mutation: { readonly edits: readonly Edit[]; readonly needs?: readonly string[] };
  }>(path);
  const output = join(work, `${system}-${name}.mjs`);
  await bundleMutated({ root, source, output }, mutation.edits);
  const plan: CampaignPlan = {
    system,
    set: mutation.needs ?? [],
    search: parseSearch({ search: flags.search }),
    assertions: flags.assertions,
    first: Number(flags.seed),
    cpuSeconds: Number(flags.seconds),
  };
  const result = await campaign(output, plan);
  const control =
    result.found && (await campaign(correctProgramPath(work), { ...plan, first: result.found.seed, cpuSeconds: 0 }));
  return { system, name, ...result, isFalse: control !== null && control.found !== null };
}

const correctProgramPath = (work: string): string => join(work, 'correct.mjs');

/**
 * Runs a campaign in a child process, with the same young generation size (three semi-spaces) as the threads of
 * `explore`.
 */
async function campaign(program: string, plan: CampaignPlan): Promise<CampaignResult> {
  const args = [`--max-semi-space-size=${maxYoungGenerationSizeMb / 3}`, program, JSON.stringify(plan)];
  const { stdout } = await promisify(execFile)(process.execPath, args, { maxBuffer: 2 ** 26 });
  return JSON.parse(stdout) as CampaignResult;
}

const known = flags.output !== undefined && existsSync(flags.output) ? readFileSync(flags.output, 'utf8') : '';
const measured = known
  .split('\n')
  .filter((line) => line !== '')
  .map((line) => JSON.parse(line) as Measured);
const systems = readdirSync(folder, { withFileTypes: true }).filter((entry) => entry.isDirectory());
const wanted = systems
  .flatMap(({ name }) => (flags.system === undefined || name === flags.system ? selectMutants(name) : []))
  .filter(({ system, name }) => !measured.some((one) => one.system === system && one.name === name));
const work = mkdtempSync(join(tmpdir(), 'harness-search-'));
try {
  await bundleMutated({ root, source, output: correctProgramPath(work) }, []);
  const limit = pLimit(Number(flags.jobs));
  await Promise.all(
    wanted.map((mutant) =>
      limit(async () => {
        const result = await measure(mutant, work);
        measured.push(result);
        if (flags.output !== undefined) appendFileSync(flags.output, `${JSON.stringify(result)}\n`);
        const { found, seeds, cpuSeconds } = result;
        const status =
          found === null ? 'NOT FOUND' : `${result.isFalse ? 'FALSE POSITIVE' : found.kind}, seed ${found.seed}`;
        process.stdout.write(
          `${mutant.system} ${mutant.name}: ${status}; ${seeds} seeds, ${cpuSeconds.toFixed(1)} s\n`,
        );
      }),
    ),
  );
} finally {
  rmSync(work, { recursive: true });
}
process.stdout.write(`\n${formatSummary(measured)}\n`);
if (measured.some(({ isFalse }) => isFalse)) process.exitCode = 1;
