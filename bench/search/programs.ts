/** Builds the campaign program with and without mutations, and runs it in child processes. */
import { appendFileSync, existsSync, mkdtempSync, readFileSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ExecaError, execa } from 'execa';
import { createJiti } from 'jiti';
import { maxYoungGenerationSizeMb } from '../../src/campaigns/seeds/seed-worker.ts';
import type { PlanRequest } from '../../src/run/plan/expand.ts';
import type { CampaignPlan, CampaignResult, ReplayPlan } from './campaign.ts';
import { type Edit, bundleMutated } from './mutated.ts';
import { splitSettings } from '../../src/core/options/settings.ts';
import pLimit from 'p-limit';

export const root: string = join(import.meta.dirname, '../../..');
const folder = join(root, 'bench/search/mutations');
const source = 'bench/search/campaign.ts';

export interface Mutant {
  readonly system: string;
  readonly name: string;
}

export const mutatedSystems = (): readonly string[] =>
  readdirSync(folder, { withFileTypes: true }).flatMap((entry) => (entry.isDirectory() ? [entry.name] : []));

export const listMutants = (system: string): readonly Mutant[] =>
  readdirSync(join(folder, system))
    .toSorted()
    .map((file) => ({ system, name: file.replace(/\.ts$/, '') }));

export interface Program {
  campaign(plan: CampaignPlan): Promise<CampaignResult>;
  /** Resolves to the exit code of the run. */
  replay(plan: ReplayPlan): Promise<number>;
}

export interface Programs {
  readonly correct: Program;
  /** Returns the mutated program, and the request that exposes the mutation's bug. */
  mutated(mutant: Mutant): Promise<{ readonly program: Program; readonly request: PlanRequest }>;
}

const isOutOfMemory = (error: unknown): boolean =>
  error instanceof ExecaError && String(error.stderr).includes('JavaScript heap out of memory');

/**
 * Builds the program. Its child process gets the same young generation size (three semi-spaces) as the threads of
 * `explore`.
 */
async function build(output: string, edits: readonly Edit[]): Promise<Program> {
  await bundleMutated({ root, source, output }, edits);
  const start = async (plan: CampaignPlan | ReplayPlan): Promise<unknown> => {
    const args = [`--max-semi-space-size=${maxYoungGenerationSizeMb / 3}`, output];
    return JSON.parse((await execa(process.execPath, args, { input: JSON.stringify(plan) })).stdout);
  };
  return {
    async campaign(plan) {
      try {
        return (await start(plan)) as CampaignResult;
      } catch (error) {
        // A mutation can make the system's state grow exponentially. Running out of memory counts as a miss, because no
        // checker detected the bug.
        if (edits.length === 0 || !isOutOfMemory(error)) throw error;
        return { seeds: 0, inconclusive: 0, cpuSeconds: plan.cpuSeconds, found: null };
      }
    },
    replay: async (plan) => Number(await start(plan)),
  };
}

async function createPrograms(work: string): Promise<Programs> {
  return {
    correct: await build(join(work, 'correct.mjs'), []),
    async mutated({ system, name }) {
      const { mutation } = await createJiti(root).import<{
        mutation: { readonly edits: readonly Edit[]; readonly needs?: readonly string[] };
      }>(join(folder, system, `${name}.ts`));
      const program = await build(join(work, `${system}-${name}.mjs`), mutation.edits);
      return {
        program,
        request: { system, set: splitSettings(mutation.needs ?? []), nemesis: ['all'], liveness: true, seed: 1 },
      };
    },
  };
}

export interface Measurement<Target, Result> {
  readonly measure: (target: Target, programs: Programs) => Promise<Result>;
  /** Returns the line that is printed for a result. */
  readonly describe: (result: Result) => string;
  readonly jobs: number;
  /** Results are appended to this file, and targets that it already contains are skipped. */
  readonly output: string | undefined;
}

/** Reads the results that an earlier benchmark appended to a file. */
export const readResults = (path: string | undefined): readonly unknown[] =>
  (path !== undefined && existsSync(path) ? readFileSync(path, 'utf8') : '')
    .split('\n')
    .flatMap((line) => (line === '' ? [] : [JSON.parse(line) as unknown]));

export async function measureAll<Target extends Mutant, Result extends Mutant>(
  targets: readonly Target[],
  { measure, describe, jobs, output }: Measurement<Target, Result>,
): Promise<readonly Result[]> {
  const measured = [...readResults(output)] as Result[];
  const wanted = targets.filter(
    ({ system, name }) => !measured.some((one) => one.system === system && one.name === name),
  );
  const work = mkdtempSync(join(tmpdir(), 'harness-search-'));
  try {
    const programs = await createPrograms(work);
    await pLimit(jobs).map(wanted, async (target) => {
      const result = await measure(target, programs);
      measured.push(result);
      if (output !== undefined) appendFileSync(output, `${JSON.stringify(result)}\n`);
      process.stdout.write(`${target.system} ${target.name}: ${describe(result)}\n`);
    });
  } finally {
    rmSync(work, { recursive: true });
  }
  return measured;
}
