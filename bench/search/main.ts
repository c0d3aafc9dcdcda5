/**
 * `npm run bench:search`: how many realistic mistakes does an exploration find, and how soon? Puts each mutation into its
 * system and searches until a seed fails or the processor time is used up. See README.md.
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
import { type Measured, summaryOf } from './summary.ts';

const root = join(import.meta.dirname, '../../..');
const folder = join(root, 'bench/search/mutations');
const source = 'bench/search/campaign.ts';

const { values: flags } = parseArgs({
  options: {
    system: { type: 'string' },
    /** `tuning`, `held-out` or `all`. A search may only be changed to find more of the first half. */
    half: { type: 'string', default: 'tuning' },
    mutation: { type: 'string' },
    search: { type: 'string', default: 'mixed' },
    seconds: { type: 'string', default: '60' },
    seed: { type: 'string', default: '1' },
    /** The systems check their assertions, which other stores do not have. */
    assertions: { type: 'boolean', default: false },
    jobs: { type: 'string', default: String(availableParallelism()) },
    /** Keeps the results in this file, and does not repeat what it holds. */
    output: { type: 'string' },
  },
});

interface Mutant {
  readonly system: string;
  readonly name: string;
}

/** Half of the mutations of each system, chosen by chance and for good. */
function mutantsOf(system: string): readonly Mutant[] {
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
  const twin = result.found && (await campaign(correctIn(work), { ...plan, first: result.found.seed, cpuSeconds: 0 }));
  return { system, name, ...result, isFalse: twin !== null && twin.found !== null };
}

const correctIn = (work: string): string => join(work, 'correct.mjs');

/** With the young generation of the threads of `explore`, which consists of three such spaces. */
async function campaign(program: string, plan: CampaignPlan): Promise<CampaignResult> {
  const words = [`--max-semi-space-size=${maxYoungGenerationSizeMb / 3}`, program, JSON.stringify(plan)];
  const { stdout } = await promisify(execFile)(process.execPath, words, { maxBuffer: 2 ** 26 });
  return JSON.parse(stdout) as CampaignResult;
}

const known = flags.output !== undefined && existsSync(flags.output) ? readFileSync(flags.output, 'utf8') : '';
const measured = known
  .split('\n')
  .filter((line) => line !== '')
  .map((line) => JSON.parse(line) as Measured);
const systems = readdirSync(folder, { withFileTypes: true }).filter((entry) => entry.isDirectory());
const wanted = systems
  .flatMap(({ name }) => (flags.system === undefined || name === flags.system ? mutantsOf(name) : []))
  .filter(({ system, name }) => !measured.some((one) => one.system === system && one.name === name));
const work = mkdtempSync(join(tmpdir(), 'harness-search-'));
try {
  await bundleMutated({ root, source, output: correctIn(work) }, []);
  const limit = pLimit(Number(flags.jobs));
  await Promise.all(
    wanted.map((mutant) =>
      limit(async () => {
        const result = await measure(mutant, work);
        measured.push(result);
        if (flags.output !== undefined) appendFileSync(flags.output, `${JSON.stringify(result)}\n`);
        const { found, seeds, cpuSeconds } = result;
        const how =
          found === null ? 'NOT FOUND' : `${result.isFalse ? 'FALSE ACCUSATION' : found.kind}, seed ${found.seed}`;
        process.stdout.write(`${mutant.system} ${mutant.name}: ${how}; ${seeds} seeds, ${cpuSeconds.toFixed(1)} s\n`);
      }),
    ),
  );
} finally {
  rmSync(work, { recursive: true });
}
process.stdout.write(`\n${summaryOf(measured)}\n`);
if (measured.some(({ isFalse }) => isFalse)) process.exitCode = 1;
