/**
 * `npm run bench:shrink`: shrinks the first failure of every planted bug and every mutation, and replays each result on
 * the correct system, which must pass. A complete measurement replaces the last section of the track record.
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { plantedBugs } from '../../src/cli/commands/planted-bugs.ts';
import { defaultSearch } from '../../src/campaigns/searches.ts';
import { recordPage, shrinkingSection } from '../../src/campaigns/measure/track-record.ts';
import type { PlanRequest } from '../../src/run/plan/expand.ts';
import { type Mutant, type Programs, listMutants, measureAll, mutatedSystems, readResults, root } from './programs.ts';
import { type ShrinkResult, describeResult, formatShrinking, isSound } from './shrinking-summary.ts';
import type { Measured } from './summary.ts';

const { values: flags } = parseArgs({
  options: {
    /** A regular expression that selects bugs by `system name`. */
    only: { type: 'string' },
    /** The CPU time for finding each bug, and the work for shrinking it, whose unit is about a CPU second. */
    seconds: { type: 'string', default: '10' },
    'shrink-seconds': { type: 'string', default: '60' },
    /**
     * A file written by `bench:search --output`. Its failing seeds are reused, so the mutations need not be found
     * again.
     */
    found: { type: 'string' },
    jobs: { type: 'string', default: String(availableParallelism()) },
    /** Appends results to this file, and skips the bugs that it already contains. */
    output: { type: 'string' },
  },
});

/** A bug to shrink: a mutation or a planted bug. For a planted bug, `planted` is the request that exposes it. */
type Target = Mutant & { readonly planted?: PlanRequest };

const searched = readResults(flags.found) as readonly Measured[];

async function measure({ system, name, planted }: Target, programs: Programs): Promise<ShrinkResult> {
  const isPlanted = planted !== undefined;
  const missed: ShrinkResult = { system, name, isPlanted, result: null };
  const known = isPlanted ? undefined : searched.find((one) => one.system === system && one.name === name);
  if (known?.found === null) return missed;
  const { program, request } = isPlanted
    ? { program: programs.correct, request: planted }
    : await programs.mutated({ system, name });
  // Mutations run without assertions, because real stores have none.
  const { shrunk } = await program.campaign({
    request: { ...request, seed: known?.found.seed ?? 1, assertions: isPlanted },
    bug: isPlanted ? name : undefined,
    search: defaultSearch,
    cpuSeconds: Number(flags.seconds),
    shrinkSeconds: Number(flags['shrink-seconds']),
  });
  if (shrunk === undefined) return missed;
  const { plan, ...rest } = shrunk;
  const controlExitCode =
    plan &&
    (await programs.correct.replay({
      replay: {
        ...plan,
        pattern:
          plan.pattern.kind === 'script'
            ? { ...plan.pattern, script: { ...plan.pattern.script, needsFailover: undefined } }
            : plan.pattern,
        bug: null,
        assertions: undefined,
      },
    }));
  return { ...missed, result: { ...rest, shrinkage: plan?.shrunk ?? null, controlExitCode } };
}

const targets: readonly Target[] = [
  ...plantedBugs().map(({ system, bug, request }) => ({ system, name: bug, planted: request })),
  ...mutatedSystems().flatMap(listMutants),
];
const only = new RegExp(flags.only ?? '');
const measured = await measureAll(
  targets.filter(({ system, name }) => only.test(`${system} ${name}`)),
  { measure, describe: describeResult, jobs: Number(flags.jobs), output: flags.output },
);
const text = formatShrinking(measured, {
  seconds: Number(flags.seconds),
  shrinkSeconds: Number(flags['shrink-seconds']),
  node: process.versions.node,
});
process.stdout.write(`\n${text}\n`);
if (measured.length === targets.length) {
  const path = join(root, 'systems/track-record.md');
  const systems = [...new Set(plantedBugs().map(({ system }) => system))];
  writeFileSync(path, recordPage(readFileSync(path, 'utf8'), [{ system: shrinkingSection, text }], systems));
}
if (!measured.every(isSound)) process.exitCode = 1;
