/**
 * `npm run bench:search`: measures how many realistic bugs `explore` finds, and how quickly. Applies each mutation to
 * its system and searches until a seed fails or the CPU budget is spent. A seed that also fails without the mutation is
 * a false positive: it does not count, and the exit code is 1. Results are in bench/README.md.
 *
 * These ideas were tried with `--search bursts` and found no more bugs:
 * - Replaying a run up to a state that no earlier run had reached, and continuing with new random numbers.
 * - Cheaper runs, with fewer clients, operations and heartbeats.
 * - Back-to-back fault bursts that move to another node as soon as the previous node recovers.
 */
import { availableParallelism } from 'node:os';
import { parseArgs } from 'node:util';
import { seeded } from '../../src/core/random.ts';
import type { CampaignPlan } from './campaign.ts';
import { type Mutant, type Programs, listMutants, measureAll, mutatedSystems } from './programs.ts';
import { type Measured, formatSummary } from './summary.ts';
import { asOneOf } from '../../src/frontend/options/values.ts';
import { type Search, defaultSearch, searches } from '../../src/campaigns/searches.ts';

const { values: flags } = parseArgs({
  options: {
    /** A comma-separated list of system names. Default: all systems that have mutations. */
    system: { type: 'string' },
    /**
     * Which half of the mutations to run: `tuning`, `held-out` or `all`. The search may be tuned only on the `tuning`
     * half.
     */
    half: { type: 'string', default: 'tuning' },
    mutation: { type: 'string' },
    search: { type: 'string' },
    seconds: { type: 'string', default: '60' },
    seed: { type: 'string', default: '1' },
    /** Enables the systems' assertions. They are off by default because real stores have none. */
    assertions: { type: 'boolean', default: false },
    jobs: { type: 'string', default: String(availableParallelism()) },
    /** Appends results to this file, and skips the mutations that it already contains. */
    output: { type: 'string' },
  },
});

/** Mutations that were written to tune the search. They take no part in the random split. */
const alwaysTuning = new Set([
  'late-precommit-accepted',
  'later-views-not-counted',
  'lowest-view-wins',
  'new-view-never-times-out',
  'new-view-without-quorum',
  'termination-skips-precommit',
  'tokens-restart',
  'votes-after-leaving-view',
]);

/** Returns the selected half of a system's mutations. The split is random, with a fixed seed. */
function selectMutants(system: string): readonly Mutant[] {
  const names = listMutants(system).map(({ name }) => name);
  const shuffled = seeded(`halves of ${system}`).shuffle(names.filter((name) => !alwaysTuning.has(name)));
  const heldOut = shuffled.slice(Math.ceil(shuffled.length / 2));
  const halves = { tuning: names.filter((name) => !heldOut.includes(name)), 'held-out': heldOut, all: names };
  const half = halves[flags.half as keyof typeof halves];
  return half
    .toSorted()
    .filter((name) => flags.mutation === undefined || name === flags.mutation)
    .map((name) => ({ system, name }));
}

async function measure(mutant: Mutant, programs: Programs): Promise<Measured> {
  const { program, request } = await programs.mutated(mutant);
  const plan: CampaignPlan = {
    request: { ...request, seed: Number(flags.seed), assertions: flags.assertions },
    search: asOneOf('search', Object.keys(searches) as Search[])(flags.search ?? defaultSearch, 'search'),
    cpuSeconds: Number(flags.seconds),
  };
  const result = await program.campaign(plan);
  const control =
    result.found &&
    (await programs.correct.campaign({
      ...plan,
      request: { ...plan.request, seed: result.found.seed },
      cpuSeconds: 0,
    }));
  return { ...mutant, ...result, isFalse: control !== null && control.found !== null };
}

function describe({ found, isFalse, seeds, cpuSeconds }: Measured): string {
  const status = found === null ? 'NOT FOUND' : `${isFalse ? 'FALSE POSITIVE' : found.kind}, seed ${found.seed}`;
  return `${status}; ${seeds} seeds, ${cpuSeconds.toFixed(1)} s`;
}

const wanted = mutatedSystems().flatMap((name) =>
  (flags.system ?? name).split(',').includes(name) ? selectMutants(name) : [],
);
const measured = await measureAll(wanted, { measure, describe, jobs: Number(flags.jobs), output: flags.output });
process.stdout.write(`\n${formatSummary(measured, Number(flags.seconds))}\n`);
if (measured.some(({ isFalse }) => isFalse)) process.exitCode = 1;
