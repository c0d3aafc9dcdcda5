/**
 * Runs seeds of one system until a seed fails or the CPU budget is spent. Then shrinks the failure if requested, and
 * prints the result as JSON. If given a plan with a script, replays the script instead. The benchmarks apply a mutation
 * while bundling this program, so the sources stay unchanged.
 */
import { readFileSync } from 'node:fs';
import { simulation } from '../../src/environments/simulation/simulation.ts';
import type { Search } from '../../src/campaigns/searches.ts';
import { type PlanRequest, expand } from '../../src/run/plan/expand.ts';
import { type RunPlan, faultNemesisNames } from '../../src/run/plan/plan.ts';
import { isFailing, seedResult } from '../../src/campaigns/seed-result.ts';
import { catalogue } from '../../src/catalogue/built-in.ts';
import { seedEnvironment } from '../../src/campaigns/shortcuts.ts';
import { createSwarm } from '../../src/campaigns/explore/seed-draws.ts';
import { type ShrunkCase, replayExitCode, shrinkCase, simulate, startCpuClock } from './shrink-case.ts';

export interface CampaignPlan {
  /** The request from which the options of each seed are drawn. The search starts at this request's seed. */
  readonly request: PlanRequest;
  /** The planted bug to enable, if any. */
  readonly bug?: string | undefined;
  readonly search: Search;
  /** The CPU budget in seconds. */
  readonly cpuSeconds: number;
  /** The CPU budget for shrinking the failure. Default: it is not shrunk. */
  readonly shrinkSeconds?: number;
}

export interface ReplayPlan {
  readonly replay: RunPlan;
}

export interface CampaignResult {
  readonly seeds: number;
  readonly inconclusive: number;
  readonly cpuSeconds: number;
  /** The failing seed and its failure, or null if no seed failed. */
  readonly found: { readonly seed: number; readonly kind: string; readonly headline: string } | null;
  readonly shrunk?: ShrunkCase;
}

async function campaign({ request, bug, search, cpuSeconds, shrinkSeconds }: CampaignPlan): Promise<CampaignResult> {
  const environment = simulation();
  const draw = createSwarm(request, { environment, reason: '' }, catalogue, search);
  const first = request.seed;
  const spent = startCpuClock();
  let inconclusive = 0;
  for (let seed = first; ; seed++) {
    const test = expand({ ...draw(seed), bug }, { ...environment, reason: '' }, catalogue);
    const finished = await simulate(test, seedEnvironment(test));
    const result = seedResult(finished, faultNemesisNames(test));
    const seeds = seed - first + 1;
    if (result.kind === 'inconclusive' || result.kind === 'unknown') inconclusive++;
    if (isFailing(result)) {
      const { kind, findings } = result;
      const headline = findings.length > 0 ? `${result.headline} ${findings.join(' ')}` : result.headline;
      const found = { seeds, inconclusive, cpuSeconds: spent(), found: { seed, kind, headline } };
      if (shrinkSeconds === undefined) return found;
      return { ...found, shrunk: await shrinkCase(test, finished.report, shrinkSeconds) };
    }
    if (spent() >= cpuSeconds) return { seeds, inconclusive, cpuSeconds: spent(), found: null };
  }
}

const plan = JSON.parse(readFileSync(0, 'utf8')) as CampaignPlan | ReplayPlan;
process.stdout.write(`${JSON.stringify(await ('replay' in plan ? replayExitCode(plan.replay) : campaign(plan)))}\n`);
